/** Types that describe a value after a round trip through JSON. */

import type { Json } from "./json.js";

/** The type of `T` after it was stored and read back: `toJSON` is applied, so a `Date` is a string, and methods are gone. */
export type AsJson<T> = T extends Json | undefined
  ? T
  : T extends { toJSON(...args: never[]): infer Replacement }
    ? AsJson<Replacement>
    : T extends readonly unknown[]
      ? { [Index in keyof T]: AsJson<T[Index]> }
      : T extends object
        ? { [Name in keyof T as DataName<Name, T[Name]>]: AsJson<T[Name]> }
        : T;

type DataName<Name, Value> = Name extends symbol
  ? never
  : unknown extends Value
    ? Name
    : [Value] extends [(...args: never[]) => unknown]
      ? never
      : Name;

/** The type of a tool's result as `once` returns it. An `undefined` result becomes `null`; a `void` one is not meant to be used. */
export type ToolResult<T> = unknown extends T ? T : T extends undefined ? null : AsJson<T>;

/** `unknown` if JSON changes the type of a result, and `never` if not. No argument matches it while `T` is a type parameter. */
export type ChangedByJson<T> = [T, ToolResult<T>] extends [ToolResult<T>, T]
  ? never
  : [T] extends [undefined]
    ? never
    : unknown;
