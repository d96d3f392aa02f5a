/** Runs the side effects of tools at most once per key. */

import { unlessAborted } from "./aborts.js";
import type { ChangedByJson, ToolResult } from "./as-json.js";
import type { CallOptions, Calls, RepeatableOptions } from "./calls.js";
import * as contract from "./contract.js";
import {
  AmbiguousEffect,
  EffectFailed,
  EffectUnderWay,
  EffectUnknown,
  LimitExceeded,
  OutcomeUnknown,
  type StatehouseError,
  TransactionIdRefused,
  UnserializableValue,
} from "./errors.js";
import { heartbeat } from "./heartbeat.js";
import { decode, encode, type Json, type JsonText } from "./json.js";
import { waitTime } from "./options.js";
import { loadResult, storeResult } from "./tool-results.js";

/** Options of `once`. */
export interface OnceOptions extends CallOptions {
  /**
   * Set this only to retry a call that has just thrown `OutcomeUnknown`, and take it from that error. Never store it
   * across a crash: a request with the same id is again granted the right to run the effect, so the effect could run
   * twice.
   */
  id?: string | undefined;
  /** Identifies the call instead of the tool name and input. */
  key?: string | undefined;
  /** How long to wait for another worker that is running the tool. Default: the client's timeout. */
  waitMs?: number | undefined;
  /** How long after its last heartbeat a worker counts as dead. Default: 30,000. */
  claimMs?: number | undefined;
  /** The maximum number of attempts for an effect that throws. Default: 1. */
  attempts?: number | undefined;
  /** The backoff after the first failure, doubled after each further one. Default: 0. */
  retryAfterMs?: number | undefined;
  /** The effect is safe to repeat: it is retried once if its worker died or its outcome is unknown. */
  repeatable?: boolean | undefined;
  /** The id of an approval that the call requires and consumes. */
  approval?: string | undefined;
}

/** The status of a tool call. If a call is ambiguous, its side effect may or may not have happened. */
export type ToolStatus = "running" | "succeeded" | "failed" | "ambiguous";

/** A claim that was granted. */
interface Granted {
  readonly key: string;
  readonly token: number;
}

const RETRY_AFTER_MS_MAX = 3_600_000;

/**
 * Runs a side effect at most once per key. One caller runs it, and all others get its recorded outcome.
 *
 * If the worker dies before it records the outcome, or the effect throws `EffectUnknown`, nobody knows whether the
 * effect happened. Later calls with that key throw `AmbiguousEffect` until someone records the outcome with
 * `reconcile`.
 *
 * @example
 * ```ts
 * const receipt = await db.tools("worker-1").once("send_email", { to: "ada" }, () => "sent");
 * ```
 */
export class Tools {
  constructor(
    private readonly calls: Calls,
    private readonly holder: string,
  ) {}

  /**
   * Runs an effect once for a tool and its input, or returns the recorded result. The result is always decoded JSON, so a
   * `Date` in it comes back as a string.
   *
   * If your effect cannot tell whether it happened, for example after a timeout, it should throw `EffectUnknown`. The
   * call then becomes ambiguous and is not retried, except that a `repeatable` call is retried once. The same holds if
   * the effect throws `OutcomeUnknown`.
   *
   * If the signal is aborted before the effect begins, the call rejects immediately with the signal's reason. If the
   * server still grants this worker the right to run the effect, the effect is not run and is recorded as failed.
   */
  once<T, _Inferred>(
    // This form applies only if JSON changes T. The second type parameter keeps `once<T>(…)` from selecting it.
    name: string & ChangedByJson<T>,
    input: unknown,
    effect: () => Promise<T> | T,
    o?: OnceOptions,
  ): Promise<ToolResult<T>>;
  /**
   * Runs an effect once for a tool and its input, or returns the recorded result. This overload applies if `T` is
   * unchanged by a round trip through JSON. It also applies if the caller specifies `T` explicitly or `T` is a type
   * parameter; the caller then vouches for that.
   */
  once<T = Json>(name: string, input: unknown, effect: () => Promise<T> | T, o?: OnceOptions): Promise<T>;
  async once(name: string, input: unknown, effect: () => unknown, o: OnceOptions = {}): Promise<unknown> {
    o.signal?.throwIfAborted();
    const waitMs = waitTime(o.waitMs ?? this.calls.options.timeoutMs);
    const claimMs = Math.ceil(o.claimMs ?? 30_000);
    const params: contract.ClaimTool = {
      key: o.key,
      tool: name,
      // A tool may have no input.
      input: input ?? null,
      holder: this.holder,
      ttl_ms: claimMs,
      wait_ms: waitMs,
      attempts_max: o.attempts ?? 1,
      is_repeatable: o.repeatable ?? false,
      approval: o.approval,
    };
    // Sent without the signal: a node may grant the claim after an abort, and its outcome must still be recorded.
    const send = (id?: string): Promise<contract.ToolClaim> =>
      this.calls.write("tools.claim", params, { id }, { serverWaitMs: waitMs, left: o.signal });
    const claimed = send(o.id).catch((error: unknown) => {
      if (o.id === undefined || !(error instanceof TransactionIdRefused)) {
        throw error;
      }
      // The in-doubt id was that of the call that recorded the outcome, not that of the claim.
      return send();
    });
    const claim = await unlessAborted(o.signal, claimed, (late) => this.leave(late));
    if (typeof claim.token !== "number") {
      return loadResult(this.calls, result(name, claim));
    }
    const granted = { key: claim.key, token: claim.token };
    const stop = heartbeat(this.calls, granted, claimMs);
    try {
      const delayMs = Math.min((o.retryAfterMs ?? 0) * 2 ** (claim.attempt - 1), RETRY_AFTER_MS_MAX);
      // No other worker can take over while the claim lasts, so recording the outcome is retried for that long.
      const recorder = new Tools(this.calls.onMain(claimMs), this.holder);
      return await recorder.record(granted, await recorder.do(granted, effect, delayMs));
    } finally {
      stop();
    }
  }

  /** Records an effect as failed when its claim was granted after the caller had cancelled. */
  private async leave({ key, token }: contract.ToolClaim): Promise<void> {
    if (typeof token === "number") {
      const error = "the caller left before the effect began";
      await this.calls.write("tools.finish", { key, token, outcome: "failed", error });
    }
  }

  private async do<T>(claim: Granted, effect: () => Promise<T> | T, retryAfterMs: number): Promise<T> {
    try {
      return await effect();
    } catch (error) {
      const isUnknown = error instanceof EffectUnknown || error instanceof OutcomeUnknown;
      const outcome = isUnknown
        ? ({ outcome: "unknown" } as const)
        : ({ outcome: "failed", retry_after_ms: Math.floor(retryAfterMs) } as const);
      // If recording fails, the claim expires and the call becomes ambiguous. The tool's own error matters more to the caller.
      await this.calls.write("tools.finish", { ...claim, ...outcome, error: String(error) }).catch(() => undefined);
      if (error instanceof EffectUnknown) {
        const message = `the outcome is unknown: ${error.message}; check whether the tool ran, then call reconcile('${claim.key}', …)`;
        throw new AmbiguousEffect(message, claim.key, { cause: error });
      }
      throw error;
    }
  }

  /** Records that the tool succeeded. If that fails, the error carries the result as `output`. */
  private async record<T>(claim: Granted, output: T): Promise<T> {
    try {
      return (await this.keep(claim, output)) as T;
    } catch (error) {
      throw Object.assign(error as StatehouseError, { output });
    }
  }

  /** Stores a result, and returns it as later callers will get it. */
  private async keep(claim: Granted, output: unknown): Promise<unknown> {
    let kept: JsonText | undefined;
    try {
      // A tool may return nothing.
      kept = encode(output ?? null, "the result");
      await this.succeeded(claim, kept);
    } catch (error) {
      const isTooLarge = error instanceof LimitExceeded;
      if (kept !== undefined && !isTooLarge) {
        throw error;
      }
      // The tool ran, and must not run again only because its result cannot be stored.
      await this.succeeded(claim, undefined, contract.RESULT_NOT_STORED + (error as Error).message);
      const message = `the tool ran, and its result is stored as null: ${(error as Error).message}`;
      throw isTooLarge ? new LimitExceeded(message, error.code, error.details) : new UnserializableValue(message);
    }
    return decode(kept.text);
  }

  private async succeeded(claim: Granted, result?: JsonText, notStoredError?: string): Promise<void> {
    try {
      const output = result && (await storeResult(this.calls, result));
      await this.calls.write("tools.finish", { ...claim, outcome: "succeeded", output, error: notStoredError });
    } catch (error) {
      if (error instanceof LimitExceeded || error instanceof OutcomeUnknown) {
        throw error;
      }
      // Unwrapped, the error would tell the caller that nothing happened.
      const message = `the tool ran, but recording its outcome failed: ${(error as Error).message}`;
      throw new AmbiguousEffect(`${message}; reconcile('${claim.key}', { output: error.output })`, claim.key, { cause: error });
    }
  }

  /** Returns the record of a call, with its complete output. */
  async get(key: string, o: CallOptions = {}): Promise<Readonly<Record<string, Json>>> {
    const data = await this.calls.read("tools.get", { key }, o);
    return { ...data, output: (await loadResult(this.calls, data.output)) as Json };
  }

  /**
   * Returns the namespace's tool calls with the given `status`, in no particular order and without their outputs.
   * `"unknown"` means `"ambiguous"`. Reads every record, page by page.
   */
  async list(
    o: { status?: ToolStatus | "unknown" | "all" | undefined } & CallOptions = {},
  ): Promise<Readonly<Record<string, Json>>[]> {
    const calls: Record<string, Json>[] = [];
    let after: string | null = "";
    while (after !== null) {
      const page: contract.ToolPage = await this.calls.read("tools.list", { status: o.status, after }, o);
      calls.push(...page.calls);
      after = page.next;
    }
    return calls;
  }

  /** Records the outcome of an ambiguous call: it succeeded with `output`, or it failed with `error`. */
  async reconcile(key: string, outcome: { output: unknown } | { error: string }, o: RepeatableOptions = {}): Promise<void> {
    const params: contract.ReconcileTool =
      "error" in outcome
        ? { key, outcome: "failed", error: outcome.error }
        : { key, outcome: "succeeded", output: await storeResult(this.calls, encode(outcome.output ?? null, "the result")) };
    await this.calls.write("tools.reconcile", params, o);
  }
}

function result(name: string, claim: contract.ToolClaim): unknown {
  const { key } = claim;
  switch (claim.status) {
    case "succeeded":
      if (claim.output === null && claim.error?.startsWith(contract.RESULT_NOT_STORED)) {
        throw new UnserializableValue(`the tool ran; ${claim.error}; supply one with reconcile('${key}', { output })`);
      }
      return claim.output;
    case "failed":
      throw new EffectFailed(claim.error ?? "", key);
    case "ambiguous":
      throw new AmbiguousEffect(
        `the outcome of ${name} is unknown; check whether the tool ran, then call reconcile('${key}', …)`,
        key,
      );
    default:
      throw new EffectUnderWay(`${claim.holder} is still running ${name}`, key);
  }
}
