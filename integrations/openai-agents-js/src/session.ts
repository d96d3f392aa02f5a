/**
 * A session stored as numbered items.
 *
 * Each session is an agent with the keys `items/N` and the key `span`, which holds the range of visible numbers and is written by
 * every change. The keys `operations/FIRST/ID` record the history transactions that were applied since the span began at `FIRST`.
 * Keys below the span are ignored, and deleted after the commit that hid them. A worker that acquires a recorded run writes the
 * key `fence`, on which the writes of recorded runs are conditional. Each change of the span also writes the thread marker.
 */

import {
  type AgentInputItem,
  applySessionHistoryMutations,
  type RunContext,
  type RunContextAwareSession,
  type SessionHistoryRewriteArgs,
  type SessionHistoryRewriteAwareSession,
  type SessionHistoryTransactionArgs,
  type SessionHistoryTransactionAwareSession,
  UserError,
} from "@openai/agents";
import {
  adapterNamespace,
  type Commit,
  type Entry,
  type Erasure,
  type ForgetOptions,
  type ForgetUserOptions,
  itemKey,
  type LabelErasure,
  type Moment,
  newId,
  OutcomeUnknown,
  remove,
  Statehouse,
  type StatehouseOptions,
  type Transaction,
} from "statehouse-client";
import { canonical, decodeItem, encodeItem } from "./codec.js";
import { SessionChanged } from "./errors.js";
import { TAKE_OVER, writeFence } from "./fence.js";
import { Runs, type View } from "./runs.js";
import { digest, parseTransaction } from "./transactions.js";

/** Options of a session, in addition to the client's. The default namespace is `openai-agents-js`. */
export interface StatehouseSessionOptions extends StatehouseOptions {
  /** Identifies the conversation. Defaults to a new ID. */
  sessionId?: string | undefined;
  /** An existing client. Of the client options, only `namespace`, `timeline`, `timeoutMs` and `actor` apply to it. */
  client?: Statehouse | undefined;
  /** Whether a run fails with `SessionChanged` if another run has written since it read the history. Defaults to true. */
  singleWriter?: boolean | undefined;
}

/** The numbers of the visible items: `first` is inclusive and never decreases, `next` is exclusive. */
interface Span {
  readonly first: number;
  readonly next: number;
}

/** Stages a change and returns the new span, or returns nothing to leave the session as it is. */
type Work = (span: Span, tx: Transaction, entry: Entry<Span>) => Promise<Span | undefined> | Span | undefined;

/** The member that has the options with which another process opens the same session. */
export const LOCATION = Symbol("location");

const SPAN = "span";
const FENCE = "fence";
const MARKER = "0/statehouse-thread/openai-agents-js";
const KEYS = [SPAN, FENCE, "operations/#/*", "items/#"];
const EMPTY: Span = { first: 1, next: 1 };
const DELETE_BATCH = 1000;
/** Item types that record no tool call. */
const NOT_TOOLS = new Set([undefined, "message", "reasoning", "compaction"]);

/** Conversation history for `run(..., { session })`. Every method that changes it is atomic. */
export class StatehouseSession
  implements RunContextAwareSession, SessionHistoryRewriteAwareSession, SessionHistoryTransactionAwareSession
{
  readonly acceptsRunContext = true;
  readonly [LOCATION]: Record<string, string | boolean>;
  private readonly id: string;
  private readonly agent: string;
  private readonly singleWriter: boolean;
  private readonly db: Statehouse;
  private readonly runs: Runs;
  private readonly runsNamespace: string;

  constructor({ sessionId = newId(), singleWriter = true, client, ...given }: StatehouseSessionOptions = {}) {
    const options = { ...given, namespace: adapterNamespace(client, given.namespace, "openai-agents-js") };
    this.id = sessionId;
    this[LOCATION] = {
      sessionId,
      namespace: options.namespace,
      singleWriter,
      ...(given.timeline && { timeline: given.timeline }),
    };
    this.agent = agentOf(sessionId);
    this.singleWriter = singleWriter;
    this.db = (client?.with(options) ?? new Statehouse(options)).with({ role: "history" });
    this.runsNamespace = (client ?? new Statehouse({ ...given, namespace: undefined })).erasures.namespace;
    this.runs = new Runs(JSON.stringify([options.addresses, options.namespace, options.timeline, this.agent]));
  }

  async getSessionId(): Promise<string> {
    return this.id;
  }

  /** Returns the latest `limit` items, or all of them, oldest first. */
  async getItems(limit?: number, run?: RunContext): Promise<AgentInputItem[]> {
    const response = this.db.get<Span>(this.agent, SPAN);
    const span = await (run === undefined ? response : this.runs.recordRead(run, response));
    const view = this.runs.get(run);
    if (view !== undefined) {
      view.horizon ??= (span.value ?? EMPTY).next;
    }
    return this.latest(span, limit);
  }

  /** Returns the items as they were at a time or a `commitTs`. */
  async itemsAt(moment: Moment): Promise<AgentInputItem[]> {
    return this.latest(await this.db.get<Span>(this.agent, SPAN, { at: moment }));
  }

  /** Appends items. Throws `SessionChanged` if another run wrote to the session since this run read it. */
  async addItems(items: AgentInputItem[], run?: RunContext): Promise<void> {
    if (items.length === 0) {
      return;
    }
    const encoded = items.map(encodeItem);
    try {
      await this.checkedChange(run, (span, tx) => this.rewrite(span, span.next, encoded, tx));
    } catch (error) {
      const tools = items.map(({ type }) => !NOT_TOOLS.has(type)).lastIndexOf(true) + 1;
      if (error instanceof SessionChanged && tools > 0) {
        // These tools have run. Without their record, running again would repeat them.
        await this.change(run, (span, tx) => this.rewrite(span, span.next, encoded.slice(0, tools), tx));
      }
      throw error;
    }
  }

  /** Removes and returns the latest item. */
  async popItem(run?: RunContext): Promise<AgentInputItem | undefined> {
    let popped: AgentInputItem | undefined;
    await this.checkedChange(run, async (span, tx, entry) => {
      [popped] = await this.latest(entry, 1);
      return span.next === span.first ? undefined : this.rewrite(span, span.next - 1, [], tx);
    });
    return popped;
  }

  /** Removes all items. They stay readable through `itemsAt` until retention removes them. */
  async clearSession(run?: RunContext): Promise<void> {
    await this.deleteBelow(await this.replaceAll([], run));
  }

  /** Erases the session and its recorded runs from all history. Needs the operator role, and cannot be undone. */
  forget(options: ForgetOptions): Promise<Erasure[]> {
    const runsNamespace = options.runsNamespace ?? this.runsNamespace;
    return this.db.erasures.forget(String(this.id), [{ agent: this.agent, all: true }], { ...options, runsNamespace });
  }

  /**
   * Erases the runs with the label `user`, their sessions, and the user's budgets and totals from all history.
   *
   * Needs the operator role, and cannot be undone. Repeat it after any failure. Takes the constructor's connection options.
   */
  static forgetUser(
    user: string,
    options: ForgetUserOptions & Omit<StatehouseSessionOptions, "sessionId" | "singleWriter">,
  ): Promise<LabelErasure> {
    const { reason, shared, progress, signal, runsNamespace, ...connection } = options;
    const session = new StatehouseSession(connection);
    const forgetting = { reason, shared, progress, signal, runsNamespace: runsNamespace ?? session.runsNamespace };
    return session.db.erasures.forgetUser(user, forgetting, (id) => [{ agent: agentOf(id), all: true }]);
  }

  /** Replaces all items with a compacted history. Items that the run's model has not seen are kept after the summary. */
  async replaceHistoryWithCompaction(items: AgentInputItem[], run?: RunContext): Promise<void> {
    // The replacement has committed even if the cleanup fails, and the next cleanup deletes what is left.
    await this.deleteBelow(await this.replaceAll(items, run)).catch(() => undefined);
  }

  /** Rewrites stored function calls. */
  async applyHistoryMutations({ mutations }: SessionHistoryRewriteArgs): Promise<void> {
    if (mutations.length === 0) {
      return;
    }
    await this.change(undefined, async (span, tx, entry) => {
      const before = await this.latest(entry);
      const after = applySessionHistoryMutations(before, mutations);
      const start = before.findIndex((item, index) => canonical(item) !== canonical(after[index]));
      return start < 0 ? undefined : this.rewrite(span, span.first + start, after.slice(start).map(encodeItem), tx);
    });
  }

  /**
   * Appends items or replaces a suffix, once per `operationId`. Throws `UserError` if the suffix does not match, or if the ID was
   * used for a different transaction.
   *
   * The single-writer check does not apply: the SDK uses transactions to record tools that have already run.
   */
  async applyHistoryTransaction(args: SessionHistoryTransactionArgs, run?: RunContext): Promise<void> {
    const { expected, replacement } = parseTransaction(args);
    const hashes = Promise.all([digest(args.operationId), digest(args.transaction)]);
    await this.change(run, async (span, tx, entry) => {
      const [id, fingerprint] = await hashes;
      const key = `${itemKey("operations", span.first)}/${id}`;
      const applied = await tx.get<string>(this.agent, key);
      if (applied.exists) {
        if (applied.value !== fingerprint) {
          throw new UserError("Session history operation was already applied with a different transaction.");
        }
        return undefined;
      }
      if (canonical(await this.latest(entry, expected.length)) !== canonical(expected)) {
        throw new UserError("Session history suffix no longer matches the transaction precondition.");
      }
      tx.put(this.agent, key, fingerprint);
      return this.rewrite(span, span.next - expected.length, replacement.map(encodeItem), tx);
    });
  }

  /** For `StatehouseRunner`: makes each write of a recorded run that is in flight check its ownership again. */
  async [TAKE_OVER](): Promise<void> {
    await this.db.put(this.agent, FENCE, true);
  }

  private async latest({ value = EMPTY, readTs }: Entry<Span>, limit = Number.POSITIVE_INFINITY): Promise<AgentInputItem[]> {
    const { first, next } = value;
    const start = Math.min(next, Math.max(first, Math.floor(next - limit)));
    const keys = Array.from({ length: next - start }, (_, index) => itemKey("items", start + index));
    return (await this.db.getMany(this.agent, keys, { at: readTs, fresh: readTs })).map((entry) => decodeItem(entry.value));
  }

  /** Stages the replacement of the items from the number `start` on, and returns the new span. */
  private rewrite({ first, next }: Span, start: number, encoded: readonly unknown[], tx: Transaction): Span {
    for (const [index, item] of encoded.entries()) {
      tx.put(this.agent, itemKey("items", start + index), item);
    }
    for (let number = start + encoded.length; number < next; number++) {
      tx.delete(this.agent, itemKey("items", number));
    }
    tx.put(this.agent, MARKER, { head: SPAN, keys: KEYS, ...(hasOpenCall(encoded) && { pending: true }) });
    return { first, next: start + encoded.length };
  }

  /** Starts a new span with these items, and returns its first number. */
  private async replaceAll(items: readonly AgentInputItem[], run: RunContext | undefined): Promise<number> {
    const view = this.runs.get(run);
    if (view?.known !== undefined) {
      // The SDK reads again just before the replacement, but the summary was made from the earlier read.
      view.seen = view.known;
      view.known = undefined;
    }
    const encoded = items.map(encodeItem);
    const afterSummary = items.map(({ type }) => type).lastIndexOf("compaction") + 1;
    let first = 0;
    await this.checkedChange(run, async ({ next }, tx, entry) => {
      const kept = afterSummary > 0 ? (await this.unseen(view, entry)).map(encodeItem) : [];
      // Skips a number, so that clearing an empty session also forgets its operation IDs.
      first = next + 1;
      return this.rewrite(
        { first, next: first },
        first,
        [...encoded.slice(0, afterSummary), ...kept, ...encoded.slice(afterSummary)],
        tx,
      );
    }).finally(() => {
      // A context that runs again reads the whole history.
      if (view !== undefined) {
        [view.horizon, view.added] = [undefined, []];
      }
    });
    return first;
  }

  /** Returns the items that others have added since a run read the history. Those of callbacks pass the single-writer check. */
  private async unseen(view: View | undefined, entry: Entry<Span>): Promise<AgentInputItem[]> {
    const { next } = entry.value ?? EMPTY;
    const added = new Set(view?.added);
    const later = await this.latest(entry, next - (view?.horizon ?? next));
    return later.filter((_, index) => !added.has(next - later.length + index));
  }

  private async deleteBelow(first: number): Promise<void> {
    const hidden: string[] = [];
    for await (const key of this.db.keys(this.agent)) {
      if (Number(key.split("/")[1]) < first) {
        hidden.push(key);
      }
    }
    for (let start = 0; start < hidden.length; start += DELETE_BATCH) {
      await this.db.commit(hidden.slice(start, start + DELETE_BATCH).map((key) => remove(this.agent, key)));
    }
  }

  /** Like `change`, but throws `SessionChanged` if the run has not seen the current version. */
  private checkedChange(run: RunContext | undefined, work: Work): Promise<void> {
    const view = this.singleWriter ? this.runs.get(run) : undefined;
    return this.change(run, (span, tx, entry) => {
      if (view !== undefined && view.seen !== entry.version) {
        throw new SessionChanged(this.id);
      }
      return work(span, tx, entry);
    });
  }

  /** Commits what `work` stages, and runs it again if the span changed meanwhile. */
  private change(run: RunContext | undefined, work: Work): Promise<void> {
    const fence = writeFence.getStore();
    return this.runs.exclusively(async () => {
      let [before, after] = [0, 0];
      const commit = await this.db
        .transact(async (tx) => {
          const entry = await tx.get<Span>(this.agent, SPAN);
          // The key is read before the check, so a takeover after the check makes the commit conflict.
          await fence?.check((await tx.get(this.agent, FENCE)).exists);
          const changed = await work(entry.value ?? EMPTY, tx, entry);
          if (changed !== undefined) {
            tx.put(this.agent, SPAN, changed);
            [before, after] = [(entry.value ?? EMPTY).next, changed.next];
          }
          return tx;
        })
        .then(
          ({ result }) => result,
          (error: unknown) => this.resolve(error),
        );
      const version = commit?.versions.at(-1);
      if (version !== undefined) {
        this.runs.recordWrite(run, version, before, after);
      }
    });
  }

  /** Returns the commit behind an unknown outcome, if it was applied: the caller would otherwise add its items again. */
  private async resolve(error: unknown): Promise<Commit> {
    const fate = error instanceof OutcomeUnknown ? await this.db.resolve(error.id).catch(() => undefined) : undefined;
    if (fate?.status !== "committed") {
      throw error;
    }
    return fate.commit;
  }
}

/** Returns whether encoded items have a call without its result, as those of a run that stops for an approval do. */
function hasOpenCall(encoded: readonly unknown[]): boolean {
  const items = encoded as readonly ({ type?: unknown; callId?: unknown } | null)[];
  const results = new Set(items.filter((item) => item?.type === "function_call_result").map((item) => item?.callId));
  return items.some((item) => item?.type === "function_call" && !results.has(item.callId));
}

/** Agent IDs cannot be empty, and those that start with @ are reserved. */
function agentOf(sessionId: string): string {
  return String(sessionId).replace(/^[@%]/, encodeURIComponent) || "%";
}
