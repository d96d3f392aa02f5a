/** Streams the events of a replay or a watch, with failover between nodes and without gaps or duplicates. */

import type { Attempts } from "./attempts.js";
import type { Calls } from "./calls.js";
import { FailedAttempt } from "./http.js";
import { wholeEvent } from "./large.js";
import type { Event } from "./values.js";
import { judge } from "./verdict.js";
import type { Ask, ReplayEvent, ReplayRequest, WatchRequest, WatchResponse } from "./wire.js";

/** The position of a stream, and the request that resumes from it. */
interface Position<Method extends "StatehouseService/Replay" | "WatchService/Watch", Request, Message> {
  readonly method: Method;
  /** Whether the stream is finite, so that a node may end it. */
  readonly mayEnd: boolean;
  /** Returns whether the stream is known to have no events left. */
  isOver(): boolean;
  request(): Request;
  /** Consumes a message, and returns the event that it completes, if any. */
  take(message: Message): ReplayEvent | undefined;
}

/** Reassembles a commit that arrives as several messages into one event. */
class Parts {
  private parts: ReplayEvent[] = [];

  take(part: ReplayEvent): ReplayEvent | undefined {
    this.parts.push(part);
    if (Number(part.partOf) !== 0) {
      return undefined;
    }
    const { parts } = this;
    this.parts = [];
    return parts.length === 1
      ? part
      : {
          ...(parts[0] as ReplayEvent),
          operations: parts.flatMap((one) => one.operations),
          readSet: parts.flatMap((one) => one.readSet),
        };
  }

  /** Discards a partially received commit. The next stream starts it again. */
  clear(): void {
    this.parts = [];
  }
}

/** The position of a replay, which resumes after the last commit received. */
export class ReplayPosition implements Position<"StatehouseService/Replay", Ask<ReplayRequest>, ReplayEvent> {
  readonly method = "StatehouseService/Replay";
  readonly mayEnd = true;
  private readonly parts = new Parts();
  private seen = 0;
  private last = 0;

  constructor(private readonly params: Ask<ReplayRequest>) {}

  request(): Ask<ReplayRequest> {
    this.parts.clear();
    if (this.seen === 0) {
      return this.params;
    }
    const rest = this.params.reverse ? { endTs: this.last - 1 } : { startTs: this.last + 1 };
    const limit = Number(this.params.limit ?? 0);
    return { ...this.params, ...rest, limit: limit === 0 ? 0 : limit - this.seen };
  }

  isOver(): boolean {
    const isAtTheFirst = this.params.reverse === true && this.last === 1;
    return this.seen > 0 && (isAtTheFirst || this.seen === Number(this.params.limit ?? 0));
  }

  take(message: ReplayEvent): ReplayEvent | undefined {
    const event = this.parts.take(message);
    if (event !== undefined) {
      this.seen++;
      this.last = Number(event.commitTs);
    }
    return event;
  }
}

/** The position of a watch, which resumes after the last commit or progress marker received. */
export class WatchPosition implements Position<"WatchService/Watch", Ask<WatchRequest>, WatchResponse> {
  readonly method = "WatchService/Watch";
  readonly mayEnd = false;
  private readonly parts = new Parts();
  /** The first commit that has not been delivered; undefined to start at the next new commit. */
  next: number | undefined;

  constructor(private readonly params: Ask<WatchRequest>) {
    this.next = params.startTs === undefined ? undefined : Number(params.startTs);
  }

  request(): Ask<WatchRequest> {
    this.parts.clear();
    return { ...this.params, startTs: this.next };
  }

  isOver(): boolean {
    return false;
  }

  take(message: WatchResponse): ReplayEvent | undefined {
    if (message.event === undefined) {
      // A lagging node reports its own position, which must not move this one back.
      this.next = Math.max(this.next ?? 0, Number(message.progressTs ?? 0) + 1);
      return undefined;
    }
    // If the node fails before the remaining parts arrive, the next stream must start with this commit.
    this.next ??= Number(message.event.commitTs);
    const event = this.parts.take(message.event);
    if (event !== undefined) {
      this.next = Number(event.commitTs) + 1;
    }
    return event;
  }
}

const ENDED = judge("UNAVAILABLE", "the stream ended");

/**
 * Yields once per message: the event that it completes, or undefined.
 *
 * The client's timeout limits how long a node may be silent, and then applies again to the failover.
 */
export async function* follow(
  calls: Calls,
  position: ReplayPosition | WatchPosition,
  signal: AbortSignal | undefined,
): AsyncGenerator<Event | undefined, void, undefined> {
  let search: Attempts | undefined;
  while (!position.isOver()) {
    const attempts = search ?? calls.attempts(position.method);
    const request = await calls.placed(position.method, position.request(), { signal });
    const { address } = await calls.nextNode(attempts, signal);
    try {
      for await (const message of calls.stream(address, position.method, request, signal)) {
        attempts.onResponse(address);
        search = undefined;
        const event = position.take(message as ReplayEvent & WatchResponse);
        yield event && wholeEvent(calls, event, { signal });
      }
      if (position.mayEnd) {
        attempts.onResponse(address);
        return;
      }
      throw new FailedAttempt(ENDED);
    } catch (error) {
      if (!(error instanceof FailedAttempt)) {
        throw error;
      }
      // The failover timeout starts when the node fails, not when the stream was opened.
      search ??= calls.attempts(position.method);
      search.failed(address, error.verdict);
    }
  }
}
