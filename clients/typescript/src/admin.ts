/** The calls of an operator, in a module of their own: programs that do not import it do not load it. */

import * as answers from "./answers.js";
import { type CallOptions, Calls } from "./calls.js";
import { StatehouseError } from "./errors.js";
import { newId } from "./ids.js";
import { readOptions, type StatehouseOptions } from "./options.js";
import type { AccessGrant, AccessRole, Ask } from "./wire.js";

/** What is known of an access token; its secret is known only to the caller that created it. */
export interface Token {
  readonly name: string;
  /** As ROLE:NAMESPACE, such as "writer:shop" or "admin:*". */
  readonly grants: readonly string[];
  /** The token by which it was made. */
  readonly createdBy: string;
  readonly created: Date;
  /** undefined = it does not expire. */
  readonly expires: Date | undefined;
}

/** The most that a namespace may take of what all share; 0 = there is no such limit. */
export interface QuotaLimits {
  readonly bytesMax: number;
  readonly agentsMax: number;
  readonly operationsPerSecondMax: number;
}

/** The quota of a namespace, and how much of it is used. */
export interface Quota extends QuotaLimits {
  readonly bytes: number;
  readonly agents: number;
  /** Only then do `bytes` and `agents` hold everything, and the quota binds. */
  readonly isCounted: boolean;
}

/** How much of its past a namespace keeps; a rule of 0 is none. */
export interface RetentionRules {
  readonly maxAgeMs: number;
  readonly maxCommits: number;
  readonly keepVersions: number;
}

/** The rules of a namespace, and what they have come to. */
export interface Retention extends RetentionRules {
  /** The oldest commit as of which it can be read; 0 = all of them. */
  readonly floor: number;
}

/** Some of the fields, and what any call takes. */
type Some<T> = { readonly [Field in keyof T]?: T[Field] | undefined } & CallOptions;

const SECRET_BYTES = 32;
const GRANT = /^(reader|writer|operator|admin):(.+)$/;

/** Members, access tokens, quotas and retention. */
export class Admin {
  private readonly calls: Calls;

  /** Takes what `Statehouse` takes. */
  constructor(options: StatehouseOptions = {}) {
    this.calls = new Calls(readOptions(options));
  }

  /** Makes a member the leader and waits until it leads; answers who leads. */
  async transferLeadership(to: string, o: CallOptions = {}): Promise<string> {
    return (await this.calls.ask("ClusterService/TransferLeadership", { nodeId: to }, o, this.patient)).leaderId;
  }

  /**
   * Lets in a node that was started with `--join`; both addresses are those by which members and clients of gRPC reach it.
   *
   * Answers when it holds everything and votes. When that takes longer than a call, ask again: the change goes on meanwhile.
   */
  async addMember(id: string, raftAddress: string, address: string, o: CallOptions = {}): Promise<void> {
    const add = { nodeId: id, raftAddress, apiAddress: address };
    await this.calls.ask("ClusterService/ChangeMembers", { add }, o, this.patient);
  }

  /** Lets a waiting node take the place of a member that is gone; what is not given is as the old one has it. */
  async replaceMember(id: string, o: Some<{ successor: string; raftAddress: string; address: string }> = {}): Promise<void> {
    const successor = { nodeId: o.successor, raftAddress: o.raftAddress, apiAddress: o.address };
    await this.calls.ask("ClusterService/ChangeMembers", { replace: { nodeId: id, successor } }, o, this.patient);
  }

  /** Takes a member out of the cluster; its process stops. */
  async removeMember(id: string, o: CallOptions = {}): Promise<void> {
    await this.calls.ask("ClusterService/ChangeMembers", { remove: { nodeId: id } }, o, this.patient);
  }

  /** Sets log time, by which keys expire, back to the clocks of the members; answers by how many milliseconds it was ahead. */
  async resetLogTime(o: CallOptions = {}): Promise<number> {
    return Number((await this.calls.ask("ClusterService/ResetLogTime", {}, o, this.patient)).aheadMs);
  }

  /** Of changes to the cluster, which take longer. Asked again, each of them changes nothing more, so no id is needed. */
  private get patient(): { patienceMs: number } {
    return { patienceMs: this.calls.options.timeoutMs };
  }

  /**
   * Makes an access token with grants such as "writer:shop" or "admin:*"; it ends after `lifeMs`.
   *
   * The secret is made here, and only its hash is sent: this is the one time that it is seen.
   */
  async createToken(name: string, grants: readonly string[], o: Some<{ lifeMs: number }> = {}): Promise<string> {
    const granted = grants.map(grant);
    if (crypto.subtle === undefined) {
      throw new StatehouseError("browsers hash only in pages from https:// or localhost; use statehousectl token create");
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
    await this.calls.ask("AccessService/CreateToken", request, o, { id });
    return `sh1.${name}.${secret}`;
  }

  /** The time by which tokens end, whatever the clock here says. A release that does not tell it goes by its own clock. */
  private async clusterMillis(o: CallOptions): Promise<number> {
    return Number((await this.calls.ask("AccessService/ListTokens", {}, o)).logTimeMs) || Date.now();
  }

  /** Revokes a token. */
  async revokeToken(name: string, o: CallOptions = {}): Promise<void> {
    const id = newId();
    await this.calls.ask("AccessService/RevokeToken", { name, txnId: id }, o, { id });
  }

  /** The tokens that the caller could revoke, by name. */
  async tokens(o: CallOptions = {}): Promise<Token[]> {
    return (await this.calls.ask("AccessService/ListTokens", {}, o)).tokens.map(answers.token);
  }

  /** The quota of a namespace, and how much of it is used. */
  async quota(namespace: string, o: CallOptions = {}): Promise<Quota> {
    const { quota, bytes, agents, isCounted } = await this.calls.ask("QuotaService/GetQuota", { namespace }, o);
    return {
      bytesMax: Number(quota?.bytesMax ?? 0),
      agentsMax: Number(quota?.agentsMax ?? 0),
      operationsPerSecondMax: Number(quota?.operationsPerSecondMax ?? 0),
      bytes: Number(bytes),
      agents: Number(agents),
      isCounted,
    };
  }

  /** Sets the quota of a namespace; what is not given has no limit. Data beyond it is kept. */
  async setQuota(namespace: string, o: Some<QuotaLimits> = {}): Promise<void> {
    const id = newId();
    const quota = { bytesMax: o.bytesMax, agentsMax: o.agentsMax, operationsPerSecondMax: o.operationsPerSecondMax };
    await this.calls.ask("QuotaService/SetQuota", { namespace, quota, txnId: id }, o, { id });
  }

  /** How much of its past a namespace keeps. */
  async retention(namespace: string, o: CallOptions = {}): Promise<Retention> {
    const { policy, floorTs } = await this.calls.ask("HistoryService/GetRetention", { namespace }, o);
    return {
      maxAgeMs: Number(policy?.maxAgeMs ?? 0),
      maxCommits: Number(policy?.maxCommits ?? 0),
      keepVersions: Number(policy?.keepVersions ?? 0),
      floor: Number(floorTs),
    };
  }

  /** Has a namespace keep so much of its past from now on; without a rule all. Erased history does not come back. */
  async setRetention(namespace: string, o: Some<RetentionRules> = {}): Promise<void> {
    const id = newId();
    const policy = { maxAgeMs: o.maxAgeMs && Math.ceil(o.maxAgeMs), maxCommits: o.maxCommits, keepVersions: o.keepVersions };
    await this.calls.ask("HistoryService/SetRetention", { namespace, policy, txnId: id }, o, { id });
  }
}

/** A role in a namespace, as ROLE:NAMESPACE. */
function grant(text: string): Ask<AccessGrant> {
  const [, role, namespace] = GRANT.exec(text) ?? [];
  if (role === undefined) {
    const known = "roles are reader, writer, operator, admin, and the namespace * is all of them";
    throw new TypeError(`'${text}' is no ROLE:NAMESPACE; ${known}`);
  }
  return { role: `ACCESS_ROLE_${role.toUpperCase()}` as AccessRole, namespace };
}

const hex = (bytes: Uint8Array): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
