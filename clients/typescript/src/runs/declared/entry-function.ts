/** A function whose every call is a run. */

import { newId } from "../../ids.js";
import type { Json } from "../../json.js";
import { checkRunOptions, type RunInfo, type RunOptions } from "../common/run-info.js";
import { isJson } from "../core/declaration.js";
import { ambientSession, RunScope } from "../core/scope.js";
import type { Settings } from "../core/settings.js";
import { GuardError } from "../guards/guard.js";
import { type Around, EntryCall } from "./entry-call.js";
import { formOf, portable, rebuilt, Unconvertible } from "./forms.js";

/** The setting for arguments that JSON lacks. A released worker does not know it, and fails instead of passing their JSON. */
const TYPED_ARGS = "typed args";

/** Options of `entry`. */
export interface EntryOptions<Arguments extends unknown[]> {
  /** Returns the session id for the arguments. By default, each run has a session of its own. */
  readonly session?: ((...args: Arguments) => string) | undefined;
}

/** The options of one call of an entry function. */
export interface EntryCallOptions extends RunOptions {
  readonly sessionId?: string | undefined;
  /** Ends the wait for a run that another call is executing, or in the queue. A queued call is then left to `serve`. */
  readonly signal?: AbortSignal | undefined;
}

/** A function that `entry` has declared. */
export interface Entry<Arguments extends unknown[], Result> {
  (...args: Arguments): Promise<Result>;
  /** Returns the function with a session and the options of a run. */
  withOptions(options: EntryCallOptions): (...args: Arguments) => Promise<Result>;
}

/** A run that `serve` has acquired. */
export interface Resumed<Prepared> {
  readonly run: RunInfo;
  readonly prepared: Prepared | undefined;
  settings(): Record<string, Json>;
  readonly emit?: ((chunk: unknown) => unknown) | undefined;
}

/** Throws `TypeError` unless a function can be declared under a name. */
export function checkFunction(name: unknown, target: unknown, remedy: string, mayStream = false): void {
  if (typeof target !== "function") {
    throw new TypeError(`the function is a value of type ${typeof target}; pass it as the second argument`);
  }
  if (typeof name !== "string" || name === "") {
    throw new TypeError(`the name is '${name}'; ${remedy}`);
  }
  const kind = Object.prototype.toString.call(target);
  if (kind === "[object GeneratorFunction]" || (kind === "[object AsyncGeneratorFunction]" && !mayStream)) {
    throw new TypeError(`${name} is a generator, whose body runs after it has returned; return a value`);
  }
}

/** Carries out the calls of one function. A resumed run executes it again from the start. */
export class EntryFunction<Arguments extends unknown[]> {
  constructor(
    private readonly settings: Settings,
    private readonly name: string,
    private readonly target: (...args: Arguments) => unknown,
    private readonly options: EntryOptions<Arguments>,
    private readonly around: Around,
  ) {
    checkFunction(name, target, "it must be a non-empty string", true);
  }

  async call(given: Arguments, { sessionId, signal, ...others }: EntryCallOptions): Promise<unknown> {
    const { settings, name } = this;
    const options = checkRunOptions(others);
    const args = given.slice(0, given.findLastIndex((one) => one !== undefined) + 1) as Arguments;
    // Without options of its own, a function that a run calls is part of that run.
    const ambient = options.runId === undefined ? ambientSession(settings) : undefined;
    const session =
      sessionId ?? (this.options.session ? this.options.session(...args) : (ambient ?? `${name}/${options.runId ?? newId()}`));
    if (typeof session !== "string" || session === "") {
      throw new TypeError(`the session of ${name} is '${session}'; it must be a non-empty string`);
    }
    const declared = {
      entry: name,
      input: args,
      settings: this.stored(args),
      isSelfContained: true,
      takesTurns: true,
      acceptsResult: options.runId === undefined ? undefined : true,
    };
    const scope = new RunScope({ ...options, session, signal, isContinuation: false, declared });
    return new EntryCall(settings, scope, session).execute(this.around, () => this.target(...args));
  }

  async resume({ run, prepared, settings, emit = () => undefined }: Resumed<{ args?: Arguments }>): Promise<unknown> {
    const { args: plain, [TYPED_ARGS]: typed } = prepared?.args ? Object(prepared) : settings();
    const args: Arguments = typed ? Object.assign([], rebuilt(typed)) : plain;
    const call = new EntryCall(this.settings, new RunScope({ session: run.sessionId }), run.sessionId, emit);
    return call.execute(this.around, () => this.target(...args));
  }

  /** Returns the settings from which `serve` rebuilds the arguments. */
  private stored(args: Arguments): Record<string, unknown> {
    try {
      // An object omits the arguments that are undefined.
      return isJson(args) ? { args } : { [TYPED_ARGS]: portable(formOf({ ...args })) };
    } catch (error) {
      if (this.settings.isLenient) {
        return { args };
      }
      const remedy = "pass plain data, or pass its id and load it in the function";
      throw error instanceof Unconvertible
        ? new GuardError(`${this.name} could not be resumed, because its argument ${error.message}; ${remedy}`)
        : error;
    }
  }
}
