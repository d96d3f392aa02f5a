/** Repeats the SDK call of a run that `serve` has acquired. */

import { generateText, type LanguageModel, type ModelMessage, streamText, type TextStreamPart, type ToolSet } from "ai";
import { cannotRestore, type Message, type Part, type Served } from "statehouse-client/runs";
import { type Decisions, policiesOf, withDecisions, withRecordedReplies } from "./interrupts.js";

type Model = Exclude<LanguageModel, string>;
type Call<Tools extends ToolSet> = Parameters<typeof generateText<Tools>>[0];

/** The result of `wrap` for one call, and the decisions that its run has already got. */
export interface Wrapped {
  readonly tools: ToolSet;
  readonly toolApproval: object;
  readonly decisions: Decisions;
}

/** The options of `generateText` that all runs share, with the model and tools as you pass them to `wrap`. */
export type ServedAgent<Tools extends ToolSet> = Omit<Call<Tools>, "model" | "prompt" | "messages"> & { model: Model };

/** The options of one run. By default, its messages and instructions come from the recording. */
export type Prepared<Tools extends ToolSet> = Partial<ServedAgent<Tools> & Pick<Call<Tools>, "prompt" | "messages">>;

/** The result of `generateText`, or with `onChunk` that of a consumed `streamText`. */
export type ServedResult<Tools extends ToolSet> =
  Awaited<ReturnType<typeof generateText<Tools>>> | ReturnType<typeof streamText<Tools>>;

/** Calls the SDK, and consumes its stream if the attempt has one. */
export async function resumeServed<Tools extends ToolSet>(
  wrap: (parts: { session: string; model: Model; tools: Tools }) => Wrapped,
  agent: ServedAgent<Tools>,
  served: Served<Prepared<Tools>, TextStreamPart<Tools>>,
): Promise<ServedResult<Tools>> {
  const { run, origin, prepared, settings, emit } = served;
  const stored = settings(Object.keys(prepared ?? {}));
  const call = Object({ ...agent, ...stored, ...prepared });
  if ((call.prompt ?? call.messages) === undefined) {
    call.messages = recordedMessages(served);
  }
  // Unless `prepareStep` selects the tools, every request has those of the first.
  if (!(call.prepareStep || stored.activeTools || prepared?.activeTools || prepared?.tools) && origin !== undefined) {
    call.activeTools = origin.offered;
  }
  if ((call.instructions ?? call.system) === undefined && (call.messages ?? call.prompt)[0]?.role !== "system") {
    call.instructions = origin?.masked?.includes("instructions") ? cannotRestore(run, "instructions") : origin?.instructions;
  }
  const wrapped = wrap({ session: run.sessionId, model: call.model, tools: call.tools });
  const had = Object.entries(wrapped.tools).filter(([name]) => prepared?.tools || (origin?.tools?.includes(name) ?? true));
  Object.assign(call, withWrapped(call, { ...wrapped, tools: Object.fromEntries(had) }));
  if (emit === undefined) {
    return generateText<Tools>(call);
  }
  return consumed(streamText<Tools>({ onError: () => undefined, ...call }), emit);
}

/** Returns the wrapped parts of a call, with the call's own `toolApproval` merged in. */
export function withWrapped({ toolApproval }: { toolApproval?: object }, { decisions, ...wrapped }: Wrapped): object {
  const own = withDecisions(withRecordedReplies(toolApproval ?? {}), decisions);
  const needed = withDecisions(withRecordedReplies(policiesOf(wrapped.tools)), decisions);
  return { ...wrapped, toolApproval: typeof own === "function" ? own : { ...needed, ...wrapped.toolApproval, ...own } };
}

/** Returns the messages of a run's first request. */
export function recordedMessages({ run, origin }: Pick<Served<unknown, unknown>, "run" | "origin">): ModelMessage[] {
  const fail = (): never => cannotRestore(run, "messages");
  return restore(origin?.messages ?? fail(), fail);
}

/** Passes on the parts of a stream, and returns its result or throws its first error. */
export async function consumed<Tools extends ToolSet, Result extends { fullStream: AsyncIterable<TextStreamPart<Tools>> }>(
  result: Result,
  emit: (part: TextStreamPart<Tools>) => Promise<void>,
): Promise<Result> {
  const errors: unknown[] = [];
  for await (const part of result.fullStream) {
    await (part.type === "error" ? errors.push(part.error) : emit(part));
  }
  return errors.length > 0 ? Promise.reject(errors[0]) : result;
}

/** Reverses the conversion of a request's messages. */
function restore(messages: readonly Message[], fail: () => never): ModelMessage[] {
  const names = new Map<unknown, unknown>();
  const partOf = (part: Part): object => {
    switch (part.type) {
      case "text":
      case "reasoning":
        return { type: part.type, text: part.content };
      case "blob":
        return { type: "file", mediaType: part.mime_type, data: part.content };
      case "uri":
        return part.modality === "image" ? { type: "file", mediaType: "image", data: new URL(String(part.uri)) } : fail();
      case "tool_call":
        names.set(part.id, part.name);
        return { type: "tool-call", toolCallId: part.id, toolName: part.name, input: part.arguments };
      case "tool_call_response":
        return {
          type: "tool-result",
          toolCallId: part.id,
          toolName: names.get(part.id),
          output: outputOf(part.response, fail),
        };
      default:
        return fail();
    }
  };
  return messages.map(
    ({ role, parts }) => ({ role, content: role === "system" ? parts[0]?.content : parts.map(partOf) }) as ModelMessage,
  );
}

function outputOf(value: unknown, fail: () => never): unknown {
  // The recording does not tell a tool's media from JSON of the same shape.
  if (Array.isArray(value) && value.some((one) => /^(file|image|media)/.test(one?.type))) {
    return fail();
  }
  return Object(value).type === "execution-denied" ? value : { type: typeof value === "string" ? "text" : "json", value };
}
