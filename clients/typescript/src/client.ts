/** The client: what most programs need. */

import { untilAborted } from "./aborts.js";
import type { Token } from "./admin.js";
import * as answers from "./answers.js";
import { Approvals } from "./approvals.js";
import { Budgets } from "./budgets.js";
import { type CallOptions, Calls, type RepeatableOptions } from "./calls.js";
import { type Condition, type Keeping, type Operation, type Place, put, remove, versionIs } from "./changes.js";
import { commit } from "./commit.js";
import { Documents } from "./documents.js";
import * as history from "./history.js";
import { newId } from "./ids.js";
import type { Json } from "./json.js";
import { whole } from "./large.js";
import { Leases } from "./leases.js";
import { changedOptions, readOptions, type StatehouseOptions, type ViewOptions } from "./options.js";
import { getMany, pages, type ReadingOptions, get as readOne, type ScanOptions, scan } from "./reads.js";
import { type Moment, reading, transaction } from "./requests.js";
import { Sessions } from "./sessions.js";
import { Timelines } from "./timelines.js";
import { Tools } from "./tools.js";
import { Transaction, transact } from "./transaction.js";
import type * as values from "./values.js";

/** What a single write takes. */
export interface WriteOptions extends RepeatableOptions {
  /** Writes only if that is the key's version; 0 = it must be new. */
  ifVersion?: number | undefined;
}

/** What a commit takes beside its operations. */
export interface CommitOptions extends CallOptions {
  /** Nothing is applied unless all of these hold. */
  require?: readonly Condition[] | undefined;
  /** Nothing is applied unless this lease is still held. */
  fence?: values.Lease | undefined;
  /** Recorded as what the caller had read. */
  reads?: readonly values.Read[] | undefined;
  /** The transaction id, made by `newId` and kept by the caller: sent again under it, the same is answered as the first time. */
  id?: string | undefined;
  actor?: string | undefined;
  traceId?: string | undefined;
  labels?: Readonly<Record<string, string>> | undefined;
}

/**
 * A client of a cluster: every call finds a node that can answer it, within its time.
 *
 * Nothing is sent before the first call, and nothing is to be closed. One client per process and cluster is enough.
 */
export class Statehouse {
  private readonly calls: Calls;

  constructor(options: StatehouseOptions = {}) {
    this.calls = new Calls(readOptions(options));
  }

  /**
   * This client in another namespace, on another timeline, with another time per call, or for another actor.
   *
   * A timeline is looked for by its name in the namespace that the client works in then.
   */
  with(options: ViewOptions): Statehouse {
    const view: Statehouse = Object.create(Statehouse.prototype);
    return Object.assign(view, { calls: new Calls(changedOptions(this.calls.options, options)) });
  }

  /** What a key holds; or held right after the commit `at`, at the time `at`, or as its `version`. */
  async get<T = Json>(
    agent: string,
    key: string,
    o: ReadingOptions & { version?: number | undefined } = {},
  ): Promise<values.Entry<T>> {
    const { namespace } = this.calls.options;
    if (o.version === undefined) {
      return readOne(this.calls, { namespace, agent, key }, o);
    }
    if (o.at !== undefined) {
      throw new TypeError("a read is of a version or as of a moment, not both");
    }
    const request = { namespace, agentId: agent, key, version: o.version, options: reading(undefined, o.fresh) };
    const answer = await this.calls.ask("StatehouseService/GetStateAtVersion", request, o);
    return whole(this.calls, namespace, answer.parts, answers.entry<T>(key, answer, answer.readTs), o);
  }

  /** What some keys of an agent hold, in their order and all as of one moment: one call for up to 1,000. */
  async getMany<T = Json>(agent: string, keys: Iterable<string>, o: ReadingOptions = {}): Promise<values.Entry<T>[]> {
    if (typeof keys === "string") {
      // Its letters would be taken for keys.
      throw new TypeError(`keys is '${keys}'; it must be a list of keys`);
    }
    return getMany(this.calls, agent, [...keys], o);
  }

  /** Writes one value. */
  async put(agent: string, key: string, value: unknown, o: WriteOptions & Keeping = {}): Promise<values.Commit> {
    return this.commit([put(agent, key, value, o)], { ...o, require: version(agent, key, o) });
  }

  /** Deletes one key; what it held stays in its history. */
  async delete(agent: string, key: string, o: WriteOptions & Place = {}): Promise<values.Commit> {
    return this.commit([remove(agent, key, o)], { ...o, require: version(agent, key, o) });
  }

  /**
   * Applies operations atomically, and once however often they are sent.
   *
   * One commit takes up to 50,000 operations and about 400 MiB, and 64 MiB per value; a large one is uploaded first.
   */
  async commit(operations: readonly Operation[], o: CommitOptions = {}): Promise<values.Commit> {
    const { namespace, actor } = this.calls.options;
    const terms = { ...o, actor: o.actor ?? actor };
    return commit(this.calls, o.id ?? newId(), transaction(namespace, operations, terms), o);
  }

  /** Reads and writes that become one commit with `commit()`, if nothing that was read has changed. */
  transaction(o: CallOptions = {}): Transaction {
    return new Transaction(this.calls, o);
  }

  /**
   * Runs `work` in a transaction, commits it, and after a conflict does both again, until the time of a call is over.
   *
   * It must have no other effects than through its transaction.
   */
  transact<T>(work: (transaction: Transaction) => Promise<T> | T, o: CallOptions = {}): Promise<T> {
    return transact(this.calls, work, o);
  }

  /** The outcome of a transaction id. Changes nothing: "unknown" may still become "committed". */
  async fate(id: string, o: CallOptions = {}): Promise<values.Fate> {
    return answers.fate(id, await this.calls.ask("StatehouseService/GetTransaction", { txnId: id }, o));
  }

  /** Resolves the id of a commit or a revert: one without an outcome is aborted for good. */
  async resolve(id: string, o: CallOptions = {}): Promise<values.Fate> {
    return answers.fate(id, await this.calls.ask("StatehouseService/ResolveTransaction", { txnId: id }, o, { id }));
  }

  /** The keys of an agent that begin so, with what they hold, in ascending order unless said and all as of one moment. */
  scan<T = Json>(agent: string, prefix = "", o: ScanOptions = {}): AsyncGenerator<values.Entry<T>, void, undefined> {
    return scan(this.calls, agent, prefix, o);
  }

  /** The keys of an agent that begin so, in ascending order and all as of one moment. */
  async *keys(agent: string, prefix = "", o: ReadingOptions = {}): AsyncGenerator<string, void, undefined> {
    const request = { namespace: this.calls.options.namespace, agentId: agent, prefix };
    for await (const page of pages(this.calls, "StatehouseService/ListKeys", request, o)) {
      yield* untilAborted(o.signal, page.keys);
    }
  }

  /** The agents of the namespace that have ever been written to. */
  async *agents(prefix = "", o: CallOptions = {}): AsyncGenerator<string, void, undefined> {
    const request = { namespace: this.calls.options.namespace, prefix };
    for await (const page of pages(this.calls, "StatehouseService/ListAgents", request, o)) {
      yield* untilAborted(o.signal, page.agentIds);
    }
  }

  /** All namespaces that have ever been written to. */
  async namespaces(o: CallOptions = {}): Promise<string[]> {
    return (await this.calls.ask("StatehouseService/ListNamespaces", {}, o)).namespaces;
  }

  /**
   * The events of an agent, or with "" of all agents of the namespace, in the order of their commits.
   *
   * They are fetched as they are read. When the node that sends them dies, another one goes on without a gap or a duplicate.
   */
  replay(agent = "", o: history.ReplayOptions = {}): AsyncGenerator<values.Event, void, undefined> {
    return history.replay(this.calls, agent, o);
  }

  /**
   * Every commit of an agent, or with "" of all agents, from now on or after the commit `after`, as it happens.
   *
   * What commits after this has answered is delivered, once and in order, whatever node dies.
   */
  watch(agent = "", o: history.WatchOptions = {}): Promise<history.Watch> {
    return history.Watch.open(this.calls, agent, o);
  }

  /** The versions of a key, newest first. */
  async *versions(agent: string, key: string, o: CallOptions = {}): AsyncGenerator<values.KeyVersion, void, undefined> {
    const { namespace } = this.calls.options;
    const request = { namespace, agentId: agent, key, values: true };
    for await (const page of pages(this.calls, "HistoryService/ListVersions", request, o)) {
      for (const one of untilAborted(o.signal, page.versions)) {
        yield whole(this.calls, namespace, one.parts, answers.keyVersion(one), o);
      }
    }
  }

  /** The keys of an agent that differ between two moments, each with a JSON Patch. */
  diff(
    agent: string,
    o: { key?: string | undefined; before: Moment; after?: Moment | undefined } & CallOptions,
  ): Promise<values.KeyDiff[]> {
    return history.diff(this.calls, agent, o);
  }

  /**
   * Puts a key, or with "" a whole agent, back to what it was, as a new commit; what is in history stays there.
   *
   * Another writer meanwhile is a conflict; then it is tried again, but with an `id` of the caller's.
   */
  revert(agent: string, key: string, o: history.RevertOptions): Promise<values.Revert> {
    return history.revert(this.calls, agent, key, o);
  }

  /** What a transaction wrote and what it had read, as it was then; with `later` also who had read what it wrote. */
  explain(what: history.Subject, o: { later?: boolean | undefined } & CallOptions = {}): Promise<values.Explanation> {
    return history.explain(this.calls, what, o);
  }

  /** When an agent, or with "" all of the namespace, committed how much, in equal spans of time. Reads no values. */
  activity(agent = "", o: history.ActivityOptions = {}): Promise<values.Activity> {
    return history.activity(this.calls, agent, o);
  }

  /** Effects that happen once, however many callers ask for them; claimed in the name of `holder`. */
  tools(holder: string): Tools {
    return new Tools(this.calls, holder);
  }

  /** Leases with fencing tokens, taken in the name of `holder`. */
  leases(holder: string): Leases {
    return new Leases(this.calls, holder);
  }

  /** Approvals of what an agent wants to do, requested in the name of `requester`. */
  approvals(requester: string): Approvals {
    return new Approvals(this.calls, requester);
  }

  /** Branches of the namespace. */
  get timelines(): Timelines {
    return new Timelines(this.calls);
  }

  /** What agents may spend, and have spent. */
  get budgets(): Budgets {
    return new Budgets(this.calls);
  }

  /** Sessions of typed events, with their tokens and cost. */
  get sessions(): Sessions {
    return new Sessions(this.calls);
  }

  /** State documents of agents, guilds and all. */
  get documents(): Documents {
    return new Documents(this.calls);
  }

  /** Asks a method of the agent layer by name that changes nothing, such as `get_user`. */
  query<T = Json>(method: string, params: Readonly<Record<string, unknown>> = {}, o: CallOptions = {}): Promise<T> {
    return this.calls.query(method, params, o);
  }

  /** Calls any method of the agent layer by name, once however often it has to be sent. */
  execute<T = Json>(method: string, params: Readonly<Record<string, unknown>> = {}, o: RepeatableOptions = {}): Promise<T> {
    return this.calls.execute(method, params, o);
  }

  /** `ok` when a node serves. */
  async health(o: CallOptions = {}): Promise<string> {
    return (await this.calls.ask("StatehouseService/Health", {}, o)).status;
  }

  /** The release of the node that answers, and the commit it was built from. */
  async version(o: CallOptions = {}): Promise<{ version: string; gitSha: string }> {
    return this.calls.ask("StatehouseService/Version", {}, o);
  }

  /** Who belongs to the cluster, who leads it, and how far it is. */
  async cluster(o: CallOptions = {}): Promise<values.ClusterStatus> {
    return answers.cluster(await this.calls.ask("ClusterService/GetClusterStatus", {}, o));
  }

  /** The token that the client shows, with what it grants and when it ends; undefined = the cluster asks for none. */
  async ownToken(o: CallOptions = {}): Promise<Token | undefined> {
    const { token } = await this.calls.ask("CallerService/GetCaller", {}, o);
    return token === undefined ? undefined : answers.token(token);
  }
}

function version(agent: string, key: string, o: WriteOptions & Place): Condition[] {
  return o.ifVersion === undefined ? [] : [versionIs(agent, key, o.ifVersion, o)];
}
