/** Reads from a conversation's items how far its last turn got. */

import type { AgentInputItem, protocol } from "@openai/agents";

type Items = readonly AgentInputItem[];

/** Returns whether an item is a message with this role. */
export function hasRole(item: AgentInputItem | undefined, role: string): boolean {
  return item !== undefined && "role" in item && item.role === role;
}

/** Returns the items up to and including the user's last message, and those after it. */
export function splitLastTurn(items: Items): [AgentInputItem[], AgentInputItem[]] {
  const end = items.findLastIndex((item) => hasRole(item, "user")) + 1;
  return [items.slice(0, end), items.slice(end)];
}

/** Returns the function calls among the items. */
export function callsIn(items: Items): protocol.FunctionCallItem[] {
  return items.filter((item) => item.type === "function_call");
}

/** Returns the function calls that have no result. Some providers use the same call id in every response. */
export function unanswered(items: Items): protocol.FunctionCallItem[] {
  const calls = new Map<string, protocol.FunctionCallItem>();
  for (const item of items) {
    if (item.type === "function_call") {
      calls.set(item.callId, item);
    } else if (item.type === "function_call_result") {
      calls.delete(item.callId);
    }
  }
  return [...calls.values()];
}

/** Returns whether the last turn has ended with the model's answer. */
export function isAnswered(items: Items): boolean {
  const [, turn] = splitLastTurn(items);
  return hasRole(turn.at(-1), "assistant") && unanswered(turn).length === 0;
}

/** Returns how many items at the end belong to a response with a call that has no result, or was aborted. */
export function unfinishedStep(items: Items): number {
  const [, turn] = splitLastTurn(items);
  const lastStep = turn.slice(turn.findLastIndex((item) => item.type !== "function_call_result") + 1);
  const [call] = unanswered(
    turn.filter((item) => !(lastStep.includes(item) && "status" in item && item.status === "incomplete")),
  );
  if (call === undefined) {
    return 0;
  }
  return turn.length - 1 - turn.slice(0, turn.indexOf(call)).findLastIndex(({ type = "" }) => /_(output|result)$/.test(type));
}

/** Returns the last step if it has only the ids of items that precede this response's first call. */
export function preamble(items: Items, response: Items): AgentInputItem[] {
  const [, turn] = splitLastTurn(items);
  const step = turn.slice(turn.findLastIndex(({ type = "" }) => /_(output|result)$/.test(type)) + 1);
  const firstCall = response.findIndex(({ type }) => type === "function_call");
  // The session may still end in the previous turn, so an item without an id of its own could be that turn's answer.
  return step.every(({ id }, at) => at < firstCall && id && id !== "FAKE_ID" && id === response[at]?.id) ? step : [];
}

/** Returns how many items at the end are results of these calls. */
export function trailingResults(items: Items, callIds: readonly string[]): number {
  const isResult = (item: AgentInputItem): boolean => item.type === "function_call_result" && callIds.includes(item.callId);
  return items.length - 1 - items.findLastIndex((item) => !isResult(item));
}
