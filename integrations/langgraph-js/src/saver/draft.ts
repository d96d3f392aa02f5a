/** Turns a checkpoint into the operations that store it. */

import type { ChannelVersions, Checkpoint } from "@langchain/langgraph-checkpoint";
import { type Operation, put } from "statehouse-client";
import { bytesOf, type Codec } from "../common/codec.js";
import { dumpChannel, type Segment, type SegmentItems } from "./lists.js";
import { type Place, segmentKey } from "./places.js";
import type { CheckpointRecord } from "./reader.js";

type Lists = ReadonlyMap<string, readonly Segment[]>;

/** A serialized checkpoint that has not been committed yet. */
export interface Draft {
  readonly operations: readonly Operation[];
  /** The estimated size of their values. */
  readonly bytes: number;
  /** The record and the channel values that the operations write, by key. */
  readonly written: ReadonlyMap<string, unknown>;
  /** The keys of the other channels, and whether the checkpoint has no value for them. */
  readonly unwritten: readonly { readonly key: string; readonly isEmpty: boolean }[];
  /** The segments of the checkpoint's long lists, by channel. */
  readonly lists: Lists;
  /** The items of those segments, as far as they are known. */
  readonly segments: SegmentItems;
}

/** The segments and items of the parent checkpoint's long lists, where they are known. */
interface Parent {
  readonly lists: Lists | undefined;
  readonly segments: SegmentItems | undefined;
}

/** Serializes the channels in `newVersions`. */
export async function draftOf(
  codec: Codec,
  place: Place,
  record: CheckpointRecord,
  { channel_values: values, channel_versions: versions = {} }: Checkpoint,
  newVersions: ChannelVersions,
  parent: Parent,
): Promise<Draft> {
  const written = new Map<string, unknown>([[place.checkpoint, record]]);
  const added = new Map<string, unknown>();
  const lists = new Map(parent.lists);
  const known = new Map(parent.segments);
  for (const [channel, version] of Object.entries(newVersions)) {
    const previous = lists.get(channel) ?? [];
    lists.delete(channel);
    if (Object.hasOwn(values, channel)) {
      const split = await dumpChannel(codec, values[channel], previous, known);
      written.set(place.value(channel, version), split.value);
      for (const [digest, content] of split.added) {
        added.set(segmentKey(digest), content);
      }
      for (const [digest, items] of split.items) {
        known.set(digest, items);
      }
      if (split.value.segments !== undefined) {
        lists.set(channel, split.value.segments);
      }
    }
  }
  const used = new Set([...lists.values()].flat().map(([digest]) => digest));
  const channels = Object.entries(versions).map(([channel, version]) => ({
    key: place.value(channel, version),
    isEmpty: !Object.hasOwn(values ?? {}, channel),
  }));
  const puts = [...written, ...added];
  return {
    operations: puts.map(([key, value]) => put(place.agent, key, value)),
    bytes: bytesOf(puts),
    written,
    unwritten: channels.filter(({ key }) => !written.has(key)),
    lists,
    segments: new Map([...known].filter(([digest]) => used.has(digest))),
  };
}
