/** Starts, acquires and releases the record of a run. */

import { isDeepStrictEqual } from "node:util";
import type { AcquireMode, AcquireRun, AwaitedCall, ReleaseStatus, RunStart, RunStatus } from "../../contract.js";
import { Fenced, Refused } from "../../errors.js";
import { newId } from "../../ids.js";
import type { Json } from "../../json.js";
import { digest, toJson } from "../common/digest.js";
import { errorText, type ModelRequest } from "../common/messages.js";
import {
  RunCancelled,
  RunConflict,
  RunHandedBack,
  type RunInfo,
  RunLost,
  RunNotRestorable,
  type RunOptions,
  RunStopped,
  RunSuperseded,
  runInfo,
  SessionBusy,
} from "../common/run-info.js";
import { isUnreachable, type Journal } from "../events/journal.js";
import type { Origin, OriginNote } from "../events/origin.js";
import type { Acquisition } from "../events/protocol.js";
import type { Write } from "../events/write.js";
import { type Pause, RunPaused } from "../guards/guard.js";
import { Admission, type Applicant } from "./admission.js";
import { type Declaration, type DeclaredMembers, membersOf, REQUEST, type StoredSettings } from "./declaration.js";
import { Dialog } from "./dialog.js";
import type { Halt } from "./halt.js";
import type { Outbox } from "./outbox.js";
import type { RunState } from "./run-state.js";
import type { Settings } from "./settings.js";
import { ORIGIN, originSetting, type TurnRule, turnRule } from "./turns.js";
import { Worker } from "./worker.js";

const BACKGROUND_PREFIX = "statehouse-background-";
const AWAITED_MAX = 16;
const ERROR_CHARS_MAX = 2000;

/** How a run is released. */
export interface RunEnd {
  readonly status: ReleaseStatus;
  readonly error?: unknown;
  readonly pauses?: readonly Pause[];
  /** The steps whose safe errors have caused `error`. */
  readonly unhandled?: readonly string[];
}

/** The options of a run, and those that its binding adds. */
export interface OwnershipOptions extends RunOptions {
  /** Whether a new run supersedes the paused runs of its agent (the default) or of the whole session. */
  readonly supersede?: "agent" | "session" | undefined;
  /** @internal Set for a subagent that continues after its caller's run has completed. */
  readonly isBackground?: boolean | undefined;
  /** Ends the wait for a run that another worker owns, or in the queue. A queued message is then left to `serve`. */
  readonly signal?: AbortSignal | undefined;
  /** Where the framework keeps the conversation, and the context that it was given. `serve` gets them as `Origin`. */
  readonly origin?:
    | { readonly history?: Json | undefined; readonly context?: unknown; readonly tools?: readonly string[] | undefined }
    | undefined;
  /** It is read when the scope gets its run, so it can be completed until then. */
  readonly declared?: Declaration | undefined;
}

/** The part of a model request by which the server recognizes a repeated invocation. */
export type RunInput = Pick<ModelRequest, "messages" | "instructions" | "summaries" | "tools">;

type InputDigests = Pick<RunStart, "input" | "input_messages" | "history" | "instructions">;

/** Returns the digests of a run's input, from the real values. */
export function inputDigests({ messages, instructions, summaries }: RunInput): InputDigests {
  const spoken = messages.filter(({ role }, at) => role !== "system" && !summaries?.includes(at));
  const history = spoken.slice(0, spoken.findLastIndex(({ role }) => role === "user") + 1);
  const input = history.slice(history.findLastIndex(({ role }) => role !== "user") + 1);
  const names = history.map((message) => digest(toJson(message)));
  const own = names.slice(-input.length);
  const digests = input.length > 0 && { input: digest(own), input_messages: own, history: digest(names) };
  return { ...digests, instructions: digest(instructions ?? null) };
}

/** One invocation's hold on a run. */
export class Ownership {
  info: RunInfo;
  /** The run's status before this invocation acquired it; undefined if this invocation started it. */
  previous: RunStatus | undefined;
  followsCutOff = false;
  /** Whether an earlier attempt has left a guarded call without receiving its result. */
  hadUndeliveredCalls = false;
  /** That of the scope, if the run has one. */
  dialog = new Dialog();
  /** The settings with which the run began, once it has been acquired. */
  stored: StoredSettings = { values: {}, lost: [] };
  /** Those of them that the declaration had as `request`. */
  requested = this.stored;
  /** The question of the first delivery, if this invocation repeats an answer. */
  answered: string | undefined;
  /** The beginning of a run that may have been queued, once it has been acquired. */
  origin: Origin | undefined;
  /** The stored answer of a completed run, which is then not acquired. */
  result: Json | undefined;
  /** Whether this invocation has waited for its turn. */
  wasQueued = false;
  /** Set if the invocation's checkpoints share the commits of its steps. */
  outbox: Outbox | undefined;
  /** The `guard.finish` that also completes the run, if the server agrees. */
  completion: Write | undefined;
  readonly rule: TurnRule;
  private firstRequest: RunInput | undefined;
  private answer: AcquireRun["answer"];
  private readonly declared: DeclaredMembers;
  private ending = new AbortController();
  /** Set if the run began during an outage, and turned out to repeat another one. */
  private isDuplicate = false;
  private invocation = newId();
  private isNamed: boolean;
  private worker: Worker;
  private digests: InputDigests = {};
  /** When the latest request to start or acquire the run was built. */
  private requestedAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly settings: Settings,
    sessionId: string,
    private readonly options: OwnershipOptions & { readonly isServed?: boolean | undefined },
    private readonly state: RunState,
    private readonly halt: Halt,
  ) {
    const { journals, version, leaseMs, masked } = settings;
    this.isNamed = options.runId !== undefined;
    const { declared = {} } = options;
    // A run that begins before its first model request has only its input by which to recognize a resent message.
    const hasInput = this.isNamed || (declared.isSelfContained && !settings.isLenient);
    this.declared = membersOf(hasInput ? declared : { ...declared, input: undefined }, masked);
    this.rule = turnRule(settings.onMessage, declared.takesTurns);
    const answer = this.isNamed ? declared.answer : undefined;
    this.answer = answer && { digest: digest(toJson(answer.value)), question: answer.question };
    this.worker = Worker.of(journals.calls, leaseMs);
    this.info = {
      id: options.runId ?? (options.isBackground ? BACKGROUND_PREFIX : "") + newId(),
      sessionId,
      agent: journals.agent,
      status: "running",
      labels: { ...journals.labels, ...options.labels },
      context: options.context === undefined ? null : masked(options.context),
      version,
      attempt: 1,
      owner: this.worker.id,
      started: new Date(),
      updated: new Date(),
      error: undefined,
      crashes: 0,
      entry: declared.entry,
    };
  }

  /** Whether the first model request can start the run in its own commit. */
  get canStart(): boolean {
    return !this.isNamed;
  }

  /** Aborts when the run has been released. */
  get released(): AbortSignal {
    return this.ending.signal;
  }

  /** Whether the next acquisition delivers an answer, which only the server can tell from a repeated one. */
  get isAnswering(): boolean {
    return this.answer !== undefined;
  }

  get fence(): { id: string; invocation: string } {
    return { id: this.info.id, invocation: this.invocation };
  }

  /** The members of a model request's write: the run's fence, and its start unless it is already owned. */
  get record(): Pick<Write, "run" | "onRunExists"> {
    const onRunExists = (): void => {
      this.isDuplicate = true;
    };
    // Forcing the start of a message that was sent again would repeat its guarded calls.
    const mayBeForced = !this.settings.hasGuards;
    return {
      run: { ...this.fence, start: this.state.isOwned ? undefined : this.spec() },
      onRunExists: mayBeForced ? undefined : onRunExists,
    };
  }

  /** How the run was invoked. A worker that serves a queued run knows that only from its settings. */
  get originNote(): OriginNote {
    const { origin } = this.options;
    const { history, context, tools } = origin ?? this.origin ?? {};
    const isStored = origin ? isDeepStrictEqual(context, this.info.context) : context === "stored";
    return {
      ...(history !== undefined && { history }),
      ...(tools !== undefined && { tools }),
      ...(context !== undefined && { context: isStored ? "stored" : "other" }),
    };
  }

  /** Returns whether a response or a result may be posted. After a takeover, its writer must learn whether it came first. */
  mayPost(journal: Journal): boolean {
    const isFirst = this.state.isOwned && this.info.attempt === 1 && this.halt.error === undefined;
    return isFirst && this.outbox?.accepts === true && this.outbox.isIn(journal) && this.worker.isCertain(this.invocation);
  }

  /** `request` is given if the run begins at a model request. */
  identify(digests: InputDigests, request: RunInput | undefined): void {
    [this.digests, this.firstRequest] = [digests, request];
  }

  /** Notes that the run's start has been stored or buffered. */
  own(): void {
    if (this.state.own()) {
      // Any later acquisition by this invocation is of this same run.
      this.isNamed = true;
      this.worker.add(this.invocation, () => this.cancelled(this.info.id, true), this.requestedAt);
    }
  }

  /** Acquires or starts a run, waiting for its turn or its owner. Throws `RunPaused`, `SessionBusy` or `RunSuperseded`. */
  async acquire(mode: AcquireMode, mayWait = true): Promise<void> {
    const { journal } = this;
    await this.outbox?.drain();
    this.outbox?.check();
    await journal.locked(() => journal.flush());
    if (this.isDuplicate) {
      const remedy = "resume the session, or send the message again";
      throw new RunLost(`this run began during an outage, but session ${journal.id} has one to continue; ${remedy}`, "FENCED");
    }
    const answer = await new Admission(this.settings, journal.id, this.applicant(mode), this.options.signal).verdict(mayWait);
    if (answer.verdict === "skipped") {
      throw new RunLost(`run ${this.info.id} is no longer ready`, "FENCED");
    }
    if (answer.verdict === "cancelled") {
      throw this.cancelled(answer.run.id, answer.run.cancellation?.is_stop);
    }
    if (answer.verdict === "paused" && !answer.pause && answer.run?.hold) {
      throw this.held(answer.run.hold.scope);
    }
    if (answer.verdict === "paused") {
      const { kind, ref: id = "", tool = "", arguments: args = null } = answer.pause ?? {};
      const why = kind === undefined ? "interrupt" : kind === "approval" ? kind : "outcome_unknown";
      throw new RunPaused({ kind: why, id, session: this.info.sessionId, tool, arguments: args });
    }
    if (answer.verdict === "superseded") {
      throw new RunSuperseded(runInfo(answer.run));
    }
    this.info = runInfo(answer.run);
    if (answer.verdict === "completed") {
      this.result = answer.result;
      return;
    }
    this.previous ??= answer.previous ?? undefined;
    if (this.previous !== undefined) {
      this.outbox?.seal();
    }
    const { values: all = {}, lost = [] }: Partial<StoredSettings> = Object(answer.run.settings);
    const { [ORIGIN]: origin, [REQUEST]: requested, ...values } = all;
    this.stored = { values, lost: lost.filter((name) => name !== ORIGIN) };
    this.requested = { values: {}, lost: [], ...Object(requested) };
    this.origin = origin as Origin | undefined;
    this.answered ??= answer.answered;
    this.followsCutOff = answer.follows_cut_off === true;
    this.hadUndeliveredCalls = answer.run.undelivered_calls !== undefined;
    this.answer = undefined;
    this.own();
  }

  /**
   * Throws if the run was cancelled or taken over after its last fenced request. If it is about to complete, also throws if
   * it has not reached a call that was approved, or that an earlier attempt had begun.
   */
  async requireDeliverable(isComplete: boolean): Promise<void> {
    const { id, sessionId } = this.info;
    const now = await this.settings.journals.calls.read("runs.get", { session_id: sessionId, id });
    if (now.status === "cancelled") {
      throw new (now.cancellation?.is_stop ? RunStopped : RunCancelled)(sessionId, id);
    }
    if (now.status === "superseded" || now.attempt > this.info.attempt) {
      throw new RunLost(`run ${id} of session ${sessionId} was superseded, or another worker has taken it over`, "FENCED");
    }
    const [undelivered] = (isComplete && now.undelivered_calls) || [];
    if (undelivered !== undefined) {
      throw new RunNotRestorable(
        `run ${id} of session ${sessionId} ended without the result of its call ${undelivered}, which may have taken effect; ` +
          "make the resumed code reach that call and retry the run, or check the call's outcome and cancel the run",
      );
    }
    const [unused] = (isComplete && now.unused_approvals) || [];
    if (unused !== undefined) {
      const remedy = "continue it with the code that paused it, which must await the call, or cancel it";
      throw new RunNotRestorable(
        `run ${id} of session ${sessionId} ended without reaching its approved call ${unused}; ${remedy}`,
      );
    }
  }

  /** Takes the run as a new one, and buffers its creation until the cluster is reachable. */
  async assume(mode: AcquireMode): Promise<void> {
    const { journal } = this;
    this.own();
    this.settings.journals.defer(journal, 0);
    // If the server queued the run, `serve` would execute it a second time.
    const params = { ...this.request(mode), on_running: undefined, ...turnRule(this.settings.onMessage, false) };
    const call = { method: "runs.acquire", params } as const;
    await journal.locked(() => journal.append({ events: [], call, canWait: true }));
  }

  /** Returns the error to throw for a request that carried this run. */
  failed(error: unknown): unknown {
    if (isUnreachable(error) && !this.state.isOwned) {
      this.worker.retire();
    }
    if (error instanceof Fenced && error.details.cause === "cancelled") {
      return this.cancelled(this.info.id, "is_stop" in error.details);
    }
    if (error instanceof Refused && error.details.reason === "session_busy") {
      return new SessionBusy(error.message);
    }
    if (error instanceof Refused && (error.details.reason === "other_input" || error.details.reason === "other_entry")) {
      return new RunConflict(`in session ${this.info.sessionId}, ${error.message}`);
    }
    return error instanceof Fenced && error.details.reason === "run_lost"
      ? new RunLost(error.message, error.code, error.details)
      : error;
  }

  /** Returns the error for a hold that stops the whole run. */
  held(scope: string): RunPaused {
    return new RunPaused({ kind: "hold", id: scope, session: this.info.sessionId, tool: "", arguments: null });
  }

  /** Returns whether a request was refused because the run has no record: its session was pruned, or its start dropped. */
  isMissing(error: unknown): boolean {
    return error instanceof Refused && error.details.reason === "run_missing";
  }

  /** `afterFailure` returns the status that replaces `completed` if one of the run's posted checkpoints fails. */
  async release(end: RunEnd, afterFailure?: (error: Error) => ReleaseStatus): Promise<void> {
    await (this.state.isOwned && this.sendRelease(end, afterFailure));
  }

  private async sendRelease(end: RunEnd, afterFailure?: (error: Error) => ReleaseStatus): Promise<void> {
    const { journal, worker, invocation, fence, outbox } = this;
    this.state.release();
    this.invocation = newId();
    const mayShare = outbox?.accepts && outbox.isIn(journal);
    const append = async (): Promise<void> => {
      if (this.completion?.hasReleased) {
        return;
      }
      const write = await this.releaseWrite(journal, fence, end);
      const isShared = mayShare && (await journal.flush(write).catch(() => undefined));
      const error = end.status === "completed" ? outbox?.failure : undefined;
      if (!isShared) {
        const instead = error && afterFailure && { status: afterFailure(error), error };
        await journal.append(instead ? await this.releaseWrite(journal, fence, instead) : write);
      }
    };
    const released = outbox && !mayShare ? outbox.drain().then(() => journal.locked(append)) : journal.locked(append);
    const { ending } = this;
    this.ending = new AbortController();
    await this.settings.journals.track(released).finally(() => {
      worker.remove(invocation);
      ending.abort();
    });
  }

  private async releaseWrite(
    journal: Journal,
    fence: Ownership["fence"],
    { status, error, pauses = [], unhandled = [] }: RunEnd,
  ): Promise<Write> {
    const { masked } = this.settings;
    const text = status === "failed" ? String(masked(errorText(error))).slice(0, ERROR_CHARS_MAX) : undefined;
    const awaits = status === "paused" && pauses.length > 0 ? awaitedCalls(pauses, journal.id) : undefined;
    const outcome = {
      result: status === "completed" ? this.dialog.stored : undefined,
      unhandled: status === "failed" && unhandled.length > 0 ? [...unhandled] : undefined,
    };
    return {
      events: await this.dialog.closingEvents(journal, this, masked, status, pauses),
      call: { method: "runs.release", params: { session_id: journal.id, ...fence, status, error: text, awaits, ...outcome } },
      follows: this.outbox,
      canWait: true,
    };
  }

  private applicant(mode: AcquireMode): Applicant {
    return {
      id: () => this.info.id,
      isNamed: () => this.isNamed,
      request: (waitMs) => this.requestAdmission(mode, waitMs),
      enterQueue: (id) => {
        [this.info, this.wasQueued] = [{ ...this.info, id }, true];
        return { worker: this.worker, invocation: this.invocation };
      },
      leaveQueue: () => this.sendRelease({ status: "ready" }),
      handedBack: () => this.handedBack(),
      failed: (error) => this.failed(error),
    };
  }

  private requestAdmission(mode: AcquireMode, waitMs: number): Promise<Acquisition> {
    this.options.signal?.throwIfAborted();
    const { queuedSettings } = this.options.declared ?? {};
    const mayQueue = mode === "new" && this.rule.on_running !== undefined;
    const params: AcquireRun = {
      ...this.request(mode),
      ...(mayQueue && {
        settings: this.settingsWith({ tools: this.firstRequest?.tools }),
        queued_settings: (this.firstRequest ?? queuedSettings) && this.settingsWith(this.firstRequest, queuedSettings),
      }),
      answer: mode === "continue" ? this.answer : undefined,
      accepts_result: this.options.declared?.acceptsResult,
      wait_ms: waitMs,
      if_ready: (mode === "resume" && this.options.isServed) || undefined,
    };
    const { journals, ownedRuns } = this.settings;
    // A shutdown must also wait for a message that the server has queued, but not yet reported.
    const count = Number(mayQueue && waitMs === 0);
    ownedRuns.queued += count;
    return journals.calls
      .execute<Acquisition>("runs.acquire", params, {}, { serverWaitMs: waitMs })
      .finally(() => {
        ownedRuns.queued -= count;
      })
      .catch((error: unknown) => Promise.reject(this.failed(error)));
  }

  /** A request has the whole history, so it is stored only for a run that must wait. */
  private settingsWith(request: Partial<RunInput> | undefined, more?: object): RunStart["settings"] {
    const origin = this.options.origin && originSetting(this.originNote, request);
    const { declared } = this.options;
    const settings = { ...declared?.settings, [ORIGIN]: origin, ...more };
    return membersOf({ settings, request: declared?.request }, this.settings.masked).settings;
  }

  private handedBack(): Error {
    return this.halt.set(new RunHandedBack(this.info.sessionId, this.info.id));
  }

  private cancelled(id: string, isStop = false): Error {
    if (isStop) {
      this.halt.stop(new RunStopped(this.info.sessionId, id));
    }
    return this.halt.set(new RunCancelled(this.info.sessionId, id));
  }

  private get journal(): Journal {
    return this.settings.journals.get(this.info.sessionId);
  }

  private request(mode: AcquireMode): AcquireRun {
    const { sessionId, labels, agent } = this.info;
    const create = { labels: { ...labels, agent } };
    return { session_id: sessionId, ...this.fence, is_named: this.isNamed, mode, ...this.spec(), create };
  }

  private spec(): RunStart {
    const { agent, labels, context, version } = this.info;
    const { journals, leaseMs } = this.settings;
    this.worker = this.state.isOwned ? this.worker : Worker.of(journals.calls, leaseMs);
    this.requestedAt = performance.now();
    const policy = { supersede: this.options.supersede, ...this.rule };
    const owner = { worker: this.worker.id, lease_ms: leaseMs };
    return { agent, labels, context: context ?? undefined, version, ...this.digests, ...this.declared, ...policy, ...owner };
  }
}

/** The calls of other sessions come first. The server knows the others, unless a parallel call has removed their pause. */
function awaitedCalls(pauses: readonly Pause[], sessionId: string): AwaitedCall[] {
  const own = pauses.filter(({ session, kind }) => session === sessionId && kind !== "hold");
  const all = [...pauses.filter(({ session }) => session !== sessionId), ...own];
  const calls = all.flatMap(({ kind, id }) => (kind === "interrupt" ? [] : [[id, { kind, id }] as const]));
  return [...new Map(calls).values()].slice(0, AWAITED_MAX);
}
