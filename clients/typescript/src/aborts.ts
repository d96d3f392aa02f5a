/** Helpers for abort signals that many calls share. */

interface Listening {
  readonly acts: Set<() => void>;
  readonly notify: () => void;
}

const listening = new WeakMap<AbortSignal, Listening>();

/**
 * Calls `act` when the signal aborts, and returns a function that unsubscribes.
 *
 * All calls share one listener per signal, because Node warns about more than ten.
 */
export function onAbort(signal: AbortSignal | undefined, act: () => void): () => void {
  if (signal === undefined) {
    return () => undefined;
  }
  const { acts, notify } = listening.get(signal) ?? listen(signal);
  acts.add(act);
  return () => {
    if (acts.delete(act) && acts.size === 0) {
      signal.removeEventListener("abort", notify);
      listening.delete(signal);
    }
  };
}

/**
 * Resolves with the response, or rejects with the signal's reason as soon as it aborts. The call then continues, and
 * `undo` receives its response.
 */
export function unlessAborted<T>(
  signal: AbortSignal | undefined,
  response: Promise<T>,
  undo: (response: T) => unknown,
): Promise<T> {
  if (signal === undefined) {
    return response;
  }
  return new Promise((resolve, reject) => {
    const forget = onAbort(signal, () => {
      reject(signal.reason);
      // A grant that cannot be undone expires.
      response.then(undo).catch(() => undefined);
    });
    response.finally(forget).then(resolve, reject);
  });
}

/** Yields the items of a page, and throws the signal's reason once it has aborted. */
export function* untilAborted<T>(signal: AbortSignal | undefined, items: Iterable<T>): Generator<T, void, undefined> {
  for (const item of items) {
    signal?.throwIfAborted();
    yield item;
  }
}

function listen(signal: AbortSignal): Listening {
  const acts = new Set<() => void>();
  const notify = (): void => {
    for (const act of acts) {
      act();
    }
  };
  signal.addEventListener("abort", notify);
  const made = { acts, notify };
  listening.set(signal, made);
  return made;
}
