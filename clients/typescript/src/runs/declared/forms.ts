/** Converts a value to JSON and a list of the types that JSON lacks, from which an equal value can be rebuilt. */

import type { TypedArgument } from "../../contract.js";
import type { Json } from "../../json.js";
import { isObject, isPlain, type Members } from "../common/values.js";
import { at, type Path, put } from "../guards/arguments.js";

const DEPTH_MAX = 100;
/** An object graph with shared members can have exponentially many paths. */
const VALUES_MAX = 1_000_000;

/** A value as JSON, which has the form that `toJson` gives it. */
export interface Form {
  readonly json: Json;
  readonly types: readonly TypedArgument[];
}

/** Names the part of a value that cannot be rebuilt. */
export class Unconvertible extends Error {
  constructor(
    readonly path: Path,
    readonly kind: string,
  ) {
    super(`${path.join(".")} is ${kind}`);
  }
}

interface Kind {
  readonly name: string;
  readonly prototype: object;
  /** Returns undefined for an instance that has no exact form. */
  flatten(value: never): unknown;
  rebuild(form: never): unknown;
}

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");

const TEMPORAL_TYPES = "Duration Instant PlainDate PlainDateTime PlainMonthDay PlainTime PlainYearMonth ZonedDateTime";

/** Returns the kind of a `Temporal` class, or none in a runtime that lacks it. Its text has its calendar and time zone. */
function temporalKind(name: string): Kind[] {
  const type: { prototype: object; from(text: string): Members } | undefined = Reflect.get(globalThis, "Temporal")?.[name];
  if (type === undefined) {
    return [];
  }
  // The text of a duration turns 1,500 milliseconds into 1 second and 500 milliseconds.
  const flatten = (value: Members): string | undefined => {
    const copy = type.from(String(value));
    return ["seconds", "milliseconds", "microseconds"].every((unit) => copy[unit] === value[unit]) ? String(value) : undefined;
  };
  return [{ name: `Temporal.${name}`, prototype: type.prototype, flatten, rebuild: type.from }];
}

const KINDS: readonly Kind[] = [
  ...TEMPORAL_TYPES.split(" ").flatMap(temporalKind),
  { name: "bigint", prototype: BigInt.prototype, flatten: (value) => value, rebuild: BigInt },
  {
    name: "date",
    prototype: Date.prototype,
    flatten: (date: Date) => date.toJSON() ?? undefined,
    rebuild: (text: string) => new Date(text),
  },
  { name: "url", prototype: URL.prototype, flatten: String, rebuild: (text: string) => new URL(text) },
  { name: "buffer", prototype: Buffer.prototype, flatten: base64, rebuild: (text: string) => Buffer.from(text, "base64") },
  {
    name: "bytes",
    prototype: Uint8Array.prototype,
    flatten: base64,
    rebuild: (text: string) => new Uint8Array(Buffer.from(text, "base64")),
  },
  { name: "set", prototype: Set.prototype, flatten: (set: Set<unknown>) => [...set], rebuild: (items: []) => new Set(items) },
  {
    name: "map",
    prototype: Map.prototype,
    flatten: (map: Map<unknown, unknown>) =>
      [...map].every(([name, member]) => typeof name === "string" && member !== undefined)
        ? Object.fromEntries(map)
        : undefined,
    rebuild: (members: object) => new Map(Object.entries(members)),
  },
];

/** Reads each part of a value once. Throws `Unconvertible` if the result would not give the value back. */
export function formOf(root: unknown): Form {
  const types: TypedArgument[] = [];
  let count = 0;
  const convert = (given: unknown, path: Path): Json => {
    if (path.length > DEPTH_MAX || ++count > VALUES_MAX) {
      throw new Unconvertible(path.slice(0, 1), "circular or too large");
    }
    const prototype = given === undefined || given === null ? null : Object.getPrototypeOf(given);
    const kind = KINDS.find((one) => one.prototype === prototype);
    const value = kind ? kind.flatten(given as never) : given;
    if (kind) {
      types.push({ path: [...path], type: kind.name });
    }
    if (value === null || ["string", "boolean", "bigint"].includes(typeof value) || Number.isFinite(value)) {
      return value as Json;
    }
    if (Array.isArray(value) && value.constructor.name === "Array") {
      return Array.from(value, (item, index) => convert(item, [...path, index]));
    }
    if (!isPlain(value)) {
      throw new Unconvertible(path, isObject(given) ? `a ${given.constructor?.name}` : nameOfPrimitive(given));
    }
    const members = Object.entries(value as object).filter(([, member]) => member !== undefined);
    return Object.fromEntries(members.map(([name, member]) => [name, convert(member, [...path, name])]));
  };
  return { json: convert(root, []), types };
}

/** Returns a form whose bigints are texts, so that any JSON parser keeps their digits. */
export function portable({ json, types }: Form): Form {
  const bigints = types.filter(({ type }) => type === "bigint").map(({ path }) => path as Path);
  return { json: bigints.reduce<unknown>((all, path) => put(all, path, String(at(all, path))), json) as Json, types };
}

/** Returns a new value. Throws if the form has a type of another language. */
export function rebuilt({ json, types }: Form): unknown {
  // `formOf` lists a collection before its members.
  return types.reduceRight<unknown>((value, { path, type }) => {
    const kind = KINDS.find(({ name }) => name === type);
    if (kind === undefined) {
      throw new TypeError(`the type ${type} is unknown`);
    }
    return put(value, path as Path, kind.rebuild(at(value, path as Path) as never));
  }, structuredClone(json));
}

function nameOfPrimitive(value: unknown): string {
  return typeof value === "function" || typeof value === "symbol" ? `a ${typeof value}` : String(value);
}
