/** The store, which holds long-term memory across threads. */

import {
  BaseStore,
  type GetOperation,
  type IndexConfig,
  type Item,
  type ListNamespacesOperation,
  type Operation,
  type OperationResults,
  type PutOperation,
  type SearchItem,
  type SearchOperation,
  validateNamespace,
} from "@langchain/langgraph-checkpoint";
import {
  type Entry,
  type EraseOptions,
  type Erasure,
  LimitExceeded,
  type ScanOptions,
  type Statehouse,
  type StatehouseOptions,
  versionIs,
} from "statehouse-client";
import { type ConnectionOptions, connect } from "../common/connect.js";
import { fits, matches } from "./filters.js";
import { AGENT, contentOf, itemOf, keyOf, namespaceOf, prefixOf, type StoredItem } from "./items.js";
import { embed, score } from "./vectors.js";

/** The options of a store. `namespace` defaults to `langgraph-js-store`, also with an existing client. */
export type StatehouseStoreOptions = StatehouseOptions & Pick<ConnectionOptions, "client"> & SearchOptions;

/** The options of semantic search. */
export interface SearchOptions {
  /** Enables semantic search, as in LangGraph's stores. Without it, `query` is ignored. */
  index?: IndexConfig | undefined;
  /**
   * The most items that one semantic search ranks. If more match, the search throws `LimitExceeded`. Defaults to
   * 10,000.
   */
  searchItemsMax?: number | undefined;
}

/** The new content of a key, or `undefined` to delete it. */
type Change = readonly [key: string, item: Omit<StoredItem, "created"> | undefined];

/** An item, and the entry that stores it. */
type Match = [item: SearchItem, entry: Entry<StoredItem>];

/** A batch that exceeds either limit is split into several commits. */
const COMMIT_ITEMS_MAX = 10_000;
const COMMIT_BYTES_MAX = 32 * 1024 * 1024;

/** Stores LangGraph items in Statehouse. Filters and semantic search are evaluated in this process. */
export class StatehouseStore extends BaseStore {
  readonly indexConfig: IndexConfig | undefined;
  private readonly db: Statehouse;
  private readonly searchItemsMax: number;

  constructor({ index, searchItemsMax = 10_000, ...options }: StatehouseStoreOptions = {}) {
    super();
    this.indexConfig = index;
    this.searchItemsMax = searchItemsMax;
    this.db = connect(options, "langgraph-js-store").with({ role: "store" });
  }

  /**
   * Executes operations. Reads see the state before the batch, and the last write to a key wins.
   *
   * The writes are atomic up to 10,000 items and 32 MiB.
   */
  async batch<Op extends Operation[]>(operations: Op): Promise<OperationResults<Op>> {
    const puts = new Map<string, PutOperation>();
    for (const one of operations) {
      if ("value" in one) {
        validateNamespace(one.namespace, { allowReservedRoot: true });
        puts.set(keyOf(one.namespace, one.key), one);
      }
    }
    const [changes, results] = await Promise.all([this.prepare(puts), Promise.all(operations.map((one) => this.read(one)))]);
    for (const some of commits(changes)) {
      await this.write(some);
    }
    return results as OperationResults<Op>;
  }

  /**
   * Erases an item from all history or, without `key`, all items in and below a namespace, including deleted ones.
   *
   * Needs the operator role, and cannot be undone.
   */
  async forget(namespace: string[], options: Omit<EraseOptions, "names"> & { key?: string }): Promise<Erasure> {
    validateNamespace(namespace, { allowReservedRoot: true });
    const items = options.key === undefined ? { prefix: prefixOf(namespace) } : { key: keyOf(namespace, options.key) };
    return this.db.erasures.erase([{ agent: AGENT, ...items }], { ...options, names: true });
  }

  private async read(one: Operation): Promise<unknown> {
    if ("namespacePrefix" in one) {
      return this.searched(one);
    }
    if ("value" in one) {
      return undefined;
    }
    return "key" in one ? this.item(one) : this.namespaces(one);
  }

  private async item({ namespace, key }: GetOperation): Promise<Item | null> {
    const entry = await this.db.get<StoredItem>(AGENT, keyOf(namespace, key));
    this.db.reportReads(AGENT, [entry]);
    return entry.exists ? itemOf(entry) : null;
  }

  /** Returns the items of a search. Only these enter the read set of a recorded step, not all that were scanned. */
  private async searched(search: SearchOperation): Promise<SearchItem[]> {
    const found = await this.find(search);
    this.db.reportReads(
      AGENT,
      found.map(([, entry]) => entry),
    );
    return found.map(([item]) => item);
  }

  /** Returns the best matches of a query, or else the most recently written items. */
  private async find(search: SearchOperation): Promise<Match[]> {
    const { query, filter, offset = 0, limit = 10 } = search;
    if (query && this.indexConfig !== undefined) {
      const ranked = await this.rank(search, await this.indexConfig.embeddings.embedQuery(query));
      return ranked.slice(offset, offset + limit);
    }
    const isPaged = Object.keys(filter ?? {}).length === 0 && offset >= 0 && limit >= 0 && Number.isSafeInteger(offset + limit);
    const found: Match[] = [];
    for await (const match of this.matching(search, { order: "newest", limit: isPaged ? offset + limit : undefined })) {
      if (found.push(match) === offset + limit) {
        break;
      }
    }
    return found.slice(offset, offset + limit);
  }

  /** Sorts the matching items by similarity. Items without vectors come last. */
  private async rank(search: SearchOperation, query: readonly number[]): Promise<Match[]> {
    const scored: [Item & { score: number }, Entry<StoredItem>][] = [];
    const unscored: Match[] = [];
    for await (const [item, entry] of this.matching(search, {})) {
      if (scored.length + unscored.length >= this.searchItemsMax) {
        const remedy = "narrow the namespace or the filter, or raise searchItemsMax";
        throw new LimitExceeded(`the search matches more than ${this.searchItemsMax} items; ${remedy}`, "LIMIT_EXCEEDED");
      }
      const best = score(query, entry.value?.vectors);
      if (best === undefined) {
        unscored.push([item, entry]);
      } else {
        scored.push([{ ...item, score: best }, entry]);
      }
    }
    return [...scored.sort(([one], [other]) => other.score - one.score), ...unscored];
  }

  private async *matching({ namespacePrefix, filter }: SearchOperation, scan: ScanOptions): AsyncGenerator<Match> {
    const conditions = Object.entries(filter ?? {});
    for await (const entry of this.db.scan<StoredItem>(AGENT, prefixOf(namespacePrefix), scan)) {
      const item = await itemOf(entry);
      if (conditions.every(([field, condition]) => matches(item.value[field], condition))) {
        yield [item, entry];
      }
    }
  }

  private async namespaces({ matchConditions = [], maxDepth, limit, offset }: ListNamespacesOperation): Promise<string[][]> {
    const prefix = matchConditions.find(({ matchType }) => matchType === "prefix")?.path ?? [];
    const literal = prefix.includes("*") ? prefix.slice(0, prefix.indexOf("*")) : prefix;
    const found = new Map<string, string[]>();
    for await (const key of this.db.keys(AGENT, prefixOf(literal))) {
      const namespace = namespaceOf(key);
      if (matchConditions.every((condition) => fits(namespace, condition))) {
        const shown = namespace.slice(0, maxDepth);
        found.set(prefixOf(shown), shown);
      }
    }
    const sorted = [...found.values()].sort((one, other) => one.join(":").localeCompare(other.join(":")));
    return sorted.slice(offset ?? 0, (offset ?? 0) + (limit ?? found.size));
  }

  private async prepare(puts: ReadonlyMap<string, PutOperation>): Promise<Change[]> {
    const operations = [...puts.values()];
    const contents = await Promise.all(operations.map(({ value }) => (value === null ? undefined : contentOf(value))));
    const vectors = this.indexConfig === undefined ? [] : await embed(this.indexConfig, operations);
    return [...puts.keys()].map((key, at) => [key, contents[at] && { ...contents[at], vectors: vectors[at] }]);
  }

  /** Reads the items first, because an overwrite keeps the creation time. */
  private async write(changes: readonly Change[]): Promise<void> {
    const keys = changes.map(([key]) => key);
    await this.db.transact(async (tx) => {
      const now = new Date().toISOString();
      for (const [at, before] of (await this.db.getMany<StoredItem>(AGENT, keys)).entries()) {
        const [key, item] = changes[at] as Change;
        tx.require(versionIs(AGENT, key, before.version));
        if (item !== undefined) {
          tx.put(AGENT, key, { ...item, created: before.value?.created ?? now });
        } else if (before.exists) {
          tx.delete(AGENT, key);
        }
      }
    });
  }
}

/** Groups changes into commits. */
function* commits(changes: readonly Change[]): Generator<Change[]> {
  let some: Change[] = [];
  let bytes = 0;
  for (const change of changes) {
    const size = new TextEncoder().encode(JSON.stringify(change)).length;
    if (some.length === COMMIT_ITEMS_MAX || (some.length > 0 && bytes + size > COMMIT_BYTES_MAX)) {
      yield some;
      [some, bytes] = [[], 0];
    }
    some.push(change);
    bytes += size;
  }
  if (some.length > 0) {
    yield some;
  }
}
