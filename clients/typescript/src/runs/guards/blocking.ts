/** Restores the arguments of an earlier call whose unknown outcome blocks a later one. */

import type { BlockingCall, TypedArgument } from "../../contract.js";
import { digest, isSame } from "../common/digest.js";
import type { RunInfo } from "../common/run-info.js";
import { at, type Path, put } from "./arguments.js";
import type { Guard } from "./guard.js";
import { keyHash, keyOf } from "./keys.js";

/** Returns the arguments whose type would be lost in JSON. */
export function typesOf(value: unknown, path: Path = []): TypedArgument[] {
  if (typeof value !== "object" || value === null) {
    return typeof value === "bigint" ? [{ path: [...path], type: "bigint" }] : [];
  }
  const members: [string | number, unknown][] = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return members.flatMap(([name, member]) => typesOf(member, [...path, name]));
}

/** Returns the values that the call's guard received, or undefined if they are not exact or that guard had another key. */
export function restored(blocking: BlockingCall, guard: Guard, tool: string, run: RunInfo): unknown {
  try {
    const args = blocking.types
      .map(({ path }) => path as Path)
      .reduce<unknown>((all, path) => put(all, path, BigInt(at(all, path) as number)), blocking.input);
    if (digest(args) !== blocking.digest || !isSame(typesOf(args), blocking.types)) {
      return undefined;
    }
    const key = keyOf(guard, tool, args, run);
    return (key && keyHash(tool, key)) === blocking.key_sha256 ? args : undefined;
  } catch {
    // A value has another language's type, or the guard takes other arguments.
    return undefined;
  }
}
