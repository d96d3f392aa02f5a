/** Serializes a transaction in protobuf's binary format, which bulk commits upload. All other messages travel as JSON. */

import { encode } from "./json.js";
import type { Ask, Transaction } from "./wire.js";

type Kind = "string" | "json" | "base64" | "integer" | Schema;

/** The number and the kind of each field of a message, as statehouse.proto declares them. */
interface Schema {
  readonly [field: string]: readonly [number, Kind];
}

const KEY: Schema = { namespace: [1, "string"], agentId: [2, "string"], key: [3, "string"], timeline: [30, "integer"] };
const PARTS: Schema = { bytes: [1, "integer"], sha256: [2, "base64"] };
const DATA: Schema = { contentType: [1, "string"], content: [2, "base64"] };

const OPERATION: Schema = {
  ...KEY,
  json: [4, "json"],
  delete: [6, {}],
  ttlMs: [7, "integer"],
  expiresMs: [8, "integer"],
  append: [9, "json"],
  add: [10, "json"],
  mergePatch: [11, "json"],
  jsonPatch: [12, "json"],
  deletePrefix: [13, {}],
  putIfAbsent: [14, { json: [1, "json"], data: [3, DATA], parts: [4, PARTS] }],
  touch: [15, {}],
  data: [16, DATA],
  parts: [17, PARTS],
  appendParts: [18, PARTS],
};

const CONDITION: Schema = {
  ...KEY,
  versionEquals: [4, "integer"],
  exists: [5, "integer"],
  unchangedSince: [6, "integer"],
  agentUnchangedSince: [7, "integer"],
};

const LABEL: Schema = { name: [1, "string"], value: [2, "string"] };

const TRANSACTION: Schema = {
  operations: [1, OPERATION],
  conditions: [2, CONDITION],
  readSet: [3, { ...KEY, version: [4, "integer"] }],
  origin: [4, { actor: [1, "string"], traceId: [2, "string"], labels: [3, LABEL] }],
};

const VARINT = 0;
const LENGTH_DELIMITED = 2;
const LONE_SURROGATE = /\p{Surrogate}/u;

/** Returns the bytes of a transaction. */
export function serialize(transaction: Ask<Transaction>): Uint8Array {
  return message(TRANSACTION, transaction);
}

function message(schema: Schema, fields: object): Uint8Array {
  const chunks: Uint8Array[] = [];
  for (const [name, given] of Object.entries(fields)) {
    if (given === undefined) {
      continue;
    }
    const [number, kind] = schema[name] ?? fail(`there is no field '${name}' in a transaction`);
    for (const value of kind !== "json" && Array.isArray(given) ? given : [given]) {
      if (kind === "integer") {
        chunks.push(varints(number * 8 + VARINT, value));
      } else {
        const content = delimited(name, kind, value);
        chunks.push(varints(number * 8 + LENGTH_DELIMITED, content.length), content);
      }
    }
  }
  const whole = new Uint8Array(chunks.reduce((length, chunk) => length + chunk.length, 0));
  let at = 0;
  for (const chunk of chunks) {
    whole.set(chunk, at);
    at += chunk.length;
  }
  return whole;
}

function delimited(name: string, kind: Exclude<Kind, "integer">, value: unknown): Uint8Array {
  switch (kind) {
    case "string":
      // `TextEncoder` would silently replace lone surrogates, which changes the name.
      return typeof value === "string" && !LONE_SURROGATE.test(value)
        ? new TextEncoder().encode(value)
        : fail(`${name} must be a string without lone surrogates`);
    case "json":
      return new TextEncoder().encode(encode(value, name).text);
    case "base64":
      return Uint8Array.from(atob(value as string), (char) => char.charCodeAt(0));
    default:
      return message(kind, value as object);
  }
}

function varints(...numbers: readonly (number | bigint | boolean)[]): Uint8Array {
  const bytes: number[] = [];
  for (const number of numbers) {
    let rest = BigInt.asUintN(64, BigInt(number));
    for (; rest >= 0x80n; rest >>= 7n) {
      bytes.push(Number(rest & 0x7fn) | 0x80);
    }
    bytes.push(Number(rest));
  }
  return Uint8Array.from(bytes);
}

function fail(reason: string): never {
  throw new TypeError(reason);
}
