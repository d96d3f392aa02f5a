/** Records one tool call and applies its guard. */

import type { Json } from "../../json.js";
import { digest, toJson } from "../common/digest.js";
import { isError, type ToolResult } from "../common/messages.js";
import { orPlaceholder } from "../common/placeholders.js";
import { resultOf } from "../events/events.js";
import { isUnreachable } from "../events/journal.js";
import { recordedError } from "../events/recorded-error.js";
import { type Arguments, type CheckedArguments, requireRecordable } from "../guards/arguments.js";
import {
  CallRefused,
  CallRejected,
  type Guard,
  GuardError,
  isNoResult,
  KeyConflict,
  NotStarted,
  type Pause,
  RunPaused,
} from "../guards/guard.js";
import { keyOf } from "../guards/keys.js";
import { type ActiveRerun, currentRerun, refuseStray } from "./active-rerun.js";
import { currentLane, enclosingTools } from "./frames.js";
import { GuardedCall } from "./guarded-call.js";
import { functionOf, HandOver } from "./hand-over.js";
import { runOfStep } from "./scope.js";
import type { Settings } from "./settings.js";
import { Siblings } from "./siblings.js";
import { ToolEvents } from "./tool-events.js";
import type { Execution, ToolOutcome, ToolRequest, Verdict } from "./tool-request.js";

/** One tool call. */
export class ToolCall {
  /** Undefined if the call is only recorded. */
  guard: Guard | undefined;
  protected readonly events: ToolEvents;
  protected shown: Json;
  protected digest: string;
  private guarded: GuardedCall | undefined;
  protected readonly rerun = currentRerun.getStore();
  private readonly enclosing = enclosingTools();

  constructor(
    protected readonly settings: Settings,
    sessionId: string,
    protected readonly request: ToolRequest,
    guard?: Guard | undefined,
    run = runOfStep(settings, sessionId),
  ) {
    this.guard = guard;
    this.events = new ToolEvents(
      settings,
      settings.journals.get(sessionId),
      run,
      (request.isJoined && this.enclosing[0]?.lane) || currentLane(settings, request.branch),
      request,
    );
    this.events.run.members.add(settings);
    this.rerun?.join(settings);
    this.shown = request.planned?.shown ?? settings.masked(request.arguments);
    this.digest = digest([request.id, request.name, this.shown]);
  }

  /**
   * Runs the tool, unless its guard or its recorded result prevents that. Rethrows the error of an unguarded tool, or
   * throws `RecordedError` if the model has already seen one.
   */
  run<T>(
    execute: (checked?: CheckedArguments) => PromiseLike<T> | T,
    convert: (output: T) => ToolResult,
  ): Promise<ToolOutcome<T>> {
    // A result that cannot be read may report an error, so the outcome of a guarded call is then unknown.
    const describe = (output: T): ToolResult =>
      orPlaceholder<ToolResult>(
        () => convert(output),
        (content) => ({ content, status: this.guard ? "error" : "ok" }),
      );
    const guarded = this.guard ? undefined : functionOf(this.request, this.settings);
    if (this.rerun !== undefined) {
      return guarded ? this.handOver(guarded, { execute, describe }) : this.replay(this.rerun, { execute, describe });
    }
    return this.step<ToolOutcome<T>>(async () => {
      const { journal, run } = this.events;
      run.checkBoundary(this.enclosing);
      await this.identify();
      // A call that has begun with a record of its own, as all did in version 0.4, continues with it.
      const called = journal.log.events.get(`${this.events.key}/called`);
      if (guarded !== undefined && (called === undefined || called.payload.guarded)) {
        this.repeatSeenError();
        return this.handOver(guarded, { execute, describe });
      }
      const opened = await this.open();
      try {
        return opened instanceof GuardedCall
          ? await this.underGuard(opened, { execute, describe })
          : (opened ?? (await this.unguarded({ execute, describe })));
      } catch (error) {
        const pause =
          error instanceof RunPaused && !this.events.run.halt.error
            ? this.events.run.pauses.inside(this.events.key)
            : undefined;
        return pause === undefined ? Promise.reject(error) : { pause };
      }
    });
  }

  /**
   * @internal Runs a guarded function. Returns its output or a stored result, and throws `RunPaused`, `CallRefused` or the
   * function's own safe error.
   */
  async invoke<T>(
    execute: Execution<T>["execute"],
    convert: Execution<T>["describe"],
  ): Promise<Exclude<ToolOutcome<T>, { pause: Pause }>> {
    const [outer] = this.enclosing;
    const { run, lane } = this.events;
    const isOwnCode = outer === undefined && this.request.planned === undefined;
    if (isOwnCode && run.plans.mayBeTruncated(this.request.name, this.request.arguments)) {
      throw new CallRefused(
        `Not executed: the call of ${this.request.name} may be cut off or withdrawn, since the response ended at the token limit, ` +
          "failed, or did not stop for tool use.",
      );
    }
    const siblings = this.siblings();
    this.events.deferredBy = siblings?.withheld;
    if (this.events.deferredBy === undefined) {
      this.events.throwIfPaused();
    }
    siblings?.undecided.add(this);
    const start: typeof execute = (checked) => {
      siblings?.undecided.delete(this);
      return execute(checked);
    };
    const running = this.run(start, convert).finally(() => siblings?.undecided.delete(this));
    for (const tool of this.enclosing) {
      tool.functions.add(running);
    }
    try {
      const outcome = await running;
      if ("pause" in outcome) {
        // As in the recorded run, an entry function that catches the pause cannot continue past it.
        if (this.rerun && run.isFunction && isOwnCode) {
          run.pauses.add(this.events.key, lane, [], outcome.pause);
        }
        throw new RunPaused(outcome.pause);
      }
      if ("substitute" in outcome && isError(outcome.substitute)) {
        const { status, content } = outcome.substitute;
        throw new (status === "rejected" ? CallRejected : status === "conflict" ? KeyConflict : CallRefused)(String(content));
      }
      for (const tool of this.enclosing) {
        tool.succeeded.add(`${this.request.name}(${JSON.stringify(this.shown)})`);
      }
      return outcome;
    } catch (thrown) {
      // An enclosing call has started, and may have had an effect of its own.
      const error = thrown instanceof NotStarted ? new GuardError(thrown.message) : thrown;
      if (outer !== undefined && isNoResult(error)) {
        outer.refusal = error;
      }
      // An enclosing call of the same tool is the same call. It may release its claim if this one answers for the effect.
      if (outer?.name === this.request.name && !this.guarded?.isUnaccounted) {
        outer.harmless = { error };
      }
      await (error instanceof RunPaused && siblings?.withhold(error.pause));
      throw error;
    }
  }

  /** The refusal of a guarded function inside the tool, for a framework that hides the errors of tools. */
  get refusal(): Error | undefined {
    return this.events.frame?.refusal;
  }

  /** Records, with the call's result, an exception of the tool that the framework turns into that result. */
  noteError(error: unknown): void {
    this.events.awaitDetached(error);
    if (
      !(error instanceof RunPaused || isNoResult(error) || this.events.run.halt.error || this.request.isControlFlow?.(error))
    ) {
      this.events.stageError(error);
    }
  }

  protected underGuard<T>(guarded: GuardedCall, execution: Execution<T>): Promise<ToolOutcome<T>> {
    return guarded.run(execution);
  }

  /** Returns the call to put to the server, or the result for invalid arguments. */
  protected async guardedCall(guard: Guard, recorded: ToolResult | undefined): Promise<Verdict | GuardedCall> {
    return new GuardedCall(this.events, guard, this.request.args as Arguments, recorded);
  }

  /** Throws `GuardError` if the call may belong to a rerun whose context it has lost. */
  protected refuseStray(): void {
    refuseStray(this.request.name, this.events.run.began);
  }

  /** Called when the log has been read, before the call is looked up in it. */
  protected onLog?(): void;

  /** Returns the calls with which this one shares a pause, if the application's own code may have started several. */
  protected siblings(): Siblings | undefined {
    const { run, task, isOwn } = this.events;
    if (!isOwn || this.request.isJoined || this.rerun) {
      return undefined;
    }
    return run.siblings.set(task, run.siblings.get(task) ?? new Siblings()).get(task);
  }

  /** Counts a task as a step of the run, and keeps the pause with which it ends open. */
  protected async step<T extends object>(task: () => Promise<T>): Promise<T> {
    const { events } = this;
    const { run } = events;
    const outcome = await task()
      .finally(run.hold(events))
      .catch(async (error: unknown) => {
        run.path.breakOff(events.lane);
        if (isUnreachable(error) && this.wouldHideOutage) {
          run.halt.set(error as Error);
        }
        await (run.halt.error && run.afterStep({ error }));
        return run.halt.raise(error, this.enclosing);
      });
    if ("pause" in outcome && outcome.pause !== undefined && run.pauses.inside(events.key) !== outcome.pause) {
      run.path.breakOff(events.lane);
      run.pauses.add(events.key, events.lane, this.enclosing, outcome.pause as Pause);
    }
    await run.afterStep(run.halt.error && { error: run.halt.error });
    return outcome;
  }

  /** A model that is shown an outage as a tool's error moves on, and no later attempt could reach the call again. */
  private get wouldHideOutage(): boolean {
    const { isFunction, planned, areErrorsShown = false } = this.request;
    return (
      this.guard !== undefined &&
      !this.guarded?.isStarted &&
      (isFunction ? planned !== undefined || this.enclosing.length > 0 : areErrorsShown)
    );
  }

  private async replay<T>(rerun: ActiveRerun, { execute, describe }: Execution<T>): Promise<ToolOutcome<T>> {
    const { key, recorded } = rerun.tool(this.digest, this.planned(), this.guard !== undefined);
    this.events.key = key;
    if (recorded instanceof Error) {
      return this.events.run.halt.raiseRecorded(recorded, this.enclosing);
    }
    if (recorded !== undefined) {
      return recorded;
    }
    let output: T;
    try {
      rerun.executing.set(this, performance.now());
      output = await this.events.inside(execute);
    } catch (error) {
      if (isNoResult(error)) {
        rerun.compare(key, this.request.name, this.refusalText(error));
        return { substitute: { content: this.refusalText(error), status: error.status } };
      }
      rerun.toolFailed?.(key, this.request.name);
      throw error;
    } finally {
      rerun.executing.delete(this);
    }
    rerun.compare(key, this.request.name, this.settings.masked(describe(output).content));
    return { output };
  }

  /** Runs a tool whose guarded function records the call. */
  private async handOver<T>(guarded: object, { execute, describe }: Execution<T>): Promise<ToolOutcome<T>> {
    const { events, request, shown } = this;
    const planned = { key: events.key, plan: events.plan, shown };
    const handOver = new HandOver(guarded, events.journal.id, { id: request.id, branch: request.branch, planned });
    // Only the function's step is in progress, so that a halt does not wait for this one.
    events.run.halt.steps.delete(events);
    const output = (async () => handOver.offer(execute))();
    await Promise.allSettled([output]);
    if (!handOver.isTaken) {
      // The arguments were refused before the function's guard, so the tool's own outcome is recorded.
      const ended = { execute: () => output, describe };
      return this.rerun
        ? this.replay(this.rerun, ended)
        : (((await this.open()) as Verdict | undefined) ?? this.unguarded(ended));
    }
    const error = handOver.failure?.error;
    if (isNoResult(error)) {
      return { substitute: { content: error.message, status: error.status } };
    }
    if (error !== undefined && error === events.run.halt.error) {
      throw error;
    }
    return error instanceof RunPaused ? { pause: error.pause } : { output: await output };
  }

  /** Opens the run, and finds the call's step. */
  protected async identify(): Promise<void> {
    const { events, request, guard } = this;
    const { journal, run, lane } = events;
    if (guard !== undefined) {
      requireRecordable(this.shown);
      if (!run.invocation.isServed) {
        this.refuseStray();
      }
    }
    if (!request.isDirect) {
      await run.exclusively(() => run.open(journal, { isRequired: guard !== undefined }));
    }
    events.plan = await journal.locked(async () => {
      if (request.planned !== undefined) {
        events.key = request.planned.key;
        return request.planned.plan;
      }
      if (guard && request.isFunction) {
        await (request.isDirect || journal.isLoaded || journal.catchUp(true));
        const values = request.args?.valuesFor(guard.key) ?? toJson(request.arguments);
        const place = [run.id, lane.parent, keyOf(guard, request.name, values, run.ownership.info)];
        events.key = `tool/${this.digest}/${Number.parseInt(digest(place).slice(0, 12), 16)}`;
        return undefined;
      }
      const given = run.path.given(lane, this.digest);
      const isUntouched = given !== undefined && !journal.log.events.has(`${journal.log.callKey(this.digest, given)}/called`);
      if (!(journal.isLoaded && isUntouched)) {
        await journal.catchUp(guard !== undefined);
        this.onLog?.();
      }
      const found = run.path.reach(journal.log, run.id, lane, this.digest);
      const unplaced = (): string => digest([request.id.replace(/@\w+$/, ""), request.name, this.shown]);
      events.key = found
        ? journal.log.callKey(this.digest, found)
        : `tool/${this.digest}/${run.path.reachAside(journal.log, lane, unplaced())}`;
      return found;
    });
    run.pauses.onStep(events.key);
  }

  /** Begins the record. Returns a result if the tool must not run: an unguarded one's, or a validation error. */
  protected async open(): Promise<Verdict | GuardedCall | undefined> {
    const { events, request, guard } = this;
    const { journal, run, plan } = events;
    // Unless a response planned the call, only the ledger knows whether the result of a function is still kept.
    const recorded =
      request.isFunction && (request.isJoined || !request.planned) ? undefined : journal.log.events.get(`${events.key}/result`);
    // A different result would change the next request, and with it the rest of the run.
    if (recorded && !guard && (run.isResumed || run.path.isReplayed(plan)) && !recorded.payload.masked) {
      return { substitute: resultOf(recorded) };
    }
    events.stage(
      "tool_called",
      "called",
      { name: request.name, arguments: this.shown, guarded: request.planned && true },
      plan,
    );
    const opened = guard && (await this.guardedCall(guard, recorded && resultOf(recorded)));
    this.guarded = opened instanceof GuardedCall ? opened : undefined;
    return opened;
  }

  private async unguarded<T>({ execute, describe }: Execution<T>): Promise<ToolOutcome<T>> {
    const { events } = this;
    this.repeatSeenError();
    const pause = await events.beginUnguarded();
    if (pause !== undefined) {
      return { pause };
    }
    let output: T;
    try {
      output = await events.inside(execute);
    } catch (error) {
      if (isNoResult(error)) {
        return { substitute: await events.done({ content: this.refusalText(error), status: error.status }) };
      }
      this.noteError(error);
      await events.append();
      throw error;
    }
    await events.done(describe(output));
    return { output };
  }

  /** Without the calls that preceded it, an inner function's refusal would tell the model that nothing was done. */
  private refusalText({ message }: Error): string {
    const done = [...(this.events.frame?.succeeded ?? [])].sort().join(", ");
    return done ? `Partly executed. These calls succeeded: ${done}. Then: ${message}` : message;
  }

  /** Throws the errors of an earlier attempt in their order, if the model has seen them. */
  private repeatSeenError(): void {
    const { journal, run, key } = this.events;
    const { log } = journal;
    const entry = run.entries.get(key) ?? 0;
    const count = log.errors(key);
    const last = log.events.get(`${key}/error/${count - 1}`);
    if (
      run.isResumed &&
      last !== undefined &&
      !last.payload.masked &&
      log.isFollowedByRequest(last) &&
      !log.events.has(`${key}/result`)
    ) {
      run.entries.set(key, entry + 1);
      throw recordedError(log, log.events.get(`${key}/error/${entry}`) ?? last);
    }
  }

  protected planned(): { call_id: string; name: string; arguments: Json } {
    return { call_id: this.request.id, name: this.request.name, arguments: this.shown };
  }
}
