/**
 * Takes one snapshot of a call's arguments, which is checked, shown, stored, and passed to the function.
 *
 * `pay({ invoice: "A-1", due: new Date(0) })` is converted once, to `{ invoice: "A-1", due: "1970-01-01T00:00:00.000Z" }` and
 * a note that `due` is a date. From then on, the caller's object is not read again: the guard's functions and `pay` each get
 * a value that is rebuilt from the snapshot. An argument that cannot be rebuilt, such as a database row, is refused.
 */

import type { BlockingCall, TypedArgument } from "../../contract.js";
import type { Json } from "../../json.js";
import { testTarget } from "../../test-target.js";
import { canonical, digest, isSame, toJson } from "../common/digest.js";
import type { Masker } from "../common/masker.js";
import type { RunInfo } from "../common/run-info.js";
import type { Members } from "../common/values.js";
import type { Settings } from "../core/settings.js";
import { ToolCall } from "../core/tool-call.js";
import type { ToolRequest } from "../core/tool-request.js";
import type { Default } from "../events/protocol.js";
import { Arguments, at, type CheckedArguments, type Identity, type JsonObject, type Path, put } from "../guards/arguments.js";
import { type Guard, GuardError, NotStarted } from "../guards/guard.js";
import { keyOf, oncePerRun } from "../guards/keys.js";
import { parameterOf, readsInCode } from "../guards/reads.js";
import { type Form, formOf, portable, rebuilt, Unconvertible } from "./forms.js";

/** The argument under which a method's receiver is shown. */
const RECEIVER = "this";
/** The setting that lists the types of the stored arguments. */
const TYPES = "@types";
const CONVERTED = ["undefined", "[object "];

export type Target = (args: never, ...rest: never[]) => unknown;
export type Labels = Readonly<Record<string, string>>;

/** The arguments of one call of a guarded function. */
export interface Snapshot extends Arguments {
  /** The arguments that identify the call. */
  readonly json: Json;
  /** Returns the form that a run stores, so that `serve` can call the function. */
  settings(): Readonly<Record<string, unknown>>;
  /** Returns the labels that the guard adds to those of the caller's run. */
  labels(derive: (args: unknown) => Labels): Labels;
  /** Calls the function with the arguments that were checked, or throws `NotStarted`. */
  call(target: Target, rest: readonly unknown[], checked: CheckedArguments | undefined): unknown;
}

/** Decides how the arguments of one function are bound, and which guards its calls pass. */
export interface Signature {
  /** The names of the guard's options that it has taken. */
  readonly fields: readonly string[];
  /** Throws `GuardError` if the arguments cannot be bound. */
  snapshot(masked: Masker, receiver: unknown, args: object): Snapshot;
  /** Reverses `Snapshot.settings`. */
  restored(settings: JsonObject): object;
  /** Starts a call under the function's guard. */
  start(settings: Settings, sessionId: string, request: ToolRequest, guard: Guard): ToolCall;
}

/** The options that say which arguments identify a call. */
export interface BindingOptions<Args = Members, This = never> {
  /** The handles among the arguments, such as a client. They are passed on, but neither shown nor compared. */
  readonly ignore?: readonly (keyof Args & string)[] | undefined;
  /** The arguments with free text, which is shown and stored, but not compared. The text that was approved executes. */
  readonly notes?: readonly (keyof Args & string)[] | undefined;
  /** Returns the id of the object that the function uses as `this`. It is shown and bound as the argument `this`. */
  readonly receiver?: ((self: This) => string | number) | undefined;
}

type Declared = BindingOptions &
  Pick<Guard, "approval"> & {
    readonly name: string;
    readonly executeApproved?: boolean | undefined;
    readonly key?: unknown;
    readonly reconcile?: unknown;
    readonly labels?: unknown;
  };

/** Refuses the declarations and the calls whose arguments it cannot bind. */
export class ExactSignature<Options extends Declared = Declared> implements Signature {
  /** The guard's other options, with a function as the key. */
  readonly options: Options;
  readonly fields = ["ignore", "notes", "receiver"];
  readonly name: string;
  readonly ignore: readonly string[];
  readonly notes: readonly string[];
  private readonly identify: BindingOptions["receiver"];
  /** The options that may be functions of the arguments. */
  private readonly readers: Members;

  constructor(declared: Options, target: unknown) {
    const { ignore = [], notes = [], receiver, ...others } = declared;
    const { name, approval, executeApproved, key, reconcile, labels } = declared;
    this.readers = { key, approval, reconcile, labels };
    if (typeof approval === "function" && approval.length > 1) {
      throw new GuardError(`approval in the guard for ${name} has several parameters, but gets only the first argument`);
    }
    [this.name, this.ignore, this.notes, this.identify] = [name, ignore, notes, receiver];
    if (![ignore, notes].every((names) => Array.isArray(names) && names.every((one) => typeof one === "string"))) {
      throw new GuardError(`ignore and notes in the guard for ${name} must be lists of argument names`);
    }
    if (!(receiver === undefined || typeof receiver === "function")) {
      throw new GuardError(`receiver in the guard for ${name} must be a function that returns the id of this`);
    }
    if (approval && receiver === undefined && usesThis(target)) {
      throw new GuardError(
        `${name} uses this and has an approval, so the approver must see on which object it is called; ` +
          "set the option receiver to a function that returns that object's id",
      );
    }
    if (executeApproved && (receiver !== undefined || ignore.length > 0)) {
      throw new GuardError(`${name} has executeApproved, but serve cannot supply its ${ignore[0] ?? "receiver"}`);
    }
    this.options = { ...others, key: this.keyFunction(key) } as Options;
  }

  /** Returns the key function for the option `key`, which may be an argument's name. */
  private keyFunction(key: unknown): Guard["key"] {
    if (typeof key === "string" && [...this.ignore, ...this.notes].includes(key)) {
      throw new GuardError(`the key of ${this.name} is ${key}, which does not identify a call; name another argument`);
    }
    if (typeof key === "function" && key !== oncePerRun) {
      return checkedKey(this.name, { key } as Guard);
    }
    return typeof key === "string" ? (args) => args[key] : (key as Guard["key"]);
  }

  snapshot(masked: Masker, receiver: unknown, args: object): Snapshot {
    for (const [option, reader] of Object.entries(this.readers)) {
      const parameter = (reader !== oncePerRun && parameterOf(reader)) || "";
      // A name of one letter may be a minifier's.
      if (parameter.length > 1 && Object.hasOwn(args, parameter) && !readsInCode(reader, args)) {
        throw new GuardError(
          `${option} in the guard for ${this.name} gets all arguments as one object, but its parameter is named ${parameter}; ` +
            `write ({ ${parameter} }) to get that argument, or rename the parameter`,
        );
      }
    }
    const handles = Object.fromEntries(Object.entries(args).filter(([name]) => this.ignore.includes(name)));
    try {
      const { json, types } = formOf(this.ignore.reduce<unknown>((all, name) => put(all, [name], undefined), args));
      if (types.some(({ path }) => (path as Path).length === 0)) {
        throw new Unconvertible([], "not a plain object");
      }
      if (this.identify && Object.hasOwn(json as object, RECEIVER)) {
        throw new GuardError(`${this.name} shows its receiver as the argument this; rename the argument of that name`);
      }
      const real = { ...(this.identify && { [RECEIVER]: this.idOf(receiver) }), ...(json as JsonObject) };
      return new ExactSnapshot(masked, { json: real as Json, types }, { signature: this, receiver, handles });
    } catch (error) {
      if (!(error instanceof Unconvertible)) {
        throw error;
      }
      throw new GuardError(
        `the argument ${error.path.join(".") || "object"} of ${this.name} is ${error.kind}, which cannot be rebuilt from ` +
          "what was checked; pass plain data, pass its id and load it in the function, or list a handle in ignore",
      );
    }
  }

  restored({ [TYPES]: types = [], ...json }: JsonObject): object {
    return rebuilt({ json, types: types as TypedArgument[] }) as object;
  }

  /** A test's provider has no request in flight, so it need not wait before it trusts `NOT_DONE`. */
  start(settings: Settings, sessionId: string, request: ToolRequest, guard: Guard): ToolCall {
    return new ToolCall(settings, sessionId, request, testTarget.client ? { ...guard, settleAfterMs: 0 } : guard);
  }

  get hasReceiver(): boolean {
    return this.identify !== undefined;
  }

  /** Returns undefined for a function without `receiver`. */
  idOf(receiver: unknown): string | number | undefined {
    const id: unknown = this.identify?.(receiver as never);
    if (this.identify && !(typeof id === "string" || Number.isFinite(id))) {
      throw new GuardError(`receiver in the guard for ${this.name} returned a ${typeof id}; it must return an id`);
    }
    return id as string | number | undefined;
  }
}

interface Caller {
  readonly signature: ExactSignature;
  readonly receiver: unknown;
  readonly handles: Members;
}

class ExactSnapshot extends Arguments implements Snapshot {
  readonly json: Json;

  constructor(
    masked: Masker,
    private readonly form: Form,
    private readonly caller: Caller,
  ) {
    const real = form.json as JsonObject;
    const notes = caller.signature.notes.filter((name) => Object.hasOwn(real, name)).sort();
    super(
      masked,
      real,
      notes.map((name) => ({ path: [name], value: real[name] as Json })),
    );
    const typed = form.types.map(({ path }) => (path as Path)[0]).find((name) => notes.includes(name as string));
    if (typed !== undefined) {
      throw new GuardError(`the argument ${typed} of ${caller.signature.name} is listed in notes, so it must be JSON`);
    }
    this.json = Object.fromEntries(Object.entries(real).filter(([name]) => !notes.includes(name)));
  }

  get checked(): CheckedArguments {
    return { validated: this.values(), input: this.json };
  }

  get types(): readonly TypedArgument[] {
    return this.form.types;
  }

  override describe(needsApproval: boolean): Identity {
    const own = super.describe(needsApproval);
    const before = digest(put(this.real, [RECEIVER], this.hasReceiver ? undefined : this.real[RECEIVER]));
    // Release 0.4 compared the notes. An approval that did not show the receiver does not cover it.
    const released = before === own.given ? undefined : { given: before, digest: this.hasReceiver ? own.digest : before };
    return { ...own, released, is_strict: true };
  }

  values(form: Form = this.form): Members {
    const values = rebuilt(form) as Members;
    if (this.hasReceiver) {
      delete values[RECEIVER];
    }
    return Object.assign(values, this.caller.handles);
  }

  override valuesFor(key: Guard["key"]): unknown {
    const values = Object.entries(this.values()).filter(([name]) => !this.caller.signature.notes.includes(name));
    return key === oncePerRun ? this.json : Object.fromEntries(values);
  }

  valuesOf({ input, types }: BlockingCall): unknown {
    // Release 0.4 listed only the bigints.
    const isUntyped = (own: TypedArgument): boolean =>
      (at(input, own.path as Path) ?? null) !== null && !types.some((one) => isSame(one, own));
    if (this.types.some(isUntyped) || (this.hasReceiver && at(input, [RECEIVER]) !== this.real[RECEIVER])) {
      throw new TypeError("the call had other types or another receiver");
    }
    return this.values({ json: input as Json, types });
  }

  withDefaults(stored: readonly Default[]): Arguments {
    const json = stored.reduce<unknown>((all, { path, value }) => put(all, path, value), this.real) as Json;
    return new ExactSnapshot(this.masked, { json, types: this.types }, this.caller);
  }

  settings(): Readonly<Record<string, unknown>> {
    const { json, types } = portable(this.form);
    return { ...(json as JsonObject), [TYPES]: types.length > 0 ? types : undefined };
  }

  labels(derive: (args: unknown) => Labels): Labels {
    return derive(this.values());
  }

  call(target: Target, rest: readonly unknown[], checked: CheckedArguments | undefined): unknown {
    const { signature, receiver } = this.caller;
    if (this.hasReceiver && signature.idOf(receiver) !== this.real[RECEIVER]) {
      throw new NotStarted(`the receiver of ${signature.name} was changed during its call`);
    }
    return Reflect.apply(target, receiver, [checked?.validated ?? this.values(), ...rest]);
  }

  private get hasReceiver(): boolean {
    return this.caller.signature.hasReceiver;
  }
}

/** Refuses a key with the text that JavaScript makes of an absent argument or of an object, unless an argument has that text. */
function checkedKey(tool: string, guard: Guard): Guard["key"] {
  return (args, run: RunInfo) => {
    const key = keyOf(guard, tool, args, run) ?? "";
    const mistake = CONVERTED.find((text) => key.includes(text) && !canonical(toJson(args)).includes(text));
    if (mistake !== undefined) {
      const remedy = 'take arguments that every call has by name, as in ({ invoice, line }) => invoice + "/" + line';
      throw new GuardError(
        `the key of ${tool} contains '${mistake}', so it is made of an absent argument or an object; ${remedy}`,
      );
    }
    return key;
  };
}

/** Returns whether a function is bound, or its code outside comments and quotes names `this`. */
export function usesThis(target: unknown): boolean {
  const code = typeof target === "function" ? Function.prototype.toString.call(target) : "";
  const withoutText = code.replace(/\/\/.*|\/\*[\s\S]*?\*\/|(["'])(?:\\.|(?!\1)[^\\\n])*\1/g, "");
  const withoutTemplates = withoutText.replace(/`(?:\\.|[^\\`])*`/g, (text) => text.match(/\$\{[^}]*\}/g)?.join("") ?? "");
  return /(?<![\w$.])_?this\b/.test(withoutTemplates) || /^bound /.test(Object(target).name);
}
