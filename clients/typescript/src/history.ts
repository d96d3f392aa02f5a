/** The past and the present as it happens: replay, watch, versions, differences, reverts and reasons. */

import { onAbort } from "./aborts.js";
import * as answers from "./answers.js";
import type { CallOptions, Calls } from "./calls.js";
import { untilNoConflict } from "./conflicts.js";
import { follow, ReplayPosition, WatchPosition } from "./feed.js";
import { newId } from "./ids.js";
import { whole, wholeEvent } from "./large.js";
import { type Fresh, labels, type Moment, point, reading } from "./requests.js";
import type { Activity, Event, ExplainedRead, Explanation, KeyDiff, LaterRead, PatchStep, Revert } from "./values.js";
import type { Ask, DiffRequest, EventFilter, ExplainRequest, ReplayEvent } from "./wire.js";

/** Which events a replay or a watch shows. */
export interface EventOptions extends CallOptions {
  /** Only operations on keys that begin so. */
  prefix?: string | undefined;
  /** Only operations of this kind; expiries are deletes too. */
  kind?: "put" | "delete" | "expiry" | undefined;
  /** Only what this actor committed. */
  actor?: string | undefined;
  labels?: Readonly<Record<string, string>> | undefined;
}

/** What a replay takes. Both ends are included. */
export interface ReplayOptions extends EventOptions {
  /** The first commit, or the time from which on. */
  from?: Moment | undefined;
  /** The last commit, or the time until which. */
  to?: Moment | undefined;
  newestFirst?: boolean | undefined;
  /** At most so many events. */
  limit?: number | undefined;
  fresh?: Fresh | undefined;
}

/** What a watch takes. */
export interface WatchOptions extends EventOptions {
  /** Every commit after this one, such as an earlier watch's `resumeToken`; without it from now on. */
  after?: number | undefined;
}

const PROGRESS_MS_MAX = 5000;
const PAGE = 500;

/** The events of an agent, or of all agents where none is named. */
export async function* replay(calls: Calls, agent: string, o: ReplayOptions): AsyncGenerator<Event, void, undefined> {
  if (o.limit === 0) {
    // For the server that would mean all.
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
 * Commits as they happen, each once and in order. It ends when it is closed or its loop is left.
 *
 * When no node can go on for as long as a call may take, it throws `Unavailable`; a new one after its `resumeToken` misses nothing.
 */
export class Watch implements AsyncIterable<Event> {
  /** The last commit that was delivered or passed over; `watch(agent, { after })` goes on behind it. */
  resumeToken: number;

  private constructor(
    private readonly position: WatchPosition,
    private readonly events: AsyncGenerator<Event | undefined, void, undefined>,
    private readonly aborter: AbortController,
    /** What committed while the watch opened, until it is delivered. */
    private first: Event | undefined,
  ) {
    this.resumeToken = (first?.commitTs ?? position.next ?? 1) - 1;
  }

  /** Begins a watch; whatever commits after this has answered is delivered. */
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
        // The node's first mark says where the watch begins, or the first commit if one came before the mark.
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
      // The caller's signal may live on for long.
      this.close();
    }
  }

  /** Ends the watch, also for a caller that is reading it. */
  close(): void {
    this.aborter.abort(CLOSED);
  }
}

const CLOSED = new Error("the watch is closed");

/** The keys of an agent that differ between two moments. */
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
    const page = await calls.ask("HistoryService/Diff", { ...request, pageToken }, o);
    for (const one of page.keys) {
      const differing = answers.keyDiff(one);
      // Instead of a patch the later value was answered: it replaces whatever there was.
      const step: PatchStep = { op: "replace", path: "" };
      found.push(one.parts ? { ...differing, patch: [await whole(calls, namespace, one.parts, step, o)] } : differing);
    }
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
  return found;
}

/** What a revert takes: to which moment, or to which version of a key. */
export type RevertOptions = ({ to: Moment; version?: never } | { version: number; to?: never }) &
  CallOptions & { id?: string | undefined };

/** Puts a key, or a whole agent where none is named, back to what it was. */
export async function revert(calls: Calls, agent: string, key: string, o: RevertOptions): Promise<Revert> {
  const request = {
    namespace: calls.options.namespace,
    agentId: agent,
    key,
    to: o.to === undefined ? undefined : point(o.to),
    toVersion: o.version,
    origin: { actor: calls.options.actor },
  };
  const ask = async (id: string): Promise<Revert> =>
    answers.revert(id, await calls.ask("HistoryService/Revert", { ...request, txnId: id }, o, { id }));
  return o.id === undefined ? untilNoConflict(calls.options, o.signal, () => ask(newId())) : ask(o.id);
}

/** A transaction, by its id or by a version of a key that it made. */
export type Subject = string | { readonly agent: string; readonly key: string; readonly version: number };

/** What a transaction wrote and what it had read. With `later` also who had read what it wrote. */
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
  const first = await calls.ask("HistoryService/Explain", request, o);
  const later: LaterRead[] = first.downstream.map(answers.later);
  let downstreamPageToken = first.nextDownstreamPageToken;
  while (downstreamPageToken !== "") {
    const page = await calls.ask("HistoryService/Explain", { ...request, downstreamPageToken }, o);
    later.push(...page.downstream.map(answers.later));
    downstreamPageToken = page.nextDownstreamPageToken;
  }
  const reads: ExplainedRead[] = [];
  for (const one of first.reads) {
    reads.push(await whole(calls, one.ref?.namespace ?? "", one.parts, answers.explained(one), o));
  }
  return { event: await wholeEvent(calls, first.event as ReplayEvent, o), reads, later };
}

/** Which time is looked at, with both ends, and how closely. */
export interface ActivityOptions extends CallOptions {
  /** The first commit, or the time from which on; without it the oldest such commit that can be read. */
  from?: Moment | undefined;
  /** The last commit, or the time until which; without it the newest. */
  to?: Moment | undefined;
  /** Into how many spans of equal length that time is divided, up to 400; 1. */
  spans?: number | undefined;
  fresh?: Fresh | undefined;
}

/** When an agent, or the namespace where none is named, committed how much. */
export async function activity(calls: Calls, agent: string, o: ActivityOptions): Promise<Activity> {
  const request = {
    namespace: calls.options.namespace,
    agentId: agent,
    start: o.from === undefined ? undefined : point(o.from),
    end: o.to === undefined ? undefined : point(o.to),
    spans: o.spans,
    options: reading(undefined, o.fresh),
  };
  return answers.activity(await calls.ask("ActivityService/GetActivity", request, o));
}
