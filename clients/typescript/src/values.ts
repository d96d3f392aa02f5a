/** Immutable result types of the client. */

import type { Refused } from "./errors.js";
import type { Json } from "./json.js";

/** A current or historical value of a key, with its version. */
export interface Entry<T = Json> {
  readonly key: string;
  /** The value; undefined if the key has none. */
  readonly value: T | undefined;
  readonly exists: boolean;
  /** Starts at 1 and increases with each write or delete. 0 if never written, or staged but not yet committed. */
  readonly version: number;
  /** The sequence number of the commit that created this version. */
  readonly commitTs: number;
  /** The commit time. */
  readonly time: Date;
  /** The snapshot that was read: it includes every commit up to this one and none after it. */
  readonly readTs: number;
}

/** A key deleted by `removeAll`, with the version that the delete created. */
export interface Deleted {
  readonly namespace: string;
  readonly agent: string;
  readonly key: string;
  readonly version: number;
}

/** The result of a committed transaction. */
export interface Commit {
  readonly id: string;
  /** The commit's sequence number in the cluster, starting at 1. It is not a time. */
  readonly commitTs: number;
  readonly time: Date;
  /** The version created by each operation, in order. */
  readonly versions: readonly number[];
  /** True if this id was already committed. The other fields then describe the original commit. */
  readonly replayed: boolean;
  /** The keys deleted by `removeAll` operations. */
  readonly deleted: readonly Deleted[];
}

/** A key version in a transaction's read set. Version 0 means that the key had never been written. */
export interface Read {
  readonly namespace?: string | undefined;
  readonly agent: string;
  readonly key: string;
  readonly version: number;
}

/** The source of a transaction, recorded with its event. */
export interface Origin {
  readonly actor: string;
  readonly traceId: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** One write or delete of a committed transaction. */
export interface Change {
  readonly namespace: string;
  readonly agent: string;
  readonly key: string;
  readonly value: Json | undefined;
  readonly version: number;
  readonly deleted: boolean;
  /** A delete caused by the expiry of the value's time to live. */
  readonly expired: boolean;
  /** True if the version was superseded and retention has erased its value. */
  readonly erased: boolean;
  /** When the value expires, unless the key is written again. */
  readonly expires: Date | undefined;
}

/** A committed transaction from a replay or a watch. Contains only the operations that match the request. */
export interface Event extends Origin {
  readonly id: string;
  readonly commitTs: number;
  readonly time: Date;
  readonly operations: readonly Change[];
  readonly reads: readonly Read[];
}

/** A version of a key, with metadata of the transaction that created it. */
export interface KeyVersion extends Origin {
  readonly version: number;
  readonly value: Json | undefined;
  readonly exists: boolean;
  readonly commitTs: number;
  readonly time: Date;
  readonly id: string;
}

/** A step of a JSON Patch (RFC 6902). */
export interface PatchStep {
  readonly op: "add" | "remove" | "replace" | "move" | "copy" | "test";
  readonly path: string;
  readonly from?: string | undefined;
  readonly value?: unknown;
}

/** A key that differs between the two sides of a diff. */
export interface KeyDiff {
  readonly key: string;
  /** 0 if the key had no value. */
  readonly versionBefore: number;
  readonly versionAfter: number;
  /** The patch from the earlier value to the later one; undefined if the key was deleted. */
  readonly patch: readonly PatchStep[] | undefined;
}

/** The result of a revert: the new commit and the keys that it wrote or deleted. */
export interface Revert {
  readonly id: string;
  readonly commitTs: number;
  readonly time: Date;
  readonly keys: readonly string[];
  readonly replayed: boolean;
}

/** A key that a transaction read, with the value that it saw. */
export interface ExplainedRead extends Read {
  readonly value: Json | undefined;
  readonly exists: boolean;
  /** The id of the transaction that wrote this version. */
  readonly id: string;
  readonly commitTs: number;
  /** Retention has erased that version. */
  readonly erased: boolean;
}

/** A later transaction that read a version written by the explained transaction. */
export interface LaterRead extends Read {
  readonly id: string;
  readonly commitTs: number;
  /** The transaction's labels; absent if it has none. `session` names the session in which it recorded events. */
  readonly labels?: Readonly<Record<string, string>>;
}

/** The provenance of a transaction: its writes, its reads, and the later readers of its writes. */
export interface Explanation {
  readonly event: Event;
  readonly reads: readonly ExplainedRead[];
  readonly later: readonly LaterRead[];
}

/** The commit count of one time bucket. */
export interface ActivitySpan {
  /** The zero-based index of the bucket. */
  readonly index: number;
  readonly commits: number;
  /** True if there were too many commits to count exactly, so that `commits` is an estimate. */
  readonly isEstimate: boolean;
  readonly firstCommitTs: number;
  readonly firstTime: Date;
  readonly lastCommitTs: number;
  readonly lastTime: Date;
}

/** A histogram of the commits of an agent or a namespace over time. */
export interface Activity {
  /** The non-empty buckets, oldest first. */
  readonly spans: readonly ActivitySpan[];
  /** The start of the time range. */
  readonly start: Date;
  readonly end: Date;
  /** The oldest commit at which the namespace can be read; 0 if all history is available. */
  readonly floor: number;
  /** The latest commit that the query covered. */
  readonly readTs: number;
}

/** The outcome of a transaction id. */
export type Fate =
  | { readonly id: string; readonly status: "unknown" | "staged" | "aborted" }
  | { readonly id: string; readonly status: "committed"; readonly commit: Commit }
  | { readonly id: string; readonly status: "refused"; readonly refusal: Refused };

/** A member of the cluster. */
export interface Member {
  readonly id: string;
  readonly role: string;
  /** The address of its gRPC API. */
  readonly address: string;
  /** The number of log entries that the member has not acknowledged; undefined unless the leader served the request. */
  readonly lag: number | undefined;
}

/** The cluster as one node sees it. */
export interface ClusterStatus {
  readonly id: string;
  /** The id of the node that responded. */
  readonly node: string;
  readonly role: string;
  /** The id of the leader; empty if unknown. */
  readonly leader: string;
  readonly term: number;
  /** The last commit that the node has applied. */
  readonly applied: number;
  readonly version: string;
  readonly members: readonly Member[];
}

/** A time-limited lock on resources. `tokens` has a monotonically increasing fencing token for each resource. */
export interface Lease {
  readonly holder: string;
  readonly tokens: Readonly<Record<string, number>>;
}

/** Metadata of an access token. The secret is available only to the caller that created it. */
export interface Token {
  readonly name: string;
  /** Each is ROLE:NAMESPACE, such as "writer:shop" or "admin:*". */
  readonly grants: readonly string[];
  /** The name of the token that created this one. */
  readonly createdBy: string;
  readonly created: Date;
  /** When the token expires; undefined if it never does. */
  readonly expires: Date | undefined;
}
