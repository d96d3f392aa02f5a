/** Decides which values of a transaction are uploaded as parts, and whether it needs a bulk commit. */

import type { Operation } from "./changes.js";
import { JsonText } from "./json.js";
import { ofError, refusal } from "./verdict.js";
import type { Ask, Transaction } from "./wire.js";

// The limits of the API contract.
export const PART_BYTES = 1 << 18;
export const BULK_SERIALIZED_BYTES_MAX = 48 << 20;
const INLINE_VALUE_BYTES_MAX = 1 << 20;
export const LARGE_VALUE_BYTES_MAX = 64 << 20;
const COUNT_MAX = 1000;
const BYTES_MAX = 4 << 20;
const REQUEST_BYTES_MAX = 8 << 20;
const LARGE_BYTES_MAX = 256 << 20;
const BULK_COUNT_MAX = 50_000;
const BULK_BYTES_MAX = 32 << 20;
const BULK_LARGE_BYTES_MAX = 384 << 20;

/** A namespace may have 2,048 pending parts; the rest is for the transaction itself, which is stored twice. */
const BULK_PARTS_MAX = 1600;
/** An upper estimate of the JSON around one operation, condition or read. */
const FRAMING_BYTES = 128;
// The node counts a value in parts as a header and one hash per part.
const HEADER_BYTES = 9;
const HASH_BYTES = 32;

/** How a transaction is sent. */
export interface Plan {
  readonly isBulk: boolean;
  /** The indexes of the operations whose values are uploaded as parts. */
  readonly large: ReadonlySet<number>;
}

/**
 * Plans how a transaction is sent; throws LimitExceeded if no commit can hold it.
 *
 * Values stay inline where possible, because only those can be patched and matched by `where`. Bytes are counted exactly as the
 * node counts them, because a cluster below feature level 10 refuses bulk commits and list items in parts.
 */
export function plan({ operations = [], conditions = [], readSet = [] }: Ask<Transaction>): Plan {
  requireAtMost("transactionOperationsMax", BULK_COUNT_MAX, operations.length);
  requireAtMost("conditionsMax", BULK_COUNT_MAX, conditions.length);
  requireAtMost("readSetMax", BULK_COUNT_MAX, readSet.length);
  const sizes = operations.map((one) => utf8Length(valueText(one)));
  for (const size of sizes) {
    requireAtMost("largeValueBytesMax", LARGE_VALUE_BYTES_MAX, size);
  }
  const sumOf = (indexes: ReadonlySet<number>, measure = (size: number) => size): number =>
    sum([...indexes].map((index) => measure(sizes[index] ?? 0)));
  const inlineBytes = (large: ReadonlySet<number>): number => sum(sizes) - sumOf(large) + sumOf(large, referenceBytes);

  const fixed = sum(operations.map((one) => keyBytes(one) + editBytes(one)));
  const checks = [...conditions, ...readSet];
  const envelope = sum(checks.map(keyBytes)) + FRAMING_BYTES * (operations.length + checks.length);
  const room = Math.min(BYTES_MAX, REQUEST_BYTES_MAX - envelope) - fixed;
  const ordinary = largest(sizes, room, PART_BYTES, (index) => operations[index]?.append !== undefined);
  if (
    Math.max(operations.length, conditions.length, readSet.length) <= COUNT_MAX &&
    inlineBytes(ordinary) <= room &&
    sumOf(ordinary) <= LARGE_BYTES_MAX
  ) {
    return { isBulk: false, large: ordinary };
  }
  // Inline bytes cost the node heap, so use only half the room unless that takes too many parts.
  const lean = largest(sizes, BULK_BYTES_MAX / 2 - fixed, referenceBytes(1));
  const large = sumOf(lean, countParts) > BULK_PARTS_MAX ? largest(sizes, BULK_BYTES_MAX - fixed, referenceBytes(1)) : lean;
  requireAtMost("largeTransactionBytesMax", BULK_LARGE_BYTES_MAX, sumOf(large));
  if (sumOf(large, countParts) > BULK_PARTS_MAX) {
    requireAtMost("transactionBytesMax", BULK_BYTES_MAX, fixed + sum(sizes));
  }
  requireAtMost("transactionBytesMax", BULK_BYTES_MAX, fixed + inlineBytes(large));
  return { isBulk: true, large };
}

/** Returns the JSON text that an operation puts or appends; empty for other operations. */
export function valueText({ json, append, putIfAbsent }: Operation): string {
  return textOf(json ?? append ?? putIfAbsent?.json);
}

/** Throws the node's `LimitExceeded` before sending, because a node stops reading a request that is far too large. */
export function requireAtMost(limit: string, max: number, actual: number): void {
  if (actual > max) {
    const details = { limit, max: String(max), actual: String(actual) };
    throw refusal(ofError({ code: "LIMIT_EXCEEDED", message: `${limit} is ${max}, the request has ${actual}`, details }));
  }
}

/**
 * Returns the indexes of all values that cannot be inline, and of the largest ones above `least` until the rest fits `room`.
 * Indexes for which `isLast` holds are chosen only after all others.
 */
function largest(sizes: readonly number[], room: number, least: number, isLast = (_index: number) => false): Set<number> {
  const rank = (index: number, size: number): number => (size > INLINE_VALUE_BYTES_MAX ? 0 : isLast(index) ? 2 : 1);
  const candidates = [...sizes.entries()].filter(([, size]) => size > least);
  const chosen = new Set<number>();
  let inline = sum(sizes);
  for (const [index, size] of candidates.sort((one, other) => rank(...one) - rank(...other) || other[1] - one[1])) {
    if (size <= INLINE_VALUE_BYTES_MAX && inline <= room) {
      break;
    }
    chosen.add(index);
    inline -= size - referenceBytes(size);
  }
  return chosen;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
const countParts = (size: number): number => Math.ceil(size / PART_BYTES);
const referenceBytes = (size: number): number => HEADER_BYTES + HASH_BYTES * countParts(size);
const textOf = (value: unknown): string => (value instanceof JsonText ? value.text : "");
const editBytes = ({ add, mergePatch, jsonPatch }: Operation): number => utf8Length(textOf(add ?? mergePatch ?? jsonPatch));
const keyBytes = ({ namespace, agentId, key }: Pick<Operation, "namespace" | "agentId" | "key">): number =>
  utf8Length(`${namespace}${agentId}${key}`);

const NON_ASCII = /[\u0080-\uffff]/;
/** Returns the size of a text in UTF-8. */
export const utf8Length = (text: string): number =>
  NON_ASCII.test(text) ? new TextEncoder().encode(text).length : text.length;
