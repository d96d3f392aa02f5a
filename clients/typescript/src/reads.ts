/** Reads single keys, batches and paged listings. */

import { untilAborted } from "./aborts.js";
import type { CallOptions, Calls } from "./calls.js";
import { InvalidRequest, LimitExceeded, Unsupported } from "./errors.js";
import { whole } from "./large.js";
import { type Fresh, type Listing, listing, type Moment, reading } from "./requests.js";
import * as responses from "./responses.js";
import type { Entry } from "./values.js";
import type { Ask, GetStateResponse, Long, ReadOptions, ScanPrefixResponse, StateEntry, Calls as Wire } from "./wire.js";

/** Options of reads. */
export interface ReadingOptions extends CallOptions {
  /** Reads the state as of this commit or time. Default: the current state. */
  at?: Moment | undefined;
  /** The read consistency. Default: "linearizable". */
  fresh?: Fresh | undefined;
}

/** Options of `scan`. */
export interface ScanOptions extends ReadingOptions, Listing {
  /** Starts after this key, which need not exist but must have the prefix. Not allowed with the order `newest`. */
  after?: string | undefined;
}

/** The reads of `getBatch`. */
export interface BatchQuery {
  /** Up to 1,000 keys. */
  keys?: readonly string[] | undefined;
  /** Up to 100 prefixes to scan. */
  prefixes?: readonly string[] | undefined;
  /**
   * A top-level field of the values of `keys`. If it holds an array, the keys that its elements refer to are read too. An
   * element is a prefix, or an inclusive range `[first, last]`.
   */
  follow?: string | undefined;
}

/** The result of `getBatch`. */
export interface Batch<T> {
  /** The entry of each key. */
  readonly entries: readonly Entry<T>[];
  /** The entries of each prefix, in key order. */
  readonly scans: readonly (readonly Entry<T>[])[];
  /** The entries that `follow` refers to. */
  readonly followed: readonly Entry<T>[];
  /**
   * Whether `followed` is complete. False if there are more than 100 references, if the entries do not fit in one
   * response, or if the node runs version 0.1.
   */
  readonly isFollowedAll: boolean;
  /** The commit as of which everything was read. */
  readonly readTs: number;
  /** Changes when an erasure finishes. An erasure can remove a value without creating a version, so caches must check this. */
  readonly erasureEpoch: number;
}

const PAGE = 500;
const KEYS_MAX = 1000;

/** The full name of a key. */
export interface KeyName {
  readonly namespace: string;
  readonly agent: string;
  readonly key: string;
}

/** Reads one key. `gone` is a version whose value is known to be erased. */
export async function get<T>(calls: Calls, name: KeyName, o: ReadingOptions, gone = 0): Promise<Entry<T>> {
  const { namespace, agent, key } = name;
  const request = { namespace, agentId: agent, key, options: reading(o.at, o.fresh) };
  const response = await calls.send("StatehouseService/GetState", request, o);
  const entry = responses.entry<T>(key, response, response.readTs);
  const mayBeReplaced = o.at === undefined && entry.version !== gone;
  const again = mayBeReplaced ? () => get<T>(calls, name, o, entry.version) : undefined;
  return whole(calls, namespace, response.parts, entry, o, again);
}

/** Reads several keys of an agent from one snapshot. */
export async function getMany<T>(calls: Calls, agent: string, keys: readonly string[], o: ReadingOptions): Promise<Entry<T>[]> {
  const found: Entry<T>[] = [];
  const { namespace } = calls.options;
  let how = reading(o.at, o.fresh);
  let count = KEYS_MAX;
  while (found.length < keys.length) {
    const some = keys.slice(found.length, found.length + count);
    const gets = some.map((key) => ({ namespace, agentId: agent, key }));
    try {
      const response = await calls.send("StatehouseService/GetStates", { gets, options: how }, o);
      for (const [index, one] of response.gets.entries()) {
        const entry = responses.entry<T>(some[index] as string, one, response.readTs);
        found.push(await whole(calls, namespace, one.parts, entry, o));
      }
      const readTs = Number(response.readTs);
      how = readTs === 0 ? how : reading(readTs, readTs);
    } catch (error) {
      if (!(error instanceof LimitExceeded) || some.length === 1) {
        throw error;
      }
      // The response would exceed the size limit, so halve the batch.
      count = Math.ceil(some.length / 2);
    }
  }
  return found;
}

/** Reads keys and prefixes of an agent from one snapshot. */
export async function getBatch<T>(calls: Calls, agent: string, query: BatchQuery, o: ReadingOptions): Promise<Batch<T>> {
  const { keys = [], prefixes = [], follow } = query;
  const { namespace } = calls.options;
  const request = {
    gets: keys.map((key) => ({ namespace, agentId: agent, key })),
    scans: prefixes.map((prefix) => ({ namespace, agentId: agent, prefix, pageSize: PAGE })),
    options: reading(o.at, o.fresh),
  };
  const response = await calls.send("StatehouseService/GetStates", { ...request, follow }, o).catch((error: unknown) => {
    return isUnknownField(error, "follow") ? calls.send("StatehouseService/GetStates", request, o) : Promise.reject(error);
  });
  const readTs = Number(response.readTs);
  const convert = async (some: readonly (GetStateResponse | StateEntry)[]): Promise<Entry<T>[]> => {
    const found: Entry<T>[] = [];
    for (const [index, one] of some.entries()) {
      const entry = responses.entry<T>("key" in one ? one.key : (keys[index] as string), one, response.readTs);
      found.push(one.parts === undefined ? entry : await whole(calls, namespace, one.parts, entry, o));
    }
    return found;
  };
  const scans: Entry<T>[][] = [];
  for (const [index, page] of response.scans.entries()) {
    const found = await convert(page.entries);
    if (page.nextPageToken !== "") {
      const rest = { signal: o.signal, at: readTs, fresh: readTs, after: found.at(-1)?.key };
      for await (const entry of scan<T>(calls, agent, prefixes[index] as string, rest)) {
        found.push(entry);
      }
    }
    scans.push(found);
  }
  // Nodes of version 0.1 omit these fields.
  const { followed = [], followedAll = false, erasureEpoch = 0 } = response;
  return {
    entries: await convert(response.gets),
    scans,
    followed: await convert(followed),
    isFollowedAll: followedAll,
    readTs,
    erasureEpoch: Number(erasureEpoch),
  };
}

/** Yields the agent's entries whose keys start with `prefix`. */
export async function* scan<T>(
  calls: Calls,
  agent: string,
  prefix: string,
  o: ScanOptions,
): AsyncGenerator<Entry<T>, void, undefined> {
  if (o.limit === 0) {
    // The server treats a limit of 0 as unlimited.
    return;
  }
  const { namespace } = calls.options;
  const { after, order } = o;
  let left = o.limit ?? Number.POSITIVE_INFINITY;
  let last: Entry<T> | undefined;
  const list = after === undefined ? listing(o) : { ...listing(o), after };
  try {
    for await (const page of pages(calls, "StatehouseService/ScanPrefix", { namespace, agentId: agent, prefix, list }, o)) {
      if (list !== undefined && !page.listApplied) {
        throw new Unsupported("the node does not support the order and limit of a scan; upgrade the cluster", "UNSUPPORTED");
      }
      for await (const entry of entries<T>(calls, namespace, page, o)) {
        last = entry;
        left--;
        yield entry;
      }
    }
  } catch (error) {
    if (after === undefined || !isUnknownField(error, "after")) {
      throw error;
    }
    // The keys before the position are skipped here instead. In a rolling upgrade, a later page can reach the old node.
    const snapshot = last === undefined ? {} : { at: last.readTs, fresh: last.readTs };
    for await (const entry of scan<T>(calls, agent, prefix, { ...o, ...snapshot, after: undefined, limit: undefined })) {
      if (compareKeys(entry.key, last?.key ?? after) * (order === "lastKey" ? -1 : 1) > 0) {
        yield entry;
        if (--left === 0) {
          break;
        }
      }
    }
  }
}

/** Returns whether a node of version 0.1 has refused a request because it does not know a field. */
function isUnknownField(error: unknown, field: string): boolean {
  return error instanceof InvalidRequest && new RegExp(`\\b${field}: \\w+ has no such field`).test(error.message);
}

/** Orders keys by code point, which is the order of their UTF-8 bytes. */
export function compareKeys(a: string, b: string): number {
  const [one, other] = [[...a], [...b]];
  const at = one.findIndex((character, index) => character !== other[index]);
  return at < 0 ? one.length - other.length : (one[at]?.codePointAt(0) ?? 0) - (other[at]?.codePointAt(0) ?? -1);
}

/** Yields the entries of a page, fetching each large value on demand. */
export async function* entries<T>(
  calls: Calls,
  namespace: string,
  page: ScanPrefixResponse,
  o: CallOptions,
): AsyncGenerator<Entry<T>, void, undefined> {
  for (const one of untilAborted(o.signal, page.entries)) {
    yield whole(calls, namespace, one.parts, responses.entry<T>(one.key, one, page.readTs), o);
  }
}

/** The methods with paged responses. */
type Paged = {
  [M in keyof Wire]: Wire[M][1] extends { nextPageToken: string; readTs: Long } ? M : never;
}[keyof Wire];

/** Yields the pages of a listing, all from one snapshot. */
export async function* pages<M extends Paged>(
  calls: Calls,
  method: M,
  request: Wire[M][0],
  o: ReadingOptions = {},
): AsyncGenerator<Wire[M][1], void, undefined> {
  let options: Ask<ReadOptions> = reading(o.at, o.fresh);
  let pageToken = "";
  do {
    const page = await calls.send(method, { ...request, pageSize: PAGE, pageToken, options }, o);
    yield page;
    pageToken = page.nextPageToken;
    // The first page fixes the snapshot, so any node that has applied it can serve the later pages.
    options = reading(o.at, Number(page.readTs));
  } while (pageToken !== "");
}
