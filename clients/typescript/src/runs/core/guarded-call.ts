/** Asks the server what to do with a guarded call, and does it. */

import type { BeginGuard, BlockingCall, EnclosingSteps, FinishGuard, GuardFinding } from "../../contract.js";
import { StatehouseError } from "../../errors.js";
import { newId } from "../../ids.js";
import { loadResult } from "../../tool-results.js";
import { canonical, digest, toJson } from "../common/digest.js";
import { errorText, type ToolResult } from "../common/messages.js";
import { callDigests } from "../events/events.js";
import { type Decision, SERVER_WAIT_MS } from "../events/protocol.js";
import type { Arguments } from "../guards/arguments.js";
import { restored } from "../guards/blocking.js";
import { Effect, type EffectRequest } from "../guards/effect.js";
import { type Guard, NOT_DONE, NotStarted, type Pause, ResultUnavailable, RunPaused, UNKNOWN } from "../guards/guard.js";
import type { Finding } from "../guards/outcomes.js";
import { rebuiltError, storedError } from "./safe-errors.js";
import { activeScope } from "./scope.js";
import type { ToolEvents } from "./tool-events.js";
import type { Execution, ToolOutcome, Verdict } from "./tool-request.js";

/** A decision that needs no further request. */
export type Final = Exclude<Decision, { verdict: "wait" | "reconcile" | "revise" }>;

/** The client's side of `guard.begin` and `guard.finish`. */
export class GuardedCall {
  /** Set if the tool may have had an effect whose outcome this call has not stored. */
  isUnaccounted = false;
  isStarted = false;
  protected effect: Effect;
  /** The idempotency key that the effect's first claim has stored. */
  private firstKey: string | undefined;
  private readonly token = newId();

  constructor(
    protected readonly events: ToolEvents,
    protected readonly guard: Guard,
    args: Arguments,
    private readonly recorded: ToolResult | undefined,
  ) {
    this.effect = this.effectOf(args);
  }

  async run<T>(execution: Execution<T>): Promise<ToolOutcome<T>> {
    const { events } = this;
    await Promise.all((activeScope()?.chain() ?? []).map(({ options }) => options.beforeClaim?.()));
    if (events.deferredBy !== undefined) {
      return { pause: (await this.pendingApproval()) ?? events.deferredBy };
    }
    const decision = await this.decide();
    const closing = { ...this.identity(), key: decision.key };
    events.ledger = decision.key;
    switch (decision.verdict) {
      case "execute":
        return decision.claim === undefined
          ? this.execute(execution, decision.key, undefined)
          : this.execute(execution, decision.key, { ...closing, claim: decision.claim }).finally(
              this.effect.heartbeat(decision.key, decision.claim),
            );
      case "reuse": {
        const substitute = this.recorded ?? (await this.reuse(decision.output, decision.is_repeat ? undefined : closing));
        // Records of release 0.4 do not say whether the mask has changed their result.
        if (decision.is_masked || canonical(substitute.content).includes("[masked]")) {
          this.onMaskedResult();
        }
        return { substitute };
      }
      case "refuse":
        if (decision.raised !== undefined) {
          throw events.run.safeErrors.add(events, rebuiltError(decision.raised, this.guard, decision.text));
        }
        return { substitute: await events.done({ content: decision.text, status: decision.status }, closing) };
      case "pause":
        return { pause: events.pause(decision.kind, decision.id) };
    }
  }

  /** Requests the approval if the call needs one, and returns the pause while it is pending. */
  async pendingApproval(): Promise<Pause | undefined> {
    const decision = await this.decide(true);
    return decision.verdict === "pause" && decision.kind === "approval"
      ? this.events.pause("approval", decision.id)
      : undefined;
  }

  protected async decide(isCheckOnly = false): Promise<Final> {
    const { events } = this;
    let request = await this.effect.request();
    let answers: Pick<BeginGuard, "finding" | "reason"> = {};
    let waitMs = 0;
    while (true) {
      const decision = await this.begin({ ...request, ...answers, check_only: isCheckOnly || undefined }, waitMs);
      this.firstKey = decision.idempotency_key ?? this.firstKey;
      waitMs = decision.verdict === "wait" ? SERVER_WAIT_MS : 0;
      if (decision.verdict === "reconcile") {
        const { claim, asked_at_ms, blocking } = decision;
        const found = await (blocking ? this.lookUpBlocking(blocking) : this.lookUp(decision.key));
        answers = { ...answers, finding: { claim, asked_at_ms, blocking_key: blocking?.key, ...(await this.finding(found)) } };
      } else if (decision.verdict === "revise") {
        if (typeof decision.reason === "string") {
          answers = { ...answers, reason: events.settings.masked<string>(decision.reason) };
        }
        if (decision.defaults) {
          this.effect = this.effectOf(this.effect.args.withDefaults(decision.defaults));
          request = await this.effect.request();
        }
      } else if (decision.verdict === "wait") {
        events.throwIfPaused();
      } else {
        return decision;
      }
    }
  }

  private async begin(request: EffectRequest, waitMs: number): Promise<Decision> {
    const { journal, run, call, key } = this.events;
    const send = (): Promise<Decision> => {
      const id = `${call.name}@${digest([journal.id, key])}`;
      const params: BeginGuard = {
        ...this.identity(),
        ...request,
        id,
        idempotency_key: this.effect.idempotencyKey(id),
        plan: this.events.plan,
        within: this.within(),
        labels: call.labels,
        replay: this.replay(),
        has_result: this.recorded && true,
        lookup_error: this.effect.lookupError,
        wait_ms: waitMs || undefined,
      };
      return this.events
        .commit<Decision>({ method: "guard.begin", params }, waitMs)
        .catch((error: unknown) => journal.abandon(this.identity(), error));
    };
    try {
      return await send();
    } catch (error) {
      if (!run.ownership.isMissing(error)) {
        throw run.ownership.failed(error);
      }
      await run.ownership.acquire("continue");
      return send();
    }
  }

  /** Has the server check that a resumed entry function meets its recorded effects before it makes a new one. */
  private replay(): BeginGuard["replay"] {
    const { run, outer, isOwn, task } = this.events;
    const isChecked = isOwn || (run.isFunction && !outer.some(({ isGuarded }) => isGuarded));
    return isChecked ? { is_own: isOwn, errors: run.safeErrors.count(this.events), task: isOwn ? task : undefined } : undefined;
  }

  /** Names the enclosing calls, whose claims and approvals this one shares. */
  private within(): EnclosingSteps | undefined {
    const { outer, run } = this.events;
    const steps = outer.filter((tool) => tool.run === run && tool.isGuarded && !tool.isOver).map(({ key }) => key);
    const plan = this.events.plan ?? this.unrecordedPlan() ?? outer[0]?.plan;
    return steps.length > 0 || plan !== this.events.plan
      ? { steps, plan, token: this.events.call.token ?? this.token }
      : undefined;
  }

  /** Returns the response with which an agent without a recorder may have planned the call. */
  private unrecordedPlan(): string | undefined {
    const { journal, run, lane } = this.events;
    const last = journal.log.events.get(journal.log.lastNested.get(lane.parent ?? "aside") ?? "");
    return last?.payload.aside && last.payload.run === run.id && callDigests(last).length > 0 ? last.payload.key : undefined;
  }

  private async finding(found: Finding<unknown>): Promise<Pick<GuardFinding, "outcome" | "output" | "is_masked">> {
    if (found === UNKNOWN || found === NOT_DONE) {
      return { outcome: found === UNKNOWN ? "unknown" : "not_done" };
    }
    return this.effect.succeeded(found.result);
  }

  /**
   * Runs the tool. `claimed` is undefined if an enclosing call holds the claim. The outcome is buffered if need be: until it
   * is stored, the ledger says unknown.
   */
  protected async execute<T>(
    { execute, describe }: Execution<T>,
    key: string,
    claimed: FinishGuard | undefined,
  ): Promise<ToolOutcome<T>> {
    let output: T;
    [this.isStarted, this.isUnaccounted] = [true, true];
    this.share(claimed, 1);
    try {
      output = await this.events.inside(() => execute(this.effect.args.checked), this.idempotencyKey(key));
    } catch (error) {
      return this.failed(error, key, claimed);
    }
    return (await this.returned(describe(output), key, claimed)) ?? { output };
  }

  /** Stores a result. Returns undefined if the caller gets the tool's own output. */
  protected async returned(result: ToolResult, _key: string, claimed: FinishGuard | undefined): Promise<Verdict | undefined> {
    await this.succeeded(result, claimed);
    return undefined;
  }

  /** Counts an execution without a claim in the enclosing calls of the same tool, one of which holds it. */
  protected share(claimed: FinishGuard | undefined, count: 1 | -1): void {
    const { outer, call } = this.events;
    for (const tool of claimed ? [] : outer.filter(({ name }) => name === call.name)) {
      tool.sharedEffects += count;
    }
  }

  protected async succeeded(result: ToolResult, claimed: FinishGuard | undefined): Promise<ToolResult> {
    return this.events.done(result, claimed && { ...claimed, ...(await this.effect.succeeded(result.content)) });
  }

  protected async failed(error: unknown, key: string, claimed: FinishGuard | undefined): Promise<Verdict> {
    const { events } = this;
    const text = this.text(error);
    const isControlFlow = error instanceof RunPaused || (events.call.isControlFlow?.(error) ?? false);
    const failure: FinishGuard | undefined = claimed && { ...claimed, outcome: "failed", error: text };
    if (events.frame?.sharedEffects || !(error instanceof NotStarted || this.effect.isSafe(error) || this.isHarmless(error))) {
      events.stageError(error);
      const hint = " (if the tool throws this before its effect, add its class to safeErrors)";
      return (await this.inDoubt(isControlFlow ? text + hint : text, key, claimed)) ?? Promise.reject(error);
    }
    this.isUnaccounted = false;
    this.share(claimed, -1);
    return this.withoutEffect(error, failure, isControlFlow);
  }

  /** Releases the claim after an error that has had no effect. */
  protected async withoutEffect(error: unknown, failure: FinishGuard | undefined, isControlFlow: boolean): Promise<Verdict> {
    const isSafeError = !isControlFlow && this.isToolError(error);
    const { events } = this;
    let raised: FinishGuard["raised"];
    if (isSafeError) {
      events.stageError(error);
    }
    if (isSafeError && events.isOwn && this.effect.isSafe(error)) {
      raised = { number: events.run.safeErrors.count(events), value: storedError(error, events.settings.masked) };
      events.run.safeErrors.add(events, error);
    }
    await events.append(failure && { ...failure, is_safe_error: isSafeError || undefined, raised });
    throw error;
  }

  /** Returns whether an error is the tool's own, and not that of an inner guard, such as a lost run. */
  protected isToolError(error: unknown): boolean {
    return !(error instanceof NotStarted || (error instanceof StatehouseError && !this.effect.isSafe(error)));
  }

  /** Returns whether another guard of the same call answers for whatever preceded an error. */
  protected isHarmless(error: unknown): boolean {
    const harmless = this.events.frame?.harmless;
    return (
      harmless !== undefined && (harmless.error === error || [harmless.error, error].every((one) => one instanceof RunPaused))
    );
  }

  /** Returns undefined if the outcome stays unknown, and an enclosing call must store that. */
  protected async inDoubt(error: string, key: string, claimed: FinishGuard | undefined): Promise<Verdict | undefined> {
    const { events } = this;
    const found = await this.lookUp(key);
    // NOT_DONE is not trusted here, because the request that just failed may still be in flight.
    if (found === UNKNOWN || found === NOT_DONE) {
      await events.append(claimed && { ...claimed, outcome: "unknown", error, lookup_error: this.effect.lookupError });
      this.isUnaccounted = claimed === undefined;
      return claimed && { pause: events.pause("outcome_unknown", key) };
    }
    const result = { content: toJson(found.result), status: "reused" } as const;
    return { substitute: await this.succeeded(result, claimed && { ...claimed, is_error_result: undefined }) };
  }

  /** `closing` is undefined for a finished repeat, which has no run to record in. */
  protected async reuse(output: unknown, closing: FinishGuard | undefined): Promise<ToolResult> {
    const { events } = this;
    await (closing && events.journal.locked(() => events.journal.catchUp()));
    const content = await loadResult(events.settings.journals.calls, output);
    const result = { content, status: "reused" } as const;
    await (closing && events.done(result, closing));
    return this.effect.isMissing(content) ? Promise.reject(new ResultUnavailable(String(content))) : result;
  }

  /** Called before the caller would get a result that the mask has changed. */
  protected onMaskedResult(): void {
    throw new ResultUnavailable(
      `Already executed, but the result of ${this.events.call.name} is unavailable: the mask has removed a part of it.`,
    );
  }

  private lookUp(key: string): Promise<Finding<unknown>> {
    const { events } = this;
    events.run.pauses.onStep(events.key);
    return events.inside(
      () => this.effect.lookUp(key, events.frame, { before: events.call.beforeLookup }),
      this.idempotencyKey(key),
    );
  }

  private async lookUpBlocking(blocking: BlockingCall): Promise<Finding<unknown>> {
    const { events } = this;
    const args = restored(blocking, this.effect.args, this.guard, events.call.name, events.run.ownership.info);
    if (args === undefined) {
      return UNKNOWN;
    }
    events.run.pauses.onStep(events.key);
    return events.inside(
      () => this.effect.lookUp(blocking.key, events.frame, { args }),
      blocking.idempotency_key,
      blocking.call_id,
    );
  }

  private idempotencyKey(ledgerKey: string): string {
    return this.firstKey ?? this.effect.idempotencyKey(ledgerKey);
  }

  protected text(error: unknown): string {
    return this.events.settings.masked<string>(errorText(error));
  }

  private identity(): Omit<FinishGuard, "key"> {
    const { journal, run, lane, key, call } = this.events;
    const { agent, parent } = lane;
    return { session_id: journal.id, run: run.ownership.fence, agent, parent, step: key, call_id: call.id };
  }

  private effectOf(args: Arguments): Effect {
    const { settings, call, run } = this.events;
    return new Effect(settings, this.guard, call.name, args, run.ownership.info);
  }
}
