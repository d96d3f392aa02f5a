/** Reads and writes long sequences in bounded pieces. */

import type { Entry, Statehouse } from "statehouse-client";

const PAGE_MAX = 500;

/** Returns the options that read the state as of a commit. */
export const asOf = (commitTs: number): { at: number; fresh: number } => ({ at: commitTs, fresh: commitTs });

/** Where a descending scan starts, and how many entries the caller expects to need. */
export interface Descent {
  readonly after?: string | undefined;
  readonly expected: number;
}

/** Scans one snapshot in descending key order, in pages that start at the expected size and then grow. */
export async function* descending<T>(
  db: Statehouse,
  agent: string,
  prefix: string,
  start: Descent,
): AsyncGenerator<Entry<T>[]> {
  let last: Entry<T> | undefined;
  for (let limit = Math.min(Math.ceil(start.expected), PAGE_MAX); ; limit = Math.min(limit * 4, PAGE_MAX)) {
    const position = last === undefined ? { after: start.after } : { after: last.key, ...asOf(last.readTs) };
    const page: Entry<T>[] = await collect(db.scan<T>(agent, prefix, { order: "lastKey", limit, ...position }));
    yield page;
    if (page.length < limit) {
      return;
    }
    last = page.at(-1);
  }
}

export async function collect<T>(source: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const one of source) {
    all.push(one);
  }
  return all;
}

export function* chunks<T>(all: readonly T[], size: number): Generator<T[]> {
  for (let from = 0; from < all.length; from += size) {
    yield all.slice(from, from + size);
  }
}
