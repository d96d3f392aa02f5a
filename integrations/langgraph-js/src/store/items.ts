/** The key layout and stored form of store items. */

import { type Item, JsonPlusSerializer } from "@langchain/langgraph-checkpoint";
import { type Entry, put, UnserializableValue } from "statehouse-client";
import { isPlainJson, textOf } from "../common/codec.js";
import { decodePart, encodePart } from "../common/text.js";

/** All items are keys of one agent, so a namespace prefix is a key prefix. */
export const AGENT = "items";

/** The value of an item, in one of two forms. */
export interface Content {
  readonly value?: unknown;
  /** JSON text, for values that not every node accepts as JSON. */
  readonly text?: string;
  /** Whether `text` was written by LangGraph's serializer, because the value has types that JSON lacks. */
  readonly typed?: boolean;
}

export interface StoredItem extends Content {
  readonly created: string;
  readonly vectors?: readonly string[] | undefined;
}

const serde = new JsonPlusSerializer();

export const prefixOf = (namespace: readonly string[]): string => namespace.map((label) => `${encodePart(label)}/`).join("");
export const keyOf = (namespace: readonly string[], key: string): string => `${prefixOf(namespace)}=${encodePart(key)}`;
export const namespaceOf = (key: string): string[] => key.split("/").slice(0, -1).map(decodePart);

/** Returns the stored form of a value. Later changes to the value do not affect it. */
export async function contentOf(value: unknown): Promise<Content> {
  const text = textOf(value);
  if (text === undefined) {
    throw new TypeError("an item needs a value, such as { food: 'soup' }; null deletes it");
  }
  try {
    // Unlike JSON.stringify, the client rejects values that JSON would change.
    put(AGENT, "item", value);
  } catch (error) {
    const typed = new TextDecoder().decode((await serde.dumpsTyped(value))[1]);
    // The serializer returns a message in place of a value that it cannot write.
    if (error instanceof UnserializableValue && typed.startsWith("{")) {
      return { text: typed, typed: true };
    }
    throw error;
  }
  const parsed: unknown = JSON.parse(text);
  return isPlainJson(text, parsed) ? { value: parsed } : { text };
}

export async function itemOf({ key, value, time }: Entry<StoredItem>): Promise<Item> {
  const stored = value as StoredItem;
  const text = stored.text ?? (textOf(stored.value) as string);
  return {
    namespace: namespaceOf(key),
    key: decodePart(key.slice(key.lastIndexOf("/=") + 2)),
    value: stored.typed ? await serde.loadsTyped("json", text) : JSON.parse(text),
    createdAt: new Date(stored.created),
    updatedAt: time,
  };
}
