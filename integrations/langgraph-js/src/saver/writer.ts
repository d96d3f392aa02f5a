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
import { bytesOf, type Codec } from "../common/codec.js";
import type { Cached, CheckpointCache } from "./cache.js";
import { type Change, Commits, type Outcome } from "./commits.js";
import { type Draft, draftOf } from "./draft.js";
import { ThreadDeleted, ThreadTakenOver } from "./errors.js";
import { Fence } from "./fence.js";
import { type Head, type Reference, referencesOf } from "./heads.js";
import type { SegmentItems } from "./lists.js";
import { isFinal, markerOf } from "./marker.js";
import { DELETED, Place, TAKEN, threadOf } from "./places.js";
import { outboxOf, postOrStore } from "./posting.js";
import type { CheckpointRecord, Write, Written } from "./reader.js";
import type { Runs } from "./runs.js";
import { indexing, type ThreadIndex, termsOf } from "./thread-index.js";

/** The saver's options that affect writes. */
interface Settings {
  readonly singleWriter: boolean;
  readonly metadataFields: readonly string[];
}

/** The head after a checkpoint was stored, and whether it points to that checkpoint. */
type Advanced = Cached["head"] & { readonly isLatest: boolean };

type KeyedWrite = readonly [key: string, write: Write];

/** Keeps the check of a cached checkpoint within the 1,000 keys of one request. */
const UNCHECKED_MAX = 500;
/** The cluster's names for the limits on a single value. */
const VALUE_LIMITS = ["valueBytesMax", "largeValueBytesMax"];

export class Writer {
  /** The last queued checkpoint of each namespace. Parallel calls of a subgraph take turns instead of retrying. */
  private readonly queues = new Map<string, Promise<unknown>>();
  /** The segments of each invocation's last posted checkpoint, which the cache gets only once it is committed. */
  private readonly unconfirmed = new WeakMap<Fence, SegmentItems>();
  private readonly commits: Commits;

  constructor(
    private readonly db: Statehouse,
    private readonly codec: () => Codec,
    private readonly index: ThreadIndex,
    private readonly runs: Runs,
    private readonly cache: CheckpointCache,
    private readonly settings: Settings,
  ) {
    this.commits = new Commits(db);
  }

  async storeCheckpoint(
    config: RunnableConfig,
    parent: Place,
    checkpoint: Checkpoint,
    metadata: CheckpointMetadata,
    newVersions: ChannelVersions,
  ): Promise<void> {
    const codec = this.codec();
    const place = parent.at(checkpoint.id);
    const seen = this.runs.seenBy(config, parent);
    const require = this.conditions(config, parent);
    const record: CheckpointRecord = {
      parent: parent.id,
      checkpoint: await codec.dump({ ...checkpoint, channel_values: {} }),
      metadata: await codec.dump({ ...this.copiedFields(config), ...metadata }),
    };
    const terms = await termsOf((await codec.load(record.metadata)) as object);
    const newTerms = terms.filter((term) => !seen?.terms?.includes(term));
    const fence = place.namespace === "" ? Fence.of(config) : undefined;
    const draft = await draftOf(codec, place, record, checkpoint, newVersions, {
      lists: seen?.lists,
      segments: (fence && this.unconfirmed.get(fence)) ?? this.cache.get(place)?.segments,
    });
    if (parent.id === "") {
      await this.index.initialize();
    }
    const change = { operations: [...draft.operations, ...(await indexing(place, newTerms))], require, bytes: draft.bytes };
    const keys = referencesOf(place, checkpoint.channel_versions ?? {}, draft.lists.values());
    const marker = markerOf(place, checkpoint);
    const known = { epoch: seen?.epoch, lists: draft.lists, terms };
    const onStored = (head: Advanced): void => {
      const version = isImport(config) && !head.isLatest ? undefined : head.version;
      this.runs.record(config, place, { ...known, head: version, since: head.commitTs });
      this.remember(parent, place, head, known.epoch, draft);
    };
    const store = async (): Promise<void> => {
      // The version of a posted parent was only a prediction.
      const version = (fence?.outbox ? this.runs.seenBy(config, parent) : seen)?.head;
      // A fork starts from an old checkpoint on purpose.
      const expected = metadata.source === "fork" ? undefined : version;
      onStored(await this.inTurn(place, () => this.advance(config, place, change, keys, marker, expected)));
    };
    const isOfRun = !isImport(config) && (metadata.source === "input" || metadata.source === "loop");
    if (fence?.outbox === undefined || seen?.head === undefined || !isOfRun) {
      return postOrStore(this.db, config, place, { change: undefined, store });
    }
    const [outbox, writer, predicted] = [fence.outbox, this.runs.writer(config, place), seen.head + 1];
    const confirm = ({ commitTs, versions: [version = 0] }: Outcome): void => {
      onStored({ version, commitTs, writer, isLatest: true });
      if (version !== predicted) {
        outbox.diverge();
      }
    };
    const onPosted = (): void => {
      this.runs.record(config, place, { ...known, head: predicted, since: seen.since });
      this.unconfirmed.set(fence, draft.segments);
    };
    this.unconfirmed.delete(fence);
    const whole = withHead(place, change, { id: place.id, writer, keys }, marker, seen.head);
    await postOrStore(this.db, config, place, { change: { ...whole, confirm }, store, onPosted });
    if (fence.isObserved && isFinal(checkpoint)) {
      await outbox.drain();
      outbox.check();
    }
  }

  async storeWrites(config: RunnableConfig, writes: PendingWrite[], task: string, path: string): Promise<void> {
    const place = Place.require(config);
    if (place.id === "") {
      throw new Error('the config has no "checkpoint_id"; pass the config that put() returned');
    }
    const codec = this.codec();
    const require = this.conditions(config, place);
    const special = new Map<number, KeyedWrite>();
    const regular: KeyedWrite[] = [];
    for (const [position, [channel, value]] of writes.entries()) {
      const write: Write = { task, path, channel, value: await codec.dump(value) };
      const index = Object.hasOwn(WRITES_IDX_MAP, channel) ? WRITES_IDX_MAP[channel] : undefined;
      if (index === undefined) {
        regular.push([place.write(task, position), write]);
      } else {
        special.set(index, [place.write(task, index), write]);
      }
    }
    const changeOf = (once: readonly KeyedWrite[]): Change => {
      const replaced = [...special.values()];
      const operations = [
        ...replaced.map(([key, write]) => put(place.agent, key, write)),
        ...once.map(([key, write]) => putIfAbsent(place.agent, key, write)),
      ];
      return { operations, require, bytes: bytesOf([replaced, once]) };
    };
    const [change, group] = [changeOf(regular), this.groupOf(config, place)];
    const store = async (): Promise<void> => {
      try {
        await this.commits
          .commit(group, change)
          .catch((error: unknown) => this.commits.commit(group, changeOf([bundle(regular, error)])));
      } catch (error) {
        this.throwIfLost(config, error);
        throw error instanceof Conflict ? this.runs.fail(config, new ThreadDeleted(threadOf(place.agent), error)) : error;
      }
    };
    if (special.size > 0) {
      // An interrupt or an error is reported to the caller, who may then read the thread from another process.
      outboxOf(config)?.seal();
    }
    await postOrStore(this.db, config, place, { change: regular.length > 0 ? change : undefined, store });
  }

  /** Caches a checkpoint that has been committed. */
  private remember(parent: Place, place: Place, head: Advanced, epoch: number | undefined, draft: Draft): void {
    if (head.isLatest) {
      const cached = this.cache.get(place);
      // Any checkpoint in between could have overwritten the values that this one shares with the cached one.
      const isNext = cached?.place.id === parent.id && cached.head.version + 1 === head.version && cached.epoch === epoch;
      this.cache.set({ place, head, epoch, segments: draft.segments, ...valuesOf(draft, isNext ? cached : undefined) });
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
    change: Change,
    references: readonly Reference[],
    marker: readonly Operation[],
    expected: number | undefined,
  ): Promise<Advanced> {
    const writer = this.runs.writer(config, place);
    const readHead = (): Promise<Entry<Head>> => this.db.get<Head>(place.agent, place.head);
    // Checkpoints may be imported in any order, so the highest ID stays the latest.
    let head = isImport(config) && expected === undefined ? await readHead() : undefined;
    for (;;) {
      const version = head?.version ?? (this.settings.singleWriter ? expected : undefined);
      const { id, keys } =
        head?.value !== undefined && head.value.id > place.id ? head.value : { id: place.id, keys: references };
      const whole = withHead(place, change, { id, writer, keys }, id === place.id ? marker : [], version);
      try {
        const { commitTs, versions } = await this.commits.commit(this.groupOf(config, place), whole);
        return { version: versions[0] as number, commitTs, writer, isLatest: id === place.id };
      } catch (error) {
        if (!(error instanceof Conflict)) {
          throw error;
        }
        this.throwIfLost(config, error);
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

  /** Names the calls that may share a commit: those of one writer on one thread. */
  private groupOf(config: RunnableConfig, place: Place): string {
    return `${this.runs.writer(config, place)} ${place.agent}`;
  }

  /** Returns the conditions that the thread has not been deleted, nor its run taken over, since the caller read it. */
  private conditions(config: RunnableConfig, place: Place): Condition[] {
    const from = (key: string, since: number | undefined): Condition[] =>
      since === undefined ? [] : [unchanged(place.agent, key, since)];
    const fence = this.settings.singleWriter ? Fence.of(config) : undefined;
    return [...from(DELETED, this.runs.since(config, place)), ...from(TAKEN, fence?.since)];
  }

  private throwIfLost(config: RunnableConfig, error: unknown): void {
    const fence = Fence.of(config);
    if (fence !== undefined && error instanceof Conflict && error.details.key === TAKEN) {
      throw this.runs.fail(config, fence.lost());
    }
  }
}

/** Returns whether a call belongs to no run. */
const isImport = (config: RunnableConfig): boolean => config.metadata === undefined;

/** Adds the head and the marker to a checkpoint's change. `version` is the one that the head must have, if any. */
function withHead(place: Place, change: Change, head: Head, marker: readonly Operation[], version: number | undefined): Change {
  return {
    ...change,
    operations: [put(place.agent, place.head, head), ...change.operations, ...marker],
    require: version === undefined ? change.require : [...change.require, versionIs(place.agent, place.head, version)],
  };
}

/** Returns the values to cache for a stored checkpoint: its own, and those that it shares with its parent. */
function valuesOf({ written, unwritten }: Draft, parent: Cached | undefined): Pick<Cached, "values" | "unchecked"> {
  const values = new Map(written);
  const unchecked: string[] = [];
  for (const { key, isEmpty } of unwritten) {
    if (parent?.values.has(key)) {
      values.set(key, parent.values.get(key));
    } else if (isEmpty && unchecked.length < UNCHECKED_MAX) {
      unchecked.push(key);
    }
  }
  return { values, unchecked };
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
