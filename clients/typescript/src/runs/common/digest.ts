/** Converts values to JSON and computes the digests that all clients agree on. */

import { createHash } from "node:crypto";
import type { Json } from "../../json.js";
import { CIRCULAR, orPlaceholder, placeholder } from "./placeholders.js";

/** Leaves room for the event around a value, within the depth that the server accepts. */
const DEPTH_MAX = 100;
/** An object graph with shared members can have exponentially many paths. */
const REVISITS_MAX = 100_000;

/** Returns the nearest JSON value. It never throws: a type that JSON lacks becomes text, and a failure a placeholder. */
export function toJson(value: unknown): Json {
  return toJsonWith(value, (same) => same);
}

/** For bindings: like `toJson`, but converts the result of `replace` in place of each object. */
export function toJsonWith(root: unknown, replace: (value: object) => object): Json {
  const [ancestors, seen] = [new Set<object>(), new Set<object>()];
  let revisits = 0;
  const convert = (value: unknown): Json => {
    if (typeof value !== "object" || value === null) {
      return convertPrimitive(value);
    }
    if (ancestors.has(value)) {
      return CIRCULAR;
    }
    if (ancestors.size >= DEPTH_MAX || (seen.has(value) && ++revisits > REVISITS_MAX)) {
      return placeholder("it is nested too deeply");
    }
    ancestors.add(value);
    seen.add(value);
    const converted = orPlaceholder(() => convertObject(replace(value), convert), String);
    ancestors.delete(value);
    return converted;
  };
  return convert(root);
}

function convertPrimitive(value: unknown): Json {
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
    default:
      return null;
  }
}

function convertObject(value: object, convert: (value: unknown) => Json): Json {
  if (value instanceof Uint8Array) {
    return Buffer.from(value).toString("base64");
  }
  if (Array.isArray(value) || value instanceof Set) {
    return Array.from(value, convert);
  }
  if ("toJSON" in value && typeof value.toJSON === "function") {
    return convert(value.toJSON());
  }
  if (value instanceof Error) {
    return String(value);
  }
  const members: [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(
    members.filter(([, member]) => member !== undefined).map(([name, member]) => [String(name), convert(member)]),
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
