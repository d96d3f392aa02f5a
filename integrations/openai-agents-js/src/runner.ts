/** Records, guards, explains and reruns agents built with the OpenAI Agents SDK. */

import {
  type Agent,
  type AgentInputItem,
  type NonStreamRunOptions,
  type RunConfig,
  Runner,
  type RunResult,
  RunState,
  type RunStreamEvent,
  StreamedRunResult,
  type StreamRunOptions,
  ToolCallError,
} from "@openai/agents";
import { type Statehouse, StatehouseError } from "statehouse-client";
import {
  type AnyEntry,
  beforeRerun,
  checkRunOptions,
  currentRun,
  type Declaration,
  type Ending,
  GuardError,
  isInsideRun,
  isRerun,
  isSdkClient,
  Recorder,
  type RecorderOptions,
  type RunOptions,
  RunPaused,
  RunScope,
  RunStopped,
  resuming,
  type SdkClient,
  type ServeAllOptions,
  type Served,
  type ServeOptions,
  type WrapOptions,
} from "statehouse-client/runs";
import { type ActiveRun, activeRun, enclosingSession, innermost } from "./active.js";
import { type AnyAgent, Copies, checkSetup, guardUnrecordedAgents, isWrapped, originalOf, startingAgents } from "./agents.js";
import { requiringCharges } from "./asides.js";
import { keepStoppedTurn } from "./cancelled.js";
import { itemsOf, neutral } from "./conversion.js";
import { observeServers } from "./failures.js";
import { Fence } from "./fence.js";
import { checkPatches, requireFramework } from "./framework.js";
import { outputOf, questionOf, repliesIn, withRecordedReplies } from "./interrupts.js";
import { recordedModel, recordedProvider } from "./models.js";
import { historyOf, Restorer } from "./serve.js";
import { type AnyState, type Input, keepUnwritten, type Start, Starter, withoutDanglingCalls } from "./start.js";
import { StateSlot, serialize } from "./states.js";
import { whenStreamEnds } from "./streams.js";
import { withSiblings } from "./tools.js";

/** The options that `StatehouseRunner` takes in addition to those of the SDK's `run`. */
export interface StatehouseRunOptions {
  /** The id of the recorded session. Default: that of `session`. */
  sessionId?: string | undefined;
  /** The run's `labels`, `runId` and `context`. */
  statehouse?: RunOptions | undefined;
  /** The configuration of the SDK's `Runner`, or a runner whose configuration and listeners apply. */
  runConfig?: Partial<RunConfig> | Runner | undefined;
}

// biome-ignore lint/suspicious/noExplicitAny: as in the SDK's own signatures
type AgentOf<TContext> = Agent<TContext, any>;
type RunInput<TContext, TAgent extends AnyAgent> = string | AgentInputItem[] | RunState<TContext, TAgent>;
type Awaiting<TContext, TAgent extends AnyAgent> = NonStreamRunOptions<TContext, TAgent> & StatehouseRunOptions;
type Streaming<TContext, TAgent extends AnyAgent> = StreamRunOptions<TContext, TAgent> & StatehouseRunOptions;
type Options = Awaiting<unknown, AnyAgent> | Streaming<unknown, AnyAgent>;
type Result = RunResult<unknown, AnyAgent> | StreamedRunResult<unknown, AnyAgent>;

/** The options with which `serve` resumes one run. `input` is used only if neither the session nor a state holds it. */
export type Prepared<TContext, TAgent extends AnyAgent> = Omit<
  Awaiting<TContext, TAgent>,
  "sessionId" | "statehouse" | "stream"
> & {
  input?: Input | undefined;
};

/**
 * Replaces the SDK's `run`. It runs copies of the agents whose models and function tools are recorded and guarded.
 *
 * A pending approval ends a run with `interruptions`; an unknown outcome, or a pause inside a subagent, throws `RunPaused`.
 */
export class StatehouseRunner extends Recorder {
  static {
    beforeRerun(guardUnrecordedAgents);
  }

  readonly #db: Statehouse;

  /**
   * @param db the client whose namespace holds the sessions, approvals, budgets and tool results
   * @param agent the agent's name, which labels its sessions and selects the budget `agent:NAME`
   */
  constructor(db: Statehouse, agent: string, options: RecorderOptions = {}) {
    requireFramework();
    super(db, agent, options);
    this.#db = db.with({ role: "recorder" });
    guardUnrecordedAgents();
    observeServers([]);
  }

  /**
   * Like the SDK's `run`. Input that repeats that of an unfinished run continues that run. A streamed run is released when
   * it ends, whether or not its events are consumed.
   */
  run<TAgent extends AgentOf<TContext>, TContext = undefined>(
    agent: TAgent,
    input: RunInput<TContext, TAgent>,
    options?: Awaiting<TContext, TAgent>,
  ): Promise<RunResult<TContext, TAgent>>;
  run<TAgent extends AgentOf<TContext>, TContext = undefined>(
    agent: TAgent,
    input: RunInput<TContext, TAgent>,
    options: Streaming<TContext, TAgent>,
  ): Promise<StreamedRunResult<TContext, TAgent>>;
  run(agent: AnyAgent, input: Input | AnyState, options: Options = {}): Promise<Result> {
    return this.#invoke(agent, input, options);
  }

  /**
   * Continues a run after a crash, a failure, a decision on an approval, or the reconciliation of a tool call.
   *
   * `agent` is the agent with which the run began. The call waits while another worker owns the run. If the run has
   * completed, it returns the same answer and leaves the session as it is.
   *
   * This method does not answer an approval that a tool requests with the SDK's `needsApproval`. Approve such a request on
   * the result's state, and pass that state to `run`.
   */
  resume<TAgent extends AgentOf<TContext>, TContext = undefined>(
    agent: TAgent,
    options: Awaiting<TContext, TAgent>,
  ): Promise<RunResult<TContext, TAgent>>;
  resume<TAgent extends AgentOf<TContext>, TContext = undefined>(
    agent: TAgent,
    options: Streaming<TContext, TAgent>,
  ): Promise<StreamedRunResult<TContext, TAgent>>;
  resume(agent: AnyAgent, options: Options): Promise<Result> {
    return resuming(() => this.#invoke(agent, undefined, options));
  }

  /**
   * Declares an agent as an entry point, and returns its recorded copy for `run`. `serve()` continues its runs with this
   * agent, and no other agent can. `name` defaults to the agent's.
   */
  attach<TAgent extends AnyAgent>(agent: TAgent, { name = agent?.name }: { name?: string | undefined } = {}): TAgent {
    if (!isAgent(agent)) {
      throw new TypeError("attach takes the agent with which the runs begin");
    }
    const [root, copy] = [originalOf(agent), this.wrap(agent)];
    checkSetup(copy, this);
    this.declare(name, root, this.#resumer(root));
    for (const other of startingAgents(root).filter((one) => this.declaredFor(one).length === 0)) {
      this.declare(`${name}/${other.name}`, other, this.#resumer(other));
    }
    return copy;
  }

  /**
   * Resumes this agent's approved, reconciled, handed-back and abandoned runs, and resolves after its shutdown.
   *
   * A `StatehouseSession` is opened again. Any other persistent session must come from `prepare`.
   */
  override serve<TAgent extends AgentOf<TContext>, TContext = undefined>(
    agent: TAgent,
    options?: ServeOptions<
      Prepared<TContext, TAgent>,
      RunResult<TContext, TAgent> | StreamedRunResult<TContext, TAgent>,
      RunStreamEvent
    >,
  ): Promise<void>;
  /** Resumes the runs of all entry points that the process has declared in the namespace. */
  override serve(options?: ServeAllOptions): Promise<void>;
  /** Resumes the runs of one entry function. */
  override serve(entry: AnyEntry, options?: ServeAllOptions): Promise<void>;
  override async serve(
    agent: AnyAgent | AnyEntry | ServeAllOptions = {},
    options?: ServeOptions<Prepared<unknown, AnyAgent>, Result, RunStreamEvent>,
  ): Promise<void> {
    if (typeof agent === "function") {
      return super.serve(agent as AnyEntry, options);
    }
    if (options === undefined && Object.getPrototypeOf(Object(agent)) === Object.prototype) {
      return super.serve(agent as ServeAllOptions);
    }
    if (!isAgent(agent)) {
      throw new TypeError("serve takes the agent with which the runs begin");
    }
    checkSetup(this.wrap(agent), this);
    const entries = startingAgents(agent).flatMap((one) => [
      ...this.declaredFor(one),
      this.entryPoint(one.name || undefined, this.#resumer(one)),
    ]);
    return this.serveWith(this.#resumer(agent), options ?? {}, entries);
  }

  /** Returns a recorded copy of an OpenAI or Anthropic client, like `Recorder.wrap`. */
  override wrap<Client extends SdkClient>(client: Client, options?: WrapOptions): Client;
  /** Returns the recorded copy of an agent. Use it for a subagent: `runner.wrap(agent).asTool(...)`. */
  override wrap<TAgent extends AnyAgent>(agent: TAgent): TAgent;
  override wrap(target: AnyAgent | SdkClient, options?: WrapOptions): AnyAgent | SdkClient {
    return isSdkClient(target) ? super.wrap(target, options) : new Copies(this).wrap(target);
  }

  protected override async aroundEntry(task: () => unknown): Promise<unknown> {
    await checkPatches(this);
    return this.hasBudget ? requiringCharges(task) : task();
  }

  async #invoke(original: AnyAgent, input: Input | AnyState | undefined, given: Options, restorer?: Restorer): Promise<Result> {
    const { sessionId: named, statehouse, runConfig, session: unfenced, ...options } = given;
    const sessionId =
      enclosingSession() ?? named ?? (await unfenced?.getSessionId()) ?? (isInsideRun() && currentRun().sessionId);
    if (!sessionId) {
      throw new TypeError("a recorded run needs a session; pass session or sessionId");
    }
    if (input instanceof RunState && !isWrapped(input._currentAgent)) {
      throw new GuardError("the state's agents are not recorded; load it with runner.wrap(agent)");
    }
    const agent = this.wrap(original);
    const checkGuards = checkSetup(agent, this);
    await checkPatches(this);
    const isOwner = !(isRerun() || (isInsideRun() && currentRun().sessionId === sessionId));
    const isContinuation = input === undefined || input instanceof RunState ? true : undefined;
    const origin = { history: historyOf(unfenced), context: options.context };
    const declared = this.#declaration(originalOf(original), input);
    const scope = new RunScope({
      ...checkRunOptions(statehouse),
      session: sessionId,
      isContinuation,
      origin,
      signal: options.signal,
      declared,
    });
    scope.dialog.replies = input instanceof RunState ? repliesIn(input) : [];
    const active: ActiveRun = {
      sessionId,
      isAttached: !declared.isInferred,
      agent: agent.name,
      checkGuards,
      asideCall: (request) => this.asideCall(scope, sessionId, request),
    };
    const fence = new Fence(this, this.#db, scope);
    const session = isOwner && unfenced ? fence.protect(unfenced) : unfenced;
    const slot = new StateSlot(this.#db, sessionId, fence);
    const place = { recorder: this, db: this.#db, scope, declared, fence, slot, agent, sessionId, session };

    const begin = async (): Promise<Start> => {
      const starter = new Starter({ ...place, context: options.context, restorer });
      if (input === undefined) {
        return starter.withoutInput();
      }
      if (input instanceof RunState) {
        return isOwner ? starter.withState(input) : { agent, input, session };
      }
      return isOwner
        ? starter.withInput(input)
        : { agent, session, input: await withoutDanglingCalls(this, sessionId, input, session) };
    };
    const finish = async (result: Result): Promise<Ending> => {
      const { interruptions, state } = result;
      [scope.dialog.questions, scope.dialog.result] = [interruptions.map(questionOf), outputOf(result)];
      if (isOwner && interruptions.length === 0) {
        await slot.clear();
      } else if (isOwner && this.hasGuards) {
        await slot.save({ statehouse_run: scope.enter(currentRun).id, ...serialize(state) });
      }
      return { isInterrupted: interruptions.length > 0 };
    };
    let start: Start | undefined;
    const fail = async (thrown: unknown): Promise<never> => {
      const error = innermost(thrown) instanceof StatehouseError ? innermost(thrown) : thrown;
      const state = error instanceof RunPaused && thrown instanceof ToolCallError ? thrown.state : undefined;
      if (isOwner && this.hasGuards && start && state) {
        // The caller must learn of the pause even if this write fails.
        await keepUnwritten(slot, scope.enter(currentRun).id, start, state).catch(() => undefined);
      }
      if (error instanceof RunStopped && session && isRerun()) {
        await keepStoppedTurn(this, error, session);
      }
      await scope.end({ error }).catch(() => undefined);
      throw error;
    };
    const end = (result: Result): Promise<void> => finish(result).then((ending) => scope.end(ending), fail);

    const execute = async (): Promise<Result> => {
      start = await begin();
      [active.answer, active.waiting] = [start.answer, start.waiting];
      const all = { ...start.options, ...options, session: start.session } as NonStreamRunOptions<unknown, AnyAgent>;
      const { agent: first, input: from } = start;
      const run = (next: Input | AnyState) => this.within(sessionId, () => this.#runner(runConfig).run(first, next, all));
      return active.isAttached ? withRecordedReplies(await run(from), run) : run(from);
    };
    const result = await scope.enter(() => activeRun.run(active, () => withSiblings(execute))).catch(fail);
    // The state keeps the recorded copy, with which it can be run again.
    Object.defineProperty(result, "lastAgent", { get: () => originalOf(result.state._currentAgent), configurable: true });
    if (!(result instanceof StreamedRunResult)) {
      await end(result);
      return result;
    }
    const hasOutcome = (): boolean => !result.cancelled || result.interruptions.length > 0 || hasAnswer(result.state);
    whenStreamEnds(
      result,
      () => (hasOutcome() ? end(result) : scope.end({ error: new Error("the stream was canceled") })),
      fail,
    );
    return result;
  }

  #resumer(agent: AnyAgent): (served: Served<Prepared<unknown, AnyAgent>, RunStreamEvent>) => Promise<Result> {
    return async ({ run, origin, prepared, emit }) => {
      const { input, ...given } = prepared ?? {};
      const restorer = new Restorer(run, origin, input);
      const session = "session" in given ? given.session : restorer.session(this.#db);
      const context = origin?.context === "stored" && { context: run.context };
      const all = { ...context, ...given, session, sessionId: run.sessionId, stream: emit !== undefined };
      const result = await this.#invoke(agent, undefined, all as Options, restorer);
      if (result instanceof StreamedRunResult) {
        for await (const event of result) {
          await emit?.(event);
        }
        await result.completed;
      }
      return result;
    };
  }

  /** Binds the run to the last user message, since the history before it grows between deliveries. */
  #declaration(agent: AnyAgent, input: Input | AnyState | undefined): Declaration {
    const entry = this.declaredFor(agent)[0]?.name;
    const [last] = typeof input === "string" || Array.isArray(input) ? neutral(itemsOf(input).slice(-1)) : [];
    return {
      entry: entry ?? (agent.name || undefined),
      isInferred: entry === undefined,
      input: last?.role === "user" ? last : undefined,
    };
  }

  #runner(given: StatehouseRunOptions["runConfig"]): Runner {
    const base = given instanceof Runner ? given : new Runner(given);
    const { model, modelProvider } = base.config;
    const runner = new Runner(given instanceof Runner ? given.config : given);
    Object.assign(runner.config, {
      model: typeof model === "object" ? recordedModel(model, this) : model,
      modelProvider: recordedProvider(modelProvider, this),
    });
    return Object.assign(runner, { emit: base.emit.bind(base) });
  }
}

/** An agent from another copy of the SDK counts, so that `checkSetup` can name the remedy. */
function isAgent(value: unknown): value is AnyAgent {
  return typeof Object(value).getAllTools === "function";
}

function hasAnswer(state: AnyState): boolean {
  return state._currentStep?.type === "next_step_final_output" && !state._currentTurnInProgress;
}
