/** Learns which attempts of a worker have been stopped. */

import { Calls } from "../../calls.js";

const POLL_MS = 150;
const BACKOFF_MS = 2000;

/**
 * Reports the ids of the stopped invocations until the signal aborts.
 *
 * The requests do not wait on the server. A pending `fetch` cannot be unreferenced, so a long poll would keep a process alive
 * that has dropped a run.
 */
export function watchStops(
  { options }: Calls,
  worker: string,
  signal: AbortSignal,
  onStop: (invocation: string) => void,
): void {
  const calls = new Calls({ ...options, timeoutMs: Math.min(options.timeoutMs, options.retry.tryTimeoutMs) });
  const poll = async (): Promise<void> => {
    if (signal.aborted) {
      return;
    }
    // After a failure, the fence still ends a stopped run at its next step.
    const stopped = await calls.read("runs.await_stops", { worker, wait_ms: 0 }, { signal }).catch(() => undefined);
    for (const invocation of stopped?.invocations ?? []) {
      onStop(invocation);
    }
    setTimeout(poll, stopped ? POLL_MS : BACKOFF_MS).unref();
  };
  setTimeout(poll, POLL_MS).unref();
}
