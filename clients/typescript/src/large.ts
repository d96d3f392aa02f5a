/**
 * Values that are too large for one message: they travel in parts, each in a call of its own.
 *
 * Parts are sent ahead of the commit that names them. Their names are hashes; the server answers them, because not every page has
 * the means to make one.
 */

import * as answers from "./answers.js";
import type { CallOptions, Calls } from "./calls.js";
import type { Operation } from "./changes.js";
import { Compacted, type Refused } from "./errors.js";
import { decode, encode, JsonText } from "./json.js";
import type { Commit, Event } from "./values.js";
import { ofError, refusal } from "./verdict.js";
import type { Ask, ReplayEvent, Transaction, ValueParts } from "./wire.js";

/** All as the contract has them. */
const PART_BYTES = 1 << 18;
const MESSAGE_VALUE_BYTES_MAX = 1 << 20;
const MESSAGE_BYTES_MAX = 4 << 20;
const VALUE_BYTES_MAX = 64 << 20;
const TRANSACTION_BYTES_MAX = 256 << 20;

const BYTES_PER_CHAR_MAX = 3;
/** A browser opens six connections to an address, and other calls need some. */
const UNDER_WAY_MAX = 4;
/** The server lets go of parts that wait for long, which no usual upload is slow enough for. */
const UPLOADS_MAX = 3;
/** How much longer than another commit one may take whose parts the server reads first. */
const CHECKED_MS = 10_000;
/** How many arguments a function takes everywhere. */
const ARGUMENTS_MAX = 1 << 13;

/**
 * An answer with its value, which is fetched if only its parts were answered.
 *
 * When retention has erased them meanwhile, `again` reads what there is now. Without it, the reader of the value is told so,
 * and a listing or a watch goes on.
 */
export async function whole<T extends { readonly value?: unknown }>(
  calls: Calls,
  namespace: string,
  parts: ValueParts | undefined,
  answer: T,
  o: CallOptions,
  again?: () => Promise<T>,
): Promise<T> {
  if (parts === undefined) {
    return answer;
  }
  try {
    return { ...answer, value: await fetchValue(calls, namespace, parts, o) };
  } catch (error) {
    if (!(error instanceof Compacted)) {
      throw error;
    }
    if (again !== undefined) {
      return again();
    }
    const get = (): never => {
      throw error;
    };
    return Object.defineProperty({ ...answer }, "value", { get, enumerable: true });
  }
}

/** A committed transaction with all its values. */
export async function wholeEvent(calls: Calls, of: ReplayEvent, o: CallOptions): Promise<Event> {
  const event = answers.event(of);
  const operations = [];
  for (const [index, one] of event.operations.entries()) {
    operations.push(await whole(calls, one.namespace, of.operations[index]?.parts, one, o));
  }
  return { ...event, operations };
}

async function fetchValue(calls: Calls, namespace: string, parts: ValueParts, o: CallOptions): Promise<unknown> {
  const utf8 = new Uint8Array(Number(parts.bytes));
  await each(parts.sha256, async (sha256, index) => {
    const content = atob((await calls.ask("LargeValueService/GetPart", { namespace, sha256 }, o)).content);
    for (let at = 0; at < content.length; at++) {
      utf8[index * PART_BYTES + at] = content.charCodeAt(at);
    }
  });
  return decode(new TextDecoder().decode(utf8));
}

/** A part, and its name once the server has told it. */
interface Part {
  readonly namespace: string;
  readonly content: string;
  sha256: string;
}

/** A value that is sent in parts. */
interface LargeValue {
  readonly bytes: number;
  readonly parts: readonly Part[];
}

/** Commits a transaction with values of any size that the server takes. */
export async function commit(calls: Calls, id: string, transaction: Ask<Transaction>, o: CallOptions): Promise<Commit> {
  const parts: Part[] = [];
  const large = cut(transaction, parts);
  let left = 0;
  for (const one of transaction.operations ?? []) {
    // Each character has a byte or more.
    left += large.has(one) ? 0 : textOf(one).length;
  }
  // The refusal of a request that is far too large may be lost, because the node does not read it to its end.
  requireAtMost("transactionBytesMax", MESSAGE_BYTES_MAX, left);
  const upload = async (): Promise<object> => {
    await each(parts, async (part) => {
      const { namespace, content } = part;
      // There is room for all parts of a namespace once the first is taken.
      const uploadParts = parts.filter((one) => one.namespace === namespace).length;
      const request = { namespace, content, upload: id, uploadParts };
      part.sha256 = (await calls.ask("LargeValueService/PutPart", request, o)).sha256;
    });
    const operations = transaction.operations?.map((one) => referring(one, large.get(one)));
    return { txnId: id, transaction: { ...transaction, operations } };
  };
  let uploads = 1;
  const mend = async (refusal: Refused): Promise<object | undefined> =>
    refusal.code === "PARTS_MISSING" && uploads++ < UPLOADS_MAX ? upload() : undefined;
  const how = parts.length === 0 ? { id } : { id, patienceMs: CHECKED_MS, mend };
  return answers.commit(id, await calls.ask("StatehouseService/Commit", await upload(), o, how));
}

/** The values that one message has no room for. Each of their parts is added to `parts` once. */
function cut(transaction: Ask<Transaction>, parts: Part[]): Map<Operation, LargeValue> {
  const large = new Map<Operation, LargeValue>();
  const operations = transaction.operations ?? [];
  if (!operations.some((one) => textOf(one).length * BYTES_PER_CHAR_MAX > PART_BYTES)) {
    return large;
  }
  const isTooMuch = utf8Of(encode(transaction, "the transaction").text).length > MESSAGE_BYTES_MAX;
  let bytes = 0;
  for (const one of operations) {
    const value = utf8Of(textOf(one));
    if (value.length > (isTooMuch ? PART_BYTES : MESSAGE_VALUE_BYTES_MAX)) {
      bytes += value.length;
      requireAtMost("largeValueBytesMax", VALUE_BYTES_MAX, value.length);
      requireAtMost("largeTransactionBytesMax", TRANSACTION_BYTES_MAX, bytes);
      large.set(one, { bytes: value.length, parts: partsOf(value, one.namespace ?? "", parts) });
    }
  }
  return large;
}

/** The JSON text that an operation puts; empty for all others. */
function textOf({ json, putIfAbsent }: Operation): string {
  const value = json ?? putIfAbsent?.json;
  return value instanceof JsonText ? value.text : "";
}

const utf8Of = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Said here, where nothing was sent yet. */
function requireAtMost(limit: string, max: number, actual: number): void {
  if (actual > max) {
    const details = { limit, max: String(max), actual: String(actual) };
    throw refusal(ofError({ code: "LIMIT_EXCEEDED", message: `${limit} is ${max}, the request has ${actual}`, details }));
  }
}

function partsOf(value: Uint8Array, namespace: string, known: Part[]): Part[] {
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
  return parts;
}

function base64(bytes: Uint8Array): string {
  let text = "";
  for (let from = 0; from < bytes.length; from += ARGUMENTS_MAX) {
    // Spread, they would take five times as long.
    text += String.fromCharCode.apply(null, bytes.subarray(from, from + ARGUMENTS_MAX) as unknown as number[]);
  }
  return btoa(text);
}

/** An operation that names the parts in the place of its value, if it has any. */
function referring(operation: Operation, large: LargeValue | undefined): Operation {
  if (large === undefined) {
    return operation;
  }
  const parts = { bytes: large.bytes, sha256: large.parts.map((one) => one.sha256) };
  return operation.putIfAbsent === undefined
    ? { ...operation, json: undefined, parts }
    : { ...operation, putIfAbsent: { parts } };
}

/** Does something with each, a few at a time; the first failure ends it. */
async function each<T>(items: readonly T[], act: (item: T, index: number) => Promise<void>): Promise<void> {
  // Unlike the iterator of an array, a generator is over for all when one of its loops is left.
  const left = (function* () {
    yield* items.entries();
  })();
  const lane = async (): Promise<void> => {
    for (const [index, item] of left) {
      await act(item, index);
    }
  };
  await Promise.all(Array.from({ length: UNDER_WAY_MAX }, lane));
}
