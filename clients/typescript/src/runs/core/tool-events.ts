/** Writes the events of one tool call, and runs code as that call. */

import type { Params } from "../../calls.js";
import type { FinishGuard } from "../../contract.js";
import { Refused } from "../../errors.js";
import { digest, toJson } from "../common/digest.js";
import { areSiblings, currentTask, nodeFields } from "../common/graph-node.js";
import { isAltered } from "../common/masker.js";
import { errorText, type ToolResult, toolMessage } from "../common/messages.js";
import { hasPlaceholder, isPlaceholder } from "../common/placeholders.js";
import { activeTraceId } from "../common/trace.js";
import { warnOnce } from "../common/warn.js";
import { type Fields, type Lane, newEvent, type Reads, type RunEvent } from "../events/events.js";
import type { Journal } from "../events/journal.js";
import type { ContractCall, WithRecord } from "../events/write.js";
import { type Pause, RunPaused } from "../guards/guard.js";
import { currentTool, enclosingTools, type Frame, frames, startingTools } from "./frames.js";
import type { Run } from "./run.js";
import type { Settings } from "./settings.js";
import type { ToolRequest } from "./tool-request.js";

/** The graph's task in which each pause was raised. */
const raisedIn = new WeakMap<Pause, string | undefined>();

/** Collects events until a commit can carry them, so that a call takes as few commits as possible. */
export class ToolEvents {
  /** The call's key, which is known once the journal has caught up. */
  key = "";
  /** The key in the tool ledger, if the call is guarded. */
  ledger: string | undefined;
  /** The response that planned the call. */
  plan: string | undefined;
  /** The call's latest execution. */
  frame: Frame | undefined;
  /** The pause of a parallel call, because of which this one must not execute. */
  deferredBy: Pause | undefined;
  readonly outer = enclosingTools();
  private readonly starting = startingTools();
  private readonly began = performance.now();
  private readonly reads: Reads = new Map();
  private readonly commits: string[] = [];
  private readonly attribution: Fields = { trace_id: activeTraceId(), ...nodeFields() };
  private readonly graphTask = currentTask();
  private unsent: RunEvent[] = [];

  constructor(
    readonly settings: Settings,
    readonly journal: Journal,
    readonly run: Run,
    readonly lane: Lane,
    readonly call: ToolRequest,
  ) {}

  /** The tool call or the graph's task whose code makes the call. A resumed run executes that code again from its start. */
  get task(): string | undefined {
    return this.call.planned && !this.call.isJoined ? undefined : (this.outer[0]?.key ?? this.graphTask);
  }

  /** Whether the code of an entry function or of a task makes the call, so that each attempt must make it again. */
  get isOwn(): boolean {
    const { run, call, outer, task } = this;
    const isRepeated = task !== undefined || (run.isFunction && !call.planned);
    return call.isFunction === true && isRepeated && !outer.some(({ isGuarded }) => isGuarded);
  }

  /** Adds an event to the next commit, unless it is already recorded. */
  stage(type: string, suffix: string, fields: Fields, cause?: string, metadata: Params = {}): void {
    const key = `${this.key}/${suffix}`;
    const isKnown = this.journal.log.events.has(key) || this.unsent.some(({ payload }) => payload.key === key);
    if (!(isKnown || this.call.isJoined)) {
      const about = { tool_name: this.call.name, ...metadata };
      const all = { run: this.run.id, call_id: this.call.id, ...this.attribution, ...fields };
      this.unsent.push(newEvent(type, key, this.lane, all, about, [cause, `${this.key}/called`]));
    }
  }

  stageError(error: unknown): void {
    const { masked } = this.settings;
    const shown = { error: masked<string>(errorText(error)), thrown: error instanceof Error ? undefined : masked(error) };
    this.stage("error", `error/${this.journal.log.errors(this.key)}`, { ...shown, masked: hasPlaceholder(shown) || undefined });
  }

  /** Calls a method that must succeed, with the staged events. They stay staged if it records nothing. */
  async commit<T>(call: ContractCall, waitMs: number): Promise<WithRecord<T>> {
    const { journal } = this;
    const { info, outbox } = this.run.ownership;
    const write = { events: this.unsent, call, labels: info.labels, follows: outbox };
    const response = await (this.call.isDirect && !this.run.state.isOwned
      ? this.run.startWith<T>(journal, write)
      : waitMs > 0
        ? journal.commitWaiting<T>(write, waitMs)
        : journal.locked(() => journal.commit<T>(write)));
    if (response.recorded) {
      this.unsent = [];
    }
    return response;
  }

  /** Records the beginning of an unguarded call, and returns its pause if it is held. During an outage, it is not checked. */
  beginUnguarded(): Promise<Pause | undefined> {
    const { journal } = this;
    const { fence, info, outbox } = this.run.ownership;
    const isSpared = this.run.halt.isInGuardedCall(this.outer) || undefined;
    const run = { ...fence, agent: this.lane.agent, tool: this.call.name, is_in_guarded_call: isSpared };
    const write = { events: this.unsent.splice(0), labels: info.labels, run, follows: isSpared ? undefined : outbox };
    return journal.locked(async () => {
      try {
        await journal.submit(write);
        return undefined;
      } catch (error) {
        const scope = error instanceof Refused && error.details.reason === "held" ? error.details.scope : undefined;
        if (scope === undefined) {
          throw this.run.ownership.failed(error);
        }
        await journal.commit({ ...write, run: { ...run, held_by: scope } });
        return this.pause("hold", scope);
      }
    });
  }

  /** Records the staged events and the tool's reads, with `guard.finish` if its parameters are given. */
  async append(finish?: FinishGuard, isSuccess = false): Promise<void> {
    const { journal, unsent: events } = this;
    const { labels } = this.run.ownership.info;
    const last = events.at(-1);
    this.unsent = [];
    Object.assign((this.call.isJoined && this.outer[0]) || {}, { ledger: this.ledger });
    if (last !== undefined && this.commits.length > 0) {
      last.payload.commits = this.commits.splice(0);
    }
    if (last !== undefined || finish !== undefined) {
      await journal.locked(async () => {
        const reads = last && (await journal.attachReads(last, this.reads, labels));
        const completes = this.call.isDirect && finish?.outcome === "succeeded" && this.run.statusOf({}) === "completed";
        const call =
          finish && ({ method: "guard.finish", params: { ...finish, completes_run: completes || undefined } } as const);
        const write = { events, reads, call, labels };
        if (completes) {
          this.run.ownership.completion = write;
        }
        const isPlanned = !this.call.isFunction || this.call.planned !== undefined;
        const mayPost =
          isSuccess &&
          isPlanned &&
          this.outer.length === Number(this.call.isJoined ?? 0) &&
          this.run.ownership.mayPost(journal);
        await ((mayPost && journal.post(write)) || journal.append(write));
      });
    }
  }

  /** Records the call's result and returns it. */
  async done(result: ToolResult, finish?: FinishGuard): Promise<ToolResult> {
    const { masked } = this.settings;
    const original = [toJson(result.content), toJson(result.native)];
    const [content, native] = original.map((one) => (one === null ? null : masked(one)));
    const fields = {
      message: toolMessage(this.call.id, content),
      status: result.status,
      masked: isAltered([content, native], original) || hasPlaceholder(masked(this.call.arguments)),
      ledger: this.ledger ?? this.frame?.ledger,
      native: isPlaceholder(native) ? undefined : (native ?? undefined),
    };
    const duration = { duration_ms: Math.ceil(performance.now() - this.began) };
    this.stage("tool_result", "result", fields, this.journal.log.lastNested.get(this.key), duration);
    await this.append(finish, result.status === "ok" && (finish === undefined || finish.outcome === "succeeded"));
    return result;
  }

  /** Returns a pause of this call. */
  pause(kind: Pause["kind"], id: string): Pause {
    const pause = {
      kind,
      id,
      session: this.journal.id,
      tool: this.call.name,
      arguments: this.settings.masked(this.call.arguments),
    };
    raisedIn.set(pause, this.graphTask);
    return pause;
  }

  /**
   * Runs a function as this call, so that its reads and subagents are attributed to it. Throws the pause or the
   * `GuardError` of a call inside it, even if the function has caught that.
   */
  async inside<T>(task: () => PromiseLike<T> | T, guardedKey?: string, callId: string = this.call.id): Promise<T> {
    const { settings, journal, run, lane, key, call, outer, starting } = this;
    const { reads, commits } = (call.isJoined && currentTool()) || { reads: this.reads, commits: this.commits };
    const idempotencyKey = guardedKey ?? digest([settings.journals.calls.options.namespace, journal.id, this.unmaskedKey()]);
    const info = { sessionId: journal.id, callId, tool: call.name, idempotencyKey };
    const isGuarded = guardedKey !== undefined;
    const plan = this.plan ?? outer[0]?.plan;
    const tool: Frame = {
      key,
      name: call.name,
      lane,
      run,
      settings,
      info,
      reads,
      commits,
      plan,
      isGuarded,
      planned: { id: call.id, plan: this.plan },
      functions: new Set(),
      sharers: [],
      succeeded: new Set(),
      sharedEffects: 0,
    };
    const perform = async (): Promise<T> => {
      try {
        return await task();
      } finally {
        // A framework's timeout ends the tool, but not the function that it has called.
        for (const inner of isGuarded ? tool.functions : []) {
          await Promise.allSettled([inner]);
        }
        tool.isOver = true;
      }
    };
    this.frame = tool;
    const throwHidden = (): void => {
      const pause = run.pauses.inside(key);
      if (tool.violation !== undefined || pause !== undefined) {
        throw tool.violation ?? (pause && new RunPaused(pause));
      }
    };
    let result: T;
    try {
      result = await frames.run([tool, ...starting], perform);
    } catch (error) {
      this.awaitDetached(error);
      if (!call.isControlFlow?.(error)) {
        throwHidden();
      }
      throw error;
    }
    throwHidden();
    return result;
  }

  /**
   * Throws an open pause that may have reached the calling code, as in `finally`: a pause is final for its attempt. The calls
   * of a sibling tool or node continue, and so do those that a guarded call in flight needs.
   */
  throwIfPaused(): void {
    const { run, outer, call } = this;
    const isAnywhere = run.isFunction ? !outer.some(({ isGuarded }) => isGuarded) : outer.length === 0 && !call.planned;
    const isBeside = (one: Pause): boolean => !run.isFunction && areSiblings(this.graphTask, raisedIn.get(one));
    const pause = isAnywhere ? run.pauses.all.find((one) => !isBeside(one)) : outer[0] && run.pauses.inside(outer[0].key);
    if (pause === undefined || !call.isFunction) {
      return;
    }
    if (this.settings.isLenient) {
      const remedy = "rethrow the pause first (see isPause), or use House, which defers such a call";
      warnOnce(`${call.name} was called although ${pause.tool} has paused its run; ${remedy}`);
      return;
    }
    if (outer.length > 0) {
      run.awaitPause(pause, outer);
    }
    throw new RunPaused(pause);
  }

  /** Pauses the call if the error is the pause of a function that it has called without its context. */
  awaitDetached(error: unknown): void {
    this.run.awaitDetached(error, [this, ...this.outer]);
  }

  /** Returns the key that the call would have if the mask had not changed its arguments. */
  private unmaskedKey(): string {
    const { call } = this;
    return this.key.replace(/(?<=^tool\/)[^/]+/, digest([call.id, call.name, toJson(call.arguments)]));
  }
}
