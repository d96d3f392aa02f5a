/** Optimistic transactions, which commit only if nothing that they read has changed. */

import type { CallOptions, Calls } from "./calls.js";
import * as changes from "./changes.js";
import { type Condition, type Keeping, type Operation, type Place, unchanged, versionIs } from "./changes.js";
import { commit } from "./commit.js";
import { untilNoConflict } from "./conflicts.js";
import { StatehouseError } from "./errors.js";
import { newId } from "./ids.js";
import { decode, type Json, JsonText } from "./json.js";
import { compareKeys, entries, get, type KeyName, pages } from "./reads.js";
import { transaction } from "./requests.js";
import type { Commit, Entry, Lease, Read } from "./values.js";

/** An optimistic transaction. The first read fixes the snapshot, and writes are buffered until the commit. */
export class Transaction {
  /** The transaction id. */
  readonly id = newId();
  /** The result of the commit; undefined until then. */
  result: Commit | undefined;

  private readonly reads = new Map<string, Entry<unknown> & KeyName>();
  private readonly scanned: Read[] = [];
  private readonly operations: Operation[] = [];
  private readonly conditions: Condition[] = [];
  private readonly labels: Record<string, string> = {};
  private fence: Lease | undefined;
  private readTs: Promise<number> | undefined;

  constructor(
    private readonly calls: Calls,
    private readonly o: CallOptions,
  ) {}

  /** Returns the value staged for a key in this transaction, or else its entry in the snapshot. */
  async get<T = Json>(agent: string, key: string, place: Place = {}): Promise<Entry<T>> {
    this.requireOpen();
    const name = { namespace: place.namespace ?? this.home, agent, key };
    const staged = this.staged(name);
    if (staged !== undefined) {
      return stagedEntry<T>(key, staged);
    }
    const full = fullName(name);
    const found = this.reads.get(full) ?? (await this.fetch(name));
    this.reads.set(full, found);
    this.calls.observe(agent, [found], name.namespace);
    return found as Entry<unknown> as Entry<T>;
  }

  private get home(): string {
    return this.calls.options.namespace;
  }

  /** Returns the last staged operation that changes the key's value. */
  private staged({ namespace, agent, key }: KeyName): Operation | undefined {
    return this.operations.findLast(
      (one) =>
        (one.namespace ?? this.home) === namespace &&
        one.agentId === agent &&
        (one.deletePrefix === undefined
          ? one.key === key && one.append === undefined && one.touch === undefined
          : key.startsWith(one.key ?? "")),
    );
  }

  private async fetch(name: KeyName): Promise<Entry<unknown> & KeyName> {
    const entry = await this.at((how) => get<unknown>(this.calls, name, { ...this.o, ...how }));
    return { ...entry, ...name };
  }

  /** Runs a read on the snapshot. Concurrent reads wait for the first one, which fixes it. */
  private async at<T extends { readonly readTs: number }>(
    read: (how: { at?: number; fresh?: number }) => Promise<T>,
  ): Promise<T> {
    if (this.readTs === undefined) {
      const first = read({});
      this.readTs = first.then((entry) => entry.readTs);
      // The waiting callers get the failure, and a later read starts a new snapshot.
      this.readTs.catch(() => {
        this.readTs = undefined;
      });
      return first;
    }
    const readTs = await this.readTs;
    // A snapshot from before the first commit cannot be named, so this reads the current state. The commit still checks
    // that what was read is unchanged.
    return read(readTs === 0 ? {} : { at: readTs, fresh: readTs });
  }

  /**
   * Returns the entries whose keys start with `prefix`, including staged writes.
   *
   * After a scan, a concurrent write to any key of the agent, even a new one, makes the commit conflict. A transaction
   * can read at most 50,000 keys.
   */
  async scan<T = Json>(agent: string, prefix = "", place: Place = {}): Promise<Entry<T>[]> {
    this.requireOpen();
    const namespace = place.namespace ?? this.home;
    const { entries, readTs } = await this.at((how) => this.fetchAll<T>({ namespace, agent, key: prefix }, how));
    this.calls.observe(agent, entries, namespace);
    this.conditions.push(unchanged(agent, "", readTs, { namespace }));
    this.scanned.push(...entries.map(({ key, version }) => ({ namespace, agent, key, version })));
    const found = new Map(entries.map((one) => [one.key, one]));
    for (const key of new Set([...found.keys(), ...this.operations.map((one) => one.key ?? "")])) {
      const staged = key.startsWith(prefix) ? this.staged({ namespace, agent, key }) : undefined;
      if (staged !== undefined) {
        found.set(key, stagedEntry<T>(key, staged));
      }
    }
    return [...found.values()].filter((one) => one.exists).sort((a, b) => compareKeys(a.key, b.key));
  }

  private async fetchAll<T>({ namespace, agent, key: prefix }: KeyName, how: { at?: number; fresh?: number }) {
    const found: Entry<T>[] = [];
    let readTs = 0;
    const request = { namespace, agentId: agent, prefix };
    for await (const page of pages(this.calls, "StatehouseService/ScanPrefix", request, { ...this.o, ...how })) {
      readTs = Number(page.readTs);
      for await (const one of entries<T>(this.calls, namespace, page, this.o)) {
        found.push(one);
      }
    }
    return { entries: found, readTs };
  }

  /** Stages a write. */
  put(agent: string, key: string, value: unknown, o: Keeping = {}): void {
    this.add(changes.put(agent, key, value, o));
  }

  /** Stages a delete. */
  delete(agent: string, key: string, o: Place = {}): void {
    this.add(changes.remove(agent, key, o));
  }

  /** Stages any operations. */
  add(...operations: Operation[]): void {
    this.requireOpen();
    this.operations.push(...operations);
  }

  /** Adds conditions to be checked at commit time. */
  require(...conditions: Condition[]): void {
    this.requireOpen();
    this.conditions.push(...conditions);
  }

  /** Requires the lease to still be held at commit time. */
  fencedBy(lease: Lease): void {
    this.requireOpen();
    this.fence = lease;
  }

  /** Adds a label to the event. */
  label(name: string, value: string): void {
    this.requireOpen();
    this.labels[name] = value;
  }

  /**
   * Commits the writes atomically. Throws `Conflict` if a key that was read has changed.
   *
   * It is safe to call again after `Unavailable` or `OutcomeUnknown`: the id is the same, so nothing is applied twice.
   */
  async commit(): Promise<Commit> {
    this.requireOpen();
    const { namespace, actor } = this.calls.options;
    const reads = [...this.reads.values()];
    const request = transaction(namespace, this.operations, {
      require: [...reads.map((one) => versionIs(one.agent, one.key, one.version, one)), ...this.conditions],
      fence: this.fence,
      reads: [...new Map([...reads, ...this.scanned].map((one) => [fullName(one), one])).values()],
      actor,
      labels: this.labels,
    });
    this.result = await commit(this.calls, this.id, request, this.o);
    return this.result;
  }

  private requireOpen(): void {
    if (this.result !== undefined) {
      throw new StatehouseError("the transaction is committed");
    }
  }
}

/** Runs `work` in a transaction, retrying on conflict until the timeout. */
export function transact<T>(calls: Calls, work: (transaction: Transaction) => Promise<T> | T, o: CallOptions): Promise<T> {
  return untilNoConflict(calls.options, o.signal, async () => {
    const transaction = new Transaction(calls, o);
    const result = await work(transaction);
    if (transaction.result === undefined) {
      await transaction.commit();
    }
    return result;
  });
}

const fullName = ({ namespace, agent, key }: Omit<Read, "version">): string => JSON.stringify([namespace, agent, key]);

function stagedEntry<T>(key: string, operation: Operation): Entry<T> {
  const text = operation.json;
  if (!(text instanceof JsonText) && operation.delete === undefined && operation.deletePrefix === undefined) {
    throw new StatehouseError(`the value of '${key}' is computed by the commit, and is unknown until the commit completes`);
  }
  const value = text instanceof JsonText ? (decode(text.text) as T) : undefined;
  return { key, value, exists: value !== undefined, version: 0, commitTs: 0, time: new Date(0), readTs: 0 };
}
