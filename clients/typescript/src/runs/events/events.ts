/** The events of a run, as they are stored. */

import type { ReadPlace } from "../../ambient.js";
import type { Json } from "../../json.js";
import { digest } from "../common/digest.js";
import { callsIn, type Message, type ToolResult } from "../common/messages.js";

/** An agent, and the tool call inside which it runs. The requests of a lane form one conversation. */
export interface Lane {
  readonly agent: string;
  readonly parent?: string | undefined;
  /** Tells apart the parallel branches of a graph within a lane. */
  readonly branch?: string | undefined;
}

/** A key version that a step read, and the snapshot from which it first read it. */
export interface KeyRead extends ReadPlace {
  readonly agent: string;
  readonly key: string;
  readonly version: number;
  readonly readTs: number;
}

/** Distinct reads in the order of reading. */
export type Reads = Map<string, KeyRead>;

/** A key version in the `reads` of an event. */
export interface ListedRead {
  readonly namespace: string;
  readonly agent: string;
  readonly key: string;
  readonly version: number;
  readonly timeline?: string | undefined;
}

/** The parts of a model request other than its messages. */
export type Setup = Readonly<Record<string, Json>>;

/** A message digest, or a range of the previous request's messages. */
export type Piece = string | [from: number, to: number];

/** The fields that depend on an event's type. */
export interface Fields {
  /** Absent in the events of version 0.2. */
  run?: string | undefined;
  trace_id?: string | undefined;
  /** The responses of earlier attempts that this one replaces. */
  replaces?: string[] | undefined;
  /** The attempt that received a response, unless it was the first. */
  attempt?: number;
  /** The sequence number up to which that attempt had read the run's responses when it began. */
  horizon?: number;
  /** Set on the events of a model call outside the agent's main loop. */
  aside?: boolean;
  /** The value that a tool threw, if it was not an `Error`. */
  thrown?: Json | undefined;
  message?: Message;
  base?: string | null;
  input?: Piece[];
  new?: Message[];
  setup?: string;
  setups?: Record<string, Setup> | undefined;
  request?: string;
  native?: Json | undefined;
  masked?: boolean | undefined;
  duplicate?: boolean;
  status?: string;
  error?: string;
  id?: string;
  call_id?: string;
  reads?: ListedRead[];
  as_of?: number;
  [other: string]: unknown;
}

/** The payload of an event. */
export interface Payload extends Lane, Fields {
  readonly v: 1;
  readonly key: string;
}

/** An event. `sequence` is undefined until it is stored, and `after` has the keys of its causes. */
export interface RunEvent {
  readonly type: string;
  readonly payload: Payload;
  readonly metadata?: Readonly<Record<string, unknown>>;
  readonly after?: (string | undefined)[];
  sequence?: number | undefined;
}

/** Returns an event with the fields that all payloads share. */
export function newEvent(
  type: string,
  key: string,
  { agent, parent, branch }: Lane,
  fields: Fields,
  metadata: Readonly<Record<string, unknown>> = {},
  after: (string | undefined)[] = [],
): RunEvent {
  return { type, payload: { v: 1, key, agent, parent, branch, ...fields }, metadata, after };
}

/** Returns a payload if a run recorded it. Applications may append their own events to the same session. */
export function runPayload(payload: unknown): Payload | undefined {
  const { v, key, agent } = (payload ?? {}) as Partial<Payload>;
  return v === 1 && typeof key === "string" && typeof agent === "string" ? (payload as Payload) : undefined;
}

/** Returns a lane as a map key. */
export function laneName({ agent, parent }: Lane): string {
  return JSON.stringify([agent, parent]);
}

/** Returns a track, which is a lane and its branch, as a map key. */
export function trackName({ agent, parent, branch }: Lane): string {
  return JSON.stringify([agent, parent, branch]);
}

/** Returns the key of the model call or tool call to which an event belongs. */
export function stepOf(key: string): string {
  return key.split("/").slice(0, 3).join("/");
}

/** Returns the digests that identify the tool calls of a response. */
export function callDigests({ payload }: RunEvent): string[] {
  return callsIn(payload.message).map((call) => digest([call.id, call.name, call.arguments]));
}

/** Returns the ids of the tool calls in a message. */
export function callIds(message: Message | undefined): string[] {
  return callsIn(message).map(({ id }) => String(id));
}

/** Returns the content of a `tool_result`. */
export function resultOf({ payload }: RunEvent): ToolResult {
  const status = payload.status as ToolResult["status"];
  return structuredClone({ content: payload.message?.parts[0]?.response, status, native: payload.native });
}
