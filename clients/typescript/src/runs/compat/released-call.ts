/** The guarded call of a `Recorder`, which may be that of a tool whose result or error goes to the model. */

import type { FinishGuard } from "../../contract.js";
import { loadResult } from "../../tool-results.js";
import { errorText, type ToolResult } from "../common/messages.js";
import { warn, warnOnce } from "../common/warn.js";
import { CALL_SESSION_PREFIX } from "../core/detached.js";
import { type Final, GuardedCall } from "../core/guarded-call.js";
import type { Execution, ToolOutcome, Verdict } from "../core/tool-request.js";
import { resultOf } from "../events/events.js";
import type { Arguments, CheckedArguments } from "../guards/arguments.js";
import { ErrorResult, isNoResult, NotStarted } from "../guards/guard.js";
import { awaitOwnClaim, holders, type KeyedCall, OwnClaim } from "./own-claim.js";

const OLD_NODE = "a guard without a key needs nodes of release 0.4; upgrade the nodes before the clients";

/** The functions about whose resumed calls the server has warned. */
const warned = new WeakSet<object>();

/** Carries the stored result with which one of a call's further guards has replaced its execution. */
export class Reused {
  constructor(readonly result: ToolResult) {}
}

/** Adds guards by name and without a key. */
export class ReleasedCall extends GuardedCall {
  private holder: KeyedCall | undefined;
  /** Set if the call has no key, and the server is too old to tell it from an earlier one. */
  private isUnidentified = false;

  /** The arguments, with the defaults that were stored. */
  get args(): Arguments {
    return this.effect.args;
  }

  protected override async decide(isCheckOnly = false): Promise<Final> {
    const { journal, outer, call } = this.events;
    if (journal.id.startsWith(CALL_SESSION_PREFIX) && outer.length === 0) {
      await awaitOwnClaim(this.keyed(), this.guard.claimMs);
    }
    const decision = await super.decide(isCheckOnly);
    this.isUnidentified = !this.guard.key && decision.verdict === "execute" && !decision.is_identified;
    if (decision.verdict === "execute" && decision.warning && !isCheckOnly && !warned.has(call.origin ?? this.guard)) {
      warned.add(call.origin ?? this.guard);
      warn(decision.warning);
    }
    return decision;
  }

  protected override onMaskedResult(): void {
    const { name, isFunction } = this.events.call;
    if (isFunction) {
      warnOnce(
        `a repeated call of ${name} returns its masked result; return an id instead of the secret, or use House, which throws`,
      );
    }
  }

  protected override async execute<T>(
    execution: Execution<T>,
    key: string,
    claimed: FinishGuard | undefined,
  ): Promise<ToolOutcome<T>> {
    if (this.isUnidentified) {
      return this.failed(new NotStarted(OLD_NODE), key, claimed);
    }
    const holder = this.keyed();
    const execute = async (checked?: CheckedArguments): Promise<T> => {
      holders.add(holder);
      try {
        return await execution.execute(checked);
      } finally {
        holders.delete(holder);
      }
    };
    this.holder = holder;
    return super.execute({ ...execution, execute }, key, claimed);
  }

  /** A tool may report an error with its result. */
  protected override async returned(
    result: ToolResult,
    key: string,
    claimed: FinishGuard | undefined,
  ): Promise<Verdict | undefined> {
    if (result.status !== "error") {
      return super.returned(result, key, claimed);
    }
    const [{ events }, error] = [this, new ErrorResult(result.content)];
    if (!this.effect.isSafe(error) || events.frame?.sharedEffects) {
      events.stageError(error);
      return this.inDoubt(this.text(error), key, claimed && { ...claimed, is_error_result: true });
    }
    this.share(claimed, -1);
    await events.done(result, claimed && { ...claimed, outcome: "failed", error: this.text(error), is_safe_error: true });
    return undefined;
  }

  protected override async failed(error: unknown, key: string, claimed: FinishGuard | undefined): Promise<Verdict> {
    return error instanceof Reused
      ? { substitute: await this.succeeded(error.result, claimed) }
      : super.failed(error, key, claimed);
  }

  /** The model gets a tool's refusal or safe error as its result. */
  protected override async withoutEffect(
    error: unknown,
    failure: FinishGuard | undefined,
    isControlFlow: boolean,
  ): Promise<Verdict> {
    const { events } = this;
    if (!events.call.isFunction && isNoResult(error)) {
      return { substitute: await events.done({ content: error.message, status: error.status }, failure) };
    }
    if (events.call.isFunction || isControlFlow || !this.isToolError(error)) {
      return super.withoutEffect(error, failure, isControlFlow);
    }
    events.stageError(error);
    const reported = failure && { ...failure, is_safe_error: true };
    return { substitute: await events.done({ content: errorText(error), status: "error" }, reported) };
  }

  protected override isHarmless(error: unknown): boolean {
    return error instanceof OwnClaim ? error.isOf(this.holder) : super.isHarmless(error);
  }

  /** Prefers the event of a worker that ran this same step, since it has the framework's whole result. */
  protected override async reuse(output: unknown, closing: FinishGuard | undefined): Promise<ToolResult> {
    const { events } = this;
    const { journal } = events;
    if (events.call.isFunction) {
      return super.reuse(output, closing);
    }
    await journal.locked(() => journal.catchUp());
    const recorded = journal.log.events.get(`${events.key}/result`);
    const stored = async () =>
      ({ content: await loadResult(events.settings.journals.calls, output), status: "reused" }) as const;
    return events.done(recorded ? resultOf(recorded) : await stored(), closing);
  }

  private keyed(): KeyedCall {
    const { settings, call } = this.events;
    return { settings, name: call.name, key: this.effect.businessKey, origin: call.origin };
  }
}
