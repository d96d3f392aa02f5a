/** Reads a session's stored events, and the values that they list as read. */

import type { Statehouse } from "../../client.js";
import { Compacted, NotFound } from "../../errors.js";
import { MAIN } from "../../placing.js";
import type { Entry } from "../../values.js";
import { type ListedRead, type Payload, runPayload } from "./events.js";

/** An event in a recording. */
export interface RecordedEvent {
  readonly sequence: number;
  readonly type: string;
  readonly time: string;
  readonly payload: Payload;
}

/** Returns the events that runs have recorded in a session, and adds their costs to `costs`. */
export async function runEvents(db: Statehouse, sessionId: string, costs: number[] = []): Promise<RecordedEvent[]> {
  const events: RecordedEvent[] = [];
  for await (const event of db.with({ role: "recorder" }).sessions.events(sessionId)) {
    const payload = runPayload(event.payload);
    if (payload !== undefined && event.type !== "score") {
      costs.push(Number(event.costUsd ?? 0));
      events.push({ sequence: event.sequence, type: event.type, time: event.time.toISOString(), payload });
    }
  }
  return events;
}

/** Returns the key version that an event lists in `reads`, or undefined if it is no longer stored. */
export async function entryOf(
  db: Statehouse,
  { namespace, timeline = MAIN, agent, key, version }: ListedRead,
): Promise<Pick<Entry, "value" | "exists" | "commitTs"> | undefined> {
  if (version === 0) {
    return { value: undefined, exists: false, commitTs: 0 };
  }
  try {
    return await db.with({ namespace, timeline, role: "recorder" }).get(agent, key, { version });
  } catch (error) {
    if (error instanceof Compacted || error instanceof NotFound) {
      return undefined;
    }
    throw error;
  }
}
