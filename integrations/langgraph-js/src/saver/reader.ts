/** Assembles checkpoints from their stored records, channel values and writes. */

import {
  type Checkpoint,
  type CheckpointMetadata,
  type CheckpointPendingWrite,
  type CheckpointTuple,
  compareWritesSortKeys,
  maxChannelVersion,
  TASKS,
  writesSortKey,
} from "@langchain/langgraph-checkpoint";
import { StatehouseError } from "statehouse-client";
import type { Codec, Stored } from "../common/codec.js";
import { itemsOf, type ListItem, listOf, loadItems } from "./list-items.js";
import type { ChannelValue, Segment, SegmentItems } from "./lists.js";
import { type Place, segmentKey, threadOf } from "./places.js";
import type { Keyed, Snapshot } from "./snapshot.js";

/** A checkpoint without its channel values, which have their own keys. */
export interface CheckpointRecord {
  readonly parent: string;
  readonly checkpoint: Stored;
  readonly metadata: Stored;
}

export type Written = readonly [channel: string, value: Stored];

/** A task's write to a channel. */
export interface Write {
  readonly task: string;
  readonly path: string;
  readonly channel: string;
  readonly value: Stored;
  /** The task's remaining writes, if there were too many to give each its own key. */
  readonly more?: readonly Written[];
}

/** A checkpoint, and its stored form. */
export interface Loaded {
  readonly tuple: CheckpointTuple;
  /** The segments of its long lists, by channel. */
  readonly lists: ReadonlyMap<string, readonly Segment[]>;
  /** Its record and channel values, by key. */
  readonly values: ReadonlyMap<string, unknown>;
  readonly segments: SegmentItems;
}

/** Reads one snapshot. */
export class Reader {
  /** The segments that have been used. */
  private readonly segments = new Map<string, readonly ListItem[]>();

  /** `cached` holds segments that need not be fetched. It is undefined if the result will not be cached either. */
  constructor(
    readonly snapshot: Snapshot,
    readonly codec: Codec,
    private readonly cached?: SegmentItems,
  ) {}

  async load(place: Place, record: CheckpointRecord): Promise<Loaded> {
    const checkpoint = (await this.codec.load(record.checkpoint)) as Checkpoint;
    const [{ lists, values }, pendingWrites] = await Promise.all([this.fill(place, checkpoint), this.pending(place)]);
    const parent = place.at(record.parent);
    if (checkpoint.v < 4 && parent.id !== "") {
      await this.migrate(checkpoint, parent);
    }
    const metadata = (await this.codec.load(record.metadata)) as CheckpointMetadata;
    const link = parent.id === "" ? {} : { parentConfig: parent.config };
    const tuple = { config: place.config, checkpoint, metadata, pendingWrites, ...link };
    return { tuple, lists, values: new Map([[place.checkpoint, record], ...values]), segments: this.segments };
  }

  /** Deserializes a channel value, fetching its segments if it has any. */
  async value(stored: ChannelValue): Promise<unknown> {
    if (stored.segments === undefined) {
      return this.codec.load(stored);
    }
    const digests = stored.segments.map(([digest]) => digest);
    const missing = digests.filter((digest) => !this.cached?.has(digest));
    const contents = await this.snapshot.get<Stored>(missing.map(segmentKey));
    const items = digests.flatMap((digest) => {
      const content = contents[missing.indexOf(digest)];
      const some = this.cached?.get(digest) ?? (content && itemsOf(content));
      if (some === undefined) {
        const thread = threadOf(this.snapshot.agent);
        throw new StatehouseError(`thread '${thread}' is incomplete: key '${segmentKey(digest)}' has been deleted`);
      }
      this.segments.set(digest, some);
      return some;
    });
    return this.codec.isDefault && this.cached !== undefined
      ? loadItems(this.codec, items)
      : this.codec.loadJson(listOf(items));
  }

  /** Deserializes the writes of one checkpoint, in the order in which a run applies them. */
  async writes(entries: readonly Keyed<Write>[], isWanted = (_channel: string) => true): Promise<CheckpointPendingWrite[]> {
    const writes = entries.map(({ key, value }) => {
      const write = value as Write;
      return { write, order: writesSortKey(write.path, write.task, Number(key.slice(key.lastIndexOf("/") + 1))) };
    });
    writes.sort((one, other) => compareWritesSortKeys(one.order, other.order));
    const found: CheckpointPendingWrite[] = [];
    const bundled = new Set<string>();
    for (const { task, channel, value, more } of writes.map(({ write }) => write)) {
      if (bundled.has(task)) {
        // These keys come from a retry of the task; the first attempt wins.
        continue;
      }
      if (more !== undefined) {
        bundled.add(task);
      }
      const written: Written[] = [[channel, value], ...(more ?? [])];
      for (const [name, stored] of written.filter(([one]) => isWanted(one))) {
        found.push([task, name, await this.codec.load(stored)]);
      }
    }
    return found;
  }

  /** Sets the channel values of a checkpoint. */
  private async fill(place: Place, checkpoint: Checkpoint): Promise<Pick<Loaded, "lists" | "values">> {
    const versions = Object.entries(checkpoint.channel_versions);
    const keys = versions.map(([channel, version]) => place.value(channel, version));
    const found = await this.snapshot.get<ChannelValue>(keys);
    const present = versions.flatMap(([channel], index) => {
      const stored = found[index];
      return stored === undefined ? [] : [{ channel, stored }];
    });
    checkpoint.channel_values = Object.fromEntries(
      await Promise.all(present.map(async ({ channel, stored }) => [channel, await this.value(stored)])),
    );
    return {
      lists: new Map(
        present.flatMap(({ channel, stored }) => (stored.segments === undefined ? [] : [[channel, stored.segments]])),
      ),
      values: new Map(keys.map((key, index) => [key, found[index]])),
    };
  }

  private async pending(place: Place): Promise<CheckpointPendingWrite[]> {
    return this.writes(await this.snapshot.scan<Write>(place.writes));
  }

  /** Before checkpoint format 4, pending sends were stored as writes of the parent. */
  private async migrate(checkpoint: Checkpoint, parent: Place): Promise<void> {
    const sent = (await this.pending(parent)).filter(([, channel]) => channel === TASKS);
    const versions = Object.values(checkpoint.channel_versions);
    checkpoint.channel_values[TASKS] = sent.map(([, , value]) => value);
    checkpoint.channel_versions[TASKS] = versions.length > 0 ? maxChannelVersion(...versions) : 1;
  }
}
