/** Converts items to JSON and back. Values that JSON lacks, such as bytes and NaN, become tagged objects. */

import type { AgentInputItem } from "@openai/agents";
import { dataBytes, dataUrl, UnserializableValue } from "statehouse-client";

const TAG = "$type";
/** The server accepts 200 levels of nesting. A deeper item is stored as `{ text }`. */
const DEPTH_MAX = 190;

type Members = Record<string, unknown>;

/** Returns the stored form of an item. */
export function encodeItem(item: AgentInputItem): unknown {
  const value = encode(item, new Set());
  return isDeeperThan(value, DEPTH_MAX) || isText(value) ? { text: JSON.stringify(value) } : value;
}

/** Returns the item for a stored form. Version 0.1 also used `{ text }` for items that contain a lone surrogate. */
export function decodeItem(stored: unknown): AgentInputItem {
  return decode(isText(stored) ? JSON.parse(stored.text) : stored) as AgentInputItem;
}

/** Returns a text that is the same for equal values, whatever the order of their members. */
export function canonical(value: unknown): string {
  return JSON.stringify(encode(value, new Set()), (_, part: unknown) =>
    isPlain(part) ? Object.fromEntries(Object.entries(part).sort(([one], [other]) => (one < other ? -1 : 1))) : part,
  );
}

function encode(value: unknown, ancestors: Set<object>): unknown {
  if (typeof value === "number") {
    return Object.is(value, -0) ? tagged("number", "-0") : Number.isFinite(value) ? value : tagged("number", String(value));
  }
  if (typeof value === "bigint" || value === undefined) {
    return tagged(typeof value, String(value));
  }
  if (typeof value !== "object" || value === null) {
    return value;
  }
  if (ancestors.has(value)) {
    throw new UnserializableValue("an item contains itself");
  }
  ancestors.add(value);
  const encoded = encodeObject(value, (part) => encode(part, ancestors));
  ancestors.delete(value);
  return encoded;
}

function encodeObject(value: object, encodePart: (part: unknown) => unknown): unknown {
  if (Array.isArray(value)) {
    return Array.from(value, encodePart);
  }
  if (value instanceof Uint8Array) {
    return tagged("bytes", dataUrl(value, "application/octet-stream"));
  }
  if (value instanceof Date) {
    return tagged("date", String(value.getTime()));
  }
  if (value instanceof Map || value instanceof Set) {
    return tagged(value instanceof Map ? "map" : "set", encodePart([...value]));
  }
  if ("toJSON" in value && typeof value.toJSON === "function") {
    return encodePart(value.toJSON());
  }
  if (Object.prototype.toString.call(value) !== "[object Object]") {
    // The client rejects it with an error that names its place.
    return value;
  }
  const members = Object.entries(value).flatMap(([name, part]) => (part === undefined ? [] : [[name, encodePart(part)]]));
  return TAG in value ? tagged("object", members) : Object.fromEntries(members);
}

function decode(value: unknown): unknown {
  if (Array.isArray(value)) {
    return value.map(decode);
  }
  if (!isPlain(value)) {
    return value;
  }
  const kind = value[TAG];
  const revive = typeof kind === "string" && Object.keys(value).length === 2 ? REVIVERS.get(kind) : undefined;
  return revive !== undefined && "$value" in value
    ? revive(decode(value.$value) as never)
    : Object.fromEntries(Object.entries(value).map(([name, part]) => [name, decode(part)]));
}

const REVIVERS = new Map<string, (value: never) => unknown>([
  ["number", Number],
  ["bigint", BigInt],
  ["undefined", () => undefined],
  ["bytes", (url: string) => dataBytes(url)],
  ["date", (millis: string) => new Date(Number(millis))],
  ["map", (entries: [unknown, unknown][]) => new Map(entries)],
  ["set", (members: unknown[]) => new Set(members)],
  ["object", (members: [string, unknown][]) => Object.fromEntries(members)],
]);

function tagged(kind: string, value: unknown): Members {
  return { [TAG]: kind, $value: value };
}

function isPlain(value: unknown): value is Members {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isText(value: unknown): value is { text: string } {
  return isPlain(value) && typeof value.text === "string" && Object.keys(value).length === 1;
}

function isDeeperThan(value: unknown, depth: number): boolean {
  return (
    typeof value === "object" &&
    value !== null &&
    (depth === 0 || Object.values(value).some((part) => isDeeperThan(part, depth - 1)))
  );
}
