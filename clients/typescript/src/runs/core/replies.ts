/** Gives a binding the recorded replies to the application's own interrupts during a rerun. */

import { runningTool } from "../common/context.js";
import type { Question, Reply } from "../events/interrupts.js";
import { currentRerun } from "./active-rerun.js";
import type { RunScope } from "./scope.js";

/** For bindings: returns whether a rerun may answer the interrupts of the calling code. */
export function hasRecordedReplies(): boolean {
  return runningTool.getStore() === undefined && currentRerun.getStore()?.hasQuestions === true;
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
  for (const settings of scope?.guardians ?? []) {
    rerun.join(settings);
  }
  return rerun.replies(questions, scope?.dialog.input.length ? scope.dialog : undefined);
}
