/** Sessions: append-only logs of typed events, with token and cost accounting. */

import { untilAborted } from "./aborts.js";
import type { CallOptions, Calls, RepeatableOptions } from "./calls.js";
import { uploadPayload } from "./commit.js";
import type * as contract from "./contract.js";
import { newId } from "./ids.js";
import { decode, encode, type Json, JsonText } from "./json.js";
import { fetchValue } from "./large.js";
import { fences, type LeaseOptions, leaseOf } from "./leases.js";
import { waitTime } from "./options.js";
import { utf8Length } from "./plan.js";
import type { Lease } from "./values.js";

/** An exact amount of money: a decimal string such as "0.018", or the equivalent number. */
export type Money = string | number;

/** A session of typed events. */
export interface SessionInfo {
  readonly id: string;
  readonly name: string;
  readonly created: Date;
  readonly updated: Date;
  readonly eventCount: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly writers: string;
}

/** Usage and attribution recorded with an event. */
export interface EventMetadata {
  tokensIn?: number | undefined;
  tokensOut?: number | undefined;
  costUsd?: Money | undefined;
  model?: string | undefined;
  tool?: string | undefined;
  worker?: string | undefined;
  durationMs?: number | undefined;
  extra?: Readonly<Record<string, string>> | undefined;
}

/** One event of a session. */
export interface SessionEvent extends Readonly<EventMetadata> {
  readonly sessionId: string;
  /** The position in the session, numbered consecutively from 1. */
  readonly sequence: number;
  readonly type: string;
  readonly payload: Json;
  readonly time: Date;
}

/** The aggregate state of a session. Tokens and cost are summed over its model calls. */
export interface SessionState {
  readonly sessionId: string;
  /** The sequence number of the latest event. */
  readonly version: number;
  /** The latest payload of each type. */
  readonly data: Readonly<Record<string, Json>>;
  readonly lastEvent: Date | undefined;
  readonly tokensIn: number;
  readonly tokensOut: number;
  readonly costUsd: number;
  /** The number of model calls whose part of `costUsd` is an estimate. */
  readonly estimatedCalls?: number;
  /** The number of model calls whose cost is unknown, and so is missing from `costUsd`. */
  readonly unpricedCalls?: number;
  readonly toolCalls: number;
  readonly errors: number;
}

/** Options for creating a session. */
export interface NewSession extends CallOptions {
  /**
   * The session id, which must never have been used. Default: generated. To retry after `OutcomeUnknown`, pass that
   * error's `id`; if the session was created, the retry throws `RuleBroken` instead of creating another.
   */
  id?: string | undefined;
  name?: string | undefined;
  labels?: Readonly<Record<string, string>> | undefined;
  /**
   * The policy for a second writer: "append" allows it, "reject" refuses it, and "fenced" lets it take over, after
   * which the first writer's appends are refused. With "reject" and "fenced", a writer calls `openWriter` and passes
   * its lease with each event.
   */
  writers?: "append" | "reject" | "fenced" | undefined;
}

/** Options for appending an event. */
export interface AppendOptions extends EventMetadata, CallOptions {
  /** Throws `Conflict` unless this is the sequence number of the last event. */
  expected?: number | undefined;
  /** The writer's lease, from `openWriter`. */
  fence?: Lease | undefined;
  /** The transaction id. Persist it to retry the append safely after a crash. */
  id?: string | undefined;
}

/** Filters for reading a session's events. The bounds are inclusive. */
export interface EventsOptions extends CallOptions {
  /** The sequence number of the first event. */
  from?: number | undefined;
  types?: readonly string[] | undefined;
  since?: Date | undefined;
  until?: Date | undefined;
}

const PAGE = 1000;
/** An event, including the fields that the node adds, must fit in a 1 MiB value. */
const INLINE_BYTES_MAX = (1 << 20) - 64;

/**
 * Creates, appends to, reads and deletes sessions.
 *
 * @example
 * ```ts
 * import { RuleBroken } from "statehouse-client";
 *
 * await db.sessions.create({ id: "research-7" }).catch((error) => {
 *   if (!(error instanceof RuleBroken)) throw error;
 * });
 * await db.sessions.append("research-7", "user_message", { content: "find it" });
 * const state = await db.sessions.state("research-7");
 * ```
 */
export class Sessions {
  constructor(private readonly calls: Calls) {}

  /** Creates a session. */
  async create(o: NewSession = {}): Promise<SessionInfo> {
    const id = o.id ?? newId();
    const params: contract.CreateSession = { id, name: o.name ?? "", labels: o.labels ?? {}, writers: o.writers ?? "append" };
    // A generated session id doubles as the transaction id. A given one must not: a second caller with it has to be refused.
    const how = { id: o.id === undefined ? id : undefined };
    return session(await this.calls.write("events.create_session", params, { signal: o.signal }, how));
  }

  /** Returns the metadata of a session, without its events. */
  async get(id: string, o: CallOptions = {}): Promise<SessionInfo> {
    return session(await this.calls.read("events.get_session", { id }, o));
  }

  /** Acquires the session's writer lease. Pass it to `append` as `fence`. */
  async openWriter(id: string, writer: string, o: LeaseOptions & { waitMs?: number | undefined } = {}): Promise<Lease> {
    const waitMs = waitTime(o.waitMs ?? 0);
    const params: contract.OpenWriter = { id, writer, ttl_ms: Math.ceil(o.ttlMs ?? 30_000), wait_ms: waitMs };
    const result = await this.calls.write("events.open_writer", params, o, { serverWaitMs: waitMs });
    return leaseOf(writer, result.leases);
  }

  /**
   * Appends an event. The server assigns its sequence number and time.
   *
   * The session's totals sum the tokens and cost of `llm_request` and `llm_response` events, and count `tool_called`
   * and `error` events. The payload limit is 64 MiB.
   */
  async append(sessionId: string, type: string, payload: unknown = null, o: AppendOptions = {}): Promise<SessionEvent> {
    const params: contract.AppendEvent = {
      session_id: sessionId,
      type,
      payload,
      metadata: {
        tokens_in: o.tokensIn,
        tokens_out: o.tokensOut,
        cost_usd: exact(o.costUsd),
        model: o.model,
        tool_name: o.tool,
        worker_id: o.worker,
        duration_ms: o.durationMs && Math.ceil(o.durationMs),
        extra: o.extra,
      },
      expected_sequence: o.expected,
      fences: o.fence && fences(o.fence),
    };
    if (utf8Length(encode(params, "events.append").text) <= INLINE_BYTES_MAX) {
      return event(await this.calls.write("events.append", params, o));
    }
    const id = o.id ?? newId();
    const { text } = encode(payload, "payload");
    const parts = await uploadPayload(this.calls, id, new TextEncoder().encode(text), o);
    const referring: contract.AppendEvent = {
      ...params,
      payload: undefined,
      payload_parts: { bytes: Number(parts.bytes), sha256: parts.sha256 },
    };
    const result = await this.calls.write("events.append", referring, { ...o, id });
    return event({ ...result, payload: decode(text) as Json });
  }

  /** Yields the events of a session in order. */
  async *events(sessionId: string, o: EventsOptions = {}): AsyncGenerator<SessionEvent, void, undefined> {
    const params: contract.ReadEvents = {
      id: sessionId,
      limit: PAGE,
      types: o.types ?? [],
      from_time: timeText(o.since),
      to_time: timeText(o.until),
    };
    let following: number | null | undefined = o.from ?? 1;
    while (typeof following === "number") {
      const page: contract.EventsPage = await this.calls.read("events.read", { ...params, from_seq: following }, o);
      const events: SessionEvent[] = [];
      for (const one of page.events) {
        events.push(await this.whole(one, o));
      }
      yield* untilAborted(o.signal, events);
      following = page.next_seq;
    }
  }

  /** @internal Converts a stored event, and fetches its payload if that is stored in parts. */
  async whole(stored: contract.EventInfo, o: CallOptions): Promise<SessionEvent> {
    return event(stored.payload_parts ? { ...stored, payload: await this.fetch(stored.payload_parts, o) } : stored);
  }

  /** Returns the session's totals and the latest payload of each event type. */
  async state(sessionId: string, o: CallOptions = {}): Promise<SessionState> {
    const result = await this.calls.read("events.state", { id: sessionId }, o);
    for (const [type, parts] of Object.entries(result.data_parts ?? {})) {
      result.data[type] = await this.fetch(parts, o);
    }
    return {
      sessionId: result.session_id,
      version: result.version,
      data: result.data,
      lastEvent: result.last_event_at === null ? undefined : new Date(result.last_event_at),
      tokensIn: result.tokens.in,
      tokensOut: result.tokens.out,
      costUsd: result.tokens.cost_usd,
      estimatedCalls: result.tokens.estimated_calls ?? 0,
      unpricedCalls: result.tokens.unpriced_calls ?? 0,
      toolCalls: result.tool_calls,
      errors: result.errors,
    };
  }

  /**
   * Returns a session's usage, overall or by model, tool or worker, up to the time `at`. Fractions are exact strings.
   */
  totals(
    sessionId: string,
    o: { by?: "all" | "model" | "tool" | "worker" | undefined; at?: Date | undefined } & CallOptions = {},
  ): Promise<Readonly<Record<string, Json>>> {
    return this.calls.read("events.totals", { id: sessionId, by: o.by ?? "all", at: timeText(o.at) }, o, true);
  }

  /** Returns the sessions that have these labels and were created in the given time range, newest first. */
  async list(
    o: {
      labels?: Readonly<Record<string, string>> | undefined;
      limit?: number | undefined;
      offset?: number | undefined;
      since?: Date | undefined;
      until?: Date | undefined;
    } & CallOptions = {},
  ): Promise<SessionInfo[]> {
    const params: contract.ListSessions = {
      labels: o.labels ?? {},
      limit: o.limit ?? 100,
      offset: o.offset ?? 0,
      from_time: timeText(o.since),
      to_time: timeText(o.until),
    };
    return (await this.calls.read("events.list_sessions", params, o)).map(session);
  }

  /**
   * Deletes a session; its id cannot be used again.
   *
   * `purge` also deletes its events, so that retention can free them. A large session takes several commits; if the call fails,
   * repeat it.
   */
  async delete(sessionId: string, o: RepeatableOptions & { purge?: boolean | undefined } = {}): Promise<void> {
    const params: contract.DeleteSession = { id: sessionId, purge: o.purge || undefined };
    let result = await this.calls.write("events.delete_session", params, o);
    while (result?.purged === false) {
      result = await this.calls.write("events.delete_session", params, { signal: o.signal });
    }
  }

  /**
   * Purges the sessions that have had no event for the given time, and returns their ids.
   *
   * `dryRun` only returns the ids. If the call fails, repeat it.
   */
  async prune(olderThanMs: number, o: CallOptions & { dryRun?: boolean | undefined } = {}): Promise<string[]> {
    const ids: string[] = [];
    let from: number | null = 1;
    while (from !== null) {
      const params: contract.PruneSessions = { older_than_ms: Math.ceil(olderThanMs), from, dry_run: o.dryRun };
      const page = await this.calls.write("events.prune_sessions", params, o);
      ids.push(...page.ids);
      from = page.next;
    }
    return ids;
  }

  private async fetch(parts: contract.PayloadParts, o: CallOptions): Promise<Json> {
    return (await fetchValue(
      this.calls,
      this.calls.options.namespace,
      { bytes: String(parts.bytes), sha256: [...parts.sha256] },
      o,
    )) as Json;
  }
}

/** Returns an amount as a JSON number with exactly the given digits. */
export function exact(amount: Money | undefined): JsonText | undefined {
  if (amount === undefined) {
    return undefined;
  }
  if (!/^-?\d+(\.\d+)?(e[-+]?\d+)?$/i.test(String(amount))) {
    throw new TypeError(`'${amount}' is not an amount; use a decimal such as 0.25`);
  }
  return new JsonText(String(amount));
}

/** Formats a time as JSON does, which rejects an invalid `Date`. */
export function timeText(time: Date | undefined): string | undefined {
  return time && (decode(encode(time, "the time").text) as string);
}

function session(result: contract.SessionInfo): SessionInfo {
  return {
    id: result.id,
    name: result.name ?? "",
    created: new Date(result.created_at),
    updated: new Date(result.updated_at),
    eventCount: result.event_count,
    labels: result.labels ?? {},
    writers: result.writers,
  };
}

function event(result: contract.EventInfo): SessionEvent {
  const about = result.metadata;
  return {
    sessionId: result.session_id,
    sequence: result.sequence_number,
    type: result.type,
    payload: result.payload,
    time: new Date(result.timestamp),
    tokensIn: about.tokens_in ?? 0,
    tokensOut: about.tokens_out ?? 0,
    costUsd: about.cost_usd ?? 0,
    model: about.model ?? "",
    tool: about.tool_name ?? "",
    worker: about.worker_id ?? "",
    durationMs: about.duration_ms ?? 0,
    extra: about.extra ?? {},
  };
}
