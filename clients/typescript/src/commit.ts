/**
 * Commits transactions. Data that does not fit in one message is uploaded first, as parts.
 *
 * A part is identified by its hash. The node computes it, because not every web page has access to a hash function.
 */

import { serialize } from "./binary.js";
import type { CallOptions, Calls } from "./calls.js";
import type { Operation } from "./changes.js";
import type { Refused } from "./errors.js";
import { each } from "./large.js";
import { BULK_SERIALIZED_BYTES_MAX, LARGE_VALUE_BYTES_MAX, PART_BYTES, plan, requireAtMost, valueText } from "./plan.js";
import * as responses from "./responses.js";
import type { Commit } from "./values.js";
import type { Ask, Transaction, ValueParts } from "./wire.js";

/** The node may drop a part between two attempts, but only if an upload is unusually slow. */
const UPLOADS_MAX = 3;
/** Extra time for a commit whose parts the node reads first. */
const CHECK_MS = 10_000;
/** Extra time for a bulk commit, which may wait for others. */
const BULK_MS = 60_000;
/** A number of function arguments that every runtime accepts. */
const ARGUMENTS_MAX = 1 << 13;

/** A part, and its hash once the node has returned it. */
interface Part {
  readonly namespace: string;
  readonly content: string;
  sha256: string;
}

/** A value that is uploaded as parts. */
interface LargeValue {
  readonly bytes: number;
  readonly parts: readonly Part[];
}

/** Commits a transaction atomically. */
export async function commit(calls: Calls, id: string, transaction: Ask<Transaction>, o: CallOptions): Promise<Commit> {
  const { isBulk, large } = plan(transaction);
  const { operations = [] } = transaction;
  const parts: Part[] = [];
  const values = operations.map((one, index) =>
    large.has(index) ? split(new TextEncoder().encode(valueText(one)), one.namespace ?? "", parts) : undefined,
  );
  const prepare = async (): Promise<object> => {
    await upload(calls, id, parts, o);
    const referred = operations.map((one, index) => referring(one, values[index]));
    const request = { txnId: id, transaction: { ...transaction, operations: referred } };
    if (!isBulk) {
      return request;
    }
    const serialized = serialize((await calls.placed("StatehouseService/Commit", request, o)).transaction ?? {});
    requireAtMost("bulkSerializedBytesMax", BULK_SERIALIZED_BYTES_MAX, serialized.length);
    const namespace = operations[0]?.namespace ?? calls.options.namespace;
    const distinct: Part[] = [];
    const body = split(serialized, namespace, distinct);
    await upload(calls, id, distinct, o);
    return { txnId: id, namespace, sha256: body.parts.map((one) => one.sha256) };
  };
  let uploads = 1;
  const recover = async (refusal: Refused): Promise<object | undefined> =>
    refusal.code === "PARTS_MISSING" && uploads++ < UPLOADS_MAX ? prepare() : undefined;
  const how = isBulk || parts.length > 0 ? { id, serverWaitMs: isBulk ? BULK_MS : CHECK_MS, recover } : { id };
  const method = isBulk ? "LargeValueService/CommitBulk" : "StatehouseService/Commit";
  const response = await calls.send(method, await prepare(), o, how);
  calls.observeCommit(id);
  return responses.commit(id, response);
}

/** Uploads the payload of a session event for the call with this id, and returns its `payload_parts`. */
export async function uploadPayload(calls: Calls, id: string, utf8: Uint8Array, o: CallOptions): Promise<ValueParts> {
  requireAtMost("largeValueBytesMax", LARGE_VALUE_BYTES_MAX, utf8.length);
  const distinct: Part[] = [];
  const { bytes, parts } = split(utf8, calls.options.namespace, distinct);
  await upload(calls, id, distinct, o);
  return { bytes, sha256: parts.map((one) => one.sha256) };
}

async function upload(calls: Calls, id: string, parts: readonly Part[], o: CallOptions): Promise<void> {
  await each(parts, async (part) => {
    const { namespace, content } = part;
    // The first part reserves room for all parts of its namespace.
    const uploadParts = parts.filter((one) => one.namespace === namespace).length;
    const request = { namespace, content, upload: id, uploadParts };
    part.sha256 = (await calls.send("LargeValueService/PutPart", request, o)).sha256;
  });
}

/** Splits bytes into parts, and adds the new ones to `known`. */
function split(value: Uint8Array, namespace: string, known: Part[]): LargeValue {
  const parts: Part[] = [];
  for (let from = 0; from < value.length; from += PART_BYTES) {
    const content = base64(value.subarray(from, from + PART_BYTES));
    let part = known.find((one) => one.content === content && one.namespace === namespace);
    if (part === undefined) {
      part = { namespace, content, sha256: "" };
      known.push(part);
    }
    parts.push(part);
  }
  return { bytes: value.length, parts };
}

function base64(bytes: Uint8Array): string {
  let text = "";
  for (let from = 0; from < bytes.length; from += ARGUMENTS_MAX) {
    // Spreading the bytes would take five times as long.
    text += String.fromCharCode.apply(null, bytes.subarray(from, from + ARGUMENTS_MAX) as unknown as number[]);
  }
  return btoa(text);
}

/** Returns the operation with a reference to the parts in place of its value, if it has any. */
function referring(operation: Operation, large: LargeValue | undefined): Operation {
  if (large === undefined) {
    return operation;
  }
  const parts = { bytes: large.bytes, sha256: large.parts.map((one) => one.sha256) };
  if (operation.putIfAbsent !== undefined) {
    return { ...operation, putIfAbsent: { parts } };
  }
  return operation.append === undefined
    ? { ...operation, json: undefined, parts }
    : { ...operation, append: undefined, appendParts: parts };
}
