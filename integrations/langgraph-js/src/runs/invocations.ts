/** Makes each outermost invocation of a graph a run. */

import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import { createHash } from "node:crypto";
import type { Callbacks } from "@langchain/core/callbacks/manager";
import type { RunnableConfig } from "@langchain/core/runnables";
import { AsyncLocalStorageProviderSingleton } from "@langchain/core/singletons";
import {
  GraphInterrupt,
  type Interrupt,
  isCommand,
  isGraphInterrupt,
  isParentCommand,
  type LangGraphRunnableConfig,
} from "@langchain/langgraph";
import { StatehouseError } from "statehouse-client";
import {
  type AsideCall,
  type BaseRecorder,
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
  RunLost,
  type RunOptions,
  RunPaused,
  RunScope,
  RunStopped,
  recordedReplies,
  settleReplies,
  sharedState,
  toolSession,
} from "statehouse-client/internal";
import { FENCE } from "../saver/fence.js";
import { boundInput, contextSettings, endsWithAnswer, requestSettings, settingsOf } from "./declaration.js";
import type { Attachment, Graph } from "./graphs.js";
import { continuation, EndListener, interruptsIn } from "./interrupts.js";
import { openOutbox } from "./outbox.js";
import { RaisedPauses } from "./raised-pauses.js";
import { type Invoked, type Start, Starter } from "./start.js";

type Chunks = AsyncGenerator<unknown, void, undefined>;
export type StreamIterator = (this: Graph, input: unknown, options?: RunnableConfig) => Chunks;

/** Set inside a wrapped invocation. */
export const currentInvocation = sharedState("langgraph/invocation", () => new AsyncLocalStorage<Invocation>());

/** Interrupts the graph, or throws `RunPaused` outside one. */
export function pauseGraph(pause: Pause): never {
  // `interrupt` would take the answer to one of the task's own interrupts. Only a decision in the store ends a pause.
  const { __pregel_read: read, checkpoint_ns: task = "" } = configurable();
  const id = createHash("sha256").update(String(task)).digest("hex").slice(0, 32);
  if (!read) {
    throw new RunPaused(pause);
  }
  const interrupt = new GraphInterrupt([{ id, value: pause }]);
  currentInvocation.getStore()?.root.raised?.add(String(task), pause, interrupt);
  throw interrupt;
}

/** Returns the session of the calling code, or throws `TypeError`. */
export function session(): string {
  return currentSession() || noSession();
}

function noSession(): never {
  throw new TypeError("a recorded agent needs a session; pass { configurable: { thread_id } } as the config");
}

/** Returns the `configurable` values of the running node. */
export function configurable(): Record<string, unknown> {
  return AsyncLocalStorageProviderSingleton.getRunnableConfig()?.configurable ?? {};
}

/** Returns the thread of the running node. */
export function threadId(): string | undefined {
  return configurable().thread_id?.toString();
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
export class Invocation {
  /** Set if this is an outermost invocation with a session. */
  starter: Starter | undefined;
  /** The attempt number of each node or task inside which the graph runs. */
  readonly tasks: ModelRequest["tasks"];
  /** Set if a node that catches a pause is interrupted all the same. */
  readonly raised: RaisedPauses | undefined = new RaisedPauses(() => this.scope.enclosingPauses);
  private readonly scope: RunScope;
  private readonly session: string | undefined;
  private readonly config: RunnableConfig;
  private readonly declared: Declaration;
  private readonly outer: Invocation | undefined;
  /** Whether a task invokes the graph for another thread, after the run that started the task has ended. */
  protected readonly isDetached: boolean;
  private readonly recorders: BaseRecorder[];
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

  /** `shown` are the recorders that intercept the graph's main loop themselves. */
  constructor(
    protected readonly graph: Graph,
    private readonly input: unknown,
    given: RunnableConfig,
    protected readonly original: StreamIterator,
    protected readonly attachment: Attachment | undefined,
    private readonly shown: BaseRecorder[] = [],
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
    const [options, isContinuation] = [this.options(statehouse), input === null || input === undefined || isCommand(input)];
    this.session = thread_id?.toString() ?? currentSession();
    this.declared = {
      ...this.entry(),
      takesTurns: checkpoint_id ? false : attachment && true,
      isSelfContained: attachment !== undefined,
      input: isContinuation || options.runId === undefined ? undefined : boundInput(graph, input),
      settings: settingsOf(
        { ...(attachment && graph.config?.configurable), ...config.configurable },
        attachment?.defaults ?? graph.config,
      ),
      request: attachment ? requestSettings(graph, config, attachment.defaults) : contextSettings(config),
    };
    this.scope = new RunScope({
      ...options,
      session: this.session,
      supersede: "session",
      isContinuation,
      declared: this.declared,
      signal: config.signal,
      origin: { context: Reflect.get(config, "context") },
      onHalt: (error) => this.stop.abort(error),
      onPause: pauseGraph,
      onCall: (decided) => this.root.raised?.noteCall(String(configurable().checkpoint_ns), decided),
      beforeClaim: () => this.starter?.writes.stored(),
      // In the context of the node that begins the run, LangGraph would take a continuation for a subgraph of that node.
      onRun: AsyncResource.bind(() => void this.readAhead()),
    });
    this.recorders = attachment ? [attachment.recorder, ...shown] : shown;
    const isInNode = configurable().__pregel_read !== undefined && toolSession() === undefined;
    this.isOrphan = root?.hasFailed === true && isInNode && !(this.isDetached && this.recorders.length > 0);
    for (const { settings } of this.recorders) {
      this.scope.recorders.add(settings);
    }
    this.resume = AsyncResource.bind((next: unknown) => this.drain(next));
    this.source = this.run();
  }

  /** The outermost invocation around this one. */
  get root(): Invocation {
    return this.outer?.root ?? this;
  }

  /** The recorder of the enclosing attached graph, which records the calls outside tools that no middleware sees. */
  get attached(): BaseRecorder | undefined {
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

  /** Called before a model call that precedes the run's first step. */
  beforeAside?(): Promise<unknown> | undefined;

  protected entry(): Pick<Declaration, "entry" | "isInferred"> {
    return { entry: this.attachment?.name };
  }

  /** Returns the run's options, or throws `TypeError`. */
  protected options(value: unknown): RunOptions {
    return runOptions(value);
  }

  /** Starts an outermost invocation. */
  protected begin(invoked: Invoked): Promise<Start> {
    this.starter = new Starter(invoked);
    return this.starter.start(this.attachment?.recorder);
  }

  /** Returns a further invocation of the same graph. */
  protected next(input: unknown, config: RunnableConfig): Invocation {
    return new Invocation(this.graph, input, config, this.original, this.attachment);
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
    for (let isDone = false; !isDone;) {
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

  private async *run(): Chunks {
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
        const input = this.starter ? await this.starter.withOwnAnswers(start.input) : start.input;
        await this.starter?.noteReplies(input);
        const { fence, restored } = this.starter ?? {};
        if (this.starter && fence) {
          openOutbox(this.starter.invoked, fence);
        }
        const saver = this.starter?.saverFor(input);
        const added = { ...restored, [FENCE]: fence, ...(saver && { __pregel_checkpointer: saver }) };
        const fenced = fence && { configurable: { ...config.configurable, ...added } };
        yield* this.asking(this.original.call(this.graph, input, { ...config, ...fenced }));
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
  private async drain(input: unknown): Promise<void> {
    const { signal: _signal, callbacks: _callbacks, runId: _runId, ...config } = this.config;
    const { checkpoint_id: _checkpoint, ...values } = config.configurable ?? {};
    const chunks = this.next(input, { ...config, configurable: values }).chunks();
    for (let next = await chunks.next(); !next.done;) {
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
    return this.begin({ graph, input, config, session: id, scope, declared, recorders, isAttached });
  }

  /** Throws if the graph has ended although a pause is open, or no longer has the node of an approved call. */
  private async requireTruthfulEnd(): Promise<void> {
    const [pause] = this.scope.pauses;
    if (this.listener.isInterrupted || !(this.graph.checkpointer || this.raised)) {
      return;
    }
    if (this.attachment && this.starter && pause !== undefined) {
      throw new RunPaused(pause);
    }
    if (this.graph.checkpointer && !this.input && ["ready", "failed"].includes(this.starter?.acquired?.previous ?? "")) {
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
export function runOptions(value: unknown): RunOptions {
  return checkRunOptions(prototypes(Object(value)).length > 2 ? undefined : value);
}

function withHandler(callbacks: Callbacks | undefined, handler: EndListener): Callbacks {
  return Array.isArray(callbacks) || callbacks === undefined ? [...(callbacks ?? []), handler] : callbacks.copy([handler]);
}
