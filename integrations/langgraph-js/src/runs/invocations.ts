/**
 * Makes each outermost graph invocation a run.
 *
 * Middleware has no hook around a whole invocation that adds no graph node, and LangChain JS registers global callbacks
 * only for the current async context. So the method through which every invocation passes is wrapped.
 */

import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import type { Callbacks } from "@langchain/core/callbacks/manager";
import type { RunnableConfig } from "@langchain/core/runnables";
import { AsyncLocalStorageProviderSingleton } from "@langchain/core/singletons";
import {
  GraphInterrupt,
  type Interrupt,
  interrupt,
  isCommand,
  isGraphInterrupt,
  isParentCommand,
  type LangGraphRunnableConfig,
} from "@langchain/langgraph";
import { StatehouseError } from "statehouse-client";
import {
  type AsideCall,
  checkRunOptions,
  currentSession,
  type Declaration,
  deferReplies,
  type Ending,
  hasRecordedReplies,
  isInsideRun,
  isRerun,
  type ModelCall,
  type ModelRequest,
  type Outbox,
  type Pause,
  patch,
  type Recorder,
  RunLost,
  type RunOptions,
  RunPaused,
  RunScope,
  RunStopped,
  recordedReplies,
  settleReplies,
  sharedState,
  toolSession,
} from "statehouse-client/runs";
import { FENCE } from "../saver/fence.js";
import { boundInput, endsWithAnswer, nameOfGraph, settingsOf } from "./declaration.js";
import { type Attachment, attachments, type Graph, recordersOf } from "./graphs.js";
import { continuation, EndListener, interruptsIn } from "./interrupts.js";
import { openOutbox } from "./outbox.js";
import { type Start, Starter } from "./start.js";
import { catchToolErrors } from "./tool-errors.js";

type Chunks = AsyncGenerator<unknown, void, undefined>;
type StreamIterator = (this: Graph, input: unknown, options?: RunnableConfig) => Chunks;

/** Set inside a wrapped invocation. */
export const currentInvocation = sharedState("langgraph/invocation", () => new AsyncLocalStorage<Invocation>());
/** Set by `resume`: the recorder that acquires the run if the graph shows none. */
export const resumingWith = sharedState("langgraph/resumingWith", () => new AsyncLocalStorage<Recorder | undefined>());

/** Wraps the invocations of all graphs that share this one's class. A graph without a recorder behaves as before. */
export function followInvocations(graph: object | null): void {
  const owner = prototypes(graph).findLast((one) => Object.hasOwn(one, "_streamIterator") && "getSubgraphs" in one);
  patch<StreamIterator>(owner ?? {}, "_streamIterator", (original) => {
    return function (input, options) {
      return attachments.has(this)
        ? original.call(this, input, options)
        : new Invocation(this, input, options ?? {}, original).chunks();
    };
  });
}

/** Makes each invocation of one graph object a declared run. It needs no process-wide patch. */
export function attachInvocations(graph: Graph, attachment: Attachment): void {
  const value: StreamIterator = (input, options) =>
    new Invocation(graph, input, options ?? {}, Object.getPrototypeOf(graph)._streamIterator).chunks();
  attachments.set(graph, attachment);
  Object.defineProperty(graph, "_streamIterator", { value, configurable: true });
}

/** Interrupts the graph, or throws `RunPaused` outside one. */
export function pauseGraph(pause: Pause): never {
  const { __pregel_read: read, __pregel_checkpointer: checkpointer } = configurable();
  if (!checkpointer) {
    throw read ? new GraphInterrupt([{ value: pause }]) : new RunPaused(pause);
  }
  // Only a decision in the store counts, so values from `Command({ resume })` are skipped until this throws.
  while (true) {
    interrupt(pause);
  }
}

/** Returns the session of the calling code, or throws `TypeError`. */
export function session(): string {
  return currentSession() || noSession();
}

function noSession(): never {
  throw new TypeError("a recorded agent needs a session; pass { configurable: { thread_id } } as the config");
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

/** Returns the id of the running node or task with its attempt number, which a retry policy raises. */
function runningTask(): ModelRequest["tasks"] {
  const config: LangGraphRunnableConfig | undefined = AsyncLocalStorageProviderSingleton.getRunnableConfig();
  const info = config?.executionInfo;
  return info && { [info.taskId]: info.nodeAttempt };
}

/** Returns an object and its prototypes, nearest first. */
export function prototypes(value: object | null): object[] {
  return value === null ? [] : [value, ...prototypes(Object.getPrototypeOf(value))];
}

/** One invocation of a graph. It contacts the cluster only if the graph has a recorder. */
class Invocation {
  /** Set if this is an outermost invocation with a session. */
  starter: Starter | undefined;
  /** The attempt number of each node or task inside which the graph runs. */
  readonly tasks: ModelRequest["tasks"];
  private readonly scope: RunScope;
  private readonly session: string | undefined;
  private readonly config: RunnableConfig;
  private readonly declared: Declaration;
  private readonly outer: Invocation | undefined;
  /** Whether a task invokes the graph for another thread, after the run that started the task has ended. */
  private readonly isDetached: boolean;
  private readonly attachment: Attachment | undefined;
  /** The recorders that the graph's parts show. */
  private readonly shown: Recorder[];
  private readonly recorders: Recorder[];
  private readonly stop = new AbortController();
  private readonly source: Chunks;
  private readonly listener = new EndListener();
  /** Calls `drain` in the caller's context. */
  private readonly resume: (input: unknown) => Promise<void>;
  private hasRun = false;
  /** Whether the invocation is recorded and has ended with an error, such as an abort. Its nodes may still be running. */
  private hasFailed = false;
  /** Whether a node of a failed invocation begins this one, which would then lack that invocation's guards and budgets. */
  private readonly isOrphan: boolean;
  /** The interrupts that the stream has delivered. */
  private reported: Interrupt[] | undefined;
  /** The results that were read before the consumer asked for them. */
  private readonly ahead: Promise<IteratorResult<unknown>>[] = [];

  constructor(
    private readonly graph: Graph,
    private readonly input: unknown,
    given: RunnableConfig,
    original: StreamIterator,
  ) {
    const outer = currentInvocation.getStore();
    const root = outer?.root;
    const isOtherThread = (given.configurable?.thread_id?.toString() ?? root?.session) !== root?.session;
    this.isDetached = root?.hasRun === true && !root.scope.isActive && toolSession() === undefined && isOtherThread;
    [this.outer, this.config] = this.isDetached ? [undefined, withoutNesting(given)] : [outer, given];
    this.tasks = this.outer && { ...this.outer.tasks, ...runningTask() };
    const { config } = this;
    const { thread_id, checkpoint_id, statehouse } = {
      ...(!this.isDetached && configurable()),
      ...graph.config?.configurable,
      ...config.configurable,
    };
    const [options, isContinuation] = [validRunOptions(statehouse), input === null || input === undefined || isCommand(input)];
    this.session = thread_id?.toString() ?? currentSession();
    this.attachment = attachments.get(graph);
    this.declared = {
      entry: this.attachment?.name ?? nameOfGraph(graph),
      isInferred: this.attachment === undefined,
      takesTurns: checkpoint_id ? false : this.attachment && true,
      isSelfContained: this.attachment !== undefined,
      input: isContinuation || options.runId === undefined ? undefined : boundInput(graph, input),
      settings: settingsOf(config.configurable, graph),
    };
    this.scope = new RunScope({
      ...(this.attachment ? runOptions(statehouse) : options),
      session: this.session,
      supersede: "session",
      isContinuation,
      declared: this.declared,
      signal: config.signal,
      origin: { context: Reflect.get(config, "context") },
      onHalt: (error) => this.stop.abort(error),
      onPause: pauseGraph,
      // In the context of the node that begins the run, LangGraph would take a continuation for a subgraph of that node.
      onRun: AsyncResource.bind(() => void this.readAhead()),
    });
    this.shown = recordersOf(graph);
    this.recorders = this.attachment ? [this.attachment.recorder, ...this.shown] : this.shown;
    const isInNode = configurable().__pregel_read !== undefined && toolSession() === undefined;
    this.isOrphan = root?.hasFailed === true && isInNode && !(this.isDetached && this.recorders.length > 0);
    for (const recorder of this.recorders) {
      recorder.guardScope(this.scope);
    }
    if (this.shown.length > 0) {
      catchToolErrors(graph);
    }
    this.resume = AsyncResource.bind((next: unknown) => this.drain(next, original));
    this.source = this.run(original);
  }

  /** The outermost invocation around this one. */
  get root(): Invocation {
    return this.outer?.root ?? this;
  }

  /** The recorder of the enclosing attached graph, which records the calls outside tools that no middleware sees. */
  get attached(): Recorder | undefined {
    return toolSession() === undefined && this.scope.isActive ? (this.attachment?.recorder ?? this.outer?.attached) : undefined;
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

  /** Starts a model call of an attached graph that has no recorded main loop of its own. */
  modelCall(describe: () => ModelRequest): ModelCall | undefined {
    const recorder = this.root.shown.length === 0 ? this.attached : undefined;
    if (recorder === undefined) {
      return undefined;
    }
    const request = describe();
    // A call without tools is no part of an agent's conversation, so it must not replace another node's responses.
    const node = request.tools?.length
      ? undefined
      : AsyncLocalStorageProviderSingleton.getRunnableConfig()?.metadata?.langgraph_node;
    return recorder.modelCall(session(), {
      ...request,
      branch: [currentBranch(), node].filter(Boolean).join("|") || undefined,
      tasks: this.tasks,
    });
  }

  /** Aborts the graph if the error is one of Statehouse's own. */
  stopIfRefused(error: unknown): void {
    if (error instanceof StatehouseError) {
      this.stop.abort(error);
    }
  }

  /** Aborts a graph that has outlived its failed run, or it would checkpoint the refusal of a step as a tool's result. */
  stopIfLost(error: unknown): void {
    if (error instanceof RunLost && this.root.hasFailed) {
      this.stop.abort(error);
    }
  }

  private take(): Promise<IteratorResult<unknown>> {
    return this.ahead.shift() ?? this.read();
  }

  private read(): Promise<IteratorResult<unknown>> {
    const next = () => currentInvocation.run(this, () => this.scope.enter(() => this.source.next()));
    return this.isDetached ? AsyncLocalStorageProviderSingleton.runWithConfig({}, next, true) : next();
  }

  /** A graph keeps running if its stream is dropped, so its end must not depend on the consumer. */
  private async readAhead(): Promise<void> {
    this.hasRun = true;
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
    const closed = { error: new Error("the stream was closed before the graph ended") };
    let ending: Ending = closed;
    try {
      const start = await this.start(isOutermost);
      if ("input" in start) {
        await this.starter?.noteReplies(start.input);
        const { fence, restored } = this.starter ?? {};
        if (this.starter && fence) {
          openOutbox(this.starter.invoked, fence);
        }
        const saver = this.starter?.saverFor(start.input);
        const added = { ...restored, [FENCE]: fence, ...(saver && { __pregel_checkpointer: saver }) };
        const fenced = fence && { configurable: { ...config.configurable, ...added } };
        yield* this.asking(original.call(this.graph, start.input, { ...config, ...fenced }));
        await this.requireTruthfulEnd();
      } else {
        yield* valuesChunk(Object(config), start.values);
      }
      ending = { isInterrupted: this.listener.isInterrupted };
    } catch (thrown) {
      const { reason } = this.stop.signal;
      // A step that a failed checkpoint has stopped throws that error, but the framework wraps it.
      const error = reason instanceof StatehouseError ? reason : (this.outbox?.failure ?? thrown);
      ending = isGraphInterrupt(error) || isParentCommand(error) ? { isInterrupted: isGraphInterrupt(error) } : { error };
      this.throwUnlessReplayed(error);
    } finally {
      signal?.removeEventListener("abort", abort);
      const isLeft = ending === closed || (signal?.aborted === true && "error" in ending);
      if (isLeft && this.reported) {
        this.listener.interrupts ??= this.reported;
        await this.noteQuestions().catch(() => undefined);
        ending = { isInterrupted: true };
      }
      this.scope.dialog.result = this.listener.result;
      await this.end(isLeft && !ending.isInterrupted && (await this.hasFinalAnswer()) ? {} : ending);
    }
    this.outbox?.check();
  }

  private get outbox(): Outbox | undefined {
    return this.starter?.fence?.outbox;
  }

  private async end(ending: Ending): Promise<void> {
    this.hasFailed = "error" in ending && (this.hasRun || this.recorders.length > 0);
    try {
      await this.scope.end(ending);
    } finally {
      this.outbox?.seal();
      await this.outbox?.drain();
    }
  }

  /** After a recorded stop, a rerun continues with its next turn. */
  private throwUnlessReplayed(error: unknown): void {
    if (!(error instanceof RunStopped && this.starter && isRerun())) {
      throw error;
    }
  }

  /** Notes the graph's interrupts. A rerun delivers them last, since the consumer may leave at one. */
  private async *asking(stream: Chunks): Chunks {
    const [mayAnswer, withheld] = [this.starter && this.graph.checkpointer && hasRecordedReplies(), [] as unknown[]];
    for await (const chunk of stream) {
      const interrupts = this.starter && interruptsIn(chunk);
      if (interrupts) {
        // The consumer may leave at this chunk, which aborts the graph, and answer at once.
        this.reported = [...(this.reported ?? []), ...interrupts];
        await this.starter?.own();
      }
      if (mayAnswer && interrupts) {
        withheld.push(chunk);
      } else {
        yield chunk;
      }
    }
    await this.noteQuestions();
    const next = mayAnswer ? continuation(recordedReplies(this.scope.dialog.questions, this.scope)) : undefined;
    if (next !== undefined && this.session) {
      deferReplies(this.session, () => this.resume(next));
    }
    yield* withheld;
  }

  /** Continues the thread in another invocation, whose chunks nobody reads. */
  private async drain(input: unknown, original: StreamIterator): Promise<void> {
    const { signal: _signal, callbacks: _callbacks, runId: _runId, ...config } = this.config;
    const { checkpoint_id: _checkpoint, ...values } = config.configurable ?? {};
    const chunks = new Invocation(this.graph, input, { ...config, configurable: values }, original).chunks();
    for (let next = await chunks.next(); !next.done; ) {
      next = await chunks.next();
    }
  }

  private async noteQuestions(): Promise<void> {
    const { starter, listener } = this;
    if (starter && (this.hasRun || this.recorders.length > 0 || hasRecordedReplies())) {
      await starter.noteQuestions(await listener.questions(() => starter.state()));
    }
  }

  private async start(isOutermost: boolean): Promise<Start> {
    const { graph, input, config, scope, declared, recorders, attachment } = this;
    if (this.isOrphan) {
      throw new RunLost("the enclosing run has failed or was aborted, so its nodes can start no further graph", "FENCED");
    }
    await attachment?.check();
    const id = attachment ? this.session || noSession() : this.session;
    if (!isOutermost || !id || isInsideRun()) {
      return { input };
    }
    if (graph.checkpointer && hasRecordedReplies()) {
      await settleReplies(id, scope);
    }
    const isAttached = attachment !== undefined;
    this.starter = new Starter({ graph, input, config, session: id, scope, declared, recorders, isAttached });
    return this.starter.start(this.isDetached ? undefined : resumingWith.getStore());
  }

  /** Throws if the graph has ended although a node has caught a pause, or no longer has the node of an approved call. */
  private async requireTruthfulEnd(): Promise<void> {
    const [pause] = this.scope.pauses;
    if (this.listener.isInterrupted || !this.graph.checkpointer) {
      return;
    }
    if (this.attachment && this.starter && pause !== undefined) {
      throw new RunPaused(pause);
    }
    if (!this.input && ["ready", "failed"].includes(this.starter?.acquired?.previous ?? "")) {
      await this.scope.requireApprovedCalls();
    }
  }

  /** A consumer that leaves after the final answer has not made the run fail. */
  private async hasFinalAnswer(): Promise<boolean> {
    const { graph, scope, starter } = this;
    if (!scope.isAnswered || endsWithAnswer(graph)) {
      return scope.isAnswered;
    }
    const state = graph.checkpointer ? await starter?.state().catch(() => undefined) : undefined;
    return state?.tasks.length === 0;
  }
}

/** LangGraph treats every graph that is invoked in a node's context as a subgraph of that node, even after it has ended. */
function withoutNesting(config: RunnableConfig): RunnableConfig {
  const ambient = configurable();
  const own = Object.entries(config.configurable ?? {}).filter(
    ([name, value]) => !(name in ambient) || value !== ambient[name] || name in settingsOf(ambient),
  );
  return { ...config, configurable: Object.fromEntries(own) };
}

/** Returns the chunk in which a stream reports a state, if its modes include that. */
function valuesChunk({ streamMode, subgraphs }: { streamMode?: unknown; subgraphs?: boolean }, values: object): unknown[] {
  const head = [...(subgraphs ? [[]] : []), ...(Array.isArray(streamMode) ? ["values"] : [])];
  return [streamMode].flat().includes("values") ? [head.length > 0 ? [...head, values] : values] : [];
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

function withHandler(callbacks: Callbacks | undefined, handler: EndListener): Callbacks {
  return Array.isArray(callbacks) || callbacks === undefined ? [...(callbacks ?? []), handler] : callbacks.copy([handler]);
}
