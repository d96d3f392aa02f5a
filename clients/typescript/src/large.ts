/** Reads values that are too large for one message, part by part. */

import type { CallOptions, Calls } from "./calls.js";
import { Compacted } from "./errors.js";
import { decode } from "./json.js";
import { PART_BYTES } from "./plan.js";
import * as responses from "./responses.js";
import type { Event } from "./values.js";
import type { ReplayEvent, ValueParts } from "./wire.js";

/** A browser opens six connections to an address, and other calls need some. */
const IN_FLIGHT_MAX = 4;

/**
 * Returns a result with its value, fetching the parts if the value is large.
 *
 * If retention has erased the parts meanwhile, `again` reads the current value. Without `again`, accessing `value`
 * throws `Compacted`, so that a listing or a watch can continue.
 */
export async function whole<T extends { readonly value?: unknown }>(
  calls: Calls,
  namespace: string,
  parts: ValueParts | undefined,
  response: T,
  o: CallOptions,
  again?: () => Promise<T>,
): Promise<T> {
  if (parts === undefined) {
    return response;
  }
  try {
    return { ...response, value: await fetchValue(calls, namespace, parts, o) };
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
    return Object.defineProperty({ ...response }, "value", { get, enumerable: true });
  }
}

/** Converts a committed transaction, fetching its large values. */
export async function wholeEvent(calls: Calls, of: ReplayEvent, o: CallOptions): Promise<Event> {
  const event = responses.event(of);
  const operations = [];
  for (const [index, one] of event.operations.entries()) {
    operations.push(await whole(calls, one.namespace, of.operations[index]?.parts, one, o));
  }
  return { ...event, operations };
}

/** Fetches a value by its parts. */
export async function fetchValue(calls: Calls, namespace: string, parts: ValueParts, o: CallOptions): Promise<unknown> {
  const utf8 = new Uint8Array(Number(parts.bytes));
  await each(parts.sha256, async (sha256, index) => {
    const content = atob((await calls.send("LargeValueService/GetPart", { namespace, sha256 }, o)).content);
    for (let at = 0; at < content.length; at++) {
      utf8[index * PART_BYTES + at] = content.charCodeAt(at);
    }
  });
  return decode(new TextDecoder().decode(utf8));
}

/** Calls `act` for each item with limited concurrency. Stops at the first failure. */
export async function each<T>(items: readonly T[], act: (item: T, index: number) => Promise<void>): Promise<void> {
  // Unlike an array iterator, a generator ends for all of its loops when one of them exits.
  const left = (function* () {
    yield* items.entries();
  })();
  const lane = async (): Promise<void> => {
    for (const [index, item] of left) {
      await act(item, index);
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT_MAX }, lane));
}
