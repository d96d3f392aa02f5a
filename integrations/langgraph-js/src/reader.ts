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
import { type Entry, type Statehouse, StatehouseError } from "statehouse-client";
import type { Codec, Stored } from "./codec.js";
import { type ChannelValue, join, type Segment } from "./lists.js";
import { asOf, collect } from "./paging.js";
import { type Place, segmentKey, threadOf } from "./places.js";

/** Points to the latest checkpoint of a namespace. Every new checkpoint increments its version. */
export interface Head {
  readonly id: string;
  /** Identifies who stored the last checkpoint. Absent in data of version 0.1. */
  readonly writer?: string;
}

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

/** A checkpoint, and the segments of its long lists by channel. */
export interface Loaded {
  readonly tuple: CheckpointTuple;
  readonly lists: ReadonlyMap<string, readonly Segment[]>;
}

/** Reads one snapshot. */
export class Reader {
  constructor(
    readonly db: Statehouse,
    readonly codec: Codec,
    readonly at: number,
  ) {}

  async load(place: Place, record: CheckpointRecord): Promise<Loaded> {
    const checkpoint = (await this.codec.load(record.checkpoint)) as Checkpoint;
    const [lists, pendingWrites] = await Promise.all([this.fill(place, checkpoint), this.pending(place)]);
    const parent = place.at(record.parent);
    if (checkpoint.v < 4 && parent.id !== "") {
      await this.migrate(checkpoint, parent);
    }
    const metadata = (await this.codec.load(record.metadata)) as CheckpointMetadata;
    const link = parent.id === "" ? {} : { parentConfig: parent.config };
    return { tuple: { config: place.config, checkpoint, metadata, pendingWrites, ...link }, lists };
  }

  /** Deserializes a channel value, fetching its segments if it has any. */
  async value(agent: string, stored: ChannelValue): Promise<unknown> {
    if (stored.segments === undefined) {
      return this.codec.load(stored);
    }
    const keys = stored.segments.map(([digest]) => segmentKey(digest));
    const entries = await this.db.getMany<Stored>(agent, keys, asOf(this.at));
    const missing = entries.find((one) => !one.exists);
    if (missing !== undefined) {
      throw new StatehouseError(`thread '${threadOf(agent)}' is incomplete: key '${missing.key}' has been deleted`);
    }
    return this.codec.loadJson(join(entries.map((one) => one.value as Stored)));
  }

  /** Deserializes the writes of one checkpoint, in the order in which a run applies them. */
  async writes(entries: readonly Entry<Write>[], isWanted = (_channel: string) => true): Promise<CheckpointPendingWrite[]> {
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
  private async fill(place: Place, checkpoint: Checkpoint): Promise<Loaded["lists"]> {
    const versions = Object.entries(checkpoint.channel_versions);
    const keys = versions.map(([channel, version]) => place.value(channel, version));
    const entries = await this.db.getMany<ChannelValue>(place.agent, keys, asOf(this.at));
    const present = versions.flatMap(([channel], index) => {
      const stored = entries[index]?.value;
      return stored === undefined ? [] : [{ channel, stored }];
    });
    checkpoint.channel_values = Object.fromEntries(
      await Promise.all(present.map(async ({ channel, stored }) => [channel, await this.value(place.agent, stored)])),
    );
    return new Map(
      present.flatMap(({ channel, stored }) => (stored.segments === undefined ? [] : [[channel, stored.segments]])),
    );
  }

  private async pending(place: Place): Promise<CheckpointPendingWrite[]> {
    return this.writes(await collect(this.db.scan<Write>(place.agent, place.writes, asOf(this.at))));
  }

  /** Before checkpoint format 4, pending sends were stored as writes of the parent. */
  private async migrate(checkpoint: Checkpoint, parent: Place): Promise<void> {
    const sent = (await this.pending(parent)).filter(([, channel]) => channel === TASKS);
    const versions = Object.values(checkpoint.channel_versions);
    checkpoint.channel_values[TASKS] = sent.map(([, , value]) => value);
    checkpoint.channel_versions[TASKS] = versions.length > 0 ? maxChannelVersion(...versions) : 1;
  }
}
