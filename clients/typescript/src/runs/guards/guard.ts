/** The rules under which a tool runs, and the values that a guarded call exchanges with the application. */

import { shareClasses } from "../../copies.js";
import { StatehouseError } from "../../errors.js";
import { canonical, toJson } from "../common/digest.js";
import type { ToolResult } from "../common/messages.js";
import type { RunInfo } from "../common/run-info.js";

/** An answer of `reconcile`: the effect did not happen, so the tool may run. */
export const NOT_DONE: unique symbol = Symbol.for("statehouse.notDone");
/** An answer of `reconcile`: the outcome cannot be determined, so the run pauses. */
export const UNKNOWN: unique symbol = Symbol.for("statehouse.unknown");

/**
 * Runs a tool at most once per call. Each function that you pass in a guard receives the call's validated arguments as
 * JSON.
 */
// biome-ignore lint/suspicious/noExplicitAny: guards are keyed by tool name, so their argument types cannot be inferred
export interface Guard<Arguments = any> {
  /**
   * Returns a business key. The tool then runs at most once per key, across sessions: a later call with the same arguments
   * gets the stored result, and one with different arguments is rejected. A run of another agent or with another `user`
   * label learns only that the action was requested. A function that declares two parameters also receives the run.
   */
  readonly key?: ((args: Arguments, ...run: RunInfo[]) => string | number) | undefined;
  /** Whether a person must approve the call first. The approval is valid for exactly these arguments. */
  readonly approval?: boolean | ((args: Arguments) => boolean | Promise<boolean>) | undefined;
  /** How long an approval can be decided and used. Default: 7 days; at most 365. */
  readonly approvalTtlMs?: number | undefined;
  /**
   * Looks up an unknown outcome, and returns `Done(result)`, the bare result, `NOT_DONE` or `UNKNOWN`. An error, and a bare
   * result that is empty or falsy, count as `UNKNOWN`.
   */
  readonly reconcile?: ((args: Arguments) => unknown) | undefined;
  /**
   * Error classes that guarantee that the tool had no side effect. After any other error, including a timeout, the
   * outcome is unknown. A result that reports an error counts as `ErrorResult`.
   */
  readonly safeErrors?: readonly (abstract new (...args: never[]) => unknown)[] | undefined;
  /**
   * How long a request that the tool sent may still take effect after the tool has failed or its worker has died.
   * `NOT_DONE` from `reconcile` is trusted only after this time. Default: 30,000; at most 3,650 days.
   */
  readonly settleAfterMs?: number | undefined;
  /** How long after its last heartbeat a worker counts as dead. Default: 30,000; at most one day. */
  readonly claimMs?: number | undefined;
  /** How long the result is kept. After that, the same business key runs the tool again. Default: 30 days; at most 3,650. */
  readonly keepMs?: number | undefined;
}

/**
 * The reason why a run waits. `id` names the approval, or the tool call to pass to `tools.reconcile`. The kind `interrupt`
 * occurs only if `onMessage` refuses a message because the application has interrupted a run.
 */
export interface Pause {
  readonly kind: "approval" | "outcome_unknown" | "hold" | "interrupt";
  readonly id: string;
  readonly session: string;
  readonly tool: string;
  readonly arguments: unknown;
}

/** An agent that is not attached may show its model the message of `RunPaused` as a tool's error. */
const MAY_HAVE_EFFECT =
  "The call may have taken effect: do not report it as failed, and do not repeat it with other arguments or in another way";

/**
 * Ends a run that must pause, if the framework cannot interrupt the run at that point.
 *
 * Resume the run once the recorder's `ready` lists its session.
 */
export class RunPaused extends StatehouseError {
  override name = "RunPaused";

  constructor(readonly pause: Pause) {
    const need = pause.kind === "approval" ? "needs the approval" : "has an unknown outcome; reconcile";
    const cause = pause.kind === "interrupt" ? "the application interrupted it" : `${pause.tool} ${need} ${pause.id}`;
    const advice = pause.kind === "outcome_unknown" ? `. ${MAY_HAVE_EFFECT}` : "";
    super(`session ${pause.session} is paused: ${pause.kind === "hold" ? `${pause.id} is on hold` : cause}${advice}`);
  }
}

/**
 * Returns whether a value is a pause of Statehouse, and not an interrupt or an error of the application. It takes a `Pause`,
 * `RunPaused`, a framework's interrupt, and an error that has one of them as its cause or among its members.
 */
export function isPause(value: unknown): boolean {
  const seen = new Set([value]);
  for (const one of seen) {
    if (["kind", "id", "session", "tool", "arguments"].every((name) => name in Object(one))) {
      return true;
    }
    const { pause, cause, error, errors, interrupts, value: payload } = Object(one);
    for (const inner of one instanceof Error ? [pause, cause, error, errors, interrupts].flat() : [payload]) {
      seen.add(inner);
    }
  }
  return false;
}

/** A guard cannot be applied to the agent as it is configured. The tool was not run. */
export class GuardError extends StatehouseError {
  override name = "GuardError";
}

/** The call of a guarded function was not executed. If this leaves a tool, the model gets its message. */
export class CallRefused extends StatehouseError {
  override name = "CallRefused";
  /** The status of the tool result that reports it. */
  readonly status: ToolResult["status"] = "error";
}

/** The call's approval was refused or has expired, a limit has refused it, or its run was cancelled. */
export class CallRejected extends CallRefused {
  override name = "CallRejected";
  override readonly status = "rejected";
}

/** The key was already used with other arguments, or by another agent or user. */
export class KeyConflict extends CallRefused {
  override name = "KeyConflict";
  override readonly status = "conflict";
}

/** The call was executed earlier, but its result was erased or could not be stored. It is not a `CallRefused`. */
export class ResultUnavailable extends StatehouseError {
  override name = "ResultUnavailable";
  readonly status = "reused";
}

/** Returns whether an error says that a guarded function was not entered and has no result. The model gets its message. */
export function isNoResult(error: unknown): error is CallRefused | ResultUnavailable {
  return error instanceof CallRefused || error instanceof ResultUnavailable;
}

/**
 * Stands for a result with which a guarded tool reported an error, such as an MCP result with `isError`. The outcome is
 * unknown, unless this class is in `safeErrors`: then the model gets the tool's own result.
 */
export class ErrorResult extends Error {
  override name = "ErrorResult";

  constructor(readonly content: unknown) {
    super(typeof content === "string" ? content : canonical(toJson(content)));
  }
}

/** For bindings: the tool's body was never entered, so it had no effect. */
export class NotStarted extends GuardError {}

const isFunction = (value: unknown): boolean => typeof value === "function";
const DAY_MS = 86_400_000;

type Rule = readonly [expected: string, isValid: (value: unknown) => boolean];

/** Returns the rule for a duration that the server limits to `maxMs`. */
function duration(maxMs: number, mayBeZero = false): Rule {
  return [
    `${mayBeZero ? "0 or " : ""}a positive number of at most ${maxMs}`,
    (value) => typeof value === "number" && (value > 0 || (mayBeZero && value === 0)) && value <= maxMs,
  ];
}

const FIELDS = new Map<string, Rule>([
  ["key", ["a function", isFunction]],
  ["approval", ["a boolean or a function", (value) => typeof value === "boolean" || isFunction(value)]],
  ["approvalTtlMs", duration(365 * DAY_MS)],
  ["reconcile", ["a function", isFunction]],
  ["safeErrors", ["a list of error classes", (value) => Array.isArray(value) && value.every(isFunction)]],
  ["settleAfterMs", duration(3650 * DAY_MS, true)],
  ["claimMs", duration(DAY_MS)],
  ["keepMs", duration(3650 * DAY_MS)],
]);

/**
 * Throws `GuardError` for an invalid or misspelled field, which would otherwise leave the tool unprotected. `others` names the
 * fields that the caller has taken out.
 */
export function checkGuard(tool: string, guard: Guard, others: readonly string[] = []): void {
  if (typeof guard !== "object" || guard === null) {
    throw new GuardError(`the guard for ${tool} is ${guard}; it must be an object, such as {}`);
  }
  for (const [name, value] of Object.entries(guard)) {
    const field = FIELDS.get(name);
    if (field === undefined) {
      throw new GuardError(
        `the guard for ${tool} has the field '${name}'; the fields are ${[...FIELDS.keys(), ...others].join(", ")}`,
      );
    }
    if (value !== undefined && !field[1](value)) {
      const given = typeof value === "number" ? `, not ${value}` : "";
      throw new GuardError(`${name} in the guard for ${tool} must be ${field[0]}${given}`);
    }
  }
}

shareClasses({
  RunPaused,
  GuardError,
  CallRefused,
  CallRejected,
  KeyConflict,
  ResultUnavailable,
  ErrorResult,
  NotStarted,
});
