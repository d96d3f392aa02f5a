/** Supplies results for the tool calls that a paused or crashed run left in a conversation. */

import { digest, isSame } from "../common/digest.js";
import { type Masker, maskMessage } from "../common/masker.js";
import { type Message, type Part, type ToolResult, toolMessage } from "../common/messages.js";
import { callDigests, callIds, type RunEvent, resultOf } from "./events.js";
import type { Journals } from "./journals.js";
import type { Log } from "./log.js";

const WAITED =
  "Not executed: the user sent another message while this call waited for approval. Call the tool again if it is still needed.";
const UNKNOWN = "The outcome of this call is unknown. It may have taken effect.";
const NOT_STARTED = "Not executed: the run was interrupted.";
const CANCELLED = "Not executed: its run was cancelled.";
/** The reason with which the server withdraws the approvals of a cancelled run. */
const CANCEL_REASON = "its run was cancelled";

/** A tool call without a result, and the result that the model must see for it. */
export interface DanglingCall {
  /** The position of the message that has the call. */
  readonly index: number;
  readonly id: string;
  readonly name: string;
  readonly result: ToolResult;
}

/** The recording that replaces a session's events during a rerun. */
export interface RerunEvents {
  readonly log: Log;
  /** Set in a live rerun: the recorded `tool_called` event of each new call id. */
  readonly matches?: ReadonlyMap<string, RunEvent | undefined>;
}

/** Returns the calls in `messages` that no later tool message answers. */
export async function danglingCalls(
  settings: { readonly journals: Journals; readonly masked: Masker },
  session: string,
  messages: readonly Message[],
  rerun: RerunEvents | undefined,
): Promise<DanglingCall[]> {
  const open = unanswered(messages);
  if (open.length === 0) {
    return [];
  }
  const journal = settings.journals.get(session);
  if (rerun === undefined) {
    await journal.locked(() => journal.catchUp());
  }
  const log = rerun?.log ?? journal.log;
  return open.flatMap(({ index, call }) => {
    const [id, name] = [String(call.id), String(call.name)];
    if (rerun?.matches !== undefined) {
      return { index, id, name, result: outcomeOfMatch(log, rerun.matches.get(id)) };
    }
    const named = digest([id, name, settings.masked(call.arguments)]);
    // Some providers reuse call ids, and a new mask changes a call's digest.
    const later = messages.slice(index + 1).filter((message) => callsOf(message).some((other) => isSame(other, call)));
    const plans = log.plansOf(named).filter(({ payload }) => !log.isReplaced(payload.key));
    const [planner, other] = log.plannersOf(id);
    const plan = plans.at(-1 - later.length) ?? plans[0] ?? (other ? undefined : planner);
    const wasSent = (content: unknown): boolean => log.hasMessage(maskMessage(settings.masked, toolMessage(id, content)), plan);
    const earlier = [WAITED, UNKNOWN, NOT_STARTED, CANCELLED].find(wasSent);
    const result = earlier === undefined ? outcome(log, plan, id) : ({ content: earlier, status: "error" } as const);
    // Version 0.2 sent such a call without a result, and a rerun must repeat its request.
    return rerun === undefined || wasSent(result.content) ? { index, id, name, result } : [];
  });
}

function unanswered(messages: readonly Message[]): { index: number; call: Part }[] {
  const open: { index: number; call: Part }[] = [];
  for (const [index, message] of messages.entries()) {
    open.push(...callsOf(message).map((call) => ({ index, call })));
    for (const part of message.parts.filter(({ type }) => type === "tool_call_response")) {
      const answered = open.findLastIndex(({ call }) => call.id === part.id);
      open.splice(answered, answered < 0 ? 0 : 1);
    }
  }
  return open;
}

function callsOf({ parts }: Message): Part[] {
  return parts.filter(({ type }) => type === "tool_call");
}

/** Returns what became of the recorded call that a live rerun's call has matched. */
function outcomeOfMatch(log: Log, called: RunEvent | undefined): ToolResult {
  const id = called?.payload.call_id ?? "";
  const plan = log.plannersOf(id).findLast(({ sequence = 0 }) => sequence < (called?.sequence ?? 0));
  return plan ? { ...outcome(log, plan, id), native: undefined } : { content: NOT_STARTED, status: "error" };
}

/** Claims that the tool did not run only if the log shows that. */
function outcome(log: Log, plan: RunEvent | undefined, id: string): ToolResult {
  if (plan === undefined) {
    return { content: UNKNOWN, status: "error" };
  }
  const call = callDigests(plan)[callIds(plan.payload.message).indexOf(id)] ?? "";
  const asPlanned = log.eventsOfCall(log.callKey(call, plan.payload.key));
  const events = log.plannersOf(id).length === 1 ? log.eventsOfCallId(id) : asPlanned;
  const result = events.find(({ type }) => type === "tool_result");
  if (result !== undefined) {
    return resultOf(result);
  }
  if (events.some(({ payload }) => payload.status === "withdrawn" && payload.reason === CANCEL_REASON)) {
    return { content: events.some(({ type }) => type === "tool_outcome_unknown") ? UNKNOWN : CANCELLED, status: "error" };
  }
  const last = events.at(-1);
  const hasWaited =
    last?.type === "approval_requested" || (last?.type === "approval_decided" && last.payload.status !== "approved");
  return { content: last === undefined ? NOT_STARTED : hasWaited ? WAITED : UNKNOWN, status: "error" };
}
