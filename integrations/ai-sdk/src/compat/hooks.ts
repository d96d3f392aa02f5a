/** Adds guards by name and inferred runs to the hooks of a conversation. */

import type { ModelMessage, ToolApprovalStatus, ToolSet } from "ai";
import {
  type Declaration,
  GuardError,
  isRerun,
  type Recorder,
  RunScope,
  reportFailedPatch,
  type ToolCall,
} from "statehouse-client/runs";
import { followClassOf } from "../asides.js";
import { ADD_TELEMETRY, type FollowedModel, Hooks, type Model, UNSEEN } from "../hooks.js";
import { Invocation, isPartOf } from "../invocation.js";
import { invocationsOf } from "../lifecycle.js";
import type { Wrapped } from "../serve.js";
import { followAllCalls, protect } from "./tools.js";

export type Approve = (
  input: unknown,
  options: { toolCallId: string; messages?: readonly ModelMessage[] | undefined },
) => Promise<ToolApprovalStatus>;

/** Stands for the calls whose start and end the SDK does not report. Its own scope stays unused. */
class InferredInvocation extends Invocation {
  override enter<T>(task: () => T, declared: Declaration | undefined = this.options.declared): T {
    return (this.options.scope ?? new RunScope({ ...this.options, declared, isInferred: true })).enter(task);
  }
}

/** The hooks of `StatehouseRecorder`. */
export class NamedGuardHooks extends Hooks {
  declare protected readonly recorder: Recorder;
  private readonly inferred = new InferredInvocation({ ...this.options, session: this.session });

  /** Throws `GuardError` if a guard cannot apply. */
  override wrap<Tools extends ToolSet>(model: Model, tools: Tools): Wrapped & { model: Model; tools: Tools } {
    const { guards } = this.recorder;
    const executable = Object.keys(tools).filter((name) => tools[name]?.execute !== undefined);
    this.recorder.requireTools(executable, "A tool without execute runs elsewhere and cannot be guarded");
    const approved = [...guards].filter(([, guard]) => guard.approval).map(([name]) => name);
    const twice = approved.find((name) => tools[name]?.needsApproval);
    if (twice !== undefined) {
      throw new GuardError(`${twice} has both needsApproval and a guard with an approval; keep only the guard's`);
    }
    this.checkPatches(model);
    // A rerun's recording may guard any of the tools.
    for (const [name, tool] of Object.entries(tools).filter(
      ([one, { execute }]) => guards.has(one) || (execute && isRerun()),
    )) {
      protect(name, tool);
    }
    const approve = (name: string): Approve => {
      return (input, { toolCallId, messages }) => this.approval(name, input, toolCallId, messages);
    };
    return { ...super.wrap(model, tools), toolApproval: Object.fromEntries(approved.map((name) => [name, approve(name)])) };
  }

  protected override checkPatches(model: FollowedModel): void {
    const { guards, hasBudget } = this.recorder;
    followAllCalls(guards.size > 0 || hasBudget || isRerun());
    followClassOf(model, hasBudget);
  }

  protected override unseen(isModelCall: boolean): Invocation {
    if (isModelCall && this.recorder.hasBudget) {
      // Only the model calls of callbacks are missed. `wrap` cannot see whether there are any, and must accept such a call.
      reportFailedPatch(this.options.declared !== undefined, UNSEEN, ADD_TELEMETRY);
    }
    return this.inferred;
  }

  /** Returns the SDK's request for a pause while the call's approval is pending in the store. */
  private async approval(
    name: string,
    input: unknown,
    id: string,
    messages: readonly ModelMessage[] | undefined,
  ): Promise<"user-approval" | undefined> {
    const invocation = this.options.scope ? (this.latest ?? this.inferred) : this.planner(id, name, input);
    if (invocation !== undefined) {
      invocation.unchecked.delete(id);
      const planned = this.toolCall(invocation, name, input, id) as ToolCall;
      return (await planned.pendingApproval()) && "user-approval";
    }
    if (messages !== undefined && !messages.some((message) => hasCall(message, id))) {
      // An aborted stream still asks about its last plan. Acquiring its run would leave that paused for nothing.
      return undefined;
    }
    // The call comes from the application's messages. If the SDK runs it, that step continues the run.
    const scope = new RunScope({ ...this.options, session: this.session });
    const call = scope.enter(() => this.recorder.toolCall(this.session, { id, name, arguments: input }));
    return (await call.pendingApproval().finally(() => scope.end({ isInterrupted: true }))) && "user-approval";
  }

  /** Returns the invocation that planned a call. The SDK does not name it when it asks for an approval. */
  private planner(id: string, name: string, input: unknown): Invocation | undefined {
    const own = invocationsOf(this.session);
    const planners = [...own, this.inferred].filter(({ unchecked }) => unchecked.has(id));
    // Some providers give the calls of concurrent responses the same id.
    return planners.find((one) => isPartOf(one.sent(id, name, input), input)) ?? planners[0] ?? own.at(-1);
  }
}

function hasCall({ content }: ModelMessage, id: string): boolean {
  return typeof content !== "string" && content.some((part) => part.type === "tool-call" && part.toolCallId === id);
}
