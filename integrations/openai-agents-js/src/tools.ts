/** The function tools that a recorded agent uses in place of its own. */

import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers/promises";
import { type FunctionTool, invokeFunctionTool, type RunContext } from "@openai/agents";
import * as internal from "@openai/agents-core/utils/internal";
import { QuotaExceeded, StatehouseError } from "statehouse-client";
import {
  CallRefused,
  type CheckedArguments,
  Diverged,
  GuardError,
  hasEnclosingGuard,
  isRerun,
  nestedToolCall,
  RecordedError,
  type Recorder,
  RunLost,
  RunPaused,
  type ToolCall,
  type ToolRequest,
  type ToolResult,
} from "statehouse-client/runs";
import { activeRun, activeSession, innermost, outermostRun } from "./active.js";
import { argumentsOf, storedOutput } from "./conversion.js";
import { type Invocation, observe, requireObservable, unobserved } from "./failures.js";
import { checkToolCopy } from "./framework.js";

// biome-ignore lint/suspicious/noExplicitAny: the SDK's own `Tool` type leaves these parameters open
export type AnyFunctionTool = FunctionTool<any, any, any>;
type Details = Parameters<AnyFunctionTool["invoke"]>[2];
type Begin = (request: ToolRequest) => ToolCall | undefined;

/** The errors that end the run instead of reaching the model. */
const FATAL = [RunPaused, RunLost, GuardError, QuotaExceeded, Diverged];

const nestedOriginals = new WeakMap<object, AnyFunctionTool>();
/** By the getters and the functions that `protect` has made, the `invoke` that each stands for. */
const protectedInvokers = new WeakMap<object, AnyFunctionTool["invoke"]>();
const recordedInvokers = new WeakSet<object>();
/** The guarded calls in progress beside the calling code, apart from those of enclosing and nested agents. */
const siblings = new AsyncLocalStorage<Set<Promise<unknown>>>();

/** An agent tool has stopped for one of the SDK's own approvals, so its output is not its result. */
class Interrupted extends Error {}

/** Returns a copy of a tool whose calls are recorded and guarded. */
export function recordedTool(given: AnyFunctionTool, recorder: Recorder): AnyFunctionTool {
  const guard = recorder.guards.get(given.name);
  if (guard !== undefined) {
    protect(given);
  }
  const tool = unprotected(given);
  const begin = (request: ToolRequest): ToolCall => recorder.toolCall(activeSession(), request);
  const outer = intercepted(tool, begin, guard !== undefined);
  if (!guard?.approval) {
    return outer;
  }
  const own = outer.needsApproval;
  const check: AnyFunctionTool["needsApproval"] = async (context, input, callId = "") =>
    outermostRun()?.waiting?.includes(callId) ||
    (await begin(requestOf(tool, callId, JSON.stringify(input))).pendingApproval()) !== undefined ||
    own(context, input, callId);
  const mustWait: AnyFunctionTool["needsApproval"] = (...call) => asSibling(check(...call));
  // A subagent's pause must end the whole run, which `invoke` does. And if `needsApproval` is a function, the SDK interrupts
  // a malformed call without asking it, so that no approver would ever see that call.
  const canInterrupt = (run = outermostRun()): boolean => run !== undefined && !run.malformed?.includes(tool.name);
  return Object.defineProperty(outer, "needsApproval", { get: () => (canInterrupt() ? mustWait : own), enumerable: true });
}

/** Returns a copy of an unrecorded agent's tool that passes the guard of an enclosing run. */
export function nestedTool(given: AnyFunctionTool, isGuarded: boolean): AnyFunctionTool {
  const tool = unprotected(given);
  const nested = intercepted(tool, (request) => nestedToolCall(tool.invoke, request), isGuarded);
  nestedOriginals.set(nested, tool);
  return nested;
}

/** Returns whether a tool's calls reach a recorder. */
export function isIntercepted(tool: AnyFunctionTool): boolean {
  return recordedInvokers.has(tool.invoke);
}

/** Returns whether `Agent.asTool` made a tool. Only such a tool can take stream listeners. */
export function isAgentTool(tool: object): boolean {
  return typeof Reflect.get(tool, "on") === "function";
}

/** Runs a task whose tool calls are siblings. */
export function withSiblings<T>(task: () => T): T {
  return siblings.run(new Set(), task);
}

/**
 * Makes the application's own tool object pass its guard inside a run, even if another copy of the SDK or the application
 * calls it. Elsewhere it keeps its `invoke`, by which the SDK finds its schema.
 */
function protect(tool: AnyFunctionTool): void {
  const original: AnyFunctionTool["invoke"] | undefined = Object.getOwnPropertyDescriptor(tool, "invoke")?.value;
  if (original === undefined || protectedInvokers.has(original) || isIntercepted(tool) || isAgentTool(tool)) {
    return;
  }
  const guarded: typeof original = (...call) => nestedTool(withInvoke(tool, original), true).invoke(...call);
  const get = (): typeof original => (isGuardedByCaller(tool) ? guarded : original);
  function set(this: object, value: unknown): void {
    Object.defineProperty(this, "invoke", { value, writable: true, enumerable: true, configurable: true });
  }
  protectedInvokers.set(get, original).set(guarded, original);
  Reflect.defineProperty(tool, "invoke", { get, set });
}

/** Returns a tool without the guard that `protect` or `nestedTool` has added. */
function unprotected(tool: AnyFunctionTool): AnyFunctionTool {
  const { get, value } = Object.getOwnPropertyDescriptor(tool, "invoke") ?? {};
  const original = protectedInvokers.get(get ?? value);
  return original ? withInvoke(tool, original) : (nestedOriginals.get(tool) ?? tool);
}

function withInvoke(tool: AnyFunctionTool, value: AnyFunctionTool["invoke"]): AnyFunctionTool {
  const invoke = { value, writable: true, enumerable: true, configurable: true };
  return Object.create(Object.getPrototypeOf(tool), { ...Object.getOwnPropertyDescriptors(tool), invoke });
}

function asSibling<T>(running: Promise<T>): Promise<T> {
  const others = siblings.getStore()?.add(running);
  return running.finally(() => others?.delete(running));
}

/** Waits for the guarded calls in progress, including those that the SDK invokes as soon as their approval check ends. */
async function drainSiblings(): Promise<void> {
  const others = siblings.getStore() ?? new Set();
  do {
    await Promise.allSettled(others);
    await setImmediate();
  } while (others.size > 0);
}

function intercepted(tool: AnyFunctionTool, begin: Begin, isGuarded: boolean): AnyFunctionTool {
  checkToolCopy(tool, isGuarded);
  const invoke: AnyFunctionTool["invoke"] = (context, input, details) => {
    const call = begin(requestOf(tool, details?.toolCall?.callId ?? "", input));
    return call ? new ToolRun(tool, call, context, input, details).run() : tool.invoke(context, input, details);
  };
  recordedInvokers.add(invoke);
  // The SDK finds a tool's schema through `invoke`, so it now passes the model's arguments to the policy unparsed.
  const needsApproval: AnyFunctionTool["needsApproval"] = (context, input, callId) => {
    const result = internal.prepareFunctionToolInput(tool, JSON.stringify(input))?.result;
    return tool.needsApproval(context, result?.success ? result.value : input, callId);
  };
  const outer = Object.create(Object.getPrototypeOf(tool), Object.getOwnPropertyDescriptors(tool));
  // The SDK's own timeout would tell the model, which might call the tool again.
  const get = (): number | undefined => (isGuarded || isGuardedByCaller(tool) ? undefined : tool.timeoutMs);
  return Object.assign(Object.defineProperty(outer, "timeoutMs", { get, enumerable: true, configurable: true }), {
    invoke,
    ...(internal.hasDynamicFunctionToolApprovalPolicy(tool) && { needsApproval }),
  });
}

function isGuardedByCaller({ name }: AnyFunctionTool): boolean {
  return !isRerun() && hasEnclosingGuard(name);
}

function requestOf(tool: AnyFunctionTool, id: string, input: string): ToolRequest {
  const validate = (): unknown => {
    const result = internal.prepareFunctionToolInput(tool, input)?.result ?? { success: true, value: argumentsOf(input) };
    if (!result.success) {
      throw result.error;
    }
    return result.value;
  };
  return {
    id,
    name: tool.name,
    arguments: argumentsOf(input),
    validate,
    isControlFlow: (error) => error instanceof Interrupted,
  };
}

/** One call of a tool. */
class ToolRun {
  constructor(
    private readonly tool: AnyFunctionTool,
    private readonly call: ToolCall,
    private readonly context: RunContext,
    private readonly input: string,
    private readonly details: Details,
  ) {}

  async run(): Promise<unknown> {
    try {
      return await (this.call.guard === undefined ? this.outcome() : asSibling(this.outcome()));
    } catch (error) {
      if (error instanceof Interrupted) {
        return "";
      }
      if (error instanceof StatehouseError) {
        // The SDK aborts the other calls of the response, which would leave their outcomes unknown and their decided
        // approvals unused.
        await drainSiblings();
      }
      throw error;
    }
  }

  private async outcome(): Promise<unknown> {
    if (this.call.guard !== undefined) {
      await requireObservable();
    }
    try {
      const outcome = await this.call.run(
        (checked) => withSiblings(() => this.execute(checked)),
        (invocation) => this.describe(invocation),
      );
      if ("pause" in outcome) {
        throw new RunPaused(outcome.pause);
      }
      return "output" in outcome ? outcome.output.output : structuredClone(outcome.substitute.content);
    } catch (error) {
      // The model has seen this error in an earlier attempt, so it was not fatal.
      return error instanceof RecordedError ? error.message : Promise.reject(error);
    }
  }

  private async execute(checked: CheckedArguments | undefined): Promise<Invocation> {
    const { tool, call, context, input, details = {} } = this;
    const prepared = internal.prepareFunctionToolInput(tool, input);
    if (prepared !== undefined) {
      const result = checked ? { success: true as const, value: checked.validated } : prepared.result;
      internal.setFunctionToolPreparedInput(details, { ...prepared, result });
    }
    const limited = { ...tool, timeoutBehavior: "raise_exception" as const };
    const invoke = (): Promise<unknown> =>
      call.guard
        ? invokeFunctionTool({ tool: limited, runContext: context, input, details })
        : tool.invoke(context, input, details);
    // A tool that `tool()` did not build has no handler that hides its errors, and a guarded function sees its own.
    const mustObserve = prepared !== undefined && (call.guard !== undefined || !activeRun.getStore()?.isAttached);
    let invocation: Invocation;
    try {
      // After a timeout, `reconcile` could report an effect as not done that is still to come.
      invocation = await (mustObserve ? observe(invoke, call.guard?.reconcile !== undefined) : unobserved(invoke));
    } catch (error) {
      throw isFatal(innermost(error)) ? innermost(error) : error;
    }
    const error = innermost(invocation.thrown?.error);
    if (invocation.thrown && (call.guard || isFatal(error) || error instanceof CallRefused)) {
      throw error;
    }
    // The SDK's own text would ask the model to try again.
    if (!mustObserve && invocation.isErrorResult && call.refusal !== undefined) {
      throw call.refusal;
    }
    if (invocation.thrown) {
      call.noteError(error);
    }
    if (isAgentTool(tool) && invocation.output === "") {
      throw new Interrupted("a subagent waits for the application's approval");
    }
    return invocation;
  }

  private describe({ output, thrown, isErrorResult }: Invocation): ToolResult {
    const content = storedOutput(output, this.tool.outputSchema !== undefined);
    return { content, status: thrown || isErrorResult ? "error" : "ok" };
  }
}

function isFatal(error: unknown): boolean {
  return FATAL.some((kind) => error instanceof kind);
}
