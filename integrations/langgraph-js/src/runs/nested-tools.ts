/** Applies a guard to a tool that is called past the middleware: by a subagent without one, a plain node or another tool. */

import type { ToolCall } from "@langchain/core/messages";
import { ToolMessage } from "@langchain/core/messages";
import type { StructuredToolInterface } from "@langchain/core/tools";
import { isCommand } from "@langchain/langgraph";
import { isError, nestedToolCall, type ToolResult } from "statehouse-client/runs";
import { outputOf, resultOf } from "./conversion.js";
import { currentBranch, prototypes } from "./invocations.js";
import { isControlFlow, pauseGraph, validated, withArguments } from "./tool-calls.js";

type Tool = StructuredToolInterface;
type Entry = (this: Tool, input: unknown, config?: { toolCall?: ToolCall }, ...rest: unknown[]) => Promise<unknown>;

const wrapped = new WeakSet<object>();

/** Wraps the method through which all tools of this one's base class run. Outside recorded runs they behave as before. */
export function protectTools(tool: object): void {
  const owning = (name: string): object[] => prototypes(tool).filter((one) => Object.hasOwn(one, name));
  // Subclasses of StructuredTool end in its `call`. A runnable that was turned into a tool has only `invoke`.
  const [owner, method] = "call" in tool ? [owning("call").at(-1), "call"] : [owning("invoke")[0], "invoke"];
  if (owner !== undefined && !wrapped.has(owner)) {
    wrapped.add(owner);
    Reflect.set(owner, method, guarding(Reflect.get(owner, method)));
  }
}

function guarding(original: Entry): Entry {
  return async function (input, config, ...rest) {
    const planned = (input as ToolCall | undefined)?.type === "tool_call" ? (input as ToolCall) : undefined;
    const [id, args] = [planned?.id ?? config?.toolCall?.id, planned ? planned.args : input];
    const { name } = this;
    const validate = (): Promise<unknown> => validated(this, args);
    const call = nestedToolCall(this, { id, name, arguments: args, validate, isControlFlow, branch: currentBranch() });
    if (call === undefined) {
      return original.call(this, input, config, ...rest);
    }
    const describe = (output: unknown): ToolResult => {
      const isMessage = ToolMessage.isInstance(output) || isCommand(output);
      return isMessage ? resultOf(output, id ?? "") : { content: output, status: "ok" };
    };
    const outcome = await call.run((checked) => {
      const revised = checked && (planned ? { ...planned, args: checked.input } : checked.input);
      const tool = withArguments(this, checked);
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
