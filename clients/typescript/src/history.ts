/** History and change streams: replay, watch, versions, diff, revert and explain. */

import { onAbort } from "./aborts.js";
import type { CallOptions, Calls } from "./calls.js";
import { untilNoConflict } from "./conflicts.js";
import { follow, ReplayPosition, WatchPosition } from "./feed.js";
import { newId } from "./ids.js";
import { whole, wholeEvent } from "./large.js";
import { type Fresh, labels, type Moment, point, reading } from "./requests.js";
import * as responses from "./responses.js";
import type { Activity, Event, ExplainedRead, Explanation, KeyDiff, LaterRead, PatchStep, Revert } from "./values.js";
import type { Ask, DiffRequest, EventFilter, ExplainRequest, ReplayEvent } from "./wire.js";

/** Filters for a replay or a watch. */
export interface EventOptions extends CallOptions {
  /** Only operations on keys with this prefix. */
  prefix?: string | undefined;
  /** Only operations of this kind. "delete" includes expiries. */
  kind?: "put" | "delete" | "expiry" | undefined;
  /** Only commits by this actor. */
  actor?: string | undefined;
  labels?: Readonly<Record<string, string>> | undefined;
}

/** Options of `replay`. Both bounds are inclusive. */
export interface ReplayOptions extends EventOptions {
  /** The first commit, or the start time. */
  from?: Moment | undefined;
  /** The last commit, or the end time. */
  to?: Moment | undefined;
  newestFirst?: boolean | undefined;
  /** The maximum number of events. */
  limit?: number | undefined;
  fresh?: Fresh | undefined;
}

/** Options of `watch`. */
export interface WatchOptions extends EventOptions {
  /** Starts after this commit, such as the `resumeToken` of an earlier watch. Default: new commits only. */
  after?: number | undefined;
}

const PROGRESS_MS_MAX = 5000;
const PAGE = 500;

/** Yields the events of an agent, or of all agents if `agent` is empty. */
export async function* replay(calls: Calls, agent: string, o: ReplayOptions): AsyncGenerator<Event, void, undefined> {
  if (o.limit === 0) {
    // The server treats a limit of 0 as unlimited.
    return;
  }
  const request = {
    namespace: calls.options.namespace,
    agentId: agent,
    allAgents: agent === "",
    reverse: o.newestFirst ?? false,
    limit: o.limit ?? 0,
    startTs: typeof o.from === "number" ? o.from : undefined,
    endTs: typeof o.to === "number" ? o.to : undefined,
    filter: {
      ...filter(o),
      fromWallTimeMs: o.from instanceof Date ? o.from.getTime() : undefined,
      toWallTimeMs: o.to instanceof Date ? o.to.getTime() : undefined,
    },
    options: reading(undefined, o.fresh),
  };
  for await (const event of follow(calls, new ReplayPosition(request), o.signal)) {
    if (event !== undefined) {
      yield event;
    }
  }
}

function filter(o: EventOptions): Ask<EventFilter> {
  return {
    keyPrefix: o.prefix,
    actor: o.actor,
    labels: labels(o.labels),
    kind: o.kind === undefined ? undefined : (`OPERATION_KIND_${o.kind.toUpperCase()}` as EventFilter["kind"]),
  };
}

/**
 * A stream that delivers each commit once, in order. It ends when it is closed or its loop exits.
 *
 * Throws `Unavailable` if no node can resume it within the timeout. To continue without missing a commit, start a new
 * watch with this one's `resumeToken` as `after`.
 */
export class Watch implements AsyncIterable<Event> {
  /** The last commit that was delivered or filtered out. Pass it to `watch(agent, { after })` to resume. */
  resumeToken: number;

  private constructor(
    private readonly position: WatchPosition,
    private readonly events: AsyncGenerator<Event | undefined, void, undefined>,
    private readonly aborter: AbortController,
    /** An event that arrived while the watch was opening and has not been delivered yet. */
    private first: Event | undefined,
  ) {
    this.resumeToken = (first?.commitTs ?? position.next ?? 1) - 1;
  }

  /** Opens a watch. Every matching commit made after the promise resolves is delivered. */
  static async open(calls: Calls, agent: string, o: WatchOptions): Promise<Watch> {
    const position = new WatchPosition({
      namespace: calls.options.namespace,
      agentId: agent,
      startTs: o.after === undefined ? undefined : o.after + 1,
      filter: filter(o),
      progressIntervalMs: Math.ceil(Math.min(PROGRESS_MS_MAX, calls.options.timeoutMs / 3)),
    });
    const aborter = new AbortController();
    o.signal?.throwIfAborted();
    onAbort(
      aborter.signal,
      onAbort(o.signal, () => aborter.abort(o.signal?.reason)),
    );
    const events = follow(calls, position, aborter.signal);
    let first: Event | undefined;
    if (o.after === undefined) {
      try {
        // The first message, a progress marker or a commit, fixes where the watch starts.
        const opened = await events.next();
        first = opened.done ? undefined : opened.value;
      } catch (error) {
        aborter.abort();
        throw error;
      }
    }
    return new Watch(position, events, aborter, first);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Event, void, undefined> {
    try {
      const { first } = this;
      if (first !== undefined) {
        this.aborter.signal.throwIfAborted();
        this.first = undefined;
        this.resumeToken = first.commitTs;
        yield first;
      }
      for await (const event of this.events) {
        this.resumeToken = (this.position.next ?? 1) - 1;
        if (event !== undefined) {
          yield event;
        }
      }
    } catch (error) {
      if (error !== CLOSED) {
        throw error;
      }
    } finally {
      // Removes the listener from the caller's signal, which may be long-lived.
      this.close();
    }
  }

  /** Closes the watch and ends any iteration in progress. */
  close(): void {
    this.aborter.abort(CLOSED);
  }
}

const CLOSED = new Error("the watch is closed");

/** Returns the agent's keys that differ between two points in history. */
export async function diff(
  calls: Calls,
  agent: string,
  o: { key?: string | undefined; before: Moment; after?: Moment | undefined } & CallOptions,
): Promise<KeyDiff[]> {
  const { namespace } = calls.options;
  const side = { namespace, agentId: agent, key: o.key };
  const request: Ask<DiffRequest> = {
    before: { ...side, point: point(o.before) },
    after: { ...side, point: point(o.after) },
    pageSize: PAGE,
  };
  const found: KeyDiff[] = [];
  let pageToken = "";
  do {
    const page = await calls.send("HistoryService/Diff", { ...request, pageToken }, o);
    for (const one of page.keys) {
      const differing = responses.keyDiff(one);
      // For a large value the node sends the later value instead of a patch, so replace the whole value.
      const step: PatchStep = { op: "replace", path: "" };
      found.push(one.parts ? { ...differing, patch: [await whole(calls, namespace, one.parts, step, o)] } : differing);
    }
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
  return found;
}

/** Options of `revert`: either a commit or time (`to`), or a `version` of the key. */
export type RevertOptions = ({ to: Moment; version?: never } | { version: number; to?: never }) &
  CallOptions & { id?: string | undefined };

/** Restores a key, or the whole agent if `key` is empty, to an earlier state. */
export async function revert(calls: Calls, agent: string, key: string, o: RevertOptions): Promise<Revert> {
  const request = {
    namespace: calls.options.namespace,
    agentId: agent,
    key,
    to: o.to === undefined ? undefined : point(o.to),
    toVersion: o.version,
    origin: { actor: calls.options.actor },
  };
  const send = async (id: string): Promise<Revert> =>
    responses.revert(id, await calls.send("HistoryService/Revert", { ...request, txnId: id }, o, { id }));
  return o.id === undefined ? untilNoConflict(calls.options, o.signal, () => send(newId())) : send(o.id);
}

/** Identifies a transaction by its id or by a key version that it created. */
export type Subject = string | { readonly agent: string; readonly key: string; readonly version: number };

/** Returns a transaction's writes and reads. `later` also lists the transactions that read its writes. */
export async function explain(
  calls: Calls,
  what: Subject,
  o: { later?: boolean | undefined } & CallOptions,
): Promise<Explanation> {
  const request: Ask<ExplainRequest> = {
    ...(typeof what === "string"
      ? { txnId: what }
      : { version: { namespace: calls.options.namespace, agentId: what.agent, key: what.key, version: what.version } }),
    downstream: o.later ?? false,
  };
  const first = await calls.send("HistoryService/Explain", request, o);
  const later: LaterRead[] = first.downstream.map(responses.later);
  let downstreamPageToken = first.nextDownstreamPageToken;
  while (downstreamPageToken !== "") {
    const page = await calls.send("HistoryService/Explain", { ...request, downstreamPageToken }, o);
    later.push(...page.downstream.map(responses.later));
    downstreamPageToken = page.nextDownstreamPageToken;
  }
  const reads: ExplainedRead[] = [];
  for (const one of first.reads) {
    reads.push(await whole(calls, one.ref?.namespace ?? "", one.parts, responses.explained(one), o));
  }
  return { event: await wholeEvent(calls, first.event as ReplayEvent, o), reads, later };
}

/** Options of `activity`. Both bounds are inclusive. */
export interface ActivityOptions extends CallOptions {
  /** The first commit, or the start time. Default: the oldest readable matching commit. */
  from?: Moment | undefined;
  /** The last commit, or the end time. Default: the newest commit. */
  to?: Moment | undefined;
  /** The number of equal time buckets, up to 400. Default: 1. */
  spans?: number | undefined;
  fresh?: Fresh | undefined;
}

/** Counts the commits of an agent, or of the namespace if `agent` is empty, over time. */
export async function activity(calls: Calls, agent: string, o: ActivityOptions): Promise<Activity> {
  const request = {
    namespace: calls.options.namespace,
    agentId: agent,
    start: o.from === undefined ? undefined : point(o.from),
    end: o.to === undefined ? undefined : point(o.to),
    spans: o.spans,
    options: reading(undefined, o.fresh),
  };
  return responses.activity(await calls.send("ActivityService/GetActivity", request, o));
}
