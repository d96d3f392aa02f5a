/** Makes the invocations of one process that wait for the same run take turns. */

import { unlessAborted } from "../../aborts.js";

/** Without turns, each release of a run would send all of its remaining duplicates to the server. */
export class Duplicates {
  /** By session and run, the end of the last turn. */
  private readonly last = new Map<string, Promise<void>>();

  /** Waits for the earlier turns, and returns the function that ends this one. */
  async turn(sessionId: string, runId: string, signal: AbortSignal | undefined): Promise<() => void> {
    signal?.throwIfAborted();
    const name = JSON.stringify([sessionId, runId]);
    const earlier = this.last.get(name) ?? Promise.resolve();
    let end = (): void => undefined;
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    this.last.set(name, ended);
    void ended.then(() => this.last.get(name) === ended && this.last.delete(name));
    await unlessAborted(signal, earlier, end);
    return end;
  }
}
