/**
 * Loads the checkpoint that a run continues from, normally with one request.
 *
 * If the checkpoint is cached, that request only checks the head and reads the pending writes. Otherwise the node follows the
 * head's references. After another worker has written a cached thread, a second request reads what is new.
 */

import { type BatchQuery, type Entry, LimitExceeded, type Statehouse } from "statehouse-client";
import type { Codec } from "../common/codec.js";
import type { Cached, CheckpointCache } from "./cache.js";
import { type Head, type Reference, segmentReference } from "./heads.js";
import type { SegmentItems } from "./lists.js";
import { asOf } from "./paging.js";
import type { Place } from "./places.js";
import { type CheckpointRecord, type Loaded, Reader } from "./reader.js";
import { Snapshot } from "./snapshot.js";

/** A head, and what else is known of its snapshot. */
export interface Opened {
  readonly head: Entry<Head>;
  readonly epoch: number;
  readonly snapshot: Snapshot;
  /** The cached segments. Their content never changes, so they stay valid when other workers write. */
  readonly segments: SegmentItems;
  /** Whether the cached checkpoint is still the latest. */
  readonly isCurrent: boolean;
}

export class Loader {
  constructor(
    private readonly db: Statehouse,
    private readonly codec: () => Codec,
    private readonly cache: CheckpointCache,
  ) {}

  /** Reads the head with a linearizable read, and with it the keys that `load` is expected to need. */
  async open(selected: Place): Promise<Opened> {
    const cached = this.cache.get(selected);
    const { snapshot, batch } = await this.fetch(selected, queryFor(selected, cached), { keys: [selected.head] });
    const head = batch.entries[0] as Entry<Head>;
    const epoch = batch.erasureEpoch;
    snapshot.add(batch.followed, batch.isFollowedAll ? head.value?.keys : []);
    this.cache.onEpoch(epoch);
    if (!head.exists) {
      this.cache.delete(selected);
    }
    const valid = cached?.epoch === epoch ? cached : undefined;
    const isCurrent = valid !== undefined && isLatest(valid, head);
    if (isCurrent) {
      snapshot.add([...valid.values].map(([key, value]) => ({ key, value })));
    }
    return { head, epoch, snapshot, segments: valid?.segments ?? new Map(), isCurrent };
  }

  /** Returns the selected checkpoint, or the latest one if the ID is empty. */
  async load(selected: Place, opened: Opened): Promise<(Loaded & { place: Place }) | undefined> {
    const { head, epoch, snapshot } = opened;
    if (head.value === undefined) {
      return undefined;
    }
    const { id, writer, keys = [] } = head.value;
    const place = selected.at(selected.id || id);
    if (place.id === id && !opened.isCurrent) {
      await this.prefetch(place, keys, opened);
    }
    const [record] = await snapshot.get<CheckpointRecord>([place.checkpoint]);
    if (record === undefined) {
      return undefined;
    }
    const loaded = await new Reader(snapshot, this.codec(), opened.segments).load(place, record);
    if (place.id === id) {
      const { version, commitTs } = head;
      const { values, segments } = loaded;
      this.cache.set({ place, head: { version, commitTs, writer }, epoch, values, unchecked: [], segments });
    }
    return { ...loaded, place };
  }

  /** Reads the references that are neither known nor cached. */
  private async prefetch(place: Place, references: readonly Reference[], { snapshot, segments }: Opened): Promise<void> {
    const cached = new Set([...segments.keys()].map(segmentReference));
    // Each other prefix stands for one key, which an incomplete response may have included.
    const isKnown = (prefix: string): boolean =>
      snapshot.knows(prefix) || cached.has(prefix) || (prefix !== place.writes && snapshot.hasAny(prefix));
    const prefixes = references.flatMap((one) => (typeof one === "string" && !isKnown(one) ? [one] : []));
    const keys = references.flatMap((one) => (typeof one === "string" || snapshot.knows(one[0]) ? [] : [one[0]]));
    if (prefixes.length + keys.length > 0) {
      await this.fetch(place, { keys, prefixes }, { keys: [place.checkpoint] }, snapshot);
    }
  }

  /** Reads a batch into a snapshot, or the smaller batch `least` if the response would be too large. */
  private async fetch({ agent }: Place, wanted: BatchQuery, least: BatchQuery, into?: Snapshot) {
    const read = async (query: BatchQuery) => {
      const batch = await this.db.getBatch<unknown>(agent, query, into === undefined ? {} : asOf(into.at));
      const snapshot = into ?? new Snapshot(this.db, agent, batch.readTs);
      snapshot.add([...batch.entries, ...batch.scans.flat()], query.prefixes);
      return { snapshot, batch };
    };
    return read(wanted).catch((error: unknown) => (error instanceof LimitExceeded ? read(least) : Promise.reject(error)));
  }
}

function queryFor(selected: Place, cached: Cached | undefined): BatchQuery {
  if (cached?.epoch !== undefined && (selected.id === "" || selected.id === cached.place.id)) {
    return { keys: [selected.head, ...cached.unchecked], prefixes: [cached.place.writes] };
  }
  return selected.id === ""
    ? { keys: [selected.head], follow: "keys" }
    : { keys: [selected.head, selected.checkpoint], prefixes: [selected.writes] };
}

function isLatest({ place, head }: Cached, { value, commitTs }: Entry<Head>): boolean {
  return value?.id === place.id && value.writer === head.writer && commitTs === head.commitTs;
}
