/** Converts arguments to request messages. */

import { type Condition, exists, type Operation, versionIs } from "./changes.js";
import { LEASE_HELD, LEASE_TOKEN, LEASES } from "./contract.js";
import { encode } from "./json.js";
import type { Lease, Read } from "./values.js";
import type * as wire from "./wire.js";
import type { Ask } from "./wire.js";

/** A point in history: just after a commit, or the latest commit at or before a time. */
export type Moment = number | Date;

/**
 * Read consistency. "linearizable" sees every acknowledged commit, a number sees at least that commit, and "local"
 * reads whatever the node has applied.
 */
export type Fresh = "linearizable" | "local" | number;

/** A filter on a top-level field of a value, such as `["stars", ">=", 4]`. A missing field matches only "!=". */
export type FieldCondition = readonly [field: string, comparison: "==" | "!=" | "<" | "<=" | ">" | ">=", value: unknown];

/** The order, limit and filters of a listing. */
export interface Listing {
  /** Ascending by key (the default), descending by key, or most recently written first. */
  order?: "firstKey" | "lastKey" | "newest" | undefined;
  /** The maximum number of entries. */
  limit?: number | undefined;
  /** Only objects that match all of these conditions. */
  where?: readonly FieldCondition[] | undefined;
}

const ORDERS: Readonly<Record<string, wire.ListOrder>> = {
  firstKey: "LIST_ORDER_FIRST_KEY",
  lastKey: "LIST_ORDER_LAST_KEY",
  newest: "LIST_ORDER_NEWEST",
};
const COMPARISONS: Readonly<Record<string, wire.Comparison>> = {
  "==": "COMPARISON_EQUAL",
  "!=": "COMPARISON_NOT_EQUAL",
  "<": "COMPARISON_LESS",
  "<=": "COMPARISON_LESS_OR_EQUAL",
  ">": "COMPARISON_GREATER",
  ">=": "COMPARISON_GREATER_OR_EQUAL",
};

/** Builds the read options of a request. */
export function reading(at?: Moment, fresh: Fresh = "linearizable"): Ask<wire.ReadOptions> {
  const how = { ...point(at), parts: true };
  switch (fresh) {
    case "linearizable":
      return how;
    case "local":
      return { ...how, consistency: "CONSISTENCY_LOCAL" };
    default:
      return { ...how, consistency: "CONSISTENCY_AT_LEAST", atLeastCommitTs: fresh };
  }
}

/** Returns a `commitTs` or a `wallTimeMs` field, or no field for the current state. */
export function point(at?: Moment): Ask<wire.Point> {
  if (at instanceof Date) {
    return { wallTimeMs: at.getTime() };
  }
  return at === undefined ? {} : { commitTs: at };
}

/** Builds the list options of a request; undefined for an unfiltered listing in key order. */
export function listing({ order = "firstKey", limit, where = [] }: Listing): Ask<wire.ListOptions> | undefined {
  if (order === "firstKey" && limit === undefined && where.length === 0) {
    return undefined;
  }
  const conditions = where.map(([field, comparison, value]) => ({
    field,
    comparison: known(COMPARISONS, comparison, "comparison"),
    json: encode(value, `the value that ${field} is compared with`),
  }));
  return { order: known(ORDERS, order, "order"), limit, where: conditions };
}

/** Looks up the enum value for an option. Untyped callers may pass an invalid one. */
function known<T>(words: Readonly<Record<string, T>>, word: string, what: string): T {
  const found = words[word];
  if (found === undefined) {
    throw new TypeError(`'${word}' is not a valid ${what}; use ${Object.keys(words).join(", ")}`);
  }
  return found;
}

/** The preconditions and metadata of a commit. */
export interface Terms {
  require?: readonly Condition[] | undefined;
  fence?: Lease | undefined;
  reads?: readonly Read[] | undefined;
  actor: string;
  traceId?: string | undefined;
  labels?: Readonly<Record<string, string>> | undefined;
}

/** Builds the transaction of a commit. */
export function transaction(namespace: string, operations: readonly Operation[], terms: Terms): Ask<wire.Transaction> {
  return {
    operations: operations.map((one) => ({ ...one, namespace: one.namespace ?? namespace })),
    conditions: [...(terms.require ?? []), ...held(terms.fence)].map((one) => ({
      ...one,
      namespace: one.namespace ?? namespace,
    })),
    readSet: terms.reads?.map(({ agent, key, version, ...where }) => ({
      namespace: where.namespace ?? namespace,
      agentId: agent,
      key,
      version,
    })),
    origin: { actor: terms.actor, traceId: terms.traceId, labels: labels(terms.labels) },
  };
}

/** Returns the conditions that a lease is still held: two per resource. */
function held(lease: Lease | undefined): Condition[] {
  return Object.entries(lease?.tokens ?? {}).flatMap(([resource, token]) => [
    versionIs(LEASES, LEASE_TOKEN + resource, token),
    exists(LEASES, LEASE_HELD + resource),
  ]);
}

/** Converts labels to the API's list of name-value pairs. */
export function labels(of: Readonly<Record<string, string>> = {}): wire.Label[] {
  return Object.entries(of).map(([name, value]) => ({ name, value }));
}
