/**
 * The arguments of a guarded call, as the server compares them and as a person sees them.
 *
 * Take `refund({ order: "A", reason: "broken" })`, whose `reason` is free text or a generated default:
 *
 *     real      { order: "A", reason: "broken" }    an approval covers this `digest`
 *     given     { order: "A" }                      a repeat is recognized by this digest
 *     defaults  [{ path: ["reason"], value: "broken" }]
 *
 * The server answers a repeat that has another reason with the stored defaults, so the function runs with the one that was
 * approved. Released clients have stored these digests; they must not change.
 */

import type { BeginGuard, BlockingCall, TypedArgument } from "../../contract.js";
import type { Json } from "../../json.js";
import { digest, isSame } from "../common/digest.js";
import type { Masker } from "../common/masker.js";
import { hasPlaceholder } from "../common/placeholders.js";
import { isObject } from "../common/values.js";
import type { Default } from "../events/protocol.js";
import { type Guard, GuardError } from "./guard.js";
import { type Finding, isFinding } from "./outcomes.js";

export type Path = Default["path"];
export type JsonObject = Readonly<Record<string, Json>>;

/** The members of `guard.begin` that identify the arguments. */
export type Identity = Pick<BeginGuard, "input" | "digest" | "given" | "defaults" | "notes" | "released" | "is_strict">;

/** The arguments with which a guarded tool must run, because its schema may generate other defaults each time. */
export interface CheckedArguments {
  /** The value that `validate` returned, with the defaults that were approved. */
  readonly validated: unknown;
  /** The model's arguments with those defaults as JSON, for a framework that always validates them again. */
  readonly input: Json;
}

/** Identifies one call. A subclass decides in which form the application's functions get its values. */
export abstract class Arguments {
  /** The masked arguments. `@digest` binds them to the real ones if they differ. */
  readonly input: JsonObject;
  /** The real arguments without the defaults that the mask alters, which cannot be stored. */
  readonly stable: unknown;
  readonly given: string;
  readonly defaults: readonly Default[];

  /**
   * @param added the members of `real` that do not identify the call
   * @param renamed the members that identify it, although `real` lacks them
   */
  constructor(
    protected readonly masked: Masker,
    readonly real: JsonObject,
    added: readonly Default[],
    renamed: readonly Default[] = [],
  ) {
    const shown = masked<JsonObject>(real);
    requireRecordable(shown);
    requireRecordable(real);
    this.input = isSame(shown, real) ? shown : { ...shown, "@digest": digest(real) };
    this.defaults = added.filter(({ path, value }) => isSame(at(shown, path), value));
    const without = (defaults: readonly Default[]): unknown =>
      defaults.reduce<unknown>((args, { path }) => put(args, path, undefined), real);
    this.stable = without(added.filter((one) => !this.defaults.includes(one)));
    this.given = digest(renamed.reduce((args, { path, value }) => put(args, path, value), without(added)));
  }

  /** The arguments for the tool; undefined if it may keep its own. */
  abstract get checked(): CheckedArguments | undefined;

  /** The places of the values whose types JSON lacks. */
  abstract get types(): readonly TypedArgument[];

  /** Returns a copy of the arguments for one function of the guard. */
  abstract values(): unknown;

  /** Like `values`, for the arguments of another call. Throws if they cannot be restored exactly. */
  abstract valuesOf(blocking: BlockingCall): unknown;

  /** Returns these arguments with the defaults that were stored when the call was first seen. */
  abstract withDefaults(stored: readonly Default[]): Arguments;

  /** Like `values`, for a guard's `key`. */
  valuesFor(_key: Guard["key"]): unknown {
    return this.values();
  }

  describe(_needsApproval: boolean): Identity {
    const { input, given, defaults } = this;
    return { input, digest: digest(this.stable), given, defaults: defaults.length > 0 ? defaults : undefined };
  }

  /** Returns the meaning of an answer of `reconcile`, or undefined if it has none. */
  finding(answer: unknown): Finding<unknown> | undefined {
    return isFinding(answer) ? answer : undefined;
  }
}

/** Throws `GuardError` for arguments with a placeholder, which hides them from approvers and could merge two calls. */
export function requireRecordable(args: unknown): void {
  if (hasPlaceholder(args)) {
    throw new GuardError("the arguments of a guarded tool cannot be recorded; they must be JSON that the mask accepts");
  }
}

export function at(value: unknown, path: Path): unknown {
  return path.reduce((inner, name) => (isObject(inner) ? inner[name] : undefined), value);
}

/** Returns a copy with one member replaced, or the value itself if that changes nothing. Undefined members have no JSON. */
export function put(value: unknown, [name, ...rest]: Path, member: unknown): unknown {
  if (name === undefined) {
    return member;
  }
  const inner = put(at(value, [name]), rest, member);
  if (!isObject(value) || inner === value[name]) {
    return value;
  }
  return Array.isArray(value)
    ? value.with(Number(name), inner)
    : Object.setPrototypeOf({ ...value, [name]: inner }, Object.getPrototypeOf(value));
}
