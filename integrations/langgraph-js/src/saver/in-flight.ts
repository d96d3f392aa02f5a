/**
 * Tracks the writes that this process has in flight, until they are stored or posted.
 *
 * LangGraph stores checkpoints in the background. A caller that leaves a stream and resumes at once would otherwise read an old
 * checkpoint and then conflict with its own earlier run.
 */

import { immediately } from "../common/platform.js";
import type { Place } from "./places.js";

/** Bounds the wait of a read while a busy run keeps writing. */
const WAIT_MS_MAX = 5000;

/** The outcome of each write, with its saver. Shared by all savers, because an application may create one for each request. */
const writes = new Map<string, Map<Promise<PromiseSettledResult<unknown>>, object>>();

/** Registers a write to a checkpoint namespace until it has completed. */
export function track<T>(saver: object, place: Place, write: Promise<T>): Promise<T> {
  const { name } = place.at("");
  const pending = writes.get(name) ?? new Map();
  // The delay lets LangGraph start the write that it has queued behind this one.
  const done: Promise<PromiseSettledResult<unknown>> = Promise.allSettled([write]).then(async ([outcome]) => {
    await new Promise<void>((resolve) => (immediately ?? setTimeout)(resolve));
    if (pending.delete(done) && pending.size === 0) {
      writes.delete(name);
    }
    return outcome;
  });
  writes.set(name, pending.set(done, saver));
  return write;
}

/** Like `settled`, but waits for this saver's writes in flight however long they take, and throws if one fails. */
export async function stored(saver: unknown, place: Place): Promise<void> {
  const own = [...(writes.get(place.at("").name) ?? [])].filter(([, owner]) => owner === saver);
  const outcomes = await Promise.all(own.map(([outcome]) => outcome));
  const failure = outcomes.find((outcome) => outcome.status === "rejected");
  if (failure !== undefined) {
    throw failure.reason;
  }
  await settled(place);
}

/** Waits until no write to the checkpoint namespace is in flight. */
export async function settled(place: Place, waitMs = WAIT_MS_MAX): Promise<void> {
  const { name } = place.at("");
  const deadline = performance.now() + waitMs;
  for (let pending = writes.get(name); pending !== undefined && performance.now() < deadline; pending = writes.get(name)) {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const timeout = new Promise((resolve) => {
      timer = setTimeout(resolve, deadline - performance.now());
    });
    await Promise.race([Promise.all(pending.keys()), timeout]);
    clearTimeout(timer);
  }
}
