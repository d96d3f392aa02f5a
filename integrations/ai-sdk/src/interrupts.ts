/** Converts the application's own tool approvals to the questions and replies of a run, and back. */

import type { ContentPart, ModelMessage, ToolApprovalStatus, ToolSet } from "ai";
import { callQuestion, hasRecordedReplies, type Question, type Reply, recordedReplies } from "statehouse-client/runs";

type Policy = (input: unknown, options: { toolCallId: string; toolContext?: unknown }) => Promise<ToolApprovalStatus>;

/** Returns the calls of a step that wait for an approval. */
export function questionsIn(content: readonly ContentPart<ToolSet>[] = []): Question[] {
  return content.flatMap((part) =>
    part.type === "tool-approval-request" && !part.isAutomatic
      ? callQuestion(part.toolCall.toolCallId, part.toolCall.toolName, part.toolCall.input)
      : [],
  );
}

/** Returns the decisions with which a call's messages end. */
export function repliesIn(messages: readonly ModelMessage[] = []): Reply[] {
  const last = messages.at(-1);
  const responses = last?.role === "tool" ? last.content.filter((part) => part.type === "tool-approval-response") : [];
  return responses.flatMap(({ approvalId, approved, reason }) =>
    messages
      .flatMap(({ role, content }) => (role === "assistant" && Array.isArray(content) ? content : []))
      .filter((part) => part.type === "tool-approval-request")
      .flatMap((part) => (part.approvalId === approvalId ? { id: part.toolCallId, value: { approved, reason } } : [])),
  );
}

/** During a rerun, returns the `toolApproval` that gives the tools with `needsApproval` their recorded decisions. */
export function recordedApprovals(tools: ToolSet): object | undefined {
  const policies = Object.entries(hasRecordedReplies() ? tools : {}).flatMap(([name, { needsApproval: needs }]) => {
    const policy: Policy = async (input, options) =>
      typeof needs !== "function" || (await Object(needs)(input, { ...options, context: options.toolContext }))
        ? "user-approval"
        : undefined;
    return needs ? [[name, policy]] : [];
  });
  return withRecordedReplies(Object.fromEntries(policies));
}

/**
 * Returns your own `toolApproval`, changed during a rerun so that a request for a person's approval gets the recorded decision.
 * Call it inside the rerun.
 */
export function withRecordedReplies<T extends object | undefined>(toolApproval: T): T {
  if (toolApproval === undefined || !hasRecordedReplies()) {
    return toolApproval;
  }
  if (typeof toolApproval === "function") {
    return Object(async (options: { toolCall: { toolCallId: string; toolName: string; input: unknown } }) => {
      const { toolCallId, toolName, input } = options.toolCall;
      return decided(await toolApproval(options), callQuestion(toolCallId, toolName, input));
    });
  }
  const policies = Object.entries(toolApproval).map(([name, own]) => {
    const policy: Policy = async (input, options) =>
      decided(typeof own === "function" ? await own(input, options) : own, callQuestion(options.toolCallId, name, input));
    return [name, own && policy];
  });
  return Object.fromEntries(policies);
}

function decided(status: ToolApprovalStatus, question: Question): ToolApprovalStatus {
  const isAsking = (Object(status).type ?? status) === "user-approval";
  const { value } = Object(isAsking && recordedReplies([question]).get(question.id));
  return value ? { type: value.approved ? "approved" : "denied", reason: value.reason } : status;
}
