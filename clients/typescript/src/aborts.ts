/** Signals that many calls listen to at once. */

interface Listening {
  readonly acts: Set<() => void>;
  readonly notify: () => void;
}

const listening = new WeakMap<AbortSignal, Listening>();

/**
 * Acts when the signal aborts, until the answer is called.
 *
 * A signal gets one listener, however many calls it is given to: of more than ten, Node warns.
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

/** What a call answers, or the signal's reason as soon as it aborts. The call goes on then, and `undo` gets its answer. */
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

/** The items of a page. Once the signal has aborted its reason is thrown instead of the next one. */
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
