/** The validated arguments of a guarded call, and the defaults that its schema added. */

import type { Json } from "../../json.js";
import { digest, isSame, toJson } from "../common/digest.js";
import type { Masker } from "../common/masker.js";
import { hasPlaceholder } from "../common/placeholders.js";
import type { Default } from "../events/protocol.js";
import { GuardError } from "./guard.js";

export type Path = Default["path"];
type Members = Record<string | number, unknown>;

/** The arguments with which a guarded tool must run, because its schema may generate other defaults each time. */
export interface CheckedArguments {
  /** The value that `validate` returned, with the defaults that were approved. */
  readonly validated: unknown;
  /** The model's arguments with those defaults as JSON, for a framework that always validates them again. */
  readonly input: Json;
}

/** Computes the digests that identify a call from its real arguments. */
export class Arguments {
  readonly real: Readonly<Record<string, Json>>;
  /** The masked arguments. `@digest` binds them to the real ones if they differ. */
  readonly input: Readonly<Record<string, Json>>;
  /** The real arguments without the defaults that the mask alters, which cannot be stored. */
  readonly stable: unknown;
  readonly given: string;
  readonly defaults: readonly Default[];

  constructor(
    private readonly masked: Masker,
    private readonly sent: Json,
    private readonly validated: unknown,
  ) {
    this.real = toJson(validated) as Record<string, Json>;
    const shown = masked<Record<string, Json>>(this.real);
    requireRecordable(shown);
    requireRecordable(this.real);
    this.input = isSame(shown, this.real) ? shown : { ...shown, "@digest": digest(this.real) };
    const { added, renamed } = compare(sent, this.real, []);
    this.defaults = added.filter(({ path, value }) => isSame(at(shown, path), value));
    const without = (defaults: readonly Default[]): unknown =>
      defaults.reduce<unknown>((args, { path }) => put(args, path, undefined), this.real);
    this.stable = without(added.filter((one) => !this.defaults.includes(one)));
    this.given = digest(renamed.reduce((args, { path, value }) => put(args, path, value), without(added)));
  }

  /** The arguments for the tool; undefined if the schema added nothing. */
  get checked(): CheckedArguments | undefined {
    const input = this.defaults.reduce<unknown>((args, { path, value }) => put(args, path, value), this.sent) as Json;
    return this.defaults.length > 0 ? { validated: this.validated, input } : undefined;
  }

  /** Returns these arguments with the defaults that were stored when the call was first seen. */
  withDefaults(stored: readonly Default[]): Arguments {
    const revised = stored.reduce((args, { path, value }) => put(args, path, revive(at(args, path), value)), this.validated);
    const lost = stored.find(({ path, value }) => !isSame(toJson(at(revised, path)), value));
    if (lost !== undefined) {
      throw new GuardError(`the approved default of ${lost.path.join(".")} cannot be restored; generate it as JSON or a Date`);
    }
    return new Arguments(this.masked, this.sent, revised);
  }
}

/** Throws `GuardError` for arguments with a placeholder, which hides them from approvers and could merge two calls. */
export function requireRecordable(args: unknown): void {
  if (hasPlaceholder(args)) {
    throw new GuardError("the arguments of a guarded tool cannot be recorded; they must be JSON that the mask accepts");
  }
}

/** Throws `GuardError` if a value has no JSON form that tells it from other values. */
export function requireComparable(tool: string, value: unknown, path: Path = [], ancestors: readonly unknown[] = []): void {
  const members = isObject(value) ? membersOf(value) : undefined;
  const isOpaque = isObject(value) ? members === undefined : ["function", "symbol"].includes(typeof value);
  if (isOpaque || ancestors.includes(value)) {
    const remedy = "give it a toJSON method, or convert it inside the tool";
    throw new GuardError(`the argument ${path.join(".")} of ${tool} cannot be compared with that of another call; ${remedy}`);
  }
  for (const [name, member] of members ?? []) {
    requireComparable(tool, member, [...path, String(name)], [...ancestors, value]);
  }
}

/** Returns undefined for an object whose whole state is private. */
function membersOf(value: object): [unknown, unknown][] | undefined {
  if (value instanceof Uint8Array || value instanceof Error || typeof (value as Members).toJSON === "function") {
    return [];
  }
  const members = value instanceof Map ? [...value] : Object.entries(value instanceof Set ? [...value] : value);
  return members.length > 0 || isPlain(value) || Symbol.iterator in value ? members : undefined;
}

/**
 * Returns the validated members that the model did not send. A transform that renames a member also adds one, so the sent
 * members that are missing beside an added one are returned too: they still identify the call.
 */
function compare(sent: unknown, real: unknown, path: Path): { added: Default[]; renamed: Default[] } {
  const found = { added: [] as Default[], renamed: [] as Default[] };
  const isList = Array.isArray(real);
  if (!isObject(real) || !isObject(sent) || isList !== Array.isArray(sent) || (isList && real.length !== sent.length)) {
    return found;
  }
  const [added, missing] = [onlyIn(real, sent, path), onlyIn(sent, real, path)];
  found.added.push(...added);
  found.renamed.push(...(added.length > 0 ? missing : []));
  for (const name of Object.keys(real).filter((one) => Object.hasOwn(sent, one))) {
    const inner = compare(sent[name], real[name], [...path, isList ? Number(name) : name]);
    found.added.push(...inner.added);
    found.renamed.push(...inner.renamed);
  }
  return found;
}

function onlyIn(one: Members, other: Members, path: Path): Default[] {
  const names = Object.keys(one).filter((name) => !Object.hasOwn(other, name));
  return names.sort().map((name) => ({ path: [...path, name], value: one[name] as Json }));
}

/** Returns a stored value as the type that the schema generates. */
function revive(generated: unknown, stored: Json): unknown {
  if (isSame(toJson(generated), stored)) {
    return generated;
  }
  if (typeof stored === "string" && (generated instanceof Date || generated instanceof URL)) {
    return generated instanceof Date ? new Date(stored) : new URL(stored);
  }
  if (typeof stored === "string" && generated instanceof Uint8Array) {
    return Buffer.from(stored, "base64");
  }
  if (typeof stored === "number" && typeof generated === "bigint") {
    return BigInt(stored);
  }
  if (isObject(generated) && !isPlain(generated) && !Array.isArray(generated)) {
    return generated;
  }
  if (Array.isArray(stored)) {
    return stored.map((item, index) => revive(at(generated, [index]), item));
  }
  return isObject(stored)
    ? Object.fromEntries(Object.entries(stored).map(([name, item]) => [name, revive(at(generated, [name]), item as Json)]))
    : stored;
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

function isObject(value: unknown): value is Members {
  return typeof value === "object" && value !== null;
}

function isPlain(value: object): boolean {
  return [Object.prototype, null].includes(Object.getPrototypeOf(value));
}
