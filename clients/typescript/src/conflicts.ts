/** Runs work again that has met a conflict. */

import { pause } from "./calls.js";
import { Conflict } from "./errors.js";
import type { Options } from "./options.js";

const RUNS_MIN = 10;
const PAUSE_MS_MAX = 80;

/**
 * Runs work until it meets no conflict, as long as a call may take.
 *
 * Work that takes longer than a call may is still run ten times. When ten runs meet the same conflict, although nobody has written
 * meanwhile, it is one that does not go away.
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
    // Drawn from the whole range, so that the others find time to finish, and not growing for long.
    await pause(Math.random() * Math.min(retry.firstWaitMs * 2 ** (runs - 1), PAUSE_MS_MAX), signal);
    signal?.throwIfAborted();
  }
}
