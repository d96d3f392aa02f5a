/** The checkpointer. */

import type { RunnableConfig } from "@langchain/core/runnables";
import {
  BaseCheckpointSaver,
  type ChannelVersions,
  type Checkpoint,
  type CheckpointListOptions,
  type CheckpointMetadata,
  type CheckpointTuple,
  type DeltaChannelHistory,
  getCheckpointId,
  type PendingWrite,
  type SerializerProtocol,
  WRITES_IDX_MAP,
} from "@langchain/langgraph-checkpoint";
import {
  type Commit,
  type Condition,
  Conflict,
  type Entry,
  type Erasure,
  type ForgetOptions,
  LimitExceeded,
  type Operation,
  put,
  putIfAbsent,
  remove,
  removeAll,
  type Statehouse,
  Unsupported,
  unchanged,
  versionIs,
} from "statehouse-client";
import { Codec } from "./codec.js";
import { type ConnectionOptions, connect, runsNamespace } from "./connect.js";
import { deltaHistory } from "./deltas.js";
import { ThreadDeleted, ThreadTakenOver } from "./errors.js";
import { settled, track } from "./in-flight.js";
import { candidates } from "./listing.js";
import { split } from "./lists.js";
import { asOf, chunks, collect } from "./paging.js";
import { agentOf, DELETED, HEADS, Place, segmentKey, threadOf } from "./places.js";
import { type CheckpointRecord, type Head, Reader, type Write, type Written } from "./reader.js";
import { Runs, type Seen } from "./runs.js";
import { INDEX_ENTRIES, indexing, ThreadIndex, termsOf } from "./thread-index.js";

/** The options of a saver. `namespace` defaults to `langgraph-js`, also with an existing client. */
export interface StatehouseSaverOptions extends ConnectionOptions {
  /** Whether a run fails with `ThreadTakenOver` if another run has written since it read the thread. Defaults to true. */
  singleWriter?: boolean;
  /** Fields to copy from a run's `metadata` or `configurable` into the metadata of its checkpoints, such as `["user_id"]`. */
  metadataFields?: readonly string[];
  serde?: SerializerProtocol;
}

/** A checkpoint's record, and the head from the same snapshot. */
interface Found {
  readonly place: Place;
  readonly record: CheckpointRecord;
  readonly head: Entry<Head>;
}

type KeyedWrite = readonly [key: string, write: Write];
type HistoryOptions = Parameters<BaseCheckpointSaver["getDeltaChannelHistory"]>[0];

const DELETES_PER_COMMIT = 1000;
/** The cluster's names for the limits on a single value. */
const VALUE_LIMITS = ["valueBytesMax", "largeValueBytesMax"];

/**
 * Stores LangGraph checkpoints in Statehouse.
 *
 * A thread has one writer at a time: a run fails if another one has stored a checkpoint since it last read or wrote the thread.
 * Replays and forks of old checkpoints start with a read, so they succeed.
 */
export class StatehouseSaver extends BaseCheckpointSaver<number> {
  private readonly db: Statehouse;
  private readonly singleWriter: boolean;
  private readonly metadataFields: readonly string[];
  private readonly index: ThreadIndex;
  private readonly runsNamespace: string;
  private readonly runs = new Runs();
  /** The last queued checkpoint of each namespace. Parallel calls of a subgraph take turns instead of retrying. */
  private readonly queues = new Map<string, Promise<unknown>>();

  constructor({ singleWriter = true, metadataFields = [], serde, ...options }: StatehouseSaverOptions = {}) {
    super(serde);
    this.singleWriter = singleWriter;
    this.metadataFields = metadataFields;
    this.db = connect(options, "langgraph-js").with({ role: "history" });
    this.runsNamespace = runsNamespace(options);
    this.index = new ThreadIndex(this.db, () => this.codec);
  }

  /** Returns a higher version. Its random fraction keeps a fork from overwriting the values of another branch. */
  override getNextVersion(current: number | undefined): number {
    return Math.floor(current ?? 0) + 1 + Math.random();
  }

  /** Returns the checkpoint that the config selects, or the latest one if it has no `checkpoint_id`. */
  async getTuple(config: RunnableConfig): Promise<CheckpointTuple | undefined> {
    const place = Place.of(config);
    if (place === undefined) {
      return undefined;
    }
    await settled(place);
    const head = await this.db.get<Head>(place.agent, place.head);
    this.runs.recordRead(config, place, head.readTs);
    if (!head.exists) {
      this.runs.record(config, place.at(""), { head: head.version, since: head.readTs });
    }
    const found = await this.find(place, head);
    return found && this.loadForRun(config, found);
  }

  /** Yields the matching checkpoints, newest first. Without a `thread_id`, it lists those of all threads. */
  async *list(config: RunnableConfig, options: CheckpointListOptions = {}): AsyncGenerator<CheckpointTuple> {
    const { checkpoint_ns: namespace, checkpoint_id } = config.configurable ?? {};
    const { filter, limit = Number.POSITIVE_INFINITY } = options;
    const thread = Place.of(config);
    if (limit <= 0) {
      return;
    }
    if (thread !== undefined) {
      await settled(thread);
    }
    const before = options.before === undefined ? "" : getCheckpointId(options.before);
    const query = { agent: thread?.agent, namespace, id: checkpoint_id || "", before, filter, limit };
    let left = limit;
    for await (const [place, { value, readTs }] of candidates(this.db, this.index, query)) {
      const record = value as CheckpointRecord;
      const metadata = (await this.codec.load(record.metadata)) as Record<string, unknown>;
      if (!Object.entries(filter ?? {}).every(([field, wanted]) => metadata[field] === wanted)) {
        continue;
      }
      if (limit === 1) {
        // A replayed subgraph finds its starting checkpoint this way.
        const head = await this.db.get<Head>(place.agent, place.head, asOf(readTs));
        yield this.loadForRun(config, { place, record, head });
      } else {
        yield (await this.reader(readTs).load(place, record)).tuple;
      }
      if (--left <= 0) {
        return;
      }
    }
  }

  /** Returns the last snapshot of each delta channel and the writes since then. It does not count as a read of the thread. */
  override async getDeltaChannelHistory({
    config,
    channels,
  }: HistoryOptions): Promise<{ [channel: string]: DeltaChannelHistory }> {
    const place = Place.require(config);
    const head = await this.db.get<Head>(place.agent, place.head);
    const found = await this.find(place, head);
    return deltaHistory(this.reader(head.readTs), place.at(found?.record.parent ?? ""), channels);
  }

  /**
   * Atomically stores a checkpoint as a child of the one that the config selects, with the channels in `newVersions`.
   *
   * @throws ThreadTakenOver if another run has stored a checkpoint since this run read or wrote the parent.
   * @throws ThreadDeleted if the thread has been deleted since then.
   */
  async put(
    config: RunnableConfig,
    checkpoint: Checkpoint,
    metadata: CheckpointMetadata,
    newVersions: ChannelVersions,
  ): Promise<RunnableConfig> {
    const parent = Place.require(config);
    await track(parent, this.storeCheckpoint(config, parent, checkpoint, metadata, newVersions));
    return parent.at(checkpoint.id).config;
  }

  /**
   * Atomically stores the writes of a task. If the same write is stored twice, the first one wins.
   *
   * @throws ThreadTakenOver or ThreadDeleted synchronously if an earlier write of this run was rejected. LangGraph awaits its
   * background writes only at the end of a run, so a rejected promise would let the remaining nodes execute.
   */
  putWrites(config: RunnableConfig, writes: PendingWrite[], taskId: string, taskPath = ""): Promise<void> {
    const failure = this.runs.failure(config);
    if (failure !== undefined) {
      throw failure;
    }
    const place = Place.of(config);
    const stored = this.storeWrites(config, writes, taskId, taskPath);
    return place === undefined ? stored : track(place, stored);
  }

  /** Deletes a thread. Runs that are still executing it fail with `ThreadDeleted`. */
  async deleteThread(threadId: string): Promise<void> {
    const agent = agentOf(threadId);
    const mark = put(agent, DELETED, true);
    let deletion: Commit;
    try {
      deletion = await this.db.commit([removeAll(agent), mark]);
    } catch (error) {
      if (!(error instanceof LimitExceeded)) {
        throw error;
      }
      // Without its heads the thread cannot be resumed, even if the cleanup is interrupted.
      deletion = await this.db.commit([removeAll(agent, HEADS), mark]);
      await this.deleteInBatches(agent, deletion.commitTs);
    }
    await this.index.remove(agent, deletion.commitTs);
  }

  /** Erases a thread and its recorded runs from all history. Needs the operator role, and cannot be undone. */
  forgetThread(threadId: string, options: ForgetOptions): Promise<Erasure[]> {
    const targets = [{ agent: agentOf(threadId), all: true } as const, INDEX_ENTRIES];
    const runsNamespace = options.runsNamespace ?? this.runsNamespace;
    return this.db.erasures.forget(String(threadId), targets, { ...options, runsNamespace });
  }

  /** Indexes all stored threads for listings across threads. Needed only if version 0.1 wrote after the first such listing. */
  reindex(): Promise<void> {
    return this.index.backfill();
  }

  private get codec(): Codec {
    return new Codec(this.serde);
  }

  private reader(at: number): Reader {
    return new Reader(this.db, this.codec, at);
  }

  private async find(selected: Place, head: Entry<Head>): Promise<Found | undefined> {
    if (head.value === undefined) {
      return undefined;
    }
    const place = selected.at(selected.id || head.value.id);
    const { value: record } = await this.db.get<CheckpointRecord>(place.agent, place.checkpoint, asOf(head.readTs));
    return record && { place, record, head };
  }

  /** Loads a checkpoint that the caller may continue from. */
  private async loadForRun(config: RunnableConfig, { place, record, head }: Found): Promise<CheckpointTuple> {
    const { tuple, lists } = await this.reader(head.readTs).load(place, record);
    this.runs.record(config, place, { head: head.version, since: head.readTs, lists });
    return tuple;
  }

  private async storeCheckpoint(
    config: RunnableConfig,
    parent: Place,
    { channel_values: values, ...checkpoint }: Checkpoint,
    metadata: CheckpointMetadata,
    newVersions: ChannelVersions,
  ): Promise<void> {
    const { codec } = this;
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

  private copiedFields({ metadata, configurable }: RunnableConfig): object {
    const fields = this.metadataFields.map((field) => [field, metadata?.[field] ?? configurable?.[field]]);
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
      const version = head?.version ?? (this.singleWriter ? expected : undefined);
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

  private async storeWrites(config: RunnableConfig, writes: PendingWrite[], task: string, path: string): Promise<void> {
    const place = Place.require(config);
    if (place.id === "") {
      throw new Error('the config has no "checkpoint_id"; pass the config that put() returned');
    }
    const { codec } = this;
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

  /** Deletes the keys that existed at a commit. If the thread is started again meanwhile, the new run's keys stay. */
  private async deleteInBatches(agent: string, at: number): Promise<void> {
    const keys = (await collect(this.db.keys(agent, "", asOf(at)))).filter((key) => key !== DELETED);
    for (const some of chunks(keys, DELETES_PER_COMMIT)) {
      await this.db.transact(async (tx) => {
        // The new run may have written a list segment with the same content, and therefore the same key.
        for (const { key, commitTs, version } of await this.db.getMany(agent, some)) {
          if (commitTs < at) {
            tx.require(versionIs(agent, key, version));
            tx.add(remove(agent, key));
          }
        }
      });
    }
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
