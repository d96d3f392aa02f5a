/** Traces a tool call to the values that its conversation had read, and a value to its readers. */

import type { Statehouse } from "../../client.js";
import { NotFound } from "../../errors.js";
import type { Json } from "../../json.js";
import { stepOf } from "./events.js";
import { entryOf, runEvents } from "./stored.js";

/** A value that a conversation had read. */
export interface Source {
  readonly namespace: string;
  readonly agent: string;
  readonly key: string;
  readonly version: number;
  /** Undefined if the key had no value, or if that version is no longer stored. */
  readonly value: Json | undefined;
  /** The event of the step that read it. */
  readonly sequence: number;
  /** The tool that read it; empty for a read outside tools. */
  readonly tool: string;
}

/** Implements `Recorder.explain`. */
export async function sourcesOf(db: Statehouse, sessionId: string, callId: string): Promise<Source[]> {
  const events = await runEvents(db, sessionId);
  const calls = events.filter(({ type }) => type === "tool_called");
  const call = calls.findLast(({ payload }) => payload.call_id === callId);
  if (call === undefined) {
    throw new NotFound(`session ${sessionId} has no tool call ${callId}`, "KEY_NOT_FOUND");
  }
  const plan = events.findLast(
    ({ type, payload, sequence }) =>
      type === "llm_response" && payload.parent === call.payload.parent && sequence < call.sequence,
  );
  const own = stepOf(call.payload.key);
  const tools = new Map(calls.map(({ payload }) => [stepOf(payload.key), String(payload.name)]));
  const sources = new Map<string, Source>();
  for (const { payload, sequence } of events.toReversed()) {
    const isCause = sequence < (plan ?? call).sequence || own === stepOf(payload.key) || own === payload.parent;
    for (const read of (isCause && payload.reads) || []) {
      const { namespace, agent, key, version } = read;
      const name = JSON.stringify([namespace, agent, key, version]);
      if (!sources.has(name)) {
        const value = (await entryOf(db, read))?.value;
        sources.set(name, { namespace, agent, key, version, value, sequence, tool: tools.get(stepOf(payload.key)) ?? "" });
      }
    }
  }
  return [...sources.values()];
}

/** Implements `Recorder.affected`. */
export async function readersOf(
  client: Statehouse,
  value: Pick<Source, "namespace" | "agent" | "key"> & { version?: number | undefined },
): Promise<string[]> {
  const { namespace, agent, key } = value;
  const db = client.with({ namespace });
  const sessions = new Set<string>();
  for await (const { version } of value.version ? [{ version: value.version }] : db.versions(agent, key)) {
    for (const reader of (await db.explain({ agent, key, version }, { later: true })).later) {
      // The commit may have written other keys too.
      const isOfKey = (reader.namespace || namespace) === namespace && reader.agent === agent && reader.key === key;
      if (isOfKey && reader.labels?.session !== undefined) {
        sessions.add(reader.labels.session);
      }
    }
  }
  return [...sessions].sort();
}
