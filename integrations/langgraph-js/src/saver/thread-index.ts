/**
 * The index for listings across threads. Entries are written in the commit of their checkpoint.
 *
 * `t/<checkpoint ID> <hash of thread and namespace>` orders all checkpoints, and `m/<hash of field and value>/<hash of thread>`
 * finds threads by metadata. Readers check the checkpoints themselves, so stale entries are harmless.
 */

import { type Operation, put, type Statehouse, versionIs } from "statehouse-client";
import type { Codec } from "../common/codec.js";
import { digest, encodePart } from "../common/text.js";
import { chunks, collect, descending } from "./paging.js";
import { CHECKPOINTS, HEADS, Place } from "./places.js";
import type { CheckpointRecord } from "./reader.js";

const AGENT = "%index";
/** The erasure target for the entries that a thread's commits wrote. */
export const INDEX_ENTRIES = { index: AGENT };
/** Exists once all threads are indexed, including those stored by version 0.1. */
const READY = "ready";
/** Fields that every thread has, so they select nothing, and the mark of a run's input, which would add an entry for each turn. */
const UNINDEXED = ["source", "step", "parents", "statehouse_run"];
const OPERATIONS_PER_COMMIT = 1000;
const THREADS_AT_ONCE = 8;
/** How many threads are read per filter field to find the most selective field. */
const PROBE = 200;

type Location = readonly [agent: string, namespace: string, id: string];

/** Returns the indexed terms of metadata or of a filter: one for each field with a scalar value. */
export function termsOf(fields: object | undefined): Promise<string[]> {
  const isScalar = (value: unknown): boolean => value === null || ["string", "number", "boolean"].includes(typeof value);
  const indexed = Object.entries(fields ?? {}).filter(([field, value]) => !UNINDEXED.includes(field) && isScalar(value));
  return Promise.all(indexed.map((pair) => digest(JSON.stringify(pair))));
}

/** Returns the operations that index a checkpoint. */
export async function indexing(place: Place, terms: readonly string[]): Promise<Operation[]> {
  const thread = await digest(place.at("").name);
  const location: Location = [place.agent, place.namespace, place.id];
  const owner = terms.length === 0 ? "" : await digest(JSON.stringify(place.agent));
  return [
    put(AGENT, `t/${encodePart(place.id)} ${thread}`, location),
    ...terms.map((term) => put(AGENT, `m/${term}/${owner}`, place.agent)),
  ];
}

export class ThreadIndex {
  private isChecked = false;

  constructor(
    private readonly db: Statehouse,
    private readonly codec: () => Codec,
  ) {}

  /** Marks the index of a namespace without checkpoints as complete, so that it never needs a backfill. */
  async initialize(): Promise<void> {
    if (!this.isChecked && !(await this.isReady()) && (await this.isEmpty())) {
      await this.db.put(AGENT, READY, true);
    }
    this.isChecked = true;
  }

  async isReady(): Promise<boolean> {
    return (await this.db.get(AGENT, READY)).exists;
  }

  /** Indexes every stored checkpoint. */
  async backfill(): Promise<void> {
    for (const agents of chunks(await this.allThreads(), THREADS_AT_ONCE)) {
      const operations = await Promise.all(agents.map((agent) => this.entriesOf(agent)));
      for (const some of chunks(operations.flat(), OPERATIONS_PER_COMMIT)) {
        await this.db.commit(some);
      }
    }
    await this.db.put(AGENT, READY, true);
  }

  /** Removes the entries of a thread that the given commit deleted. */
  async remove(agent: string, deletedAt: number): Promise<void> {
    const keys = (await this.entriesOf(agent, deletedAt - 1)).map(({ key }) => key as string);
    for (const some of chunks(keys, OPERATIONS_PER_COMMIT)) {
      await this.db.transact(async (tx) => {
        // The thread may have been started again, in which case its new entries must stay.
        for (const { key, exists, commitTs, version } of await this.db.getMany(AGENT, some)) {
          if (exists && commitTs < deletedAt) {
            tx.require(versionIs(AGENT, key, version));
            tx.delete(AGENT, key);
          }
        }
      });
    }
  }

  /** Returns the agents of all threads, without using the index. */
  async allThreads(): Promise<string[]> {
    return (await collect(this.db.agents())).filter((agent) => agent !== AGENT && !agent.startsWith("@"));
  }

  /** Returns agents that include every thread with all of the terms. */
  async threadsWith(terms: readonly string[]): Promise<string[]> {
    const threads = async (term: string, limit?: number): Promise<string[]> =>
      (await collect(this.db.scan<string>(AGENT, `m/${term}/`, { limit }))).map(({ value }) => value as string);
    const probes = await Promise.all(terms.map((term) => threads(term, PROBE)));
    return probes.filter((one) => one.length < PROBE).sort((a, b) => a.length - b.length)[0] ?? threads(terms[0] as string);
  }

  /** Yields pages of the checkpoints with IDs below `before`, or of all checkpoints, newest first. */
  async *newest(before: string, expected: number): AsyncGenerator<Place[]> {
    const after = before === "" ? undefined : `t/${encodePart(before)}`;
    for await (const page of descending<Location>(this.db, AGENT, "t/", { after, expected })) {
      yield page.map(({ value }) => new Place(...(value as Location)));
    }
  }

  /** A few agents may exist already, because a run can store its first writes before its first checkpoint. */
  private async isEmpty(): Promise<boolean> {
    let left = THREADS_AT_ONCE;
    for await (const agent of this.db.agents()) {
      if (left-- === 0 || !(await this.db.keys(agent, HEADS).next()).done) {
        return false;
      }
    }
    return true;
  }

  private async entriesOf(agent: string, at?: number): Promise<Operation[]> {
    const operations: Operation[] = [];
    const known = new Set<string>();
    for await (const { key, value } of this.db.scan<CheckpointRecord>(agent, CHECKPOINTS, { at })) {
      // Other applications may have agents in the namespace.
      if (value?.metadata !== undefined) {
        const terms = (await termsOf((await this.codec().load(value.metadata)) as object)).filter((term) => !known.has(term));
        operations.push(...(await indexing(Place.ofKey(agent, key), terms)));
        for (const term of terms) {
          known.add(term);
        }
      }
    }
    return operations;
  }
}
