/** Rebuilds from the recording the steps of a run that ended before its framework stored them. */

import { isSame } from "../common/digest.js";
import { maskMessages } from "../common/masker.js";
import { type Message, toolMessage } from "../common/messages.js";
import type { RunInfo, RunStopped } from "../common/run-info.js";
import { danglingCalls } from "../events/dangling.js";
import { callIds } from "../events/events.js";
import { currentRerun } from "./active-rerun.js";
import type { Settings } from "./settings.js";

/**
 * Returns the run's input, tool calls and results that `history` lacks, as they were recorded. Returns nothing if it is not
 * the history that the run continued, or if it lacks no call and the run was not stopped.
 */
export async function unstoredTurn(
  settings: Settings,
  run: RunInfo | RunStopped,
  history: readonly Message[],
): Promise<Message[]> {
  const [id, isStop] = "runId" in run ? [run.runId, true] : [run.id, run.cancellation?.isStop];
  const journal = settings.journals.get(run.sessionId);
  const rerun = currentRerun.getStore();
  if (rerun === undefined) {
    await journal.locked(() => journal.catchUp());
  }
  const { log } = rerun ?? journal;
  const own = [...log.events.values()].filter(({ payload }) => payload.run === id && !payload.parent);
  const request = own.find(({ type }) => type === "llm_request");
  const first = (request ? log.request(request).messages : []) as readonly Message[];
  const [input, steps] = [first.slice(history.length), history.slice(first.length)];
  const plans = own
    .filter(({ type, payload }) => type === "llm_response" && !payload.duplicate && !log.isReplaced(payload.key))
    .flatMap(({ payload: { message } }) => (message && callIds(message).length > 0 ? [message] : []))
    .slice(steps.filter((message) => callIds(message).length > 0).length);
  // Dropped events may have left the request incomplete.
  const isContinued =
    first.length > 0 &&
    first.every(Boolean) &&
    input.every(({ role }) => role !== "assistant" && role !== "tool") &&
    steps.every(({ role }) => role !== "user") &&
    isSame(maskMessages(settings.masked, history.slice(0, first.length)), first.slice(0, history.length));
  if ((plans.length === 0 && !isStop) || !isContinued) {
    return [];
  }
  const dangling = await danglingCalls(settings, run.sessionId, [...steps, ...plans], rerun);
  const results = (position: number): Message[] =>
    dangling
      .filter(({ index }) => Math.max(index - steps.length, -1) === position)
      .map(({ id, result }) => toolMessage(id, result.content));
  return structuredClone([...input, ...results(-1), ...plans.flatMap((plan, position) => [plan, ...results(position)])]);
}
