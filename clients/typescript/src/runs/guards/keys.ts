/** Business keys. */

import { createHash } from "node:crypto";
import { digest } from "../common/digest.js";
import type { RunInfo } from "../common/run-info.js";
import { isObject } from "../common/values.js";
import { type Guard, GuardError } from "./guard.js";

/** Ends the id of a run that answers a chat message again, after an edit or a regeneration. */
export const REVISION = /~v(\d+)$/;

/**
 * A key with which a function runs once per run for the same arguments. It cannot be used outside a run. The revisions of a
 * chat message, such as `ID` and `ID~v2`, count as one run.
 */
export function oncePerRun(args: unknown, run: RunInfo): string {
  return digest([run.sessionId, run.id.replace(REVISION, ""), args]);
}

/** Returns the hash by which the server finds a business key under any mask. */
export function keyHash(tool: string, key: string): string {
  return createHash("sha256").update(`${tool}/${key}`).digest("hex");
}

/** Applies a guard's key function. */
export function keyOf({ key }: Guard, tool: string, args: unknown, run: RunInfo): string | undefined {
  if (key === undefined) {
    return undefined;
  }
  // A function with an optional second parameter must not receive the run in its place.
  const value: unknown = key.length > 1 ? key(args, run) : key(args);
  if (value instanceof Promise) {
    value.catch(() => undefined);
    throw new GuardError(
      `the key of ${tool} is a promise; await the lookup before the call, and pass its result as an argument`,
    );
  }
  if (!((typeof value === "string" && value !== "") || typeof value === "bigint" || Number.isSafeInteger(value))) {
    const kind = isObject(value) ? ` (a ${value.constructor?.name})` : "";
    throw new GuardError(`the key of ${tool} is '${String(value)}'${kind}; it must be a non-empty string or an integer`);
  }
  return String(value);
}
