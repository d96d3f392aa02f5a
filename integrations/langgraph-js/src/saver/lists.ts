/** Splits long lists into content-addressed segments, so that a step stores only the items that it added. */

import { type Codec, type Stored, storedJson } from "../common/codec.js";
import { digest } from "../common/text.js";
import { isPlainList } from "./copies.js";
import { dumpItems, itemsOf, type ListItem, listOf } from "./list-items.js";

/** Consecutive items of a list. The level counts how often they have been merged. */
export type Segment = readonly [digest: string, items: number, level: number];

/** The items of segments, by digest. */
export type SegmentItems = ReadonlyMap<string, readonly ListItem[]>;

/** The stored value of a channel. If it has segments, the list consists of their items. */
export interface ChannelValue extends Stored {
  readonly segments?: readonly Segment[];
}

/** A channel value, the contents of its new segments by digest, and the items of all its segments. */
export interface Split {
  readonly value: ChannelValue;
  readonly added: ReadonlyMap<string, Stored>;
  readonly items: SegmentItems;
}

/** Shorter lists are stored whole. */
const LIST_CHARS_MIN = 2048;
/** A segment of this length is complete and is never merged. */
const SEGMENT_CHARS = 256 * 1024;
const COMPLETE = -1;
/** This many segments of one level are merged with the next one, which keeps the number of segments logarithmic. */
const PER_LEVEL = 15;
/** Version 0.1 would read a segmented list as `undefined`. An unknown serialization type makes it fail instead. */
const UNKNOWN_TYPE: Stored = { type: "statehouse-list-0.2", base64: "" };

/**
 * Serializes a channel value. A long list is split, reusing the leading segments of its previous version that still match.
 *
 * @param cached the items of those segments, as far as they are known
 */
export async function dumpChannel(
  codec: Codec,
  value: unknown,
  previous: readonly Segment[],
  cached: SegmentItems,
): Promise<Split> {
  const known = previous.flatMap<ListItem | undefined>(
    ([name, length]) => cached.get(name) ?? Array.from<undefined>({ length }),
  );
  let items = codec.isDefault && isPlainList(value) ? await dumpItems(codec, value, known) : undefined;
  const whole = items === undefined ? await codec.dump(value) : undefined;
  items ??= itemsOf(whole as Stored) ?? [];
  if (items.reduce((chars, { text }) => chars + text.length + 1, 1) < LIST_CHARS_MIN) {
    return { value: whole ?? storedJson(listOf(items)), added: new Map(), items: new Map() };
  }
  return split(items, await matching(items, previous, cached));
}

/** Returns the leading segments whose items are unchanged. Only segments that are not cached are hashed. */
async function matching(items: readonly ListItem[], previous: readonly Segment[], cached: SegmentItems): Promise<Segment[]> {
  let from = 0;
  for (const [position, [name, length]] of previous.entries()) {
    const isUnchanged =
      cached.get(name)?.every(({ text }, index) => text === items[from + index]?.text) ??
      name === (await digest(listOf(items.slice(from, from + length))));
    if (!isUnchanged) {
      return previous.slice(0, position);
    }
    from += length;
  }
  return [...previous];
}

/** Appends segments for the items that `segments` does not cover yet. */
async function split(items: readonly ListItem[], segments: Segment[]): Promise<Split> {
  const added = new Map<string, Stored>();
  let level = 0;
  while (count(segments) < items.length && segments.slice(-PER_LEVEL).filter((one) => one[2] === level).length === PER_LEVEL) {
    segments.length -= PER_LEVEL;
    level++;
  }
  for (let from = count(segments), end = from; from < items.length; from = end) {
    for (let chars = 0; end < items.length && chars < SEGMENT_CHARS; end++) {
      chars += (items[end] as ListItem).text.length + 1;
    }
    const content = listOf(items.slice(from, end));
    const name = await digest(content);
    added.set(name, storedJson(content));
    segments.push([name, end - from, content.length >= SEGMENT_CHARS ? COMPLETE : level]);
  }
  let end = 0;
  const contents = segments.map(([name, length]): [string, ListItem[]] => {
    end += length;
    return [name, items.slice(end - length, end)];
  });
  return { value: { ...UNKNOWN_TYPE, segments }, added, items: new Map(contents) };
}

const count = (segments: readonly Segment[]): number => segments.reduce((sum, [, items]) => sum + items, 0);
