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
const VALUE_BYTES = 16;

/** Serializes like `JSON.stringify`, but writes a bigint as a number: the client reads large integers as bigints. */
export function textOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    // A replacer makes every value slower, so it is used only if there is a bigint.
    return JSON.stringify(value, (_, one: unknown) => (typeof one === "bigint" ? Number(one) : one));
  }
}

/** Estimates the bytes that a stored value takes in memory. */
export function bytesOf(value: unknown): number {
  if (typeof value !== "object" || value === null) {
    return VALUE_BYTES + (typeof value === "string" ? 2 * value.length : 0);
  }
  let bytes = VALUE_BYTES;
  if (Array.isArray(value)) {
    for (const item of value) {
      bytes += bytesOf(item);
    }
  } else {
    for (const key of Object.keys(value)) {
      bytes += bytesOf(key) + bytesOf((value as Record<string, unknown>)[key]);
    }
  }
  return bytes;
}

/** Whether every node accepts the value as JSON. Nodes limit nesting, and those of version 0.1 reject lone surrogates. */
export function isPlainJson(text: string, parsed: unknown): boolean {
  return !ESCAPED_SURROGATE.test(text) && (text.length < 2 * DEPTH_MAX || !isDeeper(parsed, DEPTH_MAX));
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
  /** `isDefault` marks LangGraph's own serializer, which is known to be stateless and to treat list items independently. */
  constructor(
    private readonly serde: SerializerProtocol,
    readonly isDefault = false,
  ) {}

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
