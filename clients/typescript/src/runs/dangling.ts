/** Supplies results for the tool calls that a paused or crashed run left in a conversation. */

import { digest } from "./digest.js";
import { resultOf } from "./events.js";
import type { Log } from "./log.js";
import type { Message, Part, ToolResult } from "./messages.js";
import { currentRerun } from "./rerun.js";
import type { Settings } from "./settings.js";

const WAITED =
  "Not executed: the user sent another message while this call waited for approval. Call the tool again if it is still needed.";
const UNKNOWN = "The outcome of this call is unknown. It may have taken effect.";
const NOT_STARTED = "Not executed: the run was interrupted.";

/** A tool call without a result, and the result that the model must see for it. */
export interface DanglingCall {
  /** The position of the message that has the call. */
  readonly index: number;
  readonly id: string;
  readonly name: string;
  readonly result: ToolResult;
}

/** Returns the calls in `messages` that no later tool message answers. */
export async function danglingCalls(
  settings: Settings,
  session: string,
  messages: readonly Message[],
): Promise<DanglingCall[]> {
  const open = unanswered(messages);
  if (open.length === 0) {
    return [];
  }
  const rerun = currentRerun.getStore();
  const journal = settings.journals.get(session);
  if (rerun === undefined) {
    await journal.locked(() => journal.catchUp());
  }
  const log = rerun?.log ?? journal.log;
  return open.flatMap(({ index, call }) => {
    const [id, name] = [String(call.id), String(call.name)];
    const earlier = messages.slice(0, index).filter((message) => callsOf(message).some((other) => other.id === id));
    const step = log.stepOfCall(digest([id, name, settings.masked(call.arguments)]), id, earlier.length);
    // Version 0.2 sent such a call without a result, and a rerun must repeat its request.
    return rerun === undefined || log.hasSentResult(id) ? { index, id, name, result: outcome(log, step) } : [];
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

function outcome(log: Log, step: string | undefined): ToolResult {
  const events = log.eventsOfCall(step ?? "");
  const result = events.find(({ type }) => type === "tool_result");
  if (result !== undefined) {
    return resultOf(result);
  }
  const last = events.at(-1);
  const hasWaited =
    last?.type === "approval_requested" || (last?.type === "approval_decided" && last.payload.status !== "approved");
  return { content: last === undefined ? NOT_STARTED : hasWaited ? WAITED : UNKNOWN, status: "error" };
}
