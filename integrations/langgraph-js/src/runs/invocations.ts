/**
 * Makes each outermost graph invocation a run.
 *
 * Middleware has no hook around a whole invocation that adds no graph node, and LangChain JS registers global callbacks
 * only for the current async context. So the method through which every invocation passes is wrapped.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import type { Callbacks } from "@langchain/core/callbacks/manager";
import { type BaseMessage, type BaseMessageLike, coerceMessageLikeToMessage } from "@langchain/core/messages";
import type { RunnableConfig } from "@langchain/core/runnables";
import { AsyncLocalStorageProviderSingleton } from "@langchain/core/singletons";
import { GraphCallbackHandler, isCommand, isGraphInterrupt, isParentCommand } from "@langchain/langgraph";
import { StatehouseError } from "statehouse-client";
import {
  type AsideCall,
  checkRunOptions,
  currentSession,
  type Ending,
  isInsideRun,
  type ModelRequest,
  type Recorder,
  RunLost,
  type RunOptions,
  RunScope,
  RunSuperseded,
} from "statehouse-client/runs";
import { FENCE, Fence, TAKE_OVER } from "../saver/fence.js";
import { requestOf } from "./conversion.js";
import { type Graph, recordersOf } from "./graphs.js";
import { storedTurn } from "./stored-turn.js";
import { catchToolErrors } from "./tool-errors.js";

type Chunks = AsyncGenerator<unknown, void, undefined>;
type StreamIterator = (this: Graph, input: unknown, options?: RunnableConfig) => Chunks;

const wrapped = new WeakSet<object>();
/** Set inside a wrapped invocation. */
export const currentInvocation = new AsyncLocalStorage<Invocation>();
/** Set by `resume`: the recorder that acquires the run if the graph shows none. */
export const resumingWith = new AsyncLocalStorage<Recorder | undefined>();

/** Wraps the invocations of all graphs that share this one's class. A graph without a recorder behaves as before. */
export function followInvocations(graph: object | null): void {
  const owner = prototypes(graph).find((one) => Object.hasOwn(one, "_streamIterator") && "getSubgraphs" in one);
  if (owner !== undefined && !wrapped.has(owner)) {
    wrapped.add(owner);
    const target = owner as { _streamIterator: StreamIterator };
    const original = target._streamIterator;
    target._streamIterator = function (input, options) {
      return new Invocation(this, input, options ?? {}, original).chunks();
    };
  }
}

/** Runs a step. If the graph comes from another copy of LangGraph, the step's run is inferred. */
export function inInvocation<T>(step: () => T): T {
  const options = runOptions(configurable().statehouse);
  return currentInvocation.getStore() ? step() : new RunScope({ ...options, isInferred: true }).enter(step);
}

/** Returns the `configurable` values of the running node. */
export function configurable(): Record<string, unknown> {
  return AsyncLocalStorageProviderSingleton.getRunnableConfig()?.configurable ?? {};
}

/** Returns the checkpoint namespace of the running node's graph, or undefined in the outermost graph. */
export function currentBranch(): string | undefined {
  return (
    String(configurable().checkpoint_ns ?? "")
      .split("|")
      .slice(0, -1)
      .join("|") || undefined
  );
}

/** Returns an object and its prototypes, nearest first. */
export function prototypes(value: object | null): object[] {
  return value === null ? [] : [value, ...prototypes(Object.getPrototypeOf(value))];
}

/** Notes that the outermost graph has stopped at an interrupt. */
class InterruptListener extends GraphCallbackHandler {
  override name = "StatehouseInterruptListener";
  override ignoreChain = true;
  override ignoreLLM = true;
  override ignoreAgent = true;
  override awaitHandlers = true;
  isInterrupted = false;

  override handleInterrupt({ checkpointNs }: { checkpointNs: readonly string[] }): void {
    this.isInterrupted ||= checkpointNs.every((name) => name === "");
  }
}

/** One invocation of a graph. It contacts the cluster only if the graph has a recorder. */
class Invocation {
  private readonly scope: RunScope;
  private readonly session: string | undefined;
  private readonly isContinuation: boolean;
  private readonly outer = currentInvocation.getStore();
  private readonly recorders: Recorder[];
  private readonly stop = new AbortController();
  private readonly source: Chunks;
  private readonly listener = new InterruptListener();
  /** Set if the invocation is known to be a recorded run before it starts. */
  private fence: Fence | undefined;
  /** The results that were read before the consumer asked for them. */
  private readonly ahead: Promise<IteratorResult<unknown>>[] = [];

  constructor(
    private readonly graph: Graph,
    private readonly input: unknown,
    private readonly config: RunnableConfig,
    original: StreamIterator,
  ) {
    const { thread_id, statehouse } = { ...configurable(), ...graph.config?.configurable, ...config.configurable };
    this.session = thread_id?.toString() ?? currentSession();
    this.isContinuation = input === null || input === undefined || isCommand(input);
    this.scope = new RunScope({
      ...validRunOptions(statehouse),
      session: this.session,
      supersede: "session",
      isContinuation: this.isContinuation,
      signal: config.signal,
      origin: { context: Reflect.get(config, "context") },
      onHalt: (error) => this.stop.abort(error),
      onRun: () => void this.readAhead(),
    });
    this.recorders = recordersOf(graph);
    if (this.recorders.length > 0) {
      catchToolErrors(graph);
    }
    this.source = this.run(original);
  }

  async *chunks(): Chunks {
    try {
      for (let next = await this.take(); !next.done; next = await this.take()) {
        yield next.value;
      }
    } finally {
      await this.source.return();
    }
  }

  /** Starts a model call that precedes the run's first step. Returns undefined if the graph shows no recorder. */
  asideCall(describe: () => ModelRequest): AsideCall | undefined {
    const { scope, session, recorders, outer } = this;
    return (session ? recorders[0]?.asideCall(scope, session, describe()) : undefined) ?? outer?.asideCall(describe);
  }

  /** Aborts the graph if the error is one of Statehouse's own. */
  stopIfRefused(error: unknown): void {
    if (error instanceof StatehouseError) {
      this.stop.abort(error);
    }
  }

  private take(): Promise<IteratorResult<unknown>> {
    return this.ahead.shift() ?? this.read();
  }

  private read(): Promise<IteratorResult<unknown>> {
    return currentInvocation.run(this, () => this.scope.enter(() => this.source.next()));
  }

  /** A graph keeps running if its stream is dropped, so its end must not depend on the consumer. */
  private async readAhead(): Promise<void> {
    for (let isDone = false; !isDone; ) {
      // The run may begin inside `source.next()`, which must not be entered again.
      await undefined;
      const next = this.read();
      this.ahead.push(next);
      isDone = await next.then(
        ({ done = false }) => done,
        () => true,
      );
    }
  }

  private async *run(original: StreamIterator): Chunks {
    const isOutermost = configurable().__pregel_read === undefined;
    const { signal, callbacks } = this.config;
    const config = {
      ...this.config,
      ...(isOutermost && this.session && { callbacks: withHandler(callbacks, this.listener) }),
      ...((this.recorders.length > 0 || isInsideRun()) && { signal: this.stop.signal }),
    };
    const abort = (): void => this.stop.abort(signal?.reason);
    signal?.addEventListener("abort", abort);
    if (signal?.aborted) {
      abort();
    }
    let ending: Ending = { error: new Error("the stream was closed before the graph ended") };
    try {
      const start = isOutermost ? await this.acquire() : { input: this.input };
      if ("input" in start) {
        const fenced = this.fence && { configurable: { ...config.configurable, [FENCE]: this.fence } };
        yield* original.call(this.graph, start.input, fenced ? { ...config, ...fenced } : config);
      } else {
        yield* valuesChunk(Object(config), start.values);
      }
      ending = { isInterrupted: this.listener.isInterrupted };
    } catch (thrown) {
      const error = this.stop.signal.reason instanceof StatehouseError ? this.stop.signal.reason : thrown;
      ending = isGraphInterrupt(error) || isParentCommand(error) ? { isInterrupted: isGraphInterrupt(error) } : { error };
      throw error;
    } finally {
      signal?.removeEventListener("abort", abort);
      await this.scope.end(ending);
    }
  }

  /**
   * Owns the run before the graph loads a checkpoint to continue, or stores a message that may be refused or repeated.
   * Returns the graph's input, or the final state of a run that the thread has moved past.
   */
  private async acquire(): Promise<{ input: unknown } | { values: object }> {
    const { graph, input, session, isContinuation, recorders } = this;
    if (!session || isInsideRun()) {
      return { input };
    }
    const isNamed = this.scope.options.runId !== undefined;
    const recorder =
      isContinuation || isNamed
        ? (recorders[0] ?? resumingWith.getStore())
        : recorders.find(({ onMessage }) => onMessage === "refuse");
    const messages = recorder && !isContinuation ? messagesIn(input) : undefined;
    const acquired = await recorder?.acquire(this.scope, session, messages && requestOf({}, messages, [], {}));
    this.fence = recorder || recorders.length > 0 ? fenceOf(session) : undefined;
    const hasBrokenOff = acquired?.previous === "abandoned" || acquired?.previous === "failed";
    // An earlier successor may have failed before it took the thread over.
    if (this.fence !== undefined && (hasBrokenOff || (acquired?.run.crashes && acquired.previous !== "completed"))) {
      const saver: { [TAKE_OVER]?: (fence: Fence) => Promise<void> } = Object(graph.checkpointer);
      await saver[TAKE_OVER]?.(this.fence);
    }
    if (!recorder || !acquired?.previous || !graph.checkpointer || !(isContinuation ? hasBrokenOff && !input : isNamed)) {
      return { input };
    }
    const turn = await storedTurn(graph, this.config, recorder, acquired, messages);
    if (isContinuation && !(isNamed && turn.kind === "earlier")) {
      if (turn.kind === "missing" && turn.input === undefined) {
        const remedy = "send the run's input again, or return input from the option prepare of serve";
        throw new Error(`thread ${session} has no checkpoint of run ${acquired.run.id}; ${remedy}`);
      }
      return { input: turn.kind === "missing" ? { messages: turn.input } : input };
    }
    if (turn.kind === "earlier" && acquired.previous !== "completed" && !turn.isAnswered) {
      throw new RunSuperseded(acquired.run);
    }
    return turn.kind === "earlier" ? turn : { input: turn.kind === "latest" ? null : input };
  }
}

/** Returns the chunk in which a stream reports a state, if its modes include that. */
function valuesChunk({ streamMode, subgraphs }: { streamMode?: unknown; subgraphs?: boolean }, values: object): unknown[] {
  const head = [...(subgraphs ? [[]] : []), ...(Array.isArray(streamMode) ? ["values"] : [])];
  return [streamMode].flat().includes("values") ? [head.length > 0 ? [...head, values] : values] : [];
}

function fenceOf(thread: string): Fence {
  const text = `another worker has taken over the run of thread '${thread}'`;
  return new Fence(thread, () => new RunLost(text, "FENCED", { reason: "run_lost" }));
}

/** An application may pass its own object under this name, such as its client. */
function runOptions(value: unknown): RunOptions {
  return checkRunOptions(prototypes(Object(value)).length > 2 ? undefined : value);
}

/** Only a recorded step reports invalid options, since the graph may have none. */
function validRunOptions(value: unknown): RunOptions {
  try {
    return runOptions(value);
  } catch {
    return {};
  }
}

function withHandler(callbacks: Callbacks | undefined, handler: InterruptListener): Callbacks {
  return Array.isArray(callbacks) || callbacks === undefined ? [...(callbacks ?? []), handler] : callbacks.copy([handler]);
}

function messagesIn(input: unknown): BaseMessage[] {
  const { messages = [] } = input as { messages?: unknown };
  return [messages].flat().map((one) => coerceMessageLikeToMessage(one as BaseMessageLike));
}
