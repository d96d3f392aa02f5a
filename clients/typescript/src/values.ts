/** What calls answer: plain values that do not change. */

import type { Refused } from "./errors.js";
import type { Json } from "./json.js";

/** What a key holds, or held. */
export interface Entry<T = Json> {
  readonly key: string;
  /** undefined when the key holds nothing. */
  readonly value: T | undefined;
  readonly exists: boolean;
  /** Counted from 1 over writes and deletes of the key; 0 = never written, or staged and not yet committed. */
  readonly version: number;
  /** The commit that made this version. */
  readonly commitTs: number;
  /** When that was. */
  readonly time: Date;
  /** The commit as of which this was read: nothing later was seen, everything earlier was. */
  readonly readTs: number;
}

/** A key that `removeAll` has deleted, and the version that this made. */
export interface Deleted {
  readonly namespace: string;
  readonly agent: string;
  readonly key: string;
  readonly version: number;
}

/** The answer to a transaction that was applied. */
export interface Commit {
  readonly id: string;
  /** Its place in the order of all commits: the first one of a cluster is 1, the next one 2. */
  readonly commitTs: number;
  readonly time: Date;
  /** The version that each operation made, in their order. */
  readonly versions: readonly number[];
  /** Whether this id had been committed before; if so, this is the original answer. */
  readonly replayed: boolean;
  /** What each `removeAll` has deleted. */
  readonly deleted: readonly Deleted[];
}

/** A version of a key that a transaction had read when it decided; version 0 = the key had never been written. */
export interface Read {
  readonly namespace?: string | undefined;
  readonly agent: string;
  readonly key: string;
  readonly version: number;
}

/** Who and what a transaction comes from. */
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
  /** It was superseded, and retention has erased its value. */
  readonly erased: boolean;
  /** When the key loses the value unless it is written again. */
  readonly expires: Date | undefined;
}

/** A committed transaction as a replay or a watch shows it: the operations that were asked for. */
export interface Event extends Origin {
  readonly id: string;
  readonly commitTs: number;
  readonly time: Date;
  readonly operations: readonly Change[];
  readonly reads: readonly Read[];
}

/** A version of a key, and the transaction that made it. */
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

/** A key that differs between two moments. */
export interface KeyDiff {
  readonly key: string;
  /** 0 = the key held nothing. */
  readonly versionBefore: number;
  readonly versionAfter: number;
  /** What makes the later value of the earlier one; undefined = the key was deleted. */
  readonly patch: readonly PatchStep[] | undefined;
}

/** The answer to a revert: a new commit, and the keys that it put or deleted. */
export interface Revert {
  readonly id: string;
  readonly commitTs: number;
  readonly time: Date;
  readonly keys: readonly string[];
  readonly replayed: boolean;
}

/** Something that a transaction had read, as it was then. */
export interface ExplainedRead extends Read {
  readonly value: Json | undefined;
  readonly exists: boolean;
  /** The transaction that had written it. */
  readonly id: string;
  readonly commitTs: number;
  /** Retention has erased that version. */
  readonly erased: boolean;
}

/** A later transaction that had read what the explained one wrote. */
export interface LaterRead extends Read {
  readonly id: string;
  readonly commitTs: number;
}

/** Why a transaction was what it was: what it wrote, what it had read, and who read it later. */
export interface Explanation {
  readonly event: Event;
  readonly reads: readonly ExplainedRead[];
  readonly later: readonly LaterRead[];
}

/** The commits in one of some spans of time. */
export interface ActivitySpan {
  /** Which of the spans, counted from 0. */
  readonly index: number;
  readonly commits: number;
  /** There are too many to be counted, and about so many. */
  readonly isEstimate: boolean;
  readonly firstCommitTs: number;
  readonly firstTime: Date;
  readonly lastCommitTs: number;
  readonly lastTime: Date;
}

/** When an agent, or a namespace, committed how much. */
export interface Activity {
  /** Those with commits, the oldest first. */
  readonly spans: readonly ActivitySpan[];
  /** Where the time begins that was divided into spans. */
  readonly start: Date;
  readonly end: Date;
  /** The oldest commit as of which the namespace can be read; 0 = all of them. */
  readonly floor: number;
  /** The latest commit that was looked at. */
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
  /** Where clients that speak gRPC reach it. */
  readonly address: string;
  /** Log entries that it has not acknowledged; undefined unless the leader was asked. */
  readonly lag: number | undefined;
}

/** The cluster as one node sees it. */
export interface ClusterStatus {
  readonly id: string;
  /** The node that answered. */
  readonly node: string;
  readonly role: string;
  /** Empty = none is known. */
  readonly leader: string;
  readonly term: number;
  /** The last commit that the node has applied. */
  readonly applied: number;
  readonly version: string;
  readonly members: readonly Member[];
}

/** Resources that a holder has for a time, each with a fencing token that is larger than all before it. */
export interface Lease {
  readonly holder: string;
  readonly tokens: Readonly<Record<string, number>>;
}
