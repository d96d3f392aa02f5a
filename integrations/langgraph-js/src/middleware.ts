/** Records, guards, explains and reruns agents built with LangChain's `createAgent` or with plain LangGraph. */

import type { BaseLanguageModelInput } from "@langchain/core/language_models/base";
import type { BaseChatModel } from "@langchain/core/language_models/chat_models";
import { type AIMessage, type BaseMessage, type ToolCall, ToolMessage } from "@langchain/core/messages";
import { type Runnable, type RunnableConfig, RunnableLambda } from "@langchain/core/runnables";
import { isLangChainTool, StructuredTool, type StructuredToolInterface } from "@langchain/core/tools";
import { ToolNode, type ToolNodeOptions } from "@langchain/langgraph/prebuilt";
import { Pregel } from "@langchain/langgraph/pregel";
import { type AgentMiddleware, ToolInvocationError } from "langchain";
import type { Statehouse } from "statehouse-client";
import {
  beforeRerun,
  currentSession,
  GuardError,
  locateSessionWith,
  type ModelRequest,
  RecordedError,
  Recorder,
  type RecorderOptions,
  resuming,
  type ServeOptions,
} from "statehouse-client/runs";
import { messagesOf, outputOf, requestOf } from "./runs/conversion.js";
import { requireFramework } from "./runs/framework.js";
import { mark, register, soleRecorder } from "./runs/graphs.js";
import { configurable, currentBranch, followInvocations, inInvocation, resumingWith } from "./runs/invocations.js";
import { followModels, runMainCall } from "./runs/models.js";
import { protectTools } from "./runs/nested-tools.js";
import { type Prepared, resumeServed, type ServedGraph } from "./runs/serve.js";
import { interceptTool, isControlFlow, type ToolOutput } from "./runs/tool-calls.js";
import { showAsRecorded, throwOrShow } from "./runs/tool-errors.js";
import { stored } from "./saver/in-flight.js";
import { Place } from "./saver/places.js";

export type { Prepared, ServedGraph };

/** Options of the middleware. */
export interface StatehouseMiddlewareOptions extends RecorderOptions {
  /**
   * All of the agent's tools, so that the guards can be checked against them immediately. By default, the guards are
   * checked against the tools of the first model request. That check fails if another middleware selects tools per
   * request.
   */
  tools?: readonly object[] | undefined;
  /**
   * How an unguarded tool's error is handled. By default it passes through the earlier middleware, such as one that
   * retries tools, and the model sees it if none handles it. "message" shows it to the model at once. With "throw", an
   * error that no middleware handles ends the run.
   */
  toolErrors?: "message" | "throw" | undefined;
}

/**
 * Records each thread as the session with its `thread_id`, and applies guards and budgets.
 *
 * Put it last in the middleware list, so that it sees the final request. A subagent with its own instance records into
 * the caller's session; one without is charged to this instance, and passes its guards. Each outermost graph
 * invocation is one run, whose options are in `configurable.statehouse`.
 */
export class StatehouseMiddleware extends Recorder {
  static {
    beforeRerun(() => protectTools(StructuredTool.prototype));
  }

  readonly name = "StatehouseMiddleware";
  /** Changes no event. It marks the compiled graph, whose run may have to be acquired before any hook is called. */
  readonly streamTransformers = [mark(() => ({ init: () => ({}), process: () => true }), this)];
  private readonly toolErrors: "message" | "throw" | undefined;
  private areGuardsChecked = false;
  private hasToolNode = false;

  constructor(db: Statehouse, agent: string, { tools, toolErrors, ...options }: StatehouseMiddlewareOptions = {}) {
    requireFramework();
    super(db, agent, options);
    this.toolErrors = toolErrors;
    locateSessionWith(threadId);
    register(this);
    followInvocations(Pregel.prototype);
    followModels();
    protectTools(StructuredTool.prototype);
    if (tools !== undefined) {
      this.checkGuards(tools);
    }
  }

  /** The hook for model calls of `createAgent`. */
  readonly wrapModelCall: NonNullable<AgentMiddleware["wrapModelCall"]> = (request, handler) => {
    const { model, systemMessage, messages, tools, toolChoice, modelSettings } = request;
    this.checkGuards(tools);
    const describe = (all: BaseMessage[]): ModelRequest =>
      requestOf(model, [systemMessage, ...all], tools, { toolChoice, ...modelSettings });
    return this.callModel(model, messages, describe, (all) =>
      handler(all === messages ? request : { ...request, messages: all }),
    );
  };

  /** The hook for tool calls of `createAgent`. */
  readonly wrapToolCall: NonNullable<AgentMiddleware["wrapToolCall"]> = async (request, handler) => {
    const { toolCall } = request;
    const thrown = new Set<unknown>();
    let invalid: ToolInvocationError | undefined;
    const run = async (tool: StructuredToolInterface | undefined): Promise<ToolOutput> => {
      try {
        return await handler({ ...request, tool });
      } catch (error) {
        if (error instanceof ToolInvocationError) {
          invalid = error;
          return errorMessage(toolCall, error.message);
        }
        thrown.add(error);
        throw error;
      }
    };
    try {
      const tool = request.tool as StructuredToolInterface | undefined;
      const output = await inInvocation(() => interceptTool(this, session(), toolCall, tool, run));
      const isPassedOn = this.toolErrors === undefined && !this.guards.has(toolCall.name);
      return invalid && isPassedOn ? throwOrShow(invalid, output as ToolMessage) : output;
    } catch (error) {
      if (error instanceof RecordedError) {
        showAsRecorded(toolCall, error.seen);
      }
      const isOwn = (thrown.has(error) || error instanceof RecordedError) && !(error instanceof GuardError);
      if (!isOwn || this.toolErrors === "throw" || isControlFlow(error) || request.runtime.signal?.aborted) {
        throw error;
      }
      const shown = error instanceof RecordedError && error.thrown !== undefined ? error.thrown : error;
      const message = errorMessage(toolCall, `${shown}\n Please fix your mistakes.`);
      return this.toolErrors === "message" ? message : throwOrShow(error, message);
    }
  };

  /** Replaces `llm.bindTools(tools, settings)` in a node of a plain graph. */
  model(
    llm: BaseChatModel,
    tools: readonly StructuredToolInterface[] = [],
    settings: Record<string, unknown> = {},
  ): Runnable<BaseLanguageModelInput, AIMessage> {
    const bound = tools.length > 0 ? llm.bindTools?.([...tools], settings) : llm.withConfig(settings);
    if (bound === undefined) {
      throw new TypeError(`${llm.getName()} does not support tools`);
    }
    if (tools.length > 0) {
      this.checkGuards(tools);
    }
    return RunnableLambda.from((input: BaseLanguageModelInput, config) => {
      if (this.guards.size > 0 && !this.hasToolNode) {
        throw new GuardError("the guards would not apply; run the tools in house.toolNode(tools)");
      }
      const messages = messagesOf(input);
      const describe = (all: BaseMessage[]): ModelRequest => requestOf(llm, all, tools, settings);
      return this.callModel(llm, messages, describe, (all) => bound.invoke(all === messages ? input : all, config));
    });
  }

  /** Replaces `new ToolNode(tools, options)` in a plain graph. */
  toolNode(tools: readonly StructuredToolInterface[], options?: ToolNodeOptions): ToolNode {
    this.checkGuards(tools);
    this.hasToolNode = true;
    return mark(new RecordedToolNode(this, [...tools], options), this);
  }

  /** Resumes this agent's approved, reconciled, handed-back and abandoned runs, and resolves after its shutdown. */
  async serve<Output>(graph: ServedGraph<Output>, options: ServeOptions<Prepared, Output, unknown> = {}): Promise<void> {
    if (typeof graph?.invoke !== "function") {
      throw new TypeError("serve takes an agent from createAgent, or a compiled graph");
    }
    return this.serveWith((served) => resumingWith.run(this, () => resumeServed(graph, served)), options);
  }

  /** Records a model call. A provider refuses a tool call without a result, so each gets one in the request. */
  private async callModel(
    model: object,
    messages: BaseMessage[],
    describe: (messages: BaseMessage[]) => ModelRequest,
    invoke: (messages: BaseMessage[]) => PromiseLike<AIMessage> | AIMessage,
  ): Promise<AIMessage> {
    const id = session();
    const thread = Place.of({ configurable: { thread_id: id } });
    if (thread !== undefined && messages.at(-1)?.type === "human") {
      // LangGraph stores the input in the background. A run that was recorded before it could not be resumed.
      await stored(configurable().__pregel_checkpointer, thread);
    }
    const asGiven = describe(messages);
    const dangling = await this.danglingCalls(id, asGiven.messages);
    const instructions = messages.length - asGiven.messages.length;
    const withResults = (message: BaseMessage, position: number): BaseMessage[] => [
      message,
      ...dangling
        .filter(({ index }) => index + instructions === position)
        .map(({ id: callId, name, result }) => outputOf({ ...result, native: undefined }, callId, name) as ToolMessage),
    ];
    const all = dangling.length > 0 ? messages.flatMap(withResults) : messages;
    const request = { ...(all === messages ? asGiven : describe(all)), branch: currentBranch() };
    return inInvocation(() => runMainCall(this.modelCall(id, request), model, () => invoke(all)));
  }

  private checkGuards(tools: readonly object[]): void {
    if (!this.areGuardsChecked) {
      const names = tools.filter(isLangChainTool).map(({ name }) => name);
      this.requireTools(names, "If this is only a selection, pass all tools to StatehouseMiddleware as the option tools");
      this.areGuardsChecked = true;
      for (const tool of tools.filter(isLangChainTool).filter(({ name }) => this.guards.has(name))) {
        protectTools(tool);
      }
    }
  }
}

/**
 * Continues a thread after a crash, a decision on an approval, or the reconciliation of a tool call. It acquires the run
 * first, and waits while another worker owns it. This function does not answer the application's own interrupts.
 */
export function resume<Output>(
  graph: { invoke(input: null, config: RunnableConfig): Promise<Output> },
  sessionId: string,
  config: RunnableConfig & Record<string, unknown> = {},
): Promise<Output> {
  followInvocations((graph as { graph?: object }).graph ?? graph);
  const ofThread = { ...config, configurable: { ...config.configurable, thread_id: sessionId } };
  return resumingWith.run(soleRecorder(), () => resuming(() => graph.invoke(null, ofThread)));
}

class RecordedToolNode extends ToolNode {
  constructor(
    private readonly recorder: Recorder,
    tools: StructuredToolInterface[],
    options?: ToolNodeOptions,
  ) {
    super(tools, options);
  }

  protected override runTool(call: ToolCall, config: RunnableConfig, state: unknown): Promise<ToolOutput> {
    const registered = this.tools.find(({ name }) => name === call.name) as StructuredToolInterface | undefined;
    const run = (tool: StructuredToolInterface | undefined): Promise<ToolOutput> => {
      const node: ToolNode = Object.assign(Object.create(this), { tools: tool ? [tool] : [] });
      return super.runTool.call(node, call, config, state);
    };
    return inInvocation(() => interceptTool(this.recorder, session(), call, registered, run));
  }
}

function errorMessage({ id = "", name }: ToolCall, content: string): ToolMessage {
  return new ToolMessage({ content, name, tool_call_id: id, status: "error" });
}

function threadId(): string | undefined {
  return configurable().thread_id?.toString();
}

function session(): string {
  const id = currentSession();
  if (!id) {
    throw new TypeError("a recorded agent needs a session; pass { configurable: { thread_id } } as the config");
  }
  return id;
}
