/**
 * Lets the parallel calls of one piece of code request their approvals together.
 *
 * In `Promise.all([pay(a), load(b).then(pay)])`, the first call's pause would reach the caller and end the run before the
 * second had asked. So the pause is withheld for a moment. A call that begins meanwhile cannot be a reaction to it, as one in
 * `finally` would be. That call requests its approval, and then pauses too, even if it needs none.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Pause } from "../guards/guard.js";

const ROUND_MS = 100;
/** A sibling's predicate may be waiting for the paused call. */
const ROUNDS_MAX = 100;

/** The guarded calls that an entry function, a node or a tool makes in one attempt. */
export class Siblings {
  /** The calls that have neither entered their function nor ended. */
  readonly undecided = new Set<object>();
  /** The first pause, for as long as it has not reached the calling code. */
  withheld: Pause | undefined;
  private decided: Promise<void> | undefined;

  /** Resolves when a pause may reach the calling code. */
  withhold(pause: Pause): Promise<void> {
    this.decided ??= this.awaitDecisions(pause);
    return this.decided;
  }

  private async awaitDecisions(pause: Pause): Promise<void> {
    this.withheld = pause;
    let rounds = 0;
    do {
      await sleep(ROUND_MS);
    } while (this.undecided.size > 0 && ++rounds < ROUNDS_MAX);
    this.withheld = undefined;
  }
}
