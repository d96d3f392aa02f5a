/** Applies a guard to a tool that is called past the middleware: by a subagent without one, a plain node or another tool. */

import type { ToolCall } from "@langchain/core/messages";
import { ToolMessage } from "@langchain/core/messages";
import type { StructuredToolInterface } from "@langchain/core/tools";
import { isCommand } from "@langchain/langgraph";
import { isError, isPatched, nestedToolCall, patch, type ToolResult } from "statehouse-client/runs";
import { outputOf, resultOf } from "./conversion.js";
import { currentBranch, currentInvocation, pauseGraph, prototypes, session } from "./invocations.js";
import { isControlFlow, underGuard, validated } from "./tool-calls.js";

type Tool = StructuredToolInterface;
type Entry = (this: Tool, input: unknown, config?: { toolCall?: ToolCall }, ...rest: unknown[]) => Promise<unknown>;

/** Wraps the method through which all tools of this one's base class run. Outside recorded runs they behave as before. */
export function protectTools(tool: object): void {
  const [owner, method] = entryOf(tool);
  patch<Entry>(owner, method, (original) => stoppingIfLost(guarding(original)));
}

/** Returns whether the tools of this one's base class reach that wrapper. */
export function isProtected(tool: object): Promise<boolean> {
  const [owner, method] = entryOf(tool);
  return isPatched(owner, method, "invoke", {});
}

/** Subclasses of StructuredTool end in its `call`. A runnable that was turned into a tool has only `invoke`. */
function entryOf(tool: object): [owner: object, method: string] {
  const owning = (name: string): object[] => prototypes(tool).filter((one) => Object.hasOwn(one, name));
  return "call" in tool ? [owning("call").at(-1) ?? tool, "call"] : [owning("invoke")[0] ?? tool, "invoke"];
}

/** A graph that a resumed node invokes without its config gets no abort signal, so it can outlive its run. */
function stoppingIfLost(entry: Entry): Entry {
  return function (...args) {
    return entry.apply(this, args).catch((error: unknown) => {
      currentInvocation.getStore()?.stopIfLost(error);
      throw error;
    });
  };
}

function guarding(original: Entry): Entry {
  return async function (input, config, ...rest) {
    const planned = (input as ToolCall | undefined)?.type === "tool_call" ? (input as ToolCall) : undefined;
    const [id, args] = [planned?.id ?? config?.toolCall?.id, planned ? planned.args : input];
    const { name } = this;
    const validate = (): Promise<unknown> => validated(this, args);
    const request = { name, arguments: args, validate, isControlFlow, branch: currentBranch() };
    const planning =
      id === undefined
        ? undefined
        : currentInvocation.getStore()?.attached?.toolCall(session(), { ...request, id, areErrorsShown: true });
    const call = planning ?? nestedToolCall(this, { ...request, id });
    if (call === undefined) {
      return original.call(this, input, config, ...rest);
    }
    const describe = (output: unknown): ToolResult => {
      const isMessage = ToolMessage.isInstance(output) || isCommand(output);
      return isMessage ? resultOf(output, id ?? "") : { content: output, status: "ok" };
    };
    const outcome = await call.run((checked) => {
      const revised = checked && (planned ? { ...planned, args: checked.input } : checked.input);
      const tool = underGuard(this, call.guard, checked);
      return original.call(tool, tool === this ? (revised ?? input) : input, config, ...rest);
    }, describe);
    if ("pause" in outcome) {
      return pauseGraph(outcome.pause);
    }
    if ("output" in outcome) {
      return outcome.output;
    }
    if (id === undefined && isError(outcome.substitute)) {
      throw new Error(String(outcome.substitute.content));
    }
    return id === undefined ? outcome.substitute.content : outputOf(outcome.substitute, id, name);
  };
}
