/** Stores the output of LangGraph's serializer as plain JSON where possible, so that other tools can read it. */

import type { SerializerProtocol } from "@langchain/langgraph-checkpoint";
import { fromBase64, toBase64 } from "./text.js";

/** A stored value: JSON, or bytes with a serialization type. An empty object represents `undefined`. */
export interface Stored {
  readonly json?: unknown;
  readonly type?: string;
  readonly base64?: string;
}

const JSON_TYPE = "json";
const ESCAPED_SURROGATE = /\\ud[89a-f]/i;
/** Leaves room below the node's nesting limit for the objects that wrap a value. */
const DEPTH_MAX = 100;

/** Serializes like `JSON.stringify`, but writes a bigint as a number: the client reads large integers as bigints. */
export function textOf(value: unknown): string | undefined {
  return JSON.stringify(value, (_, one: unknown) => (typeof one === "bigint" ? Number(one) : one));
}

/** Whether every node accepts the value as JSON. Nodes limit nesting, and those of version 0.1 reject lone surrogates. */
export function isPlainJson(text: string, parsed: unknown): boolean {
  return !ESCAPED_SURROGATE.test(text) && !isDeeper(parsed, DEPTH_MAX);
}

function isDeeper(value: unknown, depth: number): boolean {
  return (
    typeof value === "object" && value !== null && (depth === 0 || Object.values(value).some((one) => isDeeper(one, depth - 1)))
  );
}

/** Returns the stored form of a JSON text. */
export function storedJson(text: string): Stored {
  const json: unknown = JSON.parse(text);
  return isPlainJson(text, json) ? { json } : { type: JSON_TYPE, base64: toBase64(new TextEncoder().encode(text)) };
}

/** Returns the JSON text of a stored value, or `undefined` if it is not JSON. */
export function jsonText({ json, type, base64 }: Stored): string | undefined {
  if (base64 === undefined) {
    return textOf(json);
  }
  return type === JSON_TYPE ? new TextDecoder().decode(fromBase64(base64)) : undefined;
}

/** Converts between values and their stored form. */
export class Codec {
  constructor(private readonly serde: SerializerProtocol) {}

  async dump(value: unknown): Promise<Stored> {
    const [type, bytes] = await this.serde.dumpsTyped(value);
    if (type !== JSON_TYPE) {
      return { type, base64: toBase64(bytes) };
    }
    return bytes.length === 0 ? {} : storedJson(new TextDecoder().decode(bytes));
  }

  async load(stored: Stored): Promise<unknown> {
    if (stored.base64 !== undefined) {
      return this.serde.loadsTyped(stored.type ?? "", fromBase64(stored.base64));
    }
    const text = textOf(stored.json);
    return text === undefined ? undefined : this.loadJson(text);
  }

  loadJson(text: string): Promise<unknown> {
    return this.serde.loadsTyped(JSON_TYPE, text);
  }
}
