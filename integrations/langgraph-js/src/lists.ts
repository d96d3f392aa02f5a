/** Splits long lists into content-addressed segments, so that a step stores only the items that it added. */

import { jsonText, type Stored, storedJson } from "./codec.js";
import { digest } from "./text.js";

/** Consecutive items of a list. The level counts how often they have been merged. */
export type Segment = readonly [digest: string, items: number, level: number];

/** The stored value of a channel. If it has segments, the list consists of their items. */
export interface ChannelValue extends Stored {
  readonly segments?: readonly Segment[];
}

/** A channel value, and the contents of its new segments by digest. */
export interface Split {
  readonly value: ChannelValue;
  readonly added: ReadonlyMap<string, Stored>;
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

/** Splits a value if it is a long list, reusing the leading segments of its previous version that still match. */
export async function split(stored: Stored, previous: readonly Segment[] = []): Promise<Split> {
  const added = new Map<string, Stored>();
  const text = stored.base64 !== undefined || Array.isArray(stored.json) ? jsonText(stored) : undefined;
  if (text === undefined || text.length < LIST_CHARS_MIN || !text.startsWith("[")) {
    return { value: stored, added };
  }
  const items = (JSON.parse(text) as unknown[]).map((item) => JSON.stringify(item));
  const segments = await matching(items, previous);
  let level = 0;
  while (count(segments) < items.length && segments.slice(-PER_LEVEL).filter((one) => one[2] === level).length === PER_LEVEL) {
    segments.length -= PER_LEVEL;
    level++;
  }
  for (let from = count(segments), end = from; from < items.length; from = end) {
    for (let chars = 0; end < items.length && chars < SEGMENT_CHARS; end++) {
      chars += (items[end] as string).length + 1;
    }
    const content = listOf(items.slice(from, end));
    const name = await digest(content);
    added.set(name, storedJson(content));
    segments.push([name, end - from, content.length >= SEGMENT_CHARS ? COMPLETE : level]);
  }
  return { value: { ...UNKNOWN_TYPE, segments }, added };
}

/** Returns the JSON text of a list, given the contents of its segments. */
export function join(contents: readonly Stored[]): string {
  return listOf(contents.map((one) => (jsonText(one) as string).slice(1, -1)));
}

async function matching(items: readonly string[], previous: readonly Segment[]): Promise<Segment[]> {
  let end = 0;
  const digests = await Promise.all(
    previous.map(([, length]) => {
      end += length;
      return digest(listOf(items.slice(end - length, end)));
    }),
  );
  const changed = previous.findIndex(([name], index) => name !== digests[index]);
  return previous.slice(0, changed < 0 ? undefined : changed);
}

const listOf = (items: readonly string[]): string => `[${items.join(",")}]`;
const count = (segments: readonly Segment[]): number => segments.reduce((sum, [, items]) => sum + items, 0);
