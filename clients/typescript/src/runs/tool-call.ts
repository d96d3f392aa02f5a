/** Records one tool call and applies its guard. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Params } from "../calls.js";
import { type ApprovalInfo, RESULT_NOT_STORED, type ToolClaim } from "../contract.js";
import { EffectFailed, Fenced, RuleBroken } from "../errors.js";
import type { Json } from "../json.js";
import { loadResult } from "../tool-results.js";
import { resumed, runningTool } from "./context.js";
import { digest, toJson } from "./digest.js";
import { Effect } from "./effect.js";
import { resultOf } from "./events.js";
import { type Guard, NOT_DONE, NotStarted, type Pause, UNKNOWN } from "./guard.js";
import type { Journal } from "./journal.js";
import { errorText, type ToolResult } from "./messages.js";
import { currentRerun, type Rerun } from "./rerun.js";
import { currentLane, type Settings } from "./settings.js";
import { ToolEvents } from "./tool-events.js";

const POLL_MS = 250;
/** Starts the error of a call whose worker survived, so that its request may still be in flight. */
const REPORTED = "outcome unknown: ";

/** A tool call as the model planned it. */
export interface ToolRequest {
  readonly id: string;
  readonly name: string;
  readonly arguments: unknown;
  /** Returns the arguments as the tool will receive them, or throws if they are invalid. */
  readonly validate?: (() => unknown) | undefined;
  /** Recognizes the errors with which the framework interrupts a tool. They are not recorded as errors. */
  readonly isControlFlow?: ((error: unknown) => boolean) | undefined;
}

/** How a call ended without the tool's own output: with a result that replaces it, or with a pause. */
type Verdict = { readonly substitute: ToolResult } | { readonly pause: Pause };

/** How a call ended. The binding converts a substitute result, and turns a pause into the framework's interrupt. */
export type ToolOutcome<T> = { readonly output: T } | Verdict;

/** The framework's side of a call. */
interface Execution<T> {
  execute(): PromiseLike<T> | T;
  describe(output: T): ToolResult;
}

/** One tool call. */
export class ToolCall {
  readonly guard: Guard | undefined;
  private readonly journal: Journal;
  private readonly events: ToolEvents;
  private readonly rerun = currentRerun.getStore();
  private readonly isResumed = resumed.getStore() !== undefined;
  private readonly shown: Json;
  private readonly digest: string;
  private effect: Effect | undefined;

  constructor(
    private readonly settings: Settings,
    sessionId: string,
    private readonly request: ToolRequest,
  ) {
    this.guard = settings.guards.get(request.name);
    this.journal = settings.journals.get(sessionId);
    this.events = new ToolEvents(settings, this.journal, currentLane(settings), request);
    this.shown = settings.masked(request.arguments);
    this.digest = digest([request.id, request.name, this.shown]);
  }

  /** Runs the tool, unless its guard or its recorded result prevents that. Rethrows the error of an unguarded tool. */
  async run<T>(execute: () => PromiseLike<T> | T, describe: (output: T) => ToolResult): Promise<ToolOutcome<T>> {
    if (this.rerun !== undefined) {
      return this.replay(this.rerun, { execute, describe });
    }
    const verdict = await this.open();
    if (verdict !== undefined) {
      return verdict;
    }
    return this.effect ? this.guarded(this.effect, { execute, describe }) : this.unguarded({ execute, describe });
  }

  /** Requests the approval if the call needs one, and returns the pause while it is pending. */
  async pendingApproval(): Promise<Pause | undefined> {
    let verdict: Verdict | Error | undefined;
    if (this.rerun !== undefined) {
      verdict = this.rerun.tool(this.digest, this.planned(), true).recorded;
    } else if ((await this.open()) === undefined && (await this.effect?.needsApproval())) {
      verdict = this.effect && (await this.approve(this.effect));
    }
    return verdict && "pause" in verdict && verdict.pause.kind === "approval" ? verdict.pause : undefined;
  }

  private async replay<T>(rerun: Rerun, { execute, describe }: Execution<T>): Promise<ToolOutcome<T>> {
    const { key, recorded } = rerun.tool(this.digest, this.planned(), this.guard !== undefined);
    if (recorded instanceof Error) {
      throw recorded;
    }
    if (recorded !== undefined) {
      return recorded;
    }
    this.events.key = key;
    const output = await this.inside(execute);
    rerun.compare(key, this.request.name, this.settings.masked(describe(output).content));
    return { output };
  }

  /** Identifies the call. Returns a result if the tool must not run: a recorded one, or a validation error. */
  private async open(): Promise<Verdict | undefined> {
    const { journal, events, request, guard } = this;
    const recorded = await journal.locked(async () => {
      const isOwnPlan = journal.returned.has(journal.log.plan(this.digest) ?? "");
      if (!(journal.isLoaded && isOwnPlan) || journal.log.events.has(`${journal.log.callKey(this.digest)}/called`)) {
        await journal.catchUp(guard !== undefined);
      }
      events.key = journal.log.callKey(this.digest);
      return journal.log.events.get(`${events.key}/result`);
    });
    const plan = journal.log.plan(this.digest);
    // A different result would change the next request, and with it the call ids that guards rely on.
    const isReplay = this.isResumed || journal.returned.get(plan ?? "");
    if (recorded && (guard || (isReplay && !recorded.payload.masked))) {
      return { substitute: resultOf(recorded) };
    }
    events.stage("tool_called", "called", { name: request.name, arguments: this.shown }, plan);
    if (guard === undefined) {
      return undefined;
    }
    let args: Json;
    try {
      args = toJson(request.validate ? await request.validate() : request.arguments);
    } catch (error) {
      return this.refuse("error", `invalid arguments: ${error instanceof Error ? error.message : error}`);
    }
    if (typeof args !== "object" || args === null || Array.isArray(args)) {
      return this.refuse("error", "invalid arguments: they must be a JSON object");
    }
    this.effect = new Effect(this.settings, guard, request.name, args, digest([journal.id, events.key]));
    events.ledger = this.effect.key;
    return undefined;
  }

  private async unguarded<T>({ execute, describe }: Execution<T>): Promise<ToolOutcome<T>> {
    await this.events.append();
    let output: T;
    try {
      output = await this.inside(execute);
    } catch (error) {
      if (!this.request.isControlFlow?.(error)) {
        this.events.stageError(error);
        await this.events.append();
      }
      throw error;
    }
    await this.events.done(describe(output));
    return { output };
  }

  private async guarded<T>(effect: Effect, execution: Execution<T>): Promise<ToolOutcome<T>> {
    const needsApproval = await effect.needsApproval();
    while (true) {
      const claim = (needsApproval ? await this.approve(effect) : undefined) ?? (await this.claim(effect, needsApproval));
      if (!("status" in claim)) {
        return claim;
      }
      if (typeof claim.token === "number") {
        return this.execute(effect, claim, execution).finally(effect.heartbeat(claim.token));
      }
      if (claim.status === "succeeded") {
        return { substitute: await this.reuse(claim) };
      }
      if (claim.status === "failed") {
        throw new EffectFailed(`${effect.key} has no attempts left: ${claim.error}`, effect.key);
      }
      const verdict = claim.status === "running" ? await sleep(POLL_MS, undefined) : await this.resolve(effect, claim);
      if (verdict !== undefined) {
        return verdict;
      }
    }
  }

  /** Returns undefined if the call may be claimed. */
  private async approve(effect: Effect): Promise<Verdict | undefined> {
    if (!(await effect.isClaimable())) {
      return undefined;
    }
    const { events } = this;
    const id = effect.approvalId;
    events.stage("approval_requested", "requested", { id });
    const pause = events.pauseEntry("approval", id);
    const approval = await events.commit<ApprovalInfo>("approval.request", effect.approvalRequest(this.journal.id), { pause });
    if (approval.status === "pending") {
      return this.paused("approval", id);
    }
    const status = approval.status === "used" ? "approved" : approval.status;
    const reason = this.settings.masked<string>(approval.decision?.reason ?? "");
    events.stage("approval_decided", "decided", { id, status, by: approval.decision?.by ?? "", reason });
    return status === "approved"
      ? undefined
      : this.refuse("rejected", `the approval was ${status}.${reason && ` Reason: ${reason}`}`);
  }

  private async claim(effect: Effect, isApproved: boolean): Promise<ToolClaim | Verdict> {
    try {
      return await this.events.commit<ToolClaim>("tools.claim", effect.claimRequest(isApproved), {
        unpause: [this.events.key],
      });
    } catch (error) {
      if (error instanceof Fenced) {
        return this.refuse("rejected", `the approval was ${error.details.reason ?? "not usable"}.`);
      }
      if (error instanceof RuleBroken && error.details.reason === "other_input") {
        return this.refuse("conflict", `${effect.key} was already requested with different arguments.`);
      }
      throw error;
    }
  }

  /** Runs the tool under a claim. Its outcome is buffered if need be: until it is stored, the ledger says unknown. */
  private async execute<T>(effect: Effect, claim: ToolClaim, { execute, describe }: Execution<T>): Promise<ToolOutcome<T>> {
    let output: T;
    try {
      output = await this.inside(execute);
    } catch (error) {
      return this.failed(effect, claim, error);
    }
    const result = describe(output);
    await this.events.done(result, { key: effect.key, token: claim.token, ...(await effect.succeeded(result.content)) });
    return { output };
  }

  private async failed(effect: Effect, claim: ToolClaim, error: unknown): Promise<Verdict> {
    const { events } = this;
    const claimed = { key: effect.key, token: claim.token };
    const text = this.settings.masked<string>(errorText(error));
    const isControlFlow = this.request.isControlFlow?.(error) ?? false;
    const failure = { ...claimed, outcome: "failed", error: text };
    if (error instanceof NotStarted || (isControlFlow && effect.isSafe(error))) {
      await events.append(failure);
      throw error;
    }
    events.stageError(error);
    if (effect.isSafe(error)) {
      return { substitute: await events.done({ content: errorText(error), status: "error" }, failure) };
    }
    const found = await this.inside(() => effect.lookUp());
    // NOT_DONE is not trusted here, because the request that just failed may still be in flight.
    if (found !== UNKNOWN && found !== NOT_DONE) {
      const finish = { ...claimed, ...(await effect.succeeded(found)) };
      return { substitute: await events.done({ content: toJson(found), status: "reused" }, finish) };
    }
    const reason = isControlFlow ? `${text} (if the tool throws this before its effect, add its class to safeErrors)` : text;
    return this.unknown(effect, claim, reason, { ...claimed, outcome: "unknown", error: REPORTED + reason });
  }

  /** Settles an unknown outcome through `reconcile`. Returns undefined if the call can be claimed again. */
  private async resolve(effect: Effect, claim: ToolClaim): Promise<Verdict | undefined> {
    const error = claim.error ?? "";
    const isReported = error.startsWith(REPORTED);
    let found = await this.inside(() => effect.lookUp());
    if (found === NOT_DONE && isReported && effect.settleAfterMs > 0) {
      await sleep(Math.max(effect.settleAfterMs - (claim.ambiguous_ms ?? 0), 0));
      found = await this.inside(() => effect.lookUp());
    }
    if (found === UNKNOWN) {
      return this.unknown(effect, claim, error.slice(isReported ? REPORTED.length : 0));
    }
    const notDone = { outcome: "failed", error: "reconciled: the effect did not happen" };
    const settled = {
      key: effect.key,
      attempt: claim.attempt,
      ...(found === NOT_DONE ? notDone : await effect.succeeded(found)),
    };
    await this.settings.journals.calls.execute("tools.reconcile", settled).catch((refusal: unknown) => {
      // Another worker may have settled this attempt; the next claim shows how.
      if (!(refusal instanceof RuleBroken)) {
        throw refusal;
      }
    });
    return undefined;
  }

  /** Prefers the event of a worker that ran this same call, since it has the framework's whole result. */
  private async reuse(claim: ToolClaim): Promise<ToolResult> {
    await this.journal.locked(() => this.journal.catchUp());
    const recorded = this.journal.log.events.get(`${this.events.key}/result`);
    if (recorded) {
      return resultOf(recorded);
    }
    const content =
      claim.output === null && claim.error?.startsWith(RESULT_NOT_STORED)
        ? `Already executed, but the result is unavailable: ${claim.error.slice(RESULT_NOT_STORED.length)}`
        : await loadResult(this.settings.journals.calls, claim.output);
    return this.events.done({ content, status: "reused" });
  }

  private async unknown(effect: Effect, claim: ToolClaim, error: string, finish?: Params): Promise<Verdict> {
    this.events.stage("tool_outcome_unknown", `unknown/${claim.attempt}`, { id: effect.key, error });
    await this.events.append(finish, { pause: this.events.pauseEntry("tool", effect.key) });
    return this.paused("outcome_unknown", effect.key);
  }

  private async refuse(status: ToolResult["status"], reason: string): Promise<Verdict> {
    return { substitute: await this.events.done({ content: `Not executed: ${reason}`, status }) };
  }

  private paused(kind: Pause["kind"], id: string): Verdict {
    return { pause: { kind, id, session: this.journal.id, tool: this.request.name, arguments: this.shown } };
  }

  /** Runs a function as this call, so that its reads and subagents are attributed to it. */
  private async inside<T>(task: () => PromiseLike<T> | T): Promise<T> {
    const { journal, events, effect, request } = this;
    const identity = effect ? [effect.key, effect.input] : [journal.id, events.key];
    const idempotencyKey = digest([this.settings.journals.calls.options.namespace, ...identity]);
    const info = { sessionId: journal.id, callId: request.id, tool: request.name, idempotencyKey };
    return runningTool.run({ key: events.key, info, reads: events.reads }, task);
  }

  private planned(): { call_id: string; name: string; arguments: Json } {
    return { call_id: this.request.id, name: this.request.name, arguments: this.shown };
  }
}
