/** Stores checkpoints and task writes, and enforces the single-writer and deletion rules. */

import type { RunnableConfig } from "@langchain/core/runnables";
import {
  type ChannelVersions,
  type Checkpoint,
  type CheckpointMetadata,
  type PendingWrite,
  WRITES_IDX_MAP,
} from "@langchain/langgraph-checkpoint";
import {
  type Condition,
  Conflict,
  type Entry,
  LimitExceeded,
  type Operation,
  put,
  putIfAbsent,
  type Statehouse,
  Unsupported,
  unchanged,
  versionIs,
} from "statehouse-client";
import type { Codec } from "./codec.js";
import { ThreadDeleted, ThreadTakenOver } from "./errors.js";
import { split } from "./lists.js";
import { DELETED, Place, segmentKey, threadOf } from "./places.js";
import type { CheckpointRecord, Head, Write, Written } from "./reader.js";
import type { Runs, Seen } from "./runs.js";
import { indexing, type ThreadIndex, termsOf } from "./thread-index.js";

/** The saver's options that affect writes. */
interface Settings {
  readonly singleWriter: boolean;
  readonly metadataFields: readonly string[];
}

type KeyedWrite = readonly [key: string, write: Write];

/** The cluster's names for the limits on a single value. */
const VALUE_LIMITS = ["valueBytesMax", "largeValueBytesMax"];

export class Writer {
  /** The last queued checkpoint of each namespace. Parallel calls of a subgraph take turns instead of retrying. */
  private readonly queues = new Map<string, Promise<unknown>>();

  constructor(
    private readonly db: Statehouse,
    private readonly codec: () => Codec,
    private readonly index: ThreadIndex,
    private readonly runs: Runs,
    private readonly settings: Settings,
  ) {}

  async storeCheckpoint(
    config: RunnableConfig,
    parent: Place,
    { channel_values: values, ...checkpoint }: Checkpoint,
    metadata: CheckpointMetadata,
    newVersions: ChannelVersions,
  ): Promise<void> {
    const codec = this.codec();
    const place = parent.at(checkpoint.id);
    const seen = this.runs.seenBy(config, parent);
    const require = this.notDeleted(config, parent);
    const record: CheckpointRecord = {
      parent: parent.id,
      checkpoint: await codec.dump({ ...checkpoint, channel_values: {} }),
      metadata: await codec.dump({ ...this.copiedFields(config), ...metadata }),
    };
    const terms = await termsOf((await codec.load(record.metadata)) as object);
    const newTerms = terms.filter((term) => !seen?.terms?.includes(term));
    const operations = [put(place.agent, place.checkpoint, record), ...(await indexing(place, newTerms))];
    const lists = new Map(seen?.lists);
    const segments = new Map<string, Operation>();
    for (const [channel, version] of Object.entries(newVersions).filter(([name]) => Object.hasOwn(values, name))) {
      const { value, added } = await split(await codec.dump(values[channel]), lists.get(channel));
      operations.push(put(place.agent, place.value(channel, version), value));
      for (const [digest, content] of added) {
        segments.set(digest, put(place.agent, segmentKey(digest), content));
      }
      if (value.segments !== undefined) {
        lists.set(channel, value.segments);
      }
    }
    if (parent.id === "") {
      await this.index.initialize();
    }
    // A fork starts from an old checkpoint on purpose.
    const expected = metadata.source === "fork" ? undefined : seen?.head;
    const all = [...operations, ...segments.values()];
    const stored = await this.inTurn(place, () => this.advance(config, place, all, require, expected));
    this.runs.record(config, place, { ...stored, lists, terms });
  }

  async storeWrites(config: RunnableConfig, writes: PendingWrite[], task: string, path: string): Promise<void> {
    const place = Place.require(config);
    if (place.id === "") {
      throw new Error('the config has no "checkpoint_id"; pass the config that put() returned');
    }
    const codec = this.codec();
    const require = this.notDeleted(config, place);
    const special = new Map<number, Operation>();
    const regular: KeyedWrite[] = [];
    for (const [position, [channel, value]] of writes.entries()) {
      const write: Write = { task, path, channel, value: await codec.dump(value) };
      const index = Object.hasOwn(WRITES_IDX_MAP, channel) ? WRITES_IDX_MAP[channel] : undefined;
      if (index === undefined) {
        regular.push([place.write(task, position), write]);
      } else {
        special.set(index, put(place.agent, place.write(task, index), write));
      }
    }
    const store = (once: readonly KeyedWrite[]): Promise<unknown> =>
      this.db.commit([...special.values(), ...once.map(([key, write]) => putIfAbsent(place.agent, key, write))], { require });
    try {
      await store(regular).catch((error: unknown) => store([bundle(regular, error)]));
    } catch (error) {
      throw error instanceof Conflict ? this.runs.fail(config, new ThreadDeleted(threadOf(place.agent), error)) : error;
    }
  }

  private copiedFields({ metadata, configurable }: RunnableConfig): object {
    const fields = this.settings.metadataFields.map((field) => [field, metadata?.[field] ?? configurable?.[field]]);
    return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
  }

  private async inTurn<T>(place: Place, work: () => Promise<T>): Promise<T> {
    const { name } = place.at("");
    const turn = (this.queues.get(name) ?? Promise.resolve()).then(work, work);
    this.queues.set(name, turn);
    try {
      return await turn;
    } finally {
      if (this.queues.get(name) === turn) {
        this.queues.delete(name);
      }
    }
  }

  /** Commits a checkpoint together with the head. `expected` is the head's version when the caller last saw the parent. */
  private async advance(
    config: RunnableConfig,
    place: Place,
    operations: readonly Operation[],
    notDeleted: readonly Condition[],
    expected: number | undefined,
  ): Promise<Seen> {
    const writer = this.runs.writer(config, place);
    const readHead = (): Promise<Entry<Head>> => this.db.get<Head>(place.agent, place.head);
    // Calls outside a run may import checkpoints in any order, so they keep the highest ID as the latest.
    const isImport = config.metadata === undefined;
    let head = isImport && expected === undefined ? await readHead() : undefined;
    for (;;) {
      const version = head?.version ?? (this.settings.singleWriter ? expected : undefined);
      const id = head?.value !== undefined && head.value.id > place.id ? head.value.id : place.id;
      const require = version === undefined ? notDeleted : [...notDeleted, versionIs(place.agent, place.head, version)];
      try {
        const commit = await this.db.commit([put(place.agent, place.head, { id, writer }), ...operations], { require });
        return { head: isImport && id !== place.id ? undefined : commit.versions[0], since: commit.commitTs };
      } catch (error) {
        if (!(error instanceof Conflict)) {
          throw error;
        }
        head = await readHead();
        if (error.details.key === DELETED || head.value === undefined) {
          throw this.runs.fail(config, new ThreadDeleted(threadOf(place.agent), error));
        }
        if (expected !== undefined && head.value.writer !== writer) {
          throw this.runs.fail(config, new ThreadTakenOver(threadOf(place.agent), head.value.id, error));
        }
      }
    }
  }

  /** Returns the condition that the thread has not been deleted since the caller read it. */
  private notDeleted(config: RunnableConfig, place: Place): Condition[] {
    const since = this.runs.since(config, place);
    return since === undefined ? [] : [unchanged(place.agent, DELETED, since)];
  }
}

/**
 * Packs all writes into one value after they were rejected as too many for one commit. Rethrows any other error.
 *
 * Several commits would be unsafe, because a resumed run treats a task with any stored write as finished.
 */
function bundle([first, ...others]: readonly KeyedWrite[], error: unknown): KeyedWrite {
  const isTooMany = error instanceof LimitExceeded && !VALUE_LIMITS.includes(error.details.limit ?? "");
  if (!(isTooMany || error instanceof Unsupported) || first === undefined || others.length === 0) {
    throw error;
  }
  const [key, write] = first;
  return [key, { ...write, more: others.map(([, { channel, value }]): Written => [channel, value]) }];
}
