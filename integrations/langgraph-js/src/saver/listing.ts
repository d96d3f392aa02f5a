/** Finds the checkpoints that a call of `list` may return, reading as few as possible. */

import { type Entry, PermissionDenied, type Statehouse } from "statehouse-client";
import { chunks, collect, descending } from "./paging.js";
import { CHECKPOINTS, Place } from "./places.js";
import type { CheckpointRecord } from "./reader.js";
import { type ThreadIndex, termsOf } from "./thread-index.js";

/** The criteria of a listing. An empty `id` or `before` does not restrict it. */
export interface Query {
  readonly agent: string | undefined;
  readonly namespace: string | undefined;
  readonly id: string;
  readonly before: string;
  readonly filter: object | undefined;
  readonly limit: number;
}

type Candidate = readonly [Place, Entry<CheckpointRecord>];

const FIRST_PAGE = 50;
const THREADS_AT_ONCE = 16;

/** Yields checkpoints newest first. The caller applies the metadata filter and the limit. */
export async function* candidates(db: Statehouse, index: ThreadIndex, query: Query): AsyncGenerator<Candidate> {
  const { agent, namespace, id, before } = query;
  const expected = Math.min(query.limit, FIRST_PAGE);
  if (agent !== undefined && namespace !== undefined && id === "") {
    const all = new Place(agent, namespace, "");
    const after = before === "" ? undefined : all.at(before).checkpoint;
    for await (const page of descending<CheckpointRecord>(db, agent, all.checkpoint, { after, expected })) {
      yield* page.map((entry): Candidate => [Place.ofKey(agent, entry.key), entry]);
    }
    return;
  }
  for await (const page of places(db, index, query, expected)) {
    const selected = page.filter((place) => isSelected(place, query));
    yield* await records(db, selected);
  }
}

async function* places(db: Statehouse, index: ThreadIndex, query: Query, expected: number): AsyncGenerator<Place[]> {
  if (query.agent !== undefined && query.namespace !== undefined) {
    yield [new Place(query.agent, query.namespace, query.id)];
    return;
  }
  const agents = query.agent === undefined ? await threads(index, query) : [query.agent];
  if (agents === undefined) {
    yield* index.newest(query.before, expected);
    return;
  }
  const keysOf = async (agent: string): Promise<Place[]> =>
    (await collect(db.keys(agent, CHECKPOINTS))).map((key) => Place.ofKey(agent, key));
  const found: Place[][] = [];
  for (const some of chunks(agents, THREADS_AT_ONCE)) {
    found.push(...(await Promise.all(some.map(keysOf))));
  }
  const selected = found.flat().filter((place) => isSelected(place, query));
  selected.sort((one, other) => (one.id < other.id ? 1 : -1));
  yield* chunks(selected, query.filter === undefined ? expected : FIRST_PAGE);
}

/** Returns the threads to read, or `undefined` if the listing should follow the index of all checkpoints. */
async function threads(index: ThreadIndex, { filter }: Query): Promise<string[] | undefined> {
  if (!(await index.isReady())) {
    try {
      await index.backfill();
    } catch (error) {
      if (error instanceof PermissionDenied) {
        // A read-only token cannot build the index.
        return index.allThreads();
      }
      throw error;
    }
  }
  const terms = await termsOf(filter);
  return terms.length === 0 ? undefined : index.threadsWith(terms);
}

function isSelected(place: Place, { namespace, id, before }: Query): boolean {
  return (
    (namespace ?? place.namespace) === place.namespace && (id === "" || id === place.id) && (before === "" || place.id < before)
  );
}

/** Reads the records with one request per thread, and skips those that have been deleted. */
async function records(db: Statehouse, page: readonly Place[]): Promise<Candidate[]> {
  const entries = new Map<Place, Entry<CheckpointRecord> | undefined>();
  const read = async (agent: string): Promise<void> => {
    const own = page.filter((place) => place.agent === agent);
    const keys = own.map((place) => place.checkpoint);
    const found = await db.getMany<CheckpointRecord>(agent, keys);
    for (const [position, place] of own.entries()) {
      entries.set(place, found[position]);
    }
  };
  for (const agents of chunks([...new Set(page.map((place) => place.agent))], THREADS_AT_ONCE)) {
    await Promise.all(agents.map(read));
  }
  return page.flatMap((place): Candidate[] => {
    const entry = entries.get(place);
    return entry?.exists ? [[place, entry]] : [];
  });
}
