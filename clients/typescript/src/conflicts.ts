/** Retries work after a conflict. */

import { pause } from "./calls.js";
import { Conflict } from "./errors.js";
import type { Options } from "./options.js";

const RUNS_MIN = 10;
const PAUSE_MS_MAX = 80;

/**
 * Retries `work` on conflict until the call timeout expires.
 *
 * Slow work still gets ten runs. If ten consecutive runs hit an identical conflict, there was no write in between, so
 * the conflict is permanent and is thrown at once.
 */
export async function untilNoConflict<T>(
  { timeoutMs, retry }: Options,
  signal: AbortSignal | undefined,
  work: () => Promise<T>,
): Promise<T> {
  const end = performance.now() + timeoutMs;
  let alike = 0;
  let last = "";
  for (let runs = 1; ; runs++) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof Conflict)) {
        throw error;
      }
      const signature = error.message + JSON.stringify(error.details);
      alike = signature === last ? alike + 1 : 1;
      last = signature;
      if (runs >= RUNS_MIN && (alike >= RUNS_MIN || performance.now() >= end)) {
        throw error;
      }
    }
    // Full jitter gives competing writers time to finish. The low cap stops the backoff from growing for long.
    await pause(Math.random() * Math.min(retry.firstWaitMs * 2 ** (runs - 1), PAUSE_MS_MAX), signal);
    signal?.throwIfAborted();
  }
}
