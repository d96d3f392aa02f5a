/**
 * Finds out which arguments a guard's function reads.
 *
 * Such a function gets all arguments as one object. Plain JavaScript accepts `(invoice) => paid.has(invoice)`, which looks up
 * that object and never finds it.
 */

import { isObject, isPlain } from "../common/values.js";

/** The names that `JSON.stringify` and `await` look up on any object. */
const PROBES = ["toJSON", "then"];
/** The path of the arguments themselves, which `(amount) => amount > 500` converts to a number. */
export const WHOLE = "";

/** Returns the value that the function gets for a member. The items of an array share their path. */
export type Reader = (path: string, member: unknown) => unknown;

/**
 * Calls a function with a copy of the arguments, and passes its reads of the members of `form` to `read`. `isBlind` is set if
 * it has a parameter, but has read no argument from it, and its code shows no such read either.
 */
export async function callWatched(
  option: (args: unknown) => unknown,
  copy: () => unknown,
  form: unknown,
  read: Reader = (_path, member) => member,
): Promise<{ answer: unknown; isBlind: boolean }> {
  const values = copy();
  let hasRead = option.length === 0 || readsInCode(option, Object(values));
  const noting: Reader = (path, member) => {
    hasRead ||= member !== undefined;
    return read(path, member);
  };
  try {
    return { answer: await option(watched(values, form, WHOLE, noting)), isBlind: !hasRead };
  } catch (error) {
    if (Object(error).name !== "DataCloneError") {
      throw error;
    }
    // The function copies its arguments, which a proxy does not allow.
    return { answer: await option(copy()), isBlind: false };
  }
}

/** Returns the name of a function's first parameter, unless that is destructured. */
export function parameterOf(option: unknown): string | undefined {
  const found = /^(?:async\s+)?(?:(\w+)\s*=>|[\w\s]*\(\s*(\w+)\s*[,)])/.exec(
    typeof option === "function" ? String(option) : "",
  );
  return found?.[1] ?? found?.[2];
}

/** Returns whether a function's code reads one of `args` from its parameter. A call may not reach that code. */
export function readsInCode(option: unknown, args: object): boolean {
  const name = parameterOf(option);
  const reading = new RegExp(`\\b${name}\\??\\.(\\w+)|\\b${name}\\[|(?:\\}\\s*=|\\bin\\s)\\s*${name}\\b`, "g");
  const reads = name === undefined ? [] : [...String(option).matchAll(reading)];
  return reads.some(([, member]) => member === undefined || Object.hasOwn(args, member));
}

/** Replaces each object and array by a proxy that passes the reads of its members to `read`. A handle has no `form`. */
function watched(value: unknown, form: unknown, path: string, read: Reader): unknown {
  if (!(isObject(value) && isObject(form) && (Array.isArray(value) || isPlain(value)))) {
    return value;
  }
  const pathOf = (name: string): string => (Array.isArray(value) ? `${path}[]` : path ? `${path}.${name}` : name);
  const members = Object.keys(value).map((name) => [name, watched(value[name], form[name], pathOf(name), read)] as const);
  const copy = Array.isArray(value) ? members.map(([, member]) => member) : Object.fromEntries(members);
  return new Proxy(copy, {
    get(target, name) {
      if (name === Symbol.toPrimitive && path === WHOLE) {
        read(WHOLE, undefined);
      }
      const member: unknown = Reflect.get(target, name);
      const isArgument =
        typeof name === "string" && (member === undefined ? !PROBES.includes(name) : Object.hasOwn(form, name));
      return isArgument ? read(pathOf(name), member) : member;
    },
  });
}
