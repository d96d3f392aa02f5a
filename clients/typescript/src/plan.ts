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
const LARGE_BYTES_MAX = 256 << 20;
const BULK_COUNT_MAX = 50_000;
const BULK_BYTES_MAX = 32 << 20;
const BULK_LARGE_BYTES_MAX = 384 << 20;

/** A namespace may have 2,048 pending parts; the rest is for the transaction itself, which is stored twice. */
const BULK_PARTS_MAX = 1600;
/** An upper estimate of the JSON around one operation, condition or read. */
const FRAMING_BYTES = 128;
/** An upper estimate of a reference to one part. */
const REFERENCE_BYTES = 48;

/** How a transaction is sent. */
export interface Plan {
  readonly isBulk: boolean;
  /** The indexes of the operations whose values are uploaded as parts. */
  readonly large: ReadonlySet<number>;
}

/**
 * Plans how a transaction is sent; throws LimitExceeded if no commit can hold it.
 *
 * Values stay inline where possible, because only those can be patched and matched by `where`.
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
  const framed = fixed + sum(checks.map(keyBytes)) + FRAMING_BYTES * (operations.length + checks.length);
  const ordinary = largest(sizes, BYTES_MAX - framed, PART_BYTES);
  if (
    Math.max(operations.length, conditions.length, readSet.length) <= COUNT_MAX &&
    framed + inlineBytes(ordinary) <= BYTES_MAX &&
    sumOf(ordinary) <= LARGE_BYTES_MAX
  ) {
    return { isBulk: false, large: ordinary };
  }
  // Inline bytes cost the node heap, so use only half the room unless that takes too many parts.
  const lean = largest(sizes, BULK_BYTES_MAX / 2 - fixed, REFERENCE_BYTES);
  const large = sumOf(lean, countParts) > BULK_PARTS_MAX ? largest(sizes, BULK_BYTES_MAX - fixed, REFERENCE_BYTES) : lean;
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

/** Throws the node's refusal before anything is sent: a node does not read a request that is far too large to its end. */
export function requireAtMost(limit: string, max: number, actual: number): void {
  if (actual > max) {
    const details = { limit, max: String(max), actual: String(actual) };
    throw refusal(ofError({ code: "LIMIT_EXCEEDED", message: `${limit} is ${max}, the request has ${actual}`, details }));
  }
}

/** The indexes of all values that cannot be inline, and of the largest ones above `least` until the rest fits `room`. */
function largest(sizes: readonly number[], room: number, least: number): Set<number> {
  const chosen = new Set<number>();
  let inline = sum(sizes);
  for (const [index, size] of [...sizes.entries()].sort(([, one], [, other]) => other - one)) {
    if (size <= INLINE_VALUE_BYTES_MAX && (inline <= room || size <= least)) {
      break;
    }
    chosen.add(index);
    inline -= size - referenceBytes(size);
  }
  return chosen;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
const countParts = (size: number): number => Math.ceil(size / PART_BYTES);
const referenceBytes = (size: number): number => REFERENCE_BYTES * (countParts(size) + 1);
const textOf = (value: unknown): string => (value instanceof JsonText ? value.text : "");
const editBytes = ({ add, mergePatch, jsonPatch }: Operation): number => utf8Length(textOf(add ?? mergePatch ?? jsonPatch));
const keyBytes = ({ namespace, agentId, key }: Pick<Operation, "namespace" | "agentId" | "key">): number =>
  utf8Length(`${namespace}${agentId}${key}`);

const NON_ASCII = /\P{ASCII}/u;
/** Returns the size of a text in UTF-8. */
export const utf8Length = (text: string): number =>
  NON_ASCII.test(text) ? new TextEncoder().encode(text).length : text.length;
