/** Stores each turn of a conversation once. */

import { append, Conflict, isAbsent, LimitExceeded, put, remove, type Statehouse } from "statehouse-client";
import { CALLS } from "./calls.js";
import type { Turn } from "./host.js";
import { agentOf, shortened } from "./texts.js";

/** The length at which texts and images are truncated. The first attempt truncates nothing; each later one is for a turn that was too large. */
const TEXT_MAX = [Number.POSITIVE_INFINITY, 4_000_000, 100_000, 1000, 100];

/** Declares a session to idle expiry. A call's record keeps it, because the call's outcome is unknown. */
const MARKER = "0/statehouse-thread/openclaw";
const THREAD = { head: "turns", keys: ["turns", "turns/#", "kept/*"], waiting: `${CALLS}**` };

/** Stores a turn and forgets its tool calls, which have finished, in one commit. Does nothing if the turn is already stored. */
export async function commitTurn(db: Statehouse, turn: Turn): Promise<{ status: "committed" | "duplicate" }> {
  const { sessionKey, advancementKey } = turn;
  const agent = agentOf(turn.sessionId);
  const mark = `kept/${encodeURIComponent(advancementKey)}`;
  const options = { require: [isAbsent(agent, mark)], labels: sessionKey === undefined ? {} : { session: sessionKey } };
  const operations = [put(agent, mark, true), put(agent, MARKER, THREAD)];
  // A prefix delete would count every call of the session's past toward the server's limit.
  for await (const key of db.keys(agent, CALLS)) {
    operations.push(remove(agent, key));
  }
  let tooLarge: unknown;
  for (const max of TEXT_MAX) {
    try {
      await db.commit([...operations, append(agent, "turns", shortened(turn.messages, max))], options);
      return { status: "committed" };
    } catch (error) {
      if (error instanceof Conflict) {
        return { status: "duplicate" };
      }
      if (!(error instanceof LimitExceeded)) {
        throw error;
      }
      tooLarge = error;
    }
  }
  throw tooLarge;
}
