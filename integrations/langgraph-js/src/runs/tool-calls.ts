/** Passes LangChain's tool calls through a recorder. */

import type { ToolCall, ToolMessage } from "@langchain/core/messages";
import type { StructuredToolInterface } from "@langchain/core/tools";
import { type JsonSchema7Type, Validator } from "@langchain/core/utils/json_schema";
import { interopParseAsync, isInteropZodSchema } from "@langchain/core/utils/types";
import { type Command, isGraphBubbleUp, type LangGraphRunnableConfig } from "@langchain/langgraph";
import { type CheckedArguments, type Guard, NotStarted, type Recorder, toJson } from "statehouse-client/runs";
import { outputOf, resultOf } from "./conversion.js";
import { currentBranch, pauseGraph } from "./invocations.js";
import { showAsRecorded } from "./tool-errors.js";

type Tool = StructuredToolInterface;

/** The result of a call, as a tool node receives it. */
export type ToolOutput = ToolMessage | Command;

/** Records and guards a call. `handler` must run the tool that it is given, which stands in for `tool`. */
export async function interceptTool(
  recorder: Recorder,
  session: string,
  { id = "", name, args }: ToolCall,
  tool: Tool | undefined,
  handler: (tool: Tool | undefined) => Promise<ToolOutput>,
): Promise<ToolOutput> {
  const validate = (): Promise<unknown> => validated(tool, args);
  const call = recorder.toolCall(session, { id, name, arguments: args, validate, isControlFlow, branch: currentBranch() });
  const noting = (inner: Tool): Tool =>
    withInvoke(inner, async (input, config) => {
      try {
        return await inner.invoke(input, config);
      } catch (error) {
        call.noteError(error);
        throw error;
      }
    });
  const execute = async (checked?: CheckedArguments): Promise<ToolOutput> =>
    tool && call.guard ? once(tool, call.guard, args, checked, handler) : handler(tool && noting(withoutBatching(tool)));
  const outcome = await call.run(execute, (output) => resultOf(output, id));
  if ("pause" in outcome) {
    pauseGraph(outcome.pause);
  }
  if ("substitute" in outcome && outcome.substitute.status === "error" && !call.guard) {
    showAsRecorded({ id, name }, call.seen);
  }
  return "output" in outcome ? outcome.output : outputOf(outcome.substitute, id, name);
}

/**
 * Returns a tool whose body receives the checked arguments. Validating them again could generate other defaults.
 *
 * `tool()` rejects at an abort or a timeout while its function continues. `reconcile` could then report an effect as not done
 * that is still to come, so with such a guard the function gets a signal that never aborts.
 */
export function underGuard(tool: Tool, guard: Guard | undefined, checked: CheckedArguments | undefined): Tool {
  const body: unknown = Reflect.get(tool, "_call");
  if ((checked === undefined && !guard?.reconcile) || typeof body !== "function") {
    return tool;
  }
  const call = (parsed: unknown, manager: unknown, config: object): unknown => {
    const shielded = guard?.reconcile ? { ...config, signal: new AbortController().signal } : config;
    return body.call(tool, checked ? checked.validated : parsed, manager, shielded);
  };
  return new Proxy(tool, { get: (target, name) => (name === "_call" ? call : Reflect.get(target, name)) });
}

/** Returns whether LangGraph threw an error to interrupt or leave the graph. */
export function isControlFlow(error: unknown): boolean {
  return error instanceof Error && isGraphBubbleUp(error);
}

/** Returns the arguments as the tool will receive them, so that "60" cannot evade a guard's test for 60. */
export async function validated(tool: Tool | undefined, args: unknown): Promise<unknown> {
  if (tool === undefined) {
    throw new Error("the tool is not registered");
  }
  if (isInteropZodSchema(tool.schema)) {
    const parsed = await interopParseAsync(tool.schema, args);
    // A tool that takes one string receives it without the object around it.
    return typeof parsed === "object" ? parsed : args;
  }
  const { errors } = new Validator(tool.schema as JsonSchema7Type & ConstructorParameters<typeof Validator>[0]).validate(args);
  if (errors.length > 0) {
    throw new Error(errors.map(({ error }) => error).join(" "));
  }
  return args;
}

/** LangGraph runs store calls in a shared queue, where their reads could not be attributed to this tool. */
function withoutBatching(tool: Tool): Tool {
  return withInvoke(tool, (input, config) => {
    const store = config?.store as { lg_name?: string; store?: never } | undefined;
    return tool.invoke(input, store?.lg_name === "AsyncBatchedStore" ? ({ ...config, store: store.store } as object) : config);
  });
}

/** Keeps the layers below a guard from repeating the tool, changing its approved arguments or hiding its error. */
async function once(
  tool: Tool,
  guard: Guard,
  args: unknown,
  checked: CheckedArguments | undefined,
  handler: (tool: Tool) => Promise<ToolOutput>,
): Promise<ToolOutput> {
  const approved = JSON.stringify(toJson(args));
  let first: Promise<unknown> | undefined;
  const start = async (input: ToolCall, config?: LangGraphRunnableConfig): Promise<unknown> => {
    if (JSON.stringify(toJson(input.args)) !== approved) {
      throw new NotStarted(`a later middleware changed the arguments of ${tool.name}; list StatehouseMiddleware last`);
    }
    const revised = underGuard(tool, guard, checked);
    const call = checked && revised === tool ? { ...input, args: checked.input as ToolCall["args"] } : input;
    return withoutBatching(revised).invoke(call, config);
  };
  const output = await handler(
    withInvoke(tool, (input, config) => {
      first ??= start(input, config);
      return first;
    }),
  ).finally(() => Promise.allSettled([first]));
  await first;
  return output;
}

function withInvoke(tool: Tool, invoke: (input: ToolCall, config?: LangGraphRunnableConfig) => Promise<unknown>): Tool {
  return new Proxy(tool, { get: (target, name) => (name === "invoke" ? invoke : Reflect.get(target, name)) });
}
