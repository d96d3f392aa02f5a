/** The state that the steps of one run share in this process. */

import type { AcquireMode, ReleaseStatus } from "../../contract.js";
import { shareClasses } from "../../copies.js";
import { OutcomeUnknown, Refused, StatehouseError } from "../../errors.js";
import { whenIdle } from "../common/idle.js";
import { endsInUserMessage, errorText } from "../common/messages.js";
import { RunHandedBack, RunLost } from "../common/run-info.js";
import { warn } from "../common/warn.js";
import { isOutage } from "../costs/failures.js";
import type { Lane } from "../events/events.js";
import { isUnreachable, type Journal } from "../events/journal.js";
import type { WithRecord, Write } from "../events/write.js";
import { type Pause, RunPaused } from "../guards/guard.js";
import { detachedPause } from "./detached.js";
import { type Enclosing, Halt, type Step } from "./halt.js";
import { LoopPlans } from "./loop-plans.js";
import { inputDigests, Ownership, type OwnershipOptions, type RunInput } from "./ownership.js";
import { OpenPauses } from "./pauses.js";
import { type Asked, RunPath } from "./run-path.js";
import { RunState } from "./run-state.js";
import { SafeErrors } from "./safe-errors.js";
import type { Settings } from "./settings.js";
import type { Siblings } from "./siblings.js";

/** How a run was invoked. */
export interface Invocation extends OwnershipOptions {
  /** Whether the framework continues by itself. If undefined, it does unless its first request ends in a user message. */
  readonly isContinuation?: boolean | undefined;
  readonly isResuming: boolean;
  /** Set if a serve loop acquires and releases the run. */
  readonly isServed?: boolean | undefined;
  /** Set if the invocation's end may not be reported. The run then fails once it has been idle for a lease period. */
  readonly mayBeDropped?: boolean | undefined;
}

/** How an invocation ended. An open pause takes precedence over both. */
export interface Ending {
  /** Set if the invocation threw, or was aborted or dropped. */
  readonly error?: unknown;
  /** Whether the application's own interrupt stopped it. */
  readonly isInterrupted?: boolean | undefined;
}

/** The step that needs the run. */
export interface FirstStep {
  readonly input?: RunInput | undefined;
  /** Set for a model request, which can start the run in its own commit. */
  readonly asked?: Asked | undefined;
  /** Whether the step must fail if the cluster is unreachable. */
  readonly isRequired: boolean;
}

/** The end of an invocation that stopped making steps. */
export const DROPPED: Ending = { error: "the invocation stopped without an answer" };

/** The server has started no run for a call outside runs. Its session may have one that must be continued or followed. */
export class NeedsAcquisition extends Error {}

/** Opens a run at its first step, tracks its steps, and releases it. */
export class Run {
  readonly ownership: Ownership;
  readonly path: RunPath;
  readonly state = new RunState();
  readonly halt = new Halt();
  /** Whether this invocation has recorded a model request. */
  hasAsked = false;
  /** Whether the outermost agent's latest model call has returned a final response. */
  hasAnswered = false;
  /** Whether this invocation has begun a model call or a tool call. */
  hasStepped = false;
  /** Whether an entry function owns the run. */
  isFunction = false;
  /** Whether this run is handed back at its next step, even if its recorder's other runs are not. */
  isDraining = false;
  readonly safeErrors = new SafeErrors();
  readonly plans = new LoopPlans();
  readonly began = performance.now();
  /** The recorders that have made steps of the run. */
  readonly members = new Set<Settings>();
  /** How the framework's invocation of a served run ended. */
  reported: Ending = {};
  pauses = new OpenPauses();
  /** The keys of the model requests that await a response, by their call. */
  readonly inFlight = new Map<object, string>();
  /** By the task whose code makes them. */
  readonly siblings = new Map<string | undefined, Siblings>();
  /** The number of times that each tool call has been entered. */
  readonly entries = new Map<string, number>();
  /** The journals that have read the log since the run was acquired. Undefined if the run is new. */
  private informed: WeakSet<Journal> | undefined;
  private opening: Promise<unknown> = Promise.resolve();
  private openers = 0;
  private cancelIdle: (() => void) | undefined;

  constructor(
    readonly settings: Settings,
    readonly sessionId: string,
    readonly invocation: Invocation,
  ) {
    this.path = settings.newPath?.() ?? new RunPath();
    this.members.add(settings);
    this.ownership = new Ownership(settings, sessionId, invocation, this.state, this.halt);
  }

  get id(): string {
    return this.ownership.info.id;
  }

  get isBusy(): boolean {
    return this.halt.steps.size > 0;
  }

  /** Whether this attempt continues work that may be in the log. */
  get isResumed(): boolean {
    return this.informed !== undefined;
  }

  /** Counts a step as in progress until the returned function is called. */
  hold(step: Step = {}): () => void {
    this.hasStepped = true;
    this.halt.steps.add(step);
    this.watchIdle();
    return () => {
      this.halt.steps.delete(step);
      this.watchIdle();
    };
  }

  /** Throws if the run must stop before the next step. A hand-back waits for a guarded tool, whose outcome it would hide. */
  checkBoundary(enclosing: readonly Enclosing[], mayHandBack = true): void {
    if (this.halt.stopSignal.aborted && this.halt.isInGuardedCall(enclosing)) {
      return;
    }
    const isBoundary = mayHandBack && enclosing.every(({ run, isGuarded }) => run === this && !isGuarded);
    if (isBoundary && (this.isDraining || this.settings.ownedRuns.isDraining) && this.canHandBack) {
      this.halt.set(new RunHandedBack(this.sessionId, this.id));
    }
    const { error } = this.halt;
    if (error !== undefined && (isBoundary || !(error instanceof RunHandedBack && this.state.isOwned))) {
      throw error;
    }
  }

  /** Hands the run back without waiting for a step boundary. A step in flight can still record its result. */
  async handBack(): Promise<void> {
    if (this.canHandBack) {
      await this.end({ error: this.halt.set(new RunHandedBack(this.sessionId, this.id)) });
    }
  }

  /** Runs the start of a step. Until the run is owned, parallel branches take turns, so that only one opens it. */
  exclusively<T>(task: () => Promise<T>): Promise<T> {
    if (this.state.isOwned && this.openers === 0) {
      return task();
    }
    this.openers++;
    const result = this.opening.then(task).finally(() => this.openers--);
    this.opening = result.catch(() => undefined);
    return result;
  }

  /** Acquires the run, unless it is owned or the step's own commit can start it. Call it inside `exclusively`. */
  async open(journal: Journal, step: FirstStep): Promise<void> {
    if (this.ownership.outbox !== undefined) {
      await this.ownership.outbox.beforeStep(journal);
    }
    if (this.state.ended !== undefined) {
      throw new RunLost(`run ${this.id} has ended as ${this.state.ended}, so it can start no further step`, "FENCED");
    }
    if (!this.state.isOwned) {
      const mode = this.modeOf(journal, step);
      if (mode !== "new" || step.asked === undefined || !this.ownership.canStart) {
        await this.acquire(mode, step.isRequired);
      }
    }
    if (this.informed?.has(journal) === false) {
      await journal.locked(() => journal.catchUp(step.isRequired));
      this.informed.add(journal);
    }
    await this.ownership.dialog.open(journal, this.ownership, this.settings.masked);
  }

  /** Acquires the run, and reads what earlier attempts have recorded. */
  async acquire(mode: AcquireMode, isRequired: boolean): Promise<void> {
    const { ownership, settings } = this;
    const { isResuming } = this.invocation;
    // Without the log, a repeated turn would plan its guarded calls again.
    const mustSucceed = isRequired || settings.journals.isStrict || settings.hasGuards || ownership.isAnswering;
    this.state.open();
    try {
      await (settings.journals.isDown && !mustSucceed ? ownership.assume(mode) : ownership.acquire(mode));
    } catch (error) {
      if (mustSucceed || !isUnreachable(error)) {
        throw error;
      }
      await ownership.assume(mode);
    }
    settings.ownedRuns.update(this);
    if (ownership.previous !== undefined || mode !== "new") {
      const journal = settings.journals.get(this.sessionId);
      await journal.locked(() => journal.catchUp(mustSucceed));
      this.path.horizon = journal.count;
      this.path.load(journal.log, this.id, { mode, previous: ownership.previous, isResuming });
      this.informed = ownership.previous !== undefined || mode === "resume" ? new WeakSet([journal]) : undefined;
    }
    this.watchIdle();
  }

  /** Commits the `guard.begin` of a call outside runs, which starts this run unless the call is a finished repeat. */
  async startWith<T>(journal: Journal, begin: Write): Promise<WithRecord<T>> {
    const { ownership } = this;
    try {
      const response = await journal.locked(() => journal.commit<T>({ ...begin, run: ownership.record.run }));
      if (!("is_repeat" in response)) {
        ownership.own();
        this.watchIdle();
      }
      return response;
    } catch (error) {
      if (error instanceof OutcomeUnknown) {
        ownership.failed(error);
        // The run may have started, so it must be released.
        ownership.own();
      }
      throw error instanceof Refused ? new NeedsAcquisition() : error;
    }
  }

  /** Called after each step. `ending` is given if the step may be the last of its run. */
  async afterStep(_ending?: Ending): Promise<void> {}

  /** Releases the run, although its invocation may continue. A later step acquires it again. */
  async suspend(ending: Ending): Promise<void> {
    this.cancelIdle?.();
    const status = this.statusOf(ending);
    if (!this.invocation.isServed && this.state.suspend(status)) {
      await this.release(status, ending);
    }
  }

  /** Releases the run at the end of its invocation. */
  async end(ending: Ending): Promise<void> {
    const [status, { suspended }] = [this.statusOf(ending), this.state];
    if (!this.state.end(status)) {
      return;
    }
    this.cancelIdle?.();
    if (!this.state.isOwned) {
      // An aborted invocation may end while its first step is still opening the run.
      await this.opening;
    }
    if (suspended === "failed" && status !== "failed" && !this.state.isOwned) {
      // The consumer of a stream was only slow. If another worker has taken the run since, its status stands.
      await this.ownership.acquire("continue", false).catch((error: unknown) => {
        if (!(error instanceof StatehouseError)) {
          throw error;
        }
      });
    }
    await this.release(status, ending);
  }

  /** Ends the run, unless a serve loop must deliver its result first. */
  async report(ending: Ending): Promise<void> {
    this.reported = ending;
    this.awaitDetached(ending.error, []);
    await (this.invocation.isServed || this.end(ending));
  }

  /** Makes the run wait, if the error is the pause of a function that it has called without its context. */
  awaitDetached(error: unknown, enclosing: readonly { key: string; lane: Lane }[]): void {
    const pause = detachedPause(error, this.settings, this.sessionId);
    if (pause !== undefined) {
      this.awaitPause(pause, enclosing);
    }
  }

  /** Makes the run and the enclosing tool calls wait for the pause of another call. */
  awaitPause(pause: Pause, enclosing: readonly { key: string; lane: Lane }[]): void {
    const step = `${enclosing[0]?.key}/${pause.id}`;
    this.pauses.add(step, { agent: this.settings.journals.agent, parent: undefined, branch: step }, enclosing, pause);
  }

  /** Another worker needs the input, which is in the first request or stored with the run. */
  private get canHandBack(): boolean {
    const isRecorded = this.hasAsked || this.ownership.wasQueued || this.invocation.declared?.isSelfContained === true;
    return this.state.isOwned && (isRecorded || (this.ownership.previous ?? "completed") !== "completed");
  }

  private release(status: ReleaseStatus, { error }: Ending): Promise<void> {
    const { outlastsOutage } = this;
    const afterFailure = (failure: Error): ReleaseStatus => {
      const instead = outlastsOutage && isOutage(failure) ? "ready" : "failed";
      this.state.amend(instead);
      return instead;
    };
    return this.ownership
      .release({ status, error, pauses: this.pauses.all, unhandled: this.safeErrors.unhandled(error) }, afterFailure)
      .finally(() => this.settings.ownedRuns.update(this));
  }

  /** Whether an outage leaves the run ready for `serve`, instead of failing it. */
  private get outlastsOutage(): boolean {
    // A queue is served, possibly by another process. If its run failed, the next message would overtake it.
    const isInQueue = this.state.isOwned && this.ownership.rule.on_message === "queue";
    return isInQueue || (this.settings.ownedRuns.loops > 0 && this.canHandBack);
  }

  private modeOf(journal: Journal, { input, asked }: FirstStep): AcquireMode {
    const { isResuming, isContinuation } = this.invocation;
    // A framework that continues from its own checkpoint may do so in the middle of any conversation of the run.
    this.ownership.identify(input === undefined || isContinuation ? {} : inputDigests(input), asked && input);
    if (isResuming || (asked !== undefined && this.path.continuesTurn?.(journal.log, asked))) {
      return "resume";
    }
    return (isContinuation ?? !endsInUserMessage(input)) ? "continue" : "new";
  }

  /** Returns the status with which an ending releases the run. */
  statusOf(ending: Ending): ReleaseStatus {
    const { error } = this.halt;
    if (error !== undefined && !isUnreachable(error)) {
      return error instanceof RunHandedBack ? "ready" : error instanceof RunPaused ? "paused" : "failed";
    }
    if (this.outlastsOutage && isOutage(error ?? ending.error)) {
      return "ready";
    }
    if (this.pauses.all.length > 0 || ending.isInterrupted) {
      return "paused";
    }
    return error !== undefined || "error" in ending ? "failed" : "completed";
  }

  private watchIdle(): void {
    this.settings.ownedRuns.update(this);
    this.cancelIdle?.();
    if (this.invocation.mayBeDropped && !this.isBusy && this.state.isOwned && this.state.ended === undefined) {
      this.cancelIdle = whenIdle(this.settings.leaseMs, () => inBackground(this.suspend(DROPPED)));
    }
  }
}

/** Reports the failure of a release that nobody awaits. */
export function inBackground(release: Promise<void>): void {
  release.catch((error: unknown) => warn(`a run could not be released: ${errorText(error)}`));
}

shareClasses({ Run });
