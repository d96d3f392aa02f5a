/** Lists runs, and the sessions that can continue. */

import type { CallOptions, Calls } from "../../calls.js";
import type { PausePage, Reads, RunPage } from "../../contract.js";
import { type RunInfo, runInfo } from "../common/run-info.js";

const REPEAT_MS = 60_000;

/** Returns the runs of all pages. */
export async function listRuns(calls: Calls, filter: Reads["runs.list"][0], o: CallOptions = {}): Promise<RunInfo[]> {
  const runs: RunInfo[] = [];
  let after: string | undefined;
  do {
    const page: RunPage = await calls.read("runs.list", { ...filter, after }, o);
    runs.push(...page.runs.map(runInfo));
    after = page.next ?? undefined;
  } while (after !== undefined);
  return runs;
}

/** Returns the sessions with a ready pause that is not in `seen`, and updates `seen`. */
export async function newlyReady(calls: Calls, agent: string, seen: Map<string, number>): Promise<string[]> {
  const ready = new Map<string, string>();
  let after: string | undefined;
  do {
    const page = await calls.query<PausePage>("events.list_pauses", { agent, ready: true, after });
    for (const { session_id: session, ref } of page.pauses) {
      ready.set(JSON.stringify([session, ref]), session);
    }
    after = page.next ?? undefined;
  } while (after !== undefined);
  const listed = new Set(ready.values());
  for (const { sessionId, id, attempt } of await listRuns(calls, { agent, status: "ready" })) {
    if (!listed.has(sessionId)) {
      ready.set(JSON.stringify([sessionId, id, attempt]), sessionId);
    }
  }
  const now = performance.now();
  for (const [name, since] of seen) {
    if (!ready.has(name) || now - since > REPEAT_MS) {
      seen.delete(name);
    }
  }
  const unseen = [...ready].filter(([name]) => !seen.has(name));
  for (const [name] of unseen) {
    seen.set(name, now);
  }
  return [...new Set(unseen.map(([, session]) => session))].sort();
}
