/** The recently used sessions of one agent, and the background retry of their buffered writes. */

import type { Calls } from "../../calls.js";
import { dropOldest } from "../common/values.js";
import { warn } from "../common/warn.js";
import { Journal, type JournalOwner, refusal } from "./journal.js";

const CACHED_SESSIONS_MAX = 256;
const CACHED_BYTES_MAX = 128 << 20;
const BUFFER_BYTES_MAX = 32 << 20;
const RETRY_MS = 5000;

/** Holds the journals of one agent. */
export class Journals implements JournalOwner {
  isDown = false;
  readonly posting = new Set<Journal>();
  private readonly cached = new Map<string, Journal>();
  /** The journals with buffered writes. A session can have two: a running call keeps an evicted one. */
  private readonly behind = new Set<Journal>();
  private readonly releases = new Set<Promise<unknown>>();
  private buffered = 0;
  private isRetryScheduled = false;

  constructor(
    readonly calls: Calls,
    readonly agent: string,
    readonly labels: Readonly<Record<string, string>>,
    readonly isStrict: boolean,
  ) {}

  get(sessionId: string): Journal {
    const journal =
      this.cached.get(sessionId) ??
      [...this.behind, ...this.posting].findLast(({ id }) => id === sessionId) ??
      new Journal(this, sessionId);
    this.cached.delete(sessionId);
    this.evictLogs(CACHED_BYTES_MAX - journal.log.size);
    dropOldest(this.cached.set(sessionId, journal), CACHED_SESSIONS_MAX);
    return journal;
  }

  defer(journal: Journal, size: number): boolean {
    if (!this.isDown) {
      warn(`Statehouse is unreachable; buffering the events of ${this.agent}`);
    }
    this.behind.add(journal);
    this.buffered += size;
    this.isDown = true;
    this.scheduleRetry();
    return this.buffered <= BUFFER_BYTES_MAX;
  }

  release(size: number): void {
    this.buffered -= size;
  }

  /** Makes `flush` wait for the release of a run, which its framework may not await. */
  track(release: Promise<void>): Promise<void> {
    this.releases.add(release);
    return release.finally(() => this.releases.delete(release));
  }

  /** Writes all posted and buffered events, or throws the error that prevents it. */
  async flush(): Promise<void> {
    await Promise.allSettled([...this.releases, ...[...this.posting].map((journal) => journal.drain())]);
    for (const journal of this.behind) {
      if (!journal.isEmpty) {
        // A run must not wait for the journal's lock while this call times out.
        await this.calls.send("StatehouseService/Health", {}).catch(refusal);
      }
      await journal.locked(async () => {
        await journal.flush();
        this.behind.delete(journal);
      });
    }
    this.isDown = false;
  }

  /** Drops the least recently used logs, which can be read again. */
  private evictLogs(bytesMax: number): void {
    const journals = [...this.cached.values()];
    let excess = journals.reduce((sum, { log }) => sum + log.size, 0) - bytesMax;
    for (const journal of journals) {
      if (excess > 0 && journal.log.size > 0 && !this.behind.has(journal) && !this.posting.has(journal)) {
        excess -= journal.log.size;
        this.cached.set(journal.id, new Journal(this, journal.id));
      }
    }
  }

  private scheduleRetry(): void {
    if (!this.isRetryScheduled) {
      this.isRetryScheduled = true;
      setTimeout(() => this.retry(), RETRY_MS).unref();
    }
  }

  private async retry(): Promise<void> {
    await this.flush().catch(() => undefined);
    this.isRetryScheduled = false;
    if (this.behind.size > 0) {
      this.scheduleRetry();
    }
  }
}
