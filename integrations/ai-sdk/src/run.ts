/** Intercepts the model calls and tool calls of one conversation. */

import type { LanguageModelMiddleware, ToolSet } from "ai";
import { isError, RecordedError, type Recorder, RunPaused, type ToolCall } from "statehouse-client/runs";
import { argumentsOf, generatedOf, replyOf, requestOf } from "./conversion.js";
import type { CallOptions, Generated } from "./sdk.js";
import { recorded, replayed } from "./streams.js";

type Execute = (input: unknown, options: { toolCallId: string }) => unknown;

/** The hooks that `wrap` installs. */
export class Run {
  /** The arguments of the latest response's calls as the model sent them; tools receive them validated and transformed. */
  private planned = new Map<string, unknown>();
  /** By call id, the errors that must end the run. The SDK would show them to the model and continue. */
  private readonly fatal = new Map<string, unknown>();

  constructor(
    private readonly recorder: Recorder,
    private readonly session: string,
  ) {}

  readonly middleware: LanguageModelMiddleware = {
    wrapGenerate: async ({ doGenerate, params, model }) => {
      const call = this.modelCall(model.modelId, params);
      return this.notePlan(await call.run(doGenerate, replyOf, generatedOf));
    },
    wrapStream: async ({ doStream, params, model }) => {
      const call = this.modelCall(model.modelId, params);
      const native = await call.begin();
      if (native !== undefined) {
        return { stream: replayed(this.notePlan(generatedOf(native))) };
      }
      try {
        const result = await doStream();
        return { ...result, stream: recorded(result.stream, call, (response) => this.notePlan(response)) };
      } catch (error) {
        await call.fail(error);
        throw error;
      }
    },
  };

  /** Returns a tool whose `execute` is recorded and guarded. */
  wrapTool(name: string, tool: ToolSet[string]): ToolSet[string] {
    const execute = tool.execute?.bind(tool) as Execute | undefined;
    if (execute === undefined) {
      return tool;
    }
    const run = (input: unknown, options: { toolCallId: string }, onProgress?: (output: unknown) => void): Promise<unknown> =>
      this.runTool(name, input, options.toolCallId, () => lastOf(execute(input, options), onProgress));
    const isStreaming = Object.prototype.toString.call(tool.execute) === "[object AsyncGeneratorFunction]";
    const wrapped: Execute = (input, options) =>
      isStreaming ? relay((emit) => run(input, options, emit)) : run(input, options);
    return { ...tool, execute: wrapped } as ToolSet[string];
  }

  /** Returns the SDK's request for a pause while the call's approval is pending in the store. */
  async approval(name: string, input: unknown, id: string): Promise<"user-approval" | undefined> {
    return (await this.toolCall(name, input, id).pendingApproval()) && "user-approval";
  }

  private modelCall(model: string, params: CallOptions): ReturnType<Recorder["modelCall"]> {
    const last = params.prompt.findLast(({ role }) => role !== "system");
    const errors = new Map(this.fatal);
    this.fatal.clear();
    for (const part of last?.role === "tool" ? last.content : []) {
      if (part.type === "tool-result" && errors.has(part.toolCallId)) {
        throw errors.get(part.toolCallId);
      }
    }
    return this.recorder.modelCall(this.session, requestOf(model, params));
  }

  private notePlan(response: Generated): Generated {
    const calls = response.content.filter((part) => part.type === "tool-call");
    this.planned = new Map(calls.map(({ toolCallId, input }) => [toolCallId, argumentsOf(input)]));
    return response;
  }

  private toolCall(name: string, input: unknown, id: string): ToolCall {
    return this.recorder.toolCall(this.session, { id, name, arguments: this.planned.get(id) ?? input, validate: () => input });
  }

  private async runTool(name: string, input: unknown, id: string, execute: () => Promise<unknown>): Promise<unknown> {
    const thrown = new Set<unknown>();
    const noting = (): Promise<unknown> =>
      execute().catch((error: unknown) => {
        thrown.add(error);
        throw error;
      });
    const outcome = await this.toolCall(name, input, id)
      .run(noting, (content) => ({ content, status: "ok" }))
      .catch((error: unknown) => {
        // A subagent's pause or refusal arrives as the tool's own error, and must still end the run.
        const isOwn = error instanceof RecordedError || (thrown.has(error) && !(error instanceof RunPaused));
        throw isOwn ? error : this.stopWith(id, error);
      });
    if ("output" in outcome) {
      return outcome.output;
    }
    if ("pause" in outcome) {
      throw this.stopWith(id, new RunPaused(outcome.pause));
    }
    if (isError(outcome.substitute)) {
      throw new Error(String(outcome.substitute.content));
    }
    return outcome.substitute.content;
  }

  private stopWith(id: string, error: unknown): unknown {
    this.fatal.set(id, error);
    return error;
  }
}

/** Returns a tool's final output, which is the last one if it yields preliminary outputs. */
async function lastOf(output: unknown, onProgress?: (output: unknown) => void): Promise<unknown> {
  if (typeof output !== "object" || output === null || !(Symbol.asyncIterator in output)) {
    return output;
  }
  let last: unknown;
  for await (last of output as AsyncIterable<unknown>) {
    onProgress?.(last);
  }
  return last;
}

/** Yields the preliminary outputs of a task, and then its result. */
function relay(task: (emit: (output: unknown) => void) => Promise<unknown>): AsyncIterable<unknown> {
  return new ReadableStream({
    start(out) {
      task((output) => out.enqueue(output))
        .then((result) => {
          out.enqueue(result);
          out.close();
        })
        .catch((error: unknown) => out.error(error));
    },
  });
}
