/** Follows a run from any process. */

import type { CallOptions, Calls } from "../../calls.js";
import type { RunProgress } from "../../contract.js";
import { type SessionEvent, Sessions } from "../../sessions.js";
import type { Message } from "../common/messages.js";
import { type RunInfo, runInfo } from "../common/run-info.js";
import { runPayload } from "../events/events.js";
import { longPoll } from "../events/protocol.js";

/** Options for following a run. */
export interface FollowOptions extends CallOptions {
  /** The `after` of the last update that the caller has seen. */
  after?: number | undefined;
}

/** A run's new events or its new status. */
export interface RunUpdate {
  readonly run: RunInfo;
  readonly events: readonly SessionEvent[];
  /** The sequence number from which to reconnect. */
  readonly after: number;
  /** Whether the run has ended, and this is the last update. */
  readonly done: boolean;
  /** The run's answer, masked, once the run has completed. */
  readonly result: Message | undefined;
}

/** Yields a run's updates until it ends. It waits for a run that has not started yet. */
export async function* followRun(
  calls: Calls,
  sessionId: string,
  id: string,
  o: FollowOptions,
): AsyncGenerator<RunUpdate, void, undefined> {
  const sessions = new Sessions(calls);
  for (let last: RunProgress | undefined; !last?.done;) {
    const params = { session_id: sessionId, id, after: last?.after ?? o.after, status: last?.run?.status };
    // The first request does not wait, so that a caller who has seen all events learns the status.
    const page: RunProgress = await (last ? longPoll(calls, "runs.follow", params, o) : calls.read("runs.follow", params, o));
    if (page.run !== null && (page.done || page.events.length > 0 || page.run.status !== last?.run?.status)) {
      const events = await Promise.all(page.events.map((event) => sessions.whole(event, o)));
      const result = page.result && runPayload((await sessions.whole(page.result, o)).payload)?.message;
      yield { run: runInfo(page.run), events, after: page.after, done: page.done, result };
    }
    last = page;
  }
}
