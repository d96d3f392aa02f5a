/** Remembers the latest checkpoint of recently used threads, up to a total size. */

import { bytesOf } from "../common/codec.js";
import type { SegmentItems } from "./lists.js";
import type { Place } from "./places.js";

/** A checkpoint as it was stored when the head of its namespace was last read or written. */
export interface Cached {
  readonly place: Place;
  /** Identifies that state of the head. Versions and commit numbers alone can recur after an erasure or a restore. */
  readonly head: { readonly version: number; readonly commitTs: number; readonly writer: string | undefined };
  /** The erasure epoch before the data was read or written. If it is unknown, reads must not use the data. */
  readonly epoch: number | undefined;
  /** The checkpoint's record and channel values by key; undefined for a key that is known to have no value. */
  readonly values: ReadonlyMap<string, unknown>;
  /** The keys of channels that probably have no value. The next read checks them together with the head. */
  readonly unchecked: readonly string[];
  readonly segments: SegmentItems;
}

// Estimates of heap use. An item's content is held twice, as text and as a value, in up to two bytes per character.
const ENTRY_BYTES = 2048;
const ITEM_BYTES = 1024;
const BYTES_PER_CHARACTER = 4;

export class CheckpointCache {
  /** By checkpoint namespace, least recently used first. */
  private readonly entries = new Map<string, { readonly cached: Cached; readonly bytes: number }>();
  private bytes = 0;
  private epoch: number | undefined;

  constructor(private readonly bytesMax: number) {
    if (!(bytesMax >= 0)) {
      throw new TypeError(`cacheBytes is ${bytesMax}; it must be 0 or more`);
    }
  }

  /** Returns the entry of the place's checkpoint namespace. */
  get(place: Place): Cached | undefined {
    return this.entries.get(nameOf(place))?.cached;
  }

  /** Replaces the entry of a checkpoint namespace, and evicts others if necessary. */
  set(cached: Cached): void {
    const bytes = sizeOf(cached);
    this.delete(cached.place);
    if (bytes > this.bytesMax) {
      return;
    }
    this.entries.set(nameOf(cached.place), { cached, bytes });
    this.bytes += bytes;
    for (const oldest of this.entries.values()) {
      if (this.bytes <= this.bytesMax) {
        break;
      }
      this.delete(oldest.cached.place);
    }
  }

  delete(place: Place): void {
    const name = nameOf(place);
    this.bytes -= this.entries.get(name)?.bytes ?? 0;
    this.entries.delete(name);
  }

  /** Removes the entries of all checkpoint namespaces of a thread. */
  deleteThread(agent: string): void {
    this.deleteIf(({ place }) => place.agent === agent);
  }

  /** Removes the entries that an erasure may have outdated, so that erased data does not stay in memory. */
  onEpoch(epoch: number): void {
    if (epoch !== this.epoch) {
      this.epoch = epoch;
      this.deleteIf((cached) => cached.epoch !== epoch);
    }
  }

  private deleteIf(test: (cached: Cached) => boolean): void {
    for (const { cached } of this.entries.values()) {
      if (test(cached)) {
        this.delete(cached.place);
      }
    }
  }
}

const nameOf = (place: Place): string => place.at("").name;

function sizeOf({ values, unchecked, segments }: Cached): number {
  let bytes = ENTRY_BYTES + bytesOf([...values]) + bytesOf(unchecked);
  for (const items of segments.values()) {
    for (const { text } of items) {
      bytes += ITEM_BYTES + BYTES_PER_CHARACTER * text.length;
    }
  }
  return bytes;
}
