/** Operations and conditions that make up a transaction. `namespace` defaults to the client's namespace. */

import { encode } from "./json.js";
import type { PatchStep } from "./values.js";
import type { Ask, TransactionOperation, Condition as WireCondition } from "./wire.js";

/** A write in a transaction. */
export type Operation = Ask<TransactionOperation>;

/** A precondition. If it is false at commit time, the whole transaction is rejected. */
export type Condition = Ask<WireCondition>;

/** Overrides the client's namespace for one key. */
export interface Place {
  namespace?: string | undefined;
}

/** Options for storing a value. */
export interface Keeping extends Place {
  /** The value's time to live in milliseconds. Default: no expiry. */
  ttlMs?: number | undefined;
}

/** Writes a value. */
export function put(agent: string, key: string, value: unknown, o: Keeping = {}): Operation {
  return { ...kept(agent, key, o), json: encode(value, `the value of '${key}'`) };
}

/**
 * Writes a value if the key has none.
 *
 * Otherwise this operation is skipped and reports version 0; the rest of the transaction still applies.
 */
export function putIfAbsent(agent: string, key: string, value: unknown, o: Keeping = {}): Operation {
  return { ...kept(agent, key, o), putIfAbsent: { json: encode(value, `the value of '${key}'`) } };
}

/** Sets the current value to expire in `ttlMs`. Without `ttlMs`, removes its expiry. */
export function touch(agent: string, key: string, o: Keeping = {}): Operation {
  return { ...kept(agent, key, o), touch: {} };
}

/** Deletes a key. This creates a version even if the key has no value. */
export function remove(agent: string, key: string, { namespace }: Place = {}): Operation {
  return { namespace, agentId: agent, key, delete: {} };
}

/** Deletes the agent's keys that start with `prefix`, up to 10,000. `Commit.deleted` lists them. */
export function removeAll(agent: string, prefix = "", { namespace }: Place = {}): Operation {
  return { namespace, agentId: agent, key: prefix, deletePrefix: {} };
}

/**
 * Appends an item to the key's list. The item is stored under `itemKey(key, number)`.
 *
 * Items are numbered consecutively from 1. `Commit.versions` reports the number as this operation's version.
 */
export function append(agent: string, key: string, value: unknown, o: Keeping = {}): Operation {
  return { ...kept(agent, key, o), append: encode(value, `the value of '${key}'`) };
}

/** Atomically increments a number, using exact arithmetic. If `amount` is an object, increments each field. */
export function add(agent: string, key: string, amount: unknown, { namespace }: Place = {}): Operation {
  return { namespace, agentId: agent, key, add: encode(amount, `the value of '${key}'`) };
}

/** Applies a JSON Merge Patch (RFC 7396). A missing value is treated as an empty object. */
export function mergePatch(agent: string, key: string, patch: unknown, { namespace }: Place = {}): Operation {
  return { namespace, agentId: agent, key, mergePatch: encode(patch, `the patch of '${key}'`) };
}

/** Applies a JSON Patch (RFC 6902). If any step fails, including a `test`, the transaction is rejected. */
export function jsonPatch(agent: string, key: string, steps: readonly PatchStep[], { namespace }: Place = {}): Operation {
  return { namespace, agentId: agent, key, jsonPatch: encode(steps, `the patch of '${key}'`) };
}

/** Requires the key's latest version, counting deletes, to equal `version`. 0 means never written. */
export function versionIs(agent: string, key: string, version: number, { namespace }: Place = {}): Condition {
  return { namespace, agentId: agent, key, versionEquals: version };
}

/** Requires the key to have a value. */
export function exists(agent: string, key: string, { namespace }: Place = {}): Condition {
  return { namespace, agentId: agent, key, exists: true };
}

/** Requires the key to have no value. */
export function isAbsent(agent: string, key: string, { namespace }: Place = {}): Condition {
  return { namespace, agentId: agent, key, exists: false };
}

/**
 * Requires that the key was not written after commit `since`. An empty `key` covers all of the agent's keys, even new
 * ones.
 */
export function unchanged(agent: string, key: string, since: number, { namespace }: Place = {}): Condition {
  const about = { namespace, agentId: agent, key };
  return key === "" ? { ...about, agentUnchangedSince: since } : { ...about, unchangedSince: since };
}

/** Returns the key under which a list item is stored. */
export function itemKey(key: string, number: number): string {
  return `${key}/${String(number).padStart(19, "0")}`;
}

function kept(agent: string, key: string, { namespace, ttlMs }: Keeping): Operation {
  if (ttlMs !== undefined && !(ttlMs >= 1)) {
    throw new TypeError(`ttlMs is ${ttlMs}; it must be 1 or more`);
  }
  return { namespace, agentId: agent, key, ttlMs: ttlMs === undefined ? undefined : Math.floor(ttlMs) };
}
