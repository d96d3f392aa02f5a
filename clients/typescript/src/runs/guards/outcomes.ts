/** The answers of `reconcile`, and the type of a result that has been stored. */

import type { Json } from "../../json.js";
import { NOT_DONE, UNKNOWN } from "./guard.js";

const DONE: unique symbol = Symbol.for("statehouse.done");

/** An answer of `reconcile`: the effect has happened, and `result` stands for the function's result. */
export interface Done<Result> {
  readonly [DONE]: true;
  readonly result: Result;
}

/** Returns the answer of `reconcile` for an effect that has happened. Throws `TypeError` for a promise. */
export function Done<Result = undefined>(result?: Result): Done<Result> {
  if (typeof Object(result).then === "function") {
    if (result instanceof Promise) {
      // An unhandled rejection would end the process.
      result.catch(() => undefined);
    }
    throw new TypeError("Done got a promise instead of a result; await the lookup in an async reconcile");
  }
  return { [DONE]: true, result: result as Result };
}

/** Any answer of `reconcile`. */
export type Finding<Result> = Done<Result> | typeof NOT_DONE | typeof UNKNOWN;

export function isFinding(answer: unknown): answer is Finding<unknown> {
  return answer === NOT_DONE || answer === UNKNOWN || DONE in Object(answer);
}

type Callable = (...args: never[]) => unknown;

/** The JSON form of a result: a `Date` is a string, an instance has no methods, and no value is null. */
export type Stored<T> = unknown extends T
  ? T
  : // biome-ignore lint/suspicious/noConfusingVoidType: a function without a result has this type
    T extends undefined | void
    ? null
    : T extends bigint
      ? number | bigint
      : T extends null | boolean | number | string
        ? T
        : T extends Uint8Array | Callable | symbol
          ? string
          : StoredObject<T>;

type StoredObject<T> = Json[] extends T
  ? T
  : T extends readonly unknown[]
    ? { [Index in keyof T]: Stored<T[Index]> }
    : T extends ReadonlySet<infer Item>
      ? Stored<Item>[]
      : T extends { toJSON(): infer Form }
        ? Stored<Form>
        : T extends ReadonlyMap<unknown, infer Value>
          ? Record<string, Stored<Value>>
          : T extends Error
            ? string
            : { [Name in keyof T as T[Name] extends Callable ? never : Name]: StoredMember<T[Name]> };

type StoredMember<T> = T extends undefined ? T : Stored<T>;

/** The result of a guarded call: the function's own, or for a repeat the stored one. It is `T` if that is JSON. */
export type Repeated<T> = [Stored<T>] extends [T] ? T : T | Stored<T>;
