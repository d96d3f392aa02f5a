/** Intercepts the model calls and tool calls of one conversation. */

import type { LanguageModelMiddleware, ToolSet } from "ai";
import {
  type CheckedArguments,
  type Declaration,
  earlierReply,
  GuardError,
  isInsideRun,
  isRerun,
  type ModelCall,
  RecordedError,
  type Recorder,
  RunLost,
  RunPaused,
  RunScope,
  reportFailedPatch,
  type ToolCall,
} from "statehouse-client/runs";
import { asWrapped, followClassOf } from "./asides.js";
import { markTool, type StartAside } from "./callers.js";
import { generatedOf, replyOf, requestOf } from "./conversion.js";
import { Invocation, type InvocationOptions } from "./invocation.js";
import { currentInvocation, followCalls, invocationsOf, outsideCall } from "./lifecycle.js";
import { executing, lastOf } from "./progress.js";
import type { CallOptions } from "./sdk.js";
import { stoppable, streamThrough } from "./streams.js";
import { type Execute, isStreaming, outputOf, replacing, resultOf, withExecute } from "./tools.js";
import { needsRawChunks, originOf } from "./usage.js";

type Model = Parameters<typeof followClassOf>[0];

/** The hooks that `wrap` installs. They may serve many SDK calls, also concurrently. */
export class Hooks {
  /** Serves the calls that the telemetry integration does not see. */
  private readonly inferred: Invocation;
  private latest: Invocation | undefined;
  private readonly startAside: StartAside = (request) =>
    this.recorder.asideCall(this.options.scope ?? new RunScope(this.options), this.session, request);

  constructor(
    private readonly recorder: Recorder,
    private readonly session: string,
    private readonly options: InvocationOptions,
  ) {
    this.inferred = new Invocation({ ...options, session, isInferred: true });
  }

  readonly middleware: LanguageModelMiddleware = {
    wrapGenerate: ({ params, model }) =>
      this.modelStep(model, params, async (call, invocation) => {
        const invoke = () => model.doGenerate(stoppable(call, params));
        return invocation.notePlan(
          await call.run(invoke, (response) => replyOf(response, originOf(model, params)), generatedOf),
        );
      }),
    wrapStream: ({ params, model }) => {
      const hidesRaw = needsRawChunks(model, params);
      const options = hidesRaw ? { ...params, includeRawChunks: true } : params;
      const how = {
        hidesRaw,
        origin: originOf(model, params),
        signal: params.abortSignal,
        hasGuards: this.recorder.hasGuards || this.options.declared !== undefined || isInsideRun(),
      };
      return this.modelStep(model, params, (call, invocation) =>
        streamThrough(call, () => model.doStream(stoppable(call, options)), { ...how, invocation }),
      );
    },
  };

  /** Applies the process-wide patches. Throws `GuardError` if guards, a budget or a rerun need one that fails. */
  checkPatches(model: Model): void {
    const { guards, hasBudget } = this.recorder;
    followCalls(guards.size > 0 || hasBudget || isRerun());
    followClassOf(model, hasBudget);
  }

  /** Returns a tool whose `execute` is recorded and guarded. */
  wrapTool(name: string, tool: ToolSet[string]): ToolSet[string] {
    const execute = tool.execute?.bind(tool) as Execute | undefined;
    if (execute === undefined) {
      return tool;
    }
    const wrapped: Execute = (input, options) =>
      executing(options.toolCallId, isStreaming(tool), (emit) =>
        this.runTool(name, input, options.toolCallId, (validated) => lastOf(execute(validated, options), emit)),
      );
    markTool(wrapped, this.startAside);
    return withExecute(tool, replacing(name, tool, wrapped));
  }

  /** Returns the SDK's request for a pause while the call's approval is pending in the store. */
  async approval(name: string, input: unknown, id: string): Promise<"user-approval" | undefined> {
    const invocation = this.options.scope ? (this.latest ?? this.inferred) : this.planner(id, input);
    if (invocation !== undefined) {
      invocation.unchecked.delete(id);
      return (await this.toolCall(invocation, name, input, id).pendingApproval()) && "user-approval";
    }
    // The call comes from the application's messages. If the SDK runs it, that step continues the run.
    const scope = new RunScope({ ...this.options, session: this.session });
    const call = scope.enter(() => this.recorder.toolCall(this.session, { id, name, arguments: input }));
    return (await call.pendingApproval().finally(() => scope.end({ isInterrupted: true }))) && "user-approval";
  }

  /** Returns the application's own decision about a call that a resumed run repeats. The hooks must serve only one SDK call. */
  decision(id: string, name: string): unknown {
    const { latest } = this;
    return latest?.scope && earlierReply(latest.scope, id, name, latest.planned.get(id));
  }

  /** Returns the invocation that planned a call. The SDK does not name it when it asks for an approval. */
  private planner(id: string, input: unknown): Invocation | undefined {
    const own = invocationsOf(this.session);
    const planners = [...own, this.inferred].filter(({ unchecked }) => unchecked.has(id));
    const isSent = ([name, value]: [string, unknown]): boolean => JSON.stringify(Object(input)[name]) === JSON.stringify(value);
    // Some providers give the calls of concurrent responses the same id.
    return planners.find(({ planned }) => Object.entries(planned.get(id) ?? {}).every(isSent)) ?? planners[0] ?? own.at(-1);
  }

  private invocation(signal?: AbortSignal, declared = this.options.declared): Invocation {
    const startAside: StartAside = (request) =>
      found?.scope ? this.recorder.asideCall(found.scope, this.session, request) : this.startAside(request);
    const found = currentInvocation({ ...this.options, session: this.session, signal, declared }, startAside);
    return found ?? this.inferred;
  }

  private async modelStep<T>(
    model: Model,
    params: CallOptions,
    step: (call: ModelCall, invocation: Invocation) => Promise<T>,
  ): Promise<T> {
    this.checkPatches(model);
    const request = requestOf(model.modelId, params);
    // The history before the last user message may grow between deliveries.
    const declared: Declaration = { input: request.messages.findLast(({ role }) => role === "user"), ...this.options.declared };
    const invocation = this.invocation(params.abortSignal, declared);
    this.latest = invocation;
    if (invocation === this.inferred && this.recorder.hasBudget) {
      // Only the model calls of callbacks are missed. `wrap` cannot see whether there are any, and must accept such a call.
      reportFailedPatch(
        this.options.declared !== undefined,
        "this call does not reach the telemetry integration",
        "pass telemetry: { integrations: [statehouseTelemetry] }",
      );
    }
    try {
      return await asWrapped(() => {
        invocation.throwIfStopped(params);
        return invocation.enter(() => step(this.recorder.modelCall(this.session, request), invocation), declared);
      });
    } catch (error) {
      invocation.failure = { error };
      throw error;
    }
  }

  private toolCall(invocation: Invocation, name: string, input: unknown, id: string): ToolCall {
    const request = { id, name, arguments: invocation.planned.get(id) ?? input, validate: () => input };
    return invocation.enter(() => this.recorder.toolCall(this.session, request));
  }

  private async runTool(
    name: string,
    input: unknown,
    id: string,
    execute: (input: unknown) => Promise<unknown>,
  ): Promise<unknown> {
    const invocation = this.invocation();
    const thrown = new Set<unknown>();
    const noting = async (checked?: CheckedArguments): Promise<unknown> => {
      try {
        return await outsideCall(() => execute(checked ? checked.validated : input));
      } catch (error) {
        thrown.add(error);
        throw error;
      }
    };
    const outcome = await invocation
      .enter(async () => this.toolCall(invocation, name, input, id).run(noting, resultOf))
      .catch((error: unknown) => {
        if (error instanceof RecordedError) {
          throw error.thrown === undefined ? error : error.thrown;
        }
        // A subagent's pause or refusal arrives as the tool's own error, and must still end the run.
        const isOwn = thrown.has(error) && ![RunPaused, RunLost, GuardError].some((kind) => error instanceof kind);
        throw isOwn ? error : invocation.stopWith(id, error);
      });
    if ("pause" in outcome) {
      throw invocation.stopWith(id, new RunPaused(outcome.pause));
    }
    return outputOf(outcome);
  }
}
