/**
 * Single-use approvals, each valid for one action with exact arguments.
 *
 * An agent requests an approval, a person decides, and one transaction uses it.
 */

import type { CallOptions, Calls, RepeatableOptions } from "./calls.js";
import { exists, type Operation, remove } from "./changes.js";
import { commit } from "./commit.js";
import type * as contract from "./contract.js";
import { newId } from "./ids.js";
import type { Json } from "./json.js";
import { transaction } from "./requests.js";
import type { Commit } from "./values.js";

/** The decision on an approval. `token` is the name of the decider's token; empty if authentication is off. */
export interface Decision {
  readonly by: string;
  readonly token: string;
  readonly reason: string;
  readonly at: Date;
}

/** The state of an approval when it was read. Once approved, it can be used one time before it expires. */
export interface Approval {
  readonly id: string;
  readonly status: "pending" | "approved" | "refused" | "used" | "expired";
  readonly action: string;
  readonly arguments: Json;
  readonly digest: string;
  readonly expires: Date;
  readonly decision: Decision | undefined;
  /** The name of the timeline on which it was requested; undefined if an earlier release stored the request. */
  readonly timeline?: string | undefined;
  /** The session that the requester named. */
  readonly session?: string | undefined;
  /** The token or verified person that requested it; absent without authentication, or if an earlier release stored it. */
  readonly requestedBy?: string | undefined;
  /** The ledger keys of the calls that this one may repeat; absent if there are none. */
  readonly earlier?: readonly string[] | undefined;
  /** The business key of the guarded call. */
  readonly key?: string | undefined;
  /** The exact amount of the call, if a limit or an argument `amount` names one. */
  readonly amount?: string | undefined;
  /** The approvals so far; present only if it needs two. */
  readonly votes?: readonly Decision[] | undefined;
  /** The id of the run whose guard requested it. */
  readonly run?: string | undefined;
  /** The labels of that run. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** Set if the server withdrew it unused, for example because the user sent another message. The status is then `refused`. */
  readonly withdrawal?: { readonly reason: string; readonly at: Date } | undefined;
}

const POLL_MS = 1000;

/**
 * Requests approvals on behalf of an agent, and records the decisions of a person or a policy.
 *
 * Using an approval that is not usable throws `Fenced`, with `details.reason` set to pending, changed, refused, used or
 * expired.
 *
 * @example
 * ```ts
 * const order = { item: "S-40", pieces: 200 };
 * const approvals = db.approvals("buyer");
 * await approvals.request("order-7", "buy", order, { reason: "stock is low" });
 * if ((await approvals.get("order-7", { waitMs: 3_600_000 })).status === "approved") {
 *   await approvals.commit("order-7", "buy", order, [put("orders", "7", order)]);
 * }
 * ```
 */
export class Approvals {
  constructor(
    private readonly calls: Calls,
    private readonly requester: string,
  ) {}

  /**
   * Requests an approval, or returns the existing request with this `id`.
   *
   * A restarted agent can therefore repeat the call and resume. After `ttlMs` (default: one day) the approval can no
   * longer be decided or used. The request records the client's timeline and `session`, the id of the session or thread
   * that needs it.
   */
  request(
    id: string,
    action: string,
    args: unknown,
    o: { reason?: string | undefined; ttlMs?: number | undefined; session?: string | undefined } & RepeatableOptions = {},
  ): Promise<Approval> {
    const params = { requester: this.requester, reason: o.reason ?? "", ttl_ms: Math.ceil(o.ttlMs ?? 86_400_000) };
    return this.calls
      .write("approval.request", { id, action, arguments: args ?? null, session: o.session, ...params }, o)
      .then(approval);
  }

  /** Returns the approval, waiting up to `waitMs` for a decision if it is pending. */
  async get(id: string, o: { waitMs?: number | undefined } & CallOptions = {}): Promise<Approval> {
    const end = performance.now() + (o.waitMs ?? 0);
    while (true) {
      const left = Math.max(0, end - performance.now());
      const result = approval(await this.calls.read("approval.get", { id, wait_ms: Math.floor(Math.min(left, POLL_MS)) }, o));
      if (result.status !== "pending" || left === 0) {
        return result;
      }
    }
  }

  /**
   * Approves a pending request. Requires the approver or operator role.
   *
   * `shown` is the approval as it was shown to the person who decides. The stored request must still match it.
   */
  approve(shown: Approval, by: string, o: { reason?: string | undefined } & RepeatableOptions = {}): Promise<Approval> {
    return this.decide(shown, "approved", by, o);
  }

  /** Refuses a pending request, or withdraws an unused approval. Requires the approver or operator role. */
  refuse(shown: Approval, by: string, o: { reason?: string | undefined } & RepeatableOptions = {}): Promise<Approval> {
    return this.decide(shown, "refused", by, o);
  }

  private decide(
    shown: Approval,
    decision: contract.Verdict,
    by: string,
    o: { reason?: string | undefined } & RepeatableOptions,
  ): Promise<Approval> {
    const { id, digest } = shown;
    return this.calls.write("approval.decide", { id, digest, decision, by, reason: o.reason ?? "" }, o).then(approval);
  }

  /** Atomically consumes an approval and commits `operations`. The action and arguments must match exactly. */
  async commit(
    id: string,
    action: string,
    args: unknown,
    operations: readonly Operation[],
    o: CallOptions = {},
  ): Promise<Commit> {
    const { grant } = await this.calls.read("approval.check", { id, action, arguments: args ?? null }, o);
    const { namespace, actor } = this.calls.options;
    const terms = { require: [exists(grant.agent_id, grant.key)], actor };
    return commit(this.calls, newId(), transaction(namespace, [...operations, remove(grant.agent_id, grant.key)], terms), o);
  }

  /** Consumes an approval for an action outside the store. The action and arguments must match exactly. */
  use(id: string, action: string, args: unknown, o: RepeatableOptions = {}): Promise<Approval> {
    return this.calls.write("approval.use", { id, action, arguments: args ?? null }, o).then(approval);
  }

  /** Lists the approvals that are awaiting a decision. */
  async pending(o: CallOptions = {}): Promise<Approval[]> {
    const found: Approval[] = [];
    let after: string | null = "";
    while (after !== null) {
      const page: contract.ApprovalPage = await this.calls.read("approval.list", { after }, o);
      found.push(...page.approvals.map(approval));
      after = page.next;
    }
    return found;
  }
}

function approval({ expires_at, decision, run, labels, withdrawal, ...result }: contract.ApprovalInfo): Approval {
  return {
    id: result.id,
    status: result.status,
    action: result.action,
    arguments: result.arguments,
    digest: result.digest,
    timeline: result.timeline ?? undefined,
    session: result.session ?? undefined,
    ...(result.requested_by !== undefined && { requestedBy: result.requested_by }),
    ...(result.earlier && { earlier: result.earlier.map(({ key }) => key) }),
    ...(result.key !== undefined && { key: result.key }),
    ...(result.amount !== undefined && { amount: result.amount }),
    ...(result.votes && { votes: result.votes.map(decisionOf) }),
    ...(run !== undefined && { run, labels }),
    ...(withdrawal && { withdrawal: { reason: withdrawal.reason, at: new Date(withdrawal.at) } }),
    expires: new Date(expires_at),
    decision: decision === null ? undefined : decisionOf(decision),
  };
}

function decisionOf({ by, token, reason, at }: contract.DecisionInfo): Decision {
  return { by, token: token ?? "", reason: reason ?? "", at: new Date(at) };
}
