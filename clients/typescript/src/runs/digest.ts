/** Converts values to JSON and computes the digests that all clients agree on. */

import { createHash } from "node:crypto";
import type { Json } from "../json.js";

/** Returns the nearest JSON value. Recording must not fail on a type, so one that JSON lacks becomes text. */
export function toJson(value: unknown): Json {
  return convert(value, new Set());
}

function convert(value: unknown, ancestors: Set<object>): Json {
  switch (typeof value) {
    case "string":
    case "boolean":
    case "bigint":
      return value;
    case "number":
      return Number.isFinite(value) ? value : String(value);
    case "function":
      return value.name;
    case "symbol":
      return value.toString();
    case "object": {
      if (value === null || ancestors.has(value)) {
        return value && "[circular]";
      }
      const converted = convertObject(value, ancestors.add(value));
      ancestors.delete(value);
      return converted;
    }
    default:
      return null;
  }
}

function convertObject(value: object, ancestors: Set<object>): Json {
  if (value instanceof Uint8Array) {
    return Buffer.from(value).toString("base64");
  }
  if (Array.isArray(value) || value instanceof Set) {
    return Array.from(value, (item) => convert(item, ancestors));
  }
  if ("toJSON" in value && typeof value.toJSON === "function") {
    return convert(value.toJSON(), ancestors);
  }
  if (value instanceof Error) {
    return String(value);
  }
  const members: [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(
    members.filter(([, member]) => member !== undefined).map(([name, member]) => [String(name), convert(member, ancestors)]),
  );
}

/** Returns the first 96 bits of the SHA-256 of a JSON value's canonical form, in hexadecimal. */
export function digest(value: unknown): string {
  return createHash("sha256").update(canonical(value)).digest("hex").slice(0, 24);
}

/** Returns the RFC 8785 form of a JSON value, except that a bigint keeps all its digits. */
export function canonical(value: unknown): string {
  if (Array.isArray(value)) {
    return `[${value.map(canonical).join(",")}]`;
  }
  if (typeof value === "object" && value !== null) {
    const members = Object.entries(value).filter(([, member]) => member !== undefined);
    members.sort(([one], [other]) => (one < other ? -1 : 1));
    return `{${members.map(([name, member]) => `${JSON.stringify(name)}:${canonical(member)}`).join(",")}}`;
  }
  return typeof value === "bigint" ? String(value) : JSON.stringify(value ?? null);
}

/** Returns whether two JSON values are equal. */
export function isSame(one: unknown, other: unknown): boolean {
  return canonical(one) === canonical(other);
}
