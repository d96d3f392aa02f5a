/** Gives a binding the recorded replies to the application's own interrupts, in a rerun or a resumed run. */

import { digest } from "../common/digest.js";
import { type Question, RAISED, type Reply, repliesTo } from "../events/interrupts.js";
import { currentRerun } from "./active-rerun.js";
import { currentLane, startingTools } from "./frames.js";
import type { RunScope } from "./scope.js";

/** For bindings: returns whether a rerun may answer the interrupts of the calling code. */
export function hasRecordedReplies(): boolean {
  return startingTools().length === 0 && currentRerun.getStore()?.hasQuestions === true;
}

/**
 * For bindings: returns the recorded replies by the ids of the questions. Each is returned once. Pass `scope` if a question
 * can precede the first model request.
 */
export function recordedReplies(questions: readonly Question[], scope?: RunScope): Map<string, Reply> {
  const rerun = currentRerun.getStore();
  if (rerun === undefined || questions.length === 0 || !hasRecordedReplies()) {
    return new Map();
  }
  for (const settings of scope?.recorders ?? []) {
    rerun.join(settings);
  }
  return rerun.replies(questions, scope?.dialog.input.length ? scope.dialog : undefined);
}

/**
 * For bindings: returns the value of the reply that a tool call got, if a resumed run is repeating the response that planned
 * it. `args` are the model's. A call of another response has no reply, even if it has the same id and arguments.
 */
export function earlierReply(scope: RunScope, id: string, tool: string, args: unknown): unknown {
  const run = scope.runs().find((one) => scope.owns(one));
  const plan = run?.path.given(currentLane(run.settings, undefined), digest([id, tool, run.settings.masked(args)]));
  if (!run?.path.isReplayed(plan)) {
    return undefined;
  }
  const { log } = run.settings.journals.get(run.sessionId);
  const own = [...log.events.values()].filter(({ payload }) => payload.run === run.id && !payload.parent && !payload.duplicate);
  const position = own.findIndex(({ payload }) => payload.key === plan);
  const next = own
    .slice(position + 1)
    .find(({ type, payload }) => type === "llm_response" || (type === RAISED && payload.id === id && payload.tool === tool));
  return position >= 0 && next?.type === RAISED ? repliesTo(log, next).at(-1)?.payload.value : undefined;
}

/** For bindings: has a rerun call `reply` before the session's next message or at its end, unless the caller replies first. */
export function deferReplies(session: string, reply: () => Promise<void>): void {
  currentRerun.getStore()?.deferred.set(session, reply);
}

/** For bindings: gives the deferred replies before a new message, or drops them before a continuation. */
export async function settleReplies(session: string, scope: RunScope): Promise<void> {
  const rerun = currentRerun.getStore();
  await (scope.options.isContinuation ? rerun?.continueTurn(session, scope.dialog) : rerun?.giveReplies(session));
}
