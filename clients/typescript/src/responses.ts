/** Converts response messages to the client's result types. */

import type { Json } from "./json.js";
import type * as values from "./values.js";
import { ofError, refusal } from "./verdict.js";
import type * as wire from "./wire.js";

/** Converts epoch milliseconds to a `Date`. */
export function time(millis: wire.Long): Date {
  return new Date(Number(millis));
}

/** Converts the response to a read of one key. */
export function entry<T>(key: string, response: wire.GetStateResponse | wire.StateEntry, readTs: wire.Long): values.Entry<T> {
  const isThere = "exists" in response ? response.exists : true;
  return {
    key,
    value: isThere ? (response.json as T) : undefined,
    exists: isThere,
    version: Number(response.version),
    commitTs: Number(response.commitTs),
    time: time(response.wallTimeMs),
    readTs: Number(readTs),
  };
}

/** Converts the response to a commit. */
export function commit(id: string, response: wire.CommitResponse): values.Commit {
  return {
    id,
    commitTs: Number(response.commitTs),
    time: time(response.wallTimeMs),
    versions: response.versions.map(Number),
    replayed: response.replayed,
    // Nodes of the first release omit this field.
    deleted: (response.deleted ?? []).map((one) => ({
      namespace: one.namespace,
      agent: one.agentId,
      key: one.key,
      version: Number(one.version),
    })),
  };
}

/** Converts the outcome of a transaction id. */
export function fate(id: string, response: wire.ResolveTransactionResponse): values.Fate {
  switch (response.status) {
    case "TRANSACTION_STATUS_COMMITTED":
      return { id, status: "committed", commit: commit(id, { ...response, replayed: true }) };
    case "TRANSACTION_STATUS_REFUSED":
      return { id, status: "refused", refusal: refusal(ofError(response.refusal ?? {})) };
    case "TRANSACTION_STATUS_ABORTED":
      return { id, status: "aborted" };
    case "TRANSACTION_STATUS_STAGED":
      return { id, status: "staged" };
    default:
      return { id, status: "unknown" };
  }
}

function origin(of: wire.Origin | undefined): values.Origin {
  const labels = Object.fromEntries((of?.labels ?? []).map(({ name, value }) => [name, value]));
  return { actor: of?.actor ?? "", traceId: of?.traceId ?? "", labels };
}

function read(of: wire.ReadRecord | wire.VersionRef): Required<values.Read> {
  return { namespace: of.namespace, agent: of.agentId, key: of.key, version: Number(of.version) };
}

/** Converts a committed transaction. */
export function event(of: wire.ReplayEvent): values.Event {
  return {
    id: of.txnId,
    commitTs: Number(of.commitTs),
    time: time(of.wallTimeMs),
    operations: of.operations.map((one) => ({
      namespace: one.namespace || of.namespace,
      agent: one.agentId || of.agentId,
      key: one.key,
      value: one.json as Json | undefined,
      version: Number(one.version),
      deleted: one.json === undefined && !one.erased,
      expired: one.expired,
      erased: one.erased,
      expires: Number(one.expiresMs) === 0 ? undefined : time(one.expiresMs),
    })),
    reads: of.readSet.map(read),
    ...origin(of.origin),
  };
}

/** Converts a version of a key. */
export function keyVersion(of: wire.KeyVersion): values.KeyVersion {
  return {
    version: Number(of.version),
    value: of.json as Json | undefined,
    exists: of.exists,
    commitTs: Number(of.commitTs),
    time: time(of.wallTimeMs),
    id: of.txnId,
    ...origin(of.origin),
  };
}

/** Converts one key of a diff. */
export function keyDiff(of: wire.KeyDiff): values.KeyDiff {
  return {
    key: of.key,
    versionBefore: Number(of.versionBefore),
    versionAfter: Number(of.versionAfter),
    patch: of.deleted ? undefined : (of.jsonPatch as readonly values.PatchStep[]),
  };
}

/** Converts the response to a revert. */
export function revert(id: string, of: wire.RevertResponse): values.Revert {
  return {
    id,
    commitTs: Number(of.commitTs),
    time: time(of.wallTimeMs),
    keys: of.changedKeys,
    replayed: of.replayed,
  };
}

/** Converts one read of an explained transaction. */
export function explained(of: wire.ExplainedRead): values.ExplainedRead {
  return {
    ...read(of.ref as wire.VersionRef),
    value: of.json as Json | undefined,
    exists: of.exists,
    id: of.txnId,
    commitTs: Number(of.commitTs),
    erased: of.erased,
  };
}

/** Converts a later reader of a transaction's write. */
export function later(of: wire.DownstreamRead): values.LaterRead {
  // Servers before 0.2 send no labels.
  const labels = of.labels?.length ? { labels: Object.fromEntries(of.labels.map(({ name, value }) => [name, value])) } : {};
  return { ...read(of.ref as wire.VersionRef), id: of.txnId, commitTs: Number(of.commitTs), ...labels };
}

/** Converts a histogram of commits over time. */
export function activity(of: wire.GetActivityResponse): values.Activity {
  return {
    spans: of.spans.map((one) => ({
      index: one.index,
      commits: Number(one.commits),
      isEstimate: one.isEstimate,
      firstCommitTs: Number(one.firstCommitTs),
      firstTime: time(one.firstTimeMs),
      lastCommitTs: Number(one.lastCommitTs),
      lastTime: time(one.lastTimeMs),
    })),
    start: time(of.startTimeMs),
    end: time(of.endTimeMs),
    floor: Number(of.floorTs),
    readTs: Number(of.readTs),
  };
}

const role = (of: wire.MemberRole | wire.AccessRole): string => String(of).replace(/.*_/, "").toLowerCase();

/** Converts one node's view of the cluster. */
export function cluster(of: wire.GetClusterStatusResponse): values.ClusterStatus {
  return {
    id: of.clusterId,
    node: of.nodeId,
    role: role(of.role),
    leader: of.leaderId,
    term: Number(of.term),
    applied: Number(of.appliedCommitTs),
    version: of.version,
    members: of.members.map((one) => ({
      id: one.nodeId,
      role: role(one.role),
      address: one.apiAddress,
      lag: one.lagEntries === undefined ? undefined : Number(one.lagEntries),
    })),
  };
}

function grant(of: wire.AccessGrant): string {
  // Nodes of earlier releases send no tools.
  const tools = of.tools?.length ? `(${of.tools.join(",")})` : "";
  return `${role(of.role)}${tools}:${of.namespace}`;
}

/** Converts the metadata of an access token. */
export function token(of: wire.TokenInfo): values.Token {
  return {
    name: of.name,
    grants: of.grants.map(grant),
    createdBy: of.createdBy,
    created: time(of.createdTimeMs),
    expires: Number(of.expiresTimeMs) === 0 ? undefined : time(of.expiresTimeMs),
  };
}
