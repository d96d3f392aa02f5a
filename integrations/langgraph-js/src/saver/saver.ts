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
} from "@langchain/langgraph-checkpoint";
import {
  Conflict,
  type Erasure,
  type ForgetOptions,
  type ForgetUserOptions,
  type LabelErasure,
  type Statehouse,
} from "statehouse-client";
import { Codec } from "../common/codec.js";
import { type ConnectionOptions, connect, runsNamespace } from "../common/connect.js";
import { CheckpointCache } from "./cache.js";
import { deleteKeys } from "./deletion.js";
import { deltaHistory } from "./deltas.js";
import { Fence, TAKE_OVER } from "./fence.js";
import type { Head } from "./heads.js";
import { settled, track } from "./in-flight.js";
import { candidates } from "./listing.js";
import { Loader } from "./loader.js";
import { asOf } from "./paging.js";
import { agentOf, Place, TAKEN } from "./places.js";
import { drainThread, outboxOf, POSTING_CLIENT } from "./posting.js";
import { type CheckpointRecord, Reader } from "./reader.js";
import { Runs } from "./runs.js";
import { Snapshot } from "./snapshot.js";
import { INDEX_ENTRIES, ThreadIndex } from "./thread-index.js";
import { Writer } from "./writer.js";

/** The options of a saver. `namespace` defaults to `langgraph-js`, also with an existing client. */
export interface StatehouseSaverOptions extends ConnectionOptions {
  /** Whether a run fails with `ThreadTakenOver` if another run has written since it read the thread. Defaults to true. */
  singleWriter?: boolean;
  /** Fields to copy from a run's `metadata` or `configurable` into the metadata of its checkpoints, such as `["user_id"]`. */
  metadataFields?: readonly string[];
  /**
   * The estimated memory for the latest checkpoints of recently used threads. Every read still checks with the cluster that
   * its checkpoint is the latest. 0 turns the cache off. Defaults to 64 MiB.
   */
  cacheBytes?: number;
  serde?: SerializerProtocol;
}

type HistoryOptions = Parameters<BaseCheckpointSaver["getDeltaChannelHistory"]>[0];

const CACHE_BYTES = 64 << 20;

/**
 * Stores LangGraph checkpoints in Statehouse.
 *
 * A thread has one writer at a time: a run fails if another one has stored a checkpoint since it last read or wrote the thread.
 * Replays and forks of old checkpoints start with a read, so they succeed.
 */
export class StatehouseSaver extends BaseCheckpointSaver<number> {
  private readonly db: Statehouse;
  private readonly index: ThreadIndex;
  private readonly runsNamespace: string;
  private readonly singleWriter: boolean;
  private readonly runs = new Runs();
  private readonly cache: CheckpointCache;
  private readonly loader: Loader;
  private readonly writer: Writer;
  /** LangGraph's own serializer, unless the options name another. The application can still replace `serde`. */
  private readonly defaultSerde: SerializerProtocol | undefined;

  constructor({
    singleWriter = true,
    metadataFields = [],
    cacheBytes = CACHE_BYTES,
    serde,
    ...options
  }: StatehouseSaverOptions = {}) {
    super(serde);
    this.defaultSerde = serde ? undefined : this.serde;
    this.db = connect(options, "langgraph-js").with({ role: "history" });
    this.runsNamespace = runsNamespace(options);
    this.singleWriter = singleWriter;
    const codec = (): Codec => this.codec;
    this.index = new ThreadIndex(this.db, codec);
    this.cache = new CheckpointCache(cacheBytes);
    this.loader = new Loader(this.db, codec, this.cache);
    this.writer = new Writer(this.db, codec, this.index, this.runs, this.cache, { singleWriter, metadataFields });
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
    await drainThread(place.agent);
    const opened = await this.loader.open(place);
    const { head, epoch } = opened;
    const seen = { head: head.version, since: head.readTs, epoch };
    this.runs.recordRead(config, place, head.readTs);
    const fence = Fence.of(config);
    if (fence !== undefined && fence.since === undefined) {
      fence.since = head.readTs;
      await fence.confirm?.(true);
    }
    if (!head.exists) {
      this.runs.record(config, place.at(""), seen);
    }
    const loaded = await this.loader.load(place, opened);
    if (loaded !== undefined) {
      this.runs.record(config, loaded.place, { ...seen, lists: loaded.lists });
    }
    return loaded?.tuple;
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
      await drainThread(thread.agent);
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
      const { tuple, lists } = await this.reader(place, readTs).load(place, record);
      if (limit === 1) {
        // A replayed subgraph finds its starting checkpoint this way.
        const head = await this.db.get<Head>(place.agent, place.head, asOf(readTs));
        this.runs.record(config, place, { head: head.version, since: head.readTs, lists });
      }
      yield tuple;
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
    await drainThread(place.agent);
    const head = await this.db.get<Head>(place.agent, place.head);
    const reader = this.reader(place, head.readTs);
    const keys = head.value === undefined ? [] : [place.at(place.id || head.value.id).checkpoint];
    const [record] = await reader.snapshot.get<CheckpointRecord>(keys);
    return deltaHistory(reader, place.at(record?.parent ?? ""), channels);
  }

  /**
   * Atomically stores a checkpoint as a child of the one that the config selects, with the channels in `newVersions`.
   *
   * In a recorded run with the durability "async", it may resolve before the checkpoint is durable. The checkpoint is then
   * committed with the run's next step or within about 50 ms, and the run's invocation throws its errors.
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
    await track(this, parent, this.writer.storeCheckpoint(config, parent, checkpoint, metadata, newVersions));
    return parent.at(checkpoint.id).config;
  }

  /**
   * Atomically stores the writes of a task. If the same write is stored twice, the first one wins.
   *
   * @throws ThreadTakenOver or ThreadDeleted synchronously if an earlier write of this run was rejected. LangGraph awaits its
   * background writes only at the end of a run, so a rejected promise would let the remaining nodes execute.
   */
  putWrites(config: RunnableConfig, writes: PendingWrite[], taskId: string, taskPath = ""): Promise<void> {
    const failure = this.runs.failure(config) ?? outboxOf(config)?.failure;
    if (failure !== undefined) {
      throw failure;
    }
    const place = Place.of(config);
    const stored = this.writer.storeWrites(config, writes, taskId, taskPath);
    return place === undefined ? stored : track(this, place, stored);
  }

  /** Deletes a thread. Runs that are still executing it fail with `ThreadDeleted`. */
  async deleteThread(threadId: string): Promise<void> {
    const agent = agentOf(threadId);
    await drainThread(agent);
    this.cache.deleteThread(agent);
    const deletion = await deleteKeys(this.db, agent);
    await this.index.remove(agent, deletion.commitTs);
  }

  /** Erases a thread and its recorded runs from all history. Needs the operator role, and cannot be undone. */
  async forgetThread(threadId: string, options: ForgetOptions): Promise<Erasure[]> {
    await drainThread(agentOf(threadId));
    this.cache.deleteThread(agentOf(threadId));
    const targets = [{ agent: agentOf(threadId), all: true } as const, INDEX_ENTRIES];
    const runsNamespace = options.runsNamespace ?? this.runsNamespace;
    return this.db.erasures.forget(String(threadId), targets, { ...options, runsNamespace });
  }

  /**
   * Erases the runs with the label `user`, their threads, and the user's budgets and totals from all history.
   *
   * Needs the operator role, and cannot be undone. Repeat it after any failure. Store items stay.
   */
  forgetUser(user: string, options: ForgetUserOptions): Promise<LabelErasure> {
    const runsNamespace = options.runsNamespace ?? this.runsNamespace;
    return this.db.erasures.forgetUser(user, { ...options, runsNamespace }, (threadId) => {
      this.cache.deleteThread(agentOf(threadId));
      return [{ agent: agentOf(threadId), all: true }, INDEX_ENTRIES];
    });
  }

  /** Indexes all stored threads for listings across threads. Needed only if version 0.1 wrote after the first such listing. */
  reindex(): Promise<void> {
    return this.index.backfill();
  }

  /** @internal Rejects all later writes of the recorded runs that have read the thread, including those in flight. */
  async [TAKE_OVER](fence: Fence): Promise<void> {
    const agent = agentOf(fence.threadId);
    const { version } = await this.db.get(agent, TAKEN);
    await fence.confirm?.();
    try {
      fence.since = (await this.db.put(agent, TAKEN, true, { ifVersion: version })).commitTs;
    } catch (error) {
      await (error instanceof Conflict ? this[TAKE_OVER](fence) : Promise.reject(error));
    }
  }

  /** @internal A subclass that overrides the writes may rely on their being durable when they resolve. */
  get [POSTING_CLIENT](): Statehouse | undefined {
    const { put, putWrites } = StatehouseSaver.prototype;
    return this.singleWriter && this.put === put && this.putWrites === putWrites ? this.db : undefined;
  }

  private get codec(): Codec {
    return new Codec(this.serde, this.serde === this.defaultSerde);
  }

  private reader({ agent }: Place, at: number): Reader {
    return new Reader(new Snapshot(this.db, agent, at), this.codec);
  }
}
