/** The framework-neutral part of every binding. */

import { callsOf, type Statehouse } from "../client.js";
import type { Json } from "../json.js";
import { maskMessages } from "./common/masker.js";
import type { Message, ModelRequest } from "./common/messages.js";
import type { RunInfo, RunStatus, RunStopped } from "./common/run-info.js";
import { currentRerun } from "./core/active-rerun.js";
import { AsideCall, asideCall } from "./core/aside-call.js";
import { confirmation } from "./core/confirmation.js";
import { namedSession, observeReads } from "./core/context.js";
import type { StoredSettings } from "./core/declaration.js";
import { ModelCall } from "./core/model-call.js";
import { type Checkpointer, Outbox } from "./core/outbox.js";
import type { RunInput } from "./core/ownership.js";
import { isInputMasked, type Progress, progressOf } from "./core/progress.js";
import { recorderCreated } from "./core/rerun-hooks.js";
import { asideRun, type RunScope } from "./core/scope.js";
import type { Settings } from "./core/settings.js";
import { ToolCall } from "./core/tool-call.js";
import type { ToolRequest } from "./core/tool-request.js";
import { unstoredTurn } from "./core/unstored-turn.js";
import { canShare } from "./events/compound.js";
import { type DanglingCall, danglingCalls } from "./events/dangling.js";
import { Operations } from "./operations.js";
import { Registry } from "./serving/registry.js";
import type { ServeOptions } from "./serving/serve.js";
import type { EntryPoint, Resume } from "./serving/served-attempt.js";

/** For bindings: a run that an invocation owns. */
export interface AcquiredRun {
  readonly run: RunInfo;
  /** Its status before it was acquired; undefined if it is new. */
  readonly previous: RunStatus | undefined;
  /** The settings with which it began. */
  readonly settings?: StoredSettings | undefined;
  /** The question of the first delivery, if the invocation repeats an answer. */
  readonly answered?: string | undefined;
  /** Whether the invocation has waited for an earlier turn, which a history that was loaded before lacks. */
  readonly wasQueued?: boolean | undefined;
  /** Whether the previous turn was cancelled or abandoned, so that its worker may still write the history. */
  readonly followsCutOff?: boolean | undefined;
  /** Rejects with `RunLost` if the run is known to be lost. With `onlyIfLate`, it asks only if the lease may have expired. */
  readonly confirm?: ((onlyIfLate?: boolean) => Promise<void>) | undefined;
}

/** Options of `serve` without an agent. The types of the callbacks depend on each run's entry point. */
// biome-ignore lint/suspicious/noExplicitAny: see above
export type ServeAllOptions = ServeOptions<any, any, any>;

/** Takes the steps of one agent's runs from a binding. A `House` has one, and a `Recorder` is one. */
export class BaseRecorder extends Operations {
  readonly agent: string;
  readonly onMessage: "supersede" | "refuse" | "queue" | "interrupt";

  constructor(
    /** @internal */
    override readonly settings: Settings,
    /** @internal */
    override readonly registry = new Registry(settings),
  ) {
    super(settings, registry);
    this.agent = settings.agent;
    this.onMessage = settings.onMessage;
    recorderCreated();
    observeReads();
  }

  /** @internal The client for calls that are not part of any run. */
  get client(): Statehouse {
    return this.settings.client;
  }

  /** For bindings: whether model calls reserve from budgets. */
  get hasBudget(): boolean {
    return this.settings.reserve !== undefined;
  }

  /** For bindings: whether any of its calls may be guarded. */
  get hasGuards(): boolean {
    return this.settings.hasGuards;
  }

  /** Runs `task` in a session, so that the values it reads before a model call are recorded as that call's reads. */
  within<T>(sessionId: string, task: () => T): T {
    return namedSession.run(sessionId, task);
  }

  /**
   * For bindings: starts or acquires a scope's run before its first step, waiting for its turn or its owner. Returns
   * undefined in a rerun, and if the scope is a lane of an enclosing run. Throws `RunPaused`, `SessionBusy` or `RunSuperseded`.
   */
  async acquire(scope: RunScope, sessionId: string, input?: RunInput): Promise<AcquiredRun | undefined> {
    const run = currentRerun.getStore() ? undefined : scope.runOf(this.settings, sessionId);
    if (run === undefined || !scope.owns(run)) {
      return undefined;
    }
    const step = { input, isRequired: this.settings.reserve !== undefined };
    const confirm = confirmation(run, this.settings.leaseMs);
    await run.exclusively(() => run.open(this.settings.journals.get(sessionId), step));
    const { info, previous, stored, answered, wasQueued, followsCutOff } = run.ownership;
    return { run: info, previous, settings: stored, answered, wasQueued, followsCutOff, confirm };
  }

  /**
   * For bindings: lets a new invocation's checkpoints share the commits of its steps. Returns undefined if they cannot.
   *
   * The checkpointer must post each checkpoint, or else drain the outbox first. Drain it again after the scope has ended.
   */
  shareOutbox(scope: RunScope, sessionId: string, checkpointer: Checkpointer): Outbox | undefined {
    const { journals } = this.settings;
    if (journals.isStrict || currentRerun.getStore() || !canShare(journals.calls.options, callsOf(checkpointer.db).options)) {
      return undefined;
    }
    const outbox = new Outbox(journals, sessionId, checkpointer);
    return outbox.accepts && scope.useOutbox(outbox) ? outbox : undefined;
  }

  /** For bindings: returns an entry point for this recorder's runs that began under a name, or without one. */
  entryPoint<P, C>(name: string | undefined, resume: Resume<P, unknown, C>): EntryPoint {
    return { settings: this.settings, name, resume };
  }

  /** For bindings: returns the user messages with which a run began, or none if its events show that one was masked. */
  async inputOf({ sessionId, id }: RunInfo): Promise<Message[]> {
    const journal = this.settings.journals.get(sessionId);
    await journal.locked(() => journal.catchUp(true));
    if (isInputMasked(journal.log, id)) {
      return [];
    }
    return (await callsOf(this.client).query<{ input?: Message[] }>("runs.get", { session_id: sessionId, id })).input ?? [];
  }

  /** For bindings: returns how far a stored conversation has followed a run. */
  async progress({ sessionId, id }: RunInfo, conversation: readonly Message[]): Promise<Progress> {
    const journal = this.settings.journals.get(sessionId);
    await journal.locked(() => journal.catchUp());
    const progress = progressOf(journal.log, id, maskMessages(this.settings.masked, conversation));
    const runs = progress.isBlank ? await this.runs(sessionId) : [];
    return { ...progress, followsUnfinished: runs.some(({ status }, at) => runs[at + 1]?.id === id && status !== "completed") };
  }

  /** For bindings: returns the results to insert for the calls in `messages` that have none. They do not change later. */
  danglingCalls(sessionId: string, messages: readonly Message[]): Promise<DanglingCall[]> {
    return danglingCalls(this.settings, sessionId, messages, currentRerun.getStore());
  }

  /** For bindings: returns the masked input, tool calls and results of an ended run that a stored conversation lacks. */
  unstoredTurn(run: RunInfo | RunStopped, conversation: readonly Message[]): Promise<Message[]> {
    return unstoredTurn(this.settings, run, conversation);
  }

  /** For bindings: starts a model call. */
  modelCall(sessionId: string, request: ModelRequest): ModelCall {
    return new ModelCall(this.settings, sessionId, request);
  }

  /** For bindings: starts a call outside the main loop of an invocation, whose run may not have begun yet. */
  asideCall(scope: RunScope, sessionId: string, request: ModelRequest): AsideCall {
    const { settings } = this;
    const run = scope.runs().find((one) => one.sessionId === sessionId) ?? asideRun(settings, sessionId, scope.options);
    return asideCall(() => request) ?? new AsideCall(settings, run, request);
  }

  /** For bindings: returns a value as it is recorded. It never throws. */
  masked(value: unknown): Json {
    return this.settings.masked(value);
  }

  /** For bindings: starts a tool call. */
  toolCall(sessionId: string, request: ToolRequest): ToolCall {
    return new ToolCall(this.settings, sessionId, request);
  }
}
