/** Serializes and deserializes only those items of a list that have changed since this process last handled them. */

import { type Codec, jsonText, type Stored, textOf } from "../common/codec.js";
import { copy, isSame, UNCOPYABLE } from "./copies.js";

/** A serialized list item. */
export interface ListItem {
  readonly text: string;
  /** A private copy of a value that the text represents, or `UNCOPYABLE`. The application never gets this object. */
  value: unknown;
  /** Whether `value` is the result of deserializing the text, which can differ from the value that was serialized. */
  isLoaded: boolean;
}

/** The serializer's replacement for a reference to an enclosing value. */
const CIRCULAR = '"[Circular]"';

/** Returns the items of a stored list, or undefined if the value is no list in JSON. */
export function itemsOf(stored: Stored): ListItem[] | undefined {
  const text = stored.base64 === undefined ? undefined : jsonText(stored);
  const list: unknown = text?.startsWith("[") ? JSON.parse(text) : stored.json;
  return Array.isArray(list)
    ? list.map((item) => ({ text: textOf(item) as string, value: UNCOPYABLE, isLoaded: false }))
    : undefined;
}

/** Returns the JSON text of a list. */
export const listOf = (items: readonly ListItem[]): string => `[${items.map(({ text }) => text).join(",")}]`;

/**
 * Serializes a list with the default serializer, reusing each previous item that equals the value at its position. Returns
 * undefined if the list must be serialized as a whole.
 */
export async function dumpItems(
  codec: Codec,
  values: readonly unknown[],
  previous: readonly (ListItem | undefined)[],
): Promise<ListItem[] | undefined> {
  const kept = Array.from(values, (value, index) => {
    const item = previous[index];
    return item !== undefined && isSame(value, item.value) ? item : undefined;
  });
  const changed = [...values].filter((_, index) => kept[index] === undefined);
  // Nothing is awaited between the copy and the serialization, so the application cannot modify a value in between.
  const copies = changed.map((value) => copy(value));
  const dumped = changed.length === 0 ? [] : itemsOf(await codec.dump(changed));
  if (dumped === undefined || dumped.some(({ text }, index) => copies[index] === UNCOPYABLE && text.includes(CIRCULAR))) {
    return undefined;
  }
  let next = 0;
  return kept.map((item) => item ?? { text: (dumped[next] as ListItem).text, value: copies[next++], isLoaded: false });
}

/** Deserializes a list with the default serializer. The caller may modify the result. */
export async function loadItems(codec: Codec, items: readonly ListItem[]): Promise<unknown[]> {
  const values = items.map((item) => (item.isLoaded ? copy(item.value) : UNCOPYABLE));
  const missing = items.filter((_, index) => values[index] === UNCOPYABLE);
  const loaded = missing.length === 0 ? [] : ((await codec.loadJson(listOf(missing))) as unknown[]);
  for (const [index, item] of missing.entries()) {
    item.value = copy(loaded[index]);
    item.isLoaded = true;
  }
  let next = 0;
  return values.map((value) => (value === UNCOPYABLE ? loaded[next++] : value));
}
