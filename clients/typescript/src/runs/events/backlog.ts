/** The ordered content of a session's outbox: the writes that an outage has buffered, and the items that were posted. */

import type { Ask, Transaction } from "../../wire.js";
import { sizeOf, type Write } from "./write.js";

/** How long a posted item waits for a request that takes it along. */
export const LINGER_MS = 50;
/** The size of the largest item that shares a request. */
export const ITEM_BYTES_MAX = 128 << 10;
const REQUEST_BYTES_MAX = 1 << 20;
/** The number of posted items. With the request that takes them along, they fit into the 64 items of a compound request. */
const POSTED_MAX = 48;

/** A transaction of a framework's checkpointer. Exactly one of its three methods is called. */
export interface Checkpoint {
  readonly transaction: Ask<Transaction>;
  readonly bytes: number;
  /** Whether it may still be sent as it is. Its conditions assume that the earlier ones were committed as posted. */
  isValid(): boolean;
  confirm(commit: { readonly commitTs: number; readonly versions: readonly number[] }): void;
  /** Stores it by the checkpointer's ordinary path. It never rejects. */
  redo(): Promise<void>;
  fail(error: unknown): void;
}

export type Item = Write | Checkpoint;

export function isCheckpoint(item: Item): item is Checkpoint {
  return "transaction" in item;
}

/** Keeps the items in order, and calls `onDue` when the oldest posted one has waited long enough. */
export class Backlog {
  private items: Item[] = [];
  /** The posted items, oldest first. */
  private readonly posted = new Map<Item, { readonly at: number; readonly bytes: number }>();
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly onDue: () => void) {}

  get first(): Item | undefined {
    return this.items[0];
  }

  get writes(): Write[] {
    return this.items.filter((item): item is Write => !isCheckpoint(item));
  }

  get hasPosted(): boolean {
    return this.posted.size > 0;
  }

  /** Adds a write that its caller sends, or that waits for the end of an outage. */
  add(write: Write): void {
    this.items.push(write);
  }

  /** Adds an item that nobody waits for. Returns false if it is too large, or too many are waiting. */
  post(item: Item): boolean {
    const bytes = isCheckpoint(item) ? item.bytes : sizeOf(item);
    if (bytes > ITEM_BYTES_MAX || this.posted.size >= POSTED_MAX) {
      return false;
    }
    this.items.push(item);
    this.posted.set(item, { at: performance.now(), bytes });
    this.timer ??= setTimeout(this.onDue, LINGER_MS);
    return true;
  }

  /** Returns the first items that fit into one compound request, and whether they are all of them. */
  batch(): { readonly items: Item[]; readonly isAll: boolean } {
    const items: Item[] = [];
    let room = REQUEST_BYTES_MAX;
    for (const item of this.items) {
      room -= this.posted.get(item)?.bytes ?? Number.POSITIVE_INFINITY;
      if (room < 0 || (isCheckpoint(item) && !item.isValid())) {
        break;
      }
      items.push(item);
    }
    return { items, isAll: items.length === this.items.length };
  }

  remove(items: readonly Item[]): void {
    this.items = this.items.filter((item) => !items.includes(item));
    if (items.filter((item) => this.posted.delete(item)).length > 0) {
      clearTimeout(this.timer);
      const [oldest] = this.posted.values();
      this.timer = oldest && setTimeout(this.onDue, Math.max(oldest.at + LINGER_MS - performance.now(), 0));
    }
  }

  /** Fails the posted transactions. The posted writes stay, like those that an outage has buffered. */
  abandon(error: unknown): void {
    const transactions = this.items.filter(isCheckpoint);
    this.posted.clear();
    clearTimeout(this.timer);
    this.timer = undefined;
    this.remove(transactions);
    for (const transaction of transactions) {
      transaction.fail(error);
    }
  }

  /** Removes the events from all writes, and the writes that have nothing else. */
  dropEvents(): void {
    this.remove(this.writes.filter(({ call }) => call === undefined));
    for (const write of this.writes) {
      Object.assign(write, { events: [], reads: undefined, run: undefined, size: 0 });
    }
  }
}
