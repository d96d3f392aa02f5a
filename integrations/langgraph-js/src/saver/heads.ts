/** The head of a checkpoint namespace, which lists the keys of the latest checkpoint so that one request can read them all. */

import type { Checkpoint } from "@langchain/langgraph-checkpoint";
import type { Segment } from "./lists.js";
import { type Place, segmentKey } from "./places.js";

/** A key prefix, or one exact key in the form of a range. */
export type Reference = string | readonly [key: string, same: string];

/** Points to the latest checkpoint of a namespace. Every new checkpoint increments its version. */
export interface Head {
  readonly id: string;
  /** Identifies who stored the last checkpoint. Absent in data of version 0.1. */
  readonly writer?: string;
  /** A hint for readers, who fetch any other keys that they need separately. Absent in data of version 0.1. */
  readonly keys?: readonly Reference[] | undefined;
}

/** A node follows at most this many references. */
const REFERENCES_MAX = 100;
/** Keeps the head small. A collision only makes a reader fetch one more segment. */
const DIGEST_CHARS = 8;

/** Returns the reference to a list segment. */
export const segmentReference = (digest: string): string => segmentKey(digest.slice(0, DIGEST_CHARS));

/** Returns the references to the record, writes, list segments and channel values of a checkpoint. */
export function referencesOf(
  place: Place,
  versions: Checkpoint["channel_versions"],
  lists: Iterable<readonly Segment[]>,
): Reference[] {
  const exactly = (key: string): Reference => [key, key];
  const values = Object.entries(versions).map(([channel, version]) => {
    const key = place.value(channel, version);
    // As a prefix, version 1 would also match versions 10 to 19.
    return typeof version === "number" && !Number.isInteger(version) ? key : exactly(key);
  });
  const segments = new Set([...lists].flat().map(([digest]) => segmentReference(digest)));
  return [exactly(place.checkpoint), place.writes, ...values, ...segments].slice(0, REFERENCES_MAX);
}
