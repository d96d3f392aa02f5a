/** Asks the server what to do with a guarded call, and does it. */

import type { Params } from "../../calls.js";
import { loadResult } from "../../tool-results.js";
import { digest, toJson } from "../common/digest.js";
import { errorText, type ToolResult } from "../common/messages.js";
import { resultOf } from "../events/events.js";
import { type Decision, SERVER_WAIT_MS } from "../events/protocol.js";
import type { Arguments } from "../guards/arguments.js";
import { Effect } from "../guards/effect.js";
import { ErrorResult, type Guard, NOT_DONE, NotStarted, type Pause, RunPaused, UNKNOWN } from "../guards/guard.js";
import type { ToolEvents } from "./tool-events.js";
import type { Execution, ToolOutcome, Verdict } from "./tool-request.js";

/** A decision that needs no further request. */
type Final = Exclude<Decision, { verdict: "wait" | "reconcile" | "revise" }>;

/** The client's side of `guard.begin` and `guard.finish`. */
export class GuardedCall {
  private effect: Effect;

  constructor(
    private readonly events: ToolEvents,
    private readonly guard: Guard,
    args: Arguments,
    /** The key of the response that planned the call. */
    private readonly plan: string | undefined,
  ) {
    this.effect = this.effectOf(args);
  }

  /** Requests the approval if the call needs one, and returns the pause while it is pending. */
  async pendingApproval(): Promise<Pause | undefined> {
    const decision = await this.decide(true);
    return decision.verdict === "pause" && decision.kind === "approval"
      ? this.events.pause("approval", decision.id)
      : undefined;
  }

  async run<T>(execution: Execution<T>): Promise<ToolOutcome<T>> {
    const { events } = this;
    const decision = await this.decide(false);
    const closing = { ...this.identity(), key: decision.key };
    events.ledger = decision.key;
    switch (decision.verdict) {
      case "execute":
        return this.execute(execution, decision.key, { ...closing, claim: decision.claim }).finally(
          this.effect.heartbeat(decision.key, decision.claim),
        );
      case "reuse":
        return { substitute: await this.reuse(decision.output, closing) };
      case "refuse":
        return { substitute: await events.done({ content: decision.text, status: decision.status }, closing) };
      case "pause":
        return { pause: events.pause(decision.kind, decision.id) };
    }
  }

  private async decide(isCheckOnly: boolean): Promise<Final> {
    const { events } = this;
    let request = await this.effect.request();
    let answers: Params = {};
    let waitMs = 0;
    while (true) {
      const decision = await this.begin({ ...request, ...answers, check_only: isCheckOnly || undefined }, waitMs);
      waitMs = decision.verdict === "wait" ? SERVER_WAIT_MS : 0;
      if (decision.verdict === "reconcile") {
        const finding = { claim: decision.claim, asked_at_ms: decision.asked_at_ms, ...(await this.finding(decision.key)) };
        answers = { ...answers, finding };
      } else if (decision.verdict === "revise") {
        if (typeof decision.reason === "string") {
          answers = { ...answers, reason: events.settings.masked(decision.reason) };
        }
        if (decision.defaults) {
          this.effect = this.effectOf(this.effect.args.withDefaults(decision.defaults));
          request = await this.effect.request();
        }
      } else if (decision.verdict !== "wait") {
        return decision;
      }
    }
  }

  private async begin(request: Params, waitMs: number): Promise<Decision> {
    const { journal, run, call, key } = this.events;
    const send = (): Promise<Decision> => {
      const displaced = journal.log.displaced(run.id, run.path.rivals);
      const params = {
        ...this.identity(),
        ...request,
        id: `${call.name}@${digest([journal.id, key])}`,
        plan: this.plan,
        displaced: displaced.length > 0 ? displaced : undefined,
        wait_ms: waitMs || undefined,
      };
      return this.events.commit<Decision>("guard.begin", params, waitMs);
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

  private async finding(key: string): Promise<Params> {
    const found = await this.lookUp(key);
    if (found === UNKNOWN || found === NOT_DONE) {
      return { outcome: found === UNKNOWN ? "unknown" : "not_done" };
    }
    return this.effect.succeeded(found);
  }

  /** Runs the tool under a claim. Its outcome is buffered if need be: until it is stored, the ledger says unknown. */
  private async execute<T>({ execute, describe }: Execution<T>, key: string, claimed: Params): Promise<ToolOutcome<T>> {
    const { events, effect } = this;
    let output: T;
    try {
      output = await events.inside(() => execute(effect.args.checked), effect.idempotencyKey(key));
    } catch (error) {
      return this.failed(error, key, claimed);
    }
    const result = describe(output);
    if (result.status !== "error") {
      await events.done(result, { ...claimed, ...(await effect.succeeded(result.content)) });
      return { output };
    }
    const error = new ErrorResult(result.content);
    if (!this.effect.isSafe(error)) {
      events.stageError(error);
      return this.inDoubt(this.text(error), key, { ...claimed, is_error_result: true });
    }
    await events.done(result, { ...claimed, outcome: "failed", error: this.text(error) });
    return { output };
  }

  private async failed(error: unknown, key: string, claimed: Params): Promise<Verdict> {
    const { events } = this;
    const text = this.text(error);
    const isControlFlow = error instanceof RunPaused || (events.call.isControlFlow?.(error) ?? false);
    const failure = { ...claimed, outcome: "failed", error: text };
    if (error instanceof NotStarted || (isControlFlow && this.effect.isSafe(error))) {
      await events.append(failure);
      throw error;
    }
    events.stageError(error);
    if (this.effect.isSafe(error)) {
      return { substitute: await events.done({ content: errorText(error), status: "error" }, failure) };
    }
    const hint = " (if the tool throws this before its effect, add its class to safeErrors)";
    return this.inDoubt(isControlFlow ? text + hint : text, key, claimed);
  }

  private async inDoubt(error: string, key: string, claimed: Params): Promise<Verdict> {
    const { events } = this;
    const found = await this.lookUp(key);
    // NOT_DONE is not trusted here, because the request that just failed may still be in flight.
    if (found === UNKNOWN || found === NOT_DONE) {
      await events.append({ ...claimed, outcome: "unknown", error });
      return { pause: events.pause("outcome_unknown", key) };
    }
    const finish = { ...claimed, is_error_result: undefined, ...(await this.effect.succeeded(found)) };
    return { substitute: await events.done({ content: toJson(found), status: "reused" }, finish) };
  }

  /** Prefers the event of a worker that ran this same step, since it has the framework's whole result. */
  private async reuse(output: unknown, closing: Params): Promise<ToolResult> {
    const { events } = this;
    const { journal } = events;
    await journal.locked(() => journal.catchUp());
    const recorded = journal.log.events.get(`${events.key}/result`);
    const content = recorded ? undefined : await loadResult(events.settings.journals.calls, output);
    return events.done(recorded ? resultOf(recorded) : { content, status: "reused" }, closing);
  }

  private lookUp(key: string): Promise<unknown> {
    this.events.run.pauses.onStep(this.events.key);
    return this.events.inside(() => this.effect.lookUp(key), this.effect.idempotencyKey(key));
  }

  private text(error: unknown): string {
    return this.events.settings.masked<string>(errorText(error));
  }

  private identity(): Params {
    const { journal, run, lane, key, call } = this.events;
    const { agent, parent } = lane;
    return { session_id: journal.id, run: run.ownership.fence, agent, parent, step: key, call_id: call.id };
  }

  private effectOf(args: Arguments): Effect {
    const { settings, call, run } = this.events;
    return new Effect(settings, this.guard, call.name, args, run.ownership.info);
  }
}
