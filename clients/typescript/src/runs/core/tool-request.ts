/** The values that a binding exchanges with a tool call. */

import type { Json } from "../../json.js";
import type { ToolResult } from "../common/messages.js";
import type { Arguments, CheckedArguments } from "../guards/arguments.js";
import type { Pause } from "../guards/guard.js";

/** A tool call as the model planned it. */
export interface ToolRequest {
  readonly id: string;
  readonly name: string;
  readonly arguments: unknown;
  /** Returns the arguments as the tool will receive them, or throws if they are invalid. */
  readonly validate?: (() => unknown) | undefined;
  /** Recognizes the errors with which the framework interrupts a tool. They are not recorded as errors. */
  readonly isControlFlow?: ((error: unknown) => boolean) | undefined;
  /** @internal The function that is the tool's whole body, if the framework shows it. */
  readonly implementation?: unknown;
  /** @internal Set if a guarded function makes a planned call: its step, and the model's arguments as they are recorded. */
  readonly planned?: { readonly key: string; readonly plan: string | undefined; readonly shown?: Json } | undefined;
  /** @internal Set if the enclosing tool records that step. */
  readonly isJoined?: boolean | undefined;
  /** @internal Set for a guarded function, which ends with a value or an exception and not with a result for the model. */
  readonly isFunction?: boolean | undefined;
  /** @internal Set if the function starts its run with its decision, and completes it with its result. */
  readonly isDirect?: boolean | undefined;
  /** @internal The snapshot of a guarded function's arguments. */
  readonly args?: Arguments | undefined;
  /** @internal The labels that a guarded function adds to those of its run. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** @internal The guarded function that makes the call. */
  readonly origin?: object | undefined;
  /** @internal Throws if `reconcile` could find writes that may still be rolled back. */
  readonly beforeLookup?: (() => void) | undefined;
  /** Set if the framework shows the model any error of the call. An outage then halts the run. */
  readonly areErrorsShown?: boolean | undefined;
  /** @internal Identifies the execution under an enclosing claim. */
  readonly token?: string | undefined;
  /** Tells apart the parallel branches of a graph that share an agent. */
  readonly branch?: string | undefined;
}

/** How a call ended without the tool's own output: with a result that replaces it, or with a pause. */
export type Verdict = { readonly substitute: ToolResult } | { readonly pause: Pause };

/** How a call ended. The binding converts a substitute result, and turns a pause into the framework's interrupt. */
export type ToolOutcome<T> = { readonly output: T } | Verdict;

/** The framework's side of a call. */
export interface Execution<T> {
  /** Runs the tool. `checked` is given if the tool is guarded and its schema added defaults. */
  readonly execute: (checked?: CheckedArguments) => PromiseLike<T> | T;
  readonly describe: (output: T) => ToolResult;
}
