/** The admin API. It is a separate module so that programs that do not need it do not load it. */

import { type CallOptions, Calls } from "./calls.js";
import { StatehouseError } from "./errors.js";
import { newId } from "./ids.js";
import { readOptions, type StatehouseOptions } from "./options.js";
import * as responses from "./responses.js";
import type { Token } from "./values.js";
import type { AccessGrant, AccessRole, Ask } from "./wire.js";

export type { Token };

/** The limits of a namespace. 0 means unlimited. */
export interface QuotaLimits {
  readonly bytesMax: number;
  readonly agentsMax: number;
  readonly operationsPerSecondMax: number;
}

/** The quota and usage of a namespace. */
export interface Quota extends QuotaLimits {
  readonly bytes: number;
  readonly agents: number;
  /**
   * Whether usage has been fully counted. Until then `bytes` and `agents` are partial and the quota is not enforced.
   */
  readonly isCounted: boolean;
}

/** The history retention policy of a namespace. A rule set to 0 is disabled. */
export interface RetentionRules {
  readonly maxAgeMs: number;
  readonly maxCommits: number;
  readonly keepVersions: number;
  /** The time without a write after which sessions and adapter threads are deleted. Absent if they are kept. */
  readonly idleMs?: number;
}

/** The retention policy of a namespace and the oldest commit that it has kept. */
export interface Retention extends RetentionRules {
  /** The oldest commit at which the namespace can be read; 0 if all history is available. */
  readonly floor: number;
}

/** Any subset of the fields of `T`, plus the common call options. */
type Some<T> = { readonly [Field in keyof T]?: T[Field] | undefined } & CallOptions;

const SECRET_BYTES = 32;
const GRANT = /^(reader|writer|approver|operator|admin)(?:\(([^()]*)\))?:(.+)$/;

/** Manages members, access tokens, quotas and retention. */
export class Admin {
  private readonly calls: Calls;

  /** Accepts the same options as `Statehouse`. */
  constructor(options: StatehouseOptions = {}) {
    this.calls = new Calls(readOptions(options));
  }

  /** Transfers leadership to the member `to`, waits for the transfer, and returns the leader's id. */
  async transferLeadership(to: string, o: CallOptions = {}): Promise<string> {
    return (await this.calls.send("ClusterService/TransferLeadership", { nodeId: to }, o, this.patient)).leaderId;
  }

  /**
   * Adds a node that was started with `--join`. `raftAddress` is for other members, and `address` for gRPC clients.
   *
   * Resolves once the node has caught up and become a voter. If the call times out, repeat it; the change continues in
   * the background.
   */
  async addMember(id: string, raftAddress: string, address: string, o: CallOptions = {}): Promise<void> {
    const add = { nodeId: id, raftAddress, apiAddress: address };
    await this.calls.send("ClusterService/ChangeMembers", { add }, o, this.patient);
  }

  /** Replaces a lost member with a node that is waiting to join. Omitted fields keep the old member's values. */
  async replaceMember(id: string, o: Some<{ successor: string; raftAddress: string; address: string }> = {}): Promise<void> {
    const successor = { nodeId: o.successor, raftAddress: o.raftAddress, apiAddress: o.address };
    await this.calls.send("ClusterService/ChangeMembers", { replace: { nodeId: id, successor } }, o, this.patient);
  }

  /** Removes a member from the cluster. Its process exits. */
  async removeMember(id: string, o: CallOptions = {}): Promise<void> {
    await this.calls.send("ClusterService/ChangeMembers", { remove: { nodeId: id } }, o, this.patient);
  }

  /**
   * Resets log time to the members' clocks, and returns how many milliseconds ahead of them it was. Log time is the
   * cluster's replicated clock, which timestamps commits and expires keys.
   */
  async resetLogTime(o: CallOptions = {}): Promise<number> {
    return Number((await this.calls.send("ClusterService/ResetLogTime", {}, o, this.patient)).aheadMs);
  }

  /** Extra time for cluster changes, which are slow. They are idempotent, so they need no transaction id. */
  private get patient(): { serverWaitMs: number } {
    return { serverWaitMs: this.calls.options.timeoutMs };
  }

  /**
   * Creates and returns an access token with grants such as "writer:shop", "approver(refund):shop" or "admin:*".
   *
   * If `lifeMs` is set, the token expires after that time. The secret is generated locally and only its hash is sent,
   * so it cannot be retrieved later.
   */
  async createToken(name: string, grants: readonly string[], o: Some<{ lifeMs: number }> = {}): Promise<string> {
    const granted = grants.map(grant);
    if (crypto.subtle === undefined) {
      throw new StatehouseError(
        "browsers provide hashing only to pages served from https:// or localhost; use statehousectl token create",
      );
    }
    const secret = hex(crypto.getRandomValues(new Uint8Array(SECRET_BYTES)));
    const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(secret));
    const id = newId();
    const request = {
      name,
      secretSha256: hex(new Uint8Array(hash)),
      grants: granted,
      txnId: id,
      expiresTimeMs: o.lifeMs === undefined ? 0 : (await this.clusterMillis(o)) + Math.ceil(o.lifeMs),
    };
    await this.calls.send("AccessService/CreateToken", request, o, { id });
    return `sh1.${name}.${secret}`;
  }

  /** Returns the cluster's time, by which tokens expire, or the local time if the node is too old to report it. */
  private async clusterMillis(o: CallOptions): Promise<number> {
    return Number((await this.calls.send("AccessService/ListTokens", {}, o)).logTimeMs) || Date.now();
  }

  /** Revokes a token. */
  async revokeToken(name: string, o: CallOptions = {}): Promise<void> {
    const id = newId();
    await this.calls.send("AccessService/RevokeToken", { name, txnId: id }, o, { id });
  }

  /** Lists the tokens that the caller may revoke, sorted by name. */
  async tokens(o: CallOptions = {}): Promise<Token[]> {
    return (await this.calls.send("AccessService/ListTokens", {}, o)).tokens.map(responses.token);
  }

  /** Returns the quota and usage of a namespace. */
  async quota(namespace: string, o: CallOptions = {}): Promise<Quota> {
    const { quota, bytes, agents, isCounted } = await this.calls.send("QuotaService/GetQuota", { namespace }, o);
    return {
      bytesMax: Number(quota?.bytesMax ?? 0),
      agentsMax: Number(quota?.agentsMax ?? 0),
      operationsPerSecondMax: Number(quota?.operationsPerSecondMax ?? 0),
      bytes: Number(bytes),
      agents: Number(agents),
      isCounted,
    };
  }

  /** Sets the quota of a namespace. Omitted limits are unlimited. Existing data over the quota is kept. */
  async setQuota(namespace: string, o: Some<QuotaLimits> = {}): Promise<void> {
    const id = newId();
    const quota = { bytesMax: o.bytesMax, agentsMax: o.agentsMax, operationsPerSecondMax: o.operationsPerSecondMax };
    await this.calls.send("QuotaService/SetQuota", { namespace, quota, txnId: id }, o, { id });
  }

  /** Returns the retention policy of a namespace. */
  async retention(namespace: string, o: CallOptions = {}): Promise<Retention> {
    const { policy, floorTs } = await this.calls.send("HistoryService/GetRetention", { namespace }, o);
    return {
      maxAgeMs: Number(policy?.maxAgeMs ?? 0),
      maxCommits: Number(policy?.maxCommits ?? 0),
      keepVersions: Number(policy?.keepVersions ?? 0),
      ...(Number(policy?.idleMs) > 0 && { idleMs: Number(policy?.idleMs) }),
      floor: Number(floorTs),
    };
  }

  /** Sets the retention policy. With no rules, all history is kept. Erased history cannot be restored. */
  async setRetention(namespace: string, o: Some<RetentionRules> = {}): Promise<void> {
    const id = newId();
    const policy = {
      maxAgeMs: o.maxAgeMs && Math.ceil(o.maxAgeMs),
      maxCommits: o.maxCommits,
      keepVersions: o.keepVersions,
      idleMs: o.idleMs && Math.ceil(o.idleMs),
    };
    await this.calls.send("HistoryService/SetRetention", { namespace, policy, txnId: id }, o, { id });
  }
}

/** Parses a grant of the form ROLE:NAMESPACE or approver(TOOL,TOOL):NAMESPACE. */
function grant(text: string): Ask<AccessGrant> {
  const [, role, listed, namespace] = GRANT.exec(text) ?? [];
  if (role === undefined) {
    const known = "roles are reader, writer, approver, operator, admin, and * means all namespaces";
    throw new TypeError(`'${text}' is not ROLE:NAMESPACE; ${known}`);
  }
  const tools = listed?.split(",").map((tool) => tool.trim());
  if (tools !== undefined && (role !== "approver" || tools.includes(""))) {
    throw new TypeError(`'${text}' has an invalid list of tools; write approver(TOOL,TOOL):NAMESPACE`);
  }
  return { role: `ACCESS_ROLE_${role.toUpperCase()}` as AccessRole, namespace, ...(tools && { tools }) };
}

const hex = (bytes: Uint8Array): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
