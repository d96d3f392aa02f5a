/** The thread marker, which declares a thread to idle expiry. Each commit that moves the root head writes it. */

import type { Checkpoint } from "@langchain/langgraph-checkpoint";
import { type Operation, put } from "statehouse-client";
import { DELETED, type Place, TAKEN } from "./places.js";

const MARKER = "0/statehouse-thread/langgraph-js";
const KEYS = ["h/*", TAKEN, DELETED, "c/*/*", "v/*/*/*", "w/*/*/*/*", "s/*"];

/**
 * Returns the marker for a namespace's latest checkpoint, or nothing for a subgraph's.
 *
 * An interrupt or an error may be stored before or after its checkpoint, so the marker names the keys that they would have.
 */
export function markerOf(place: Place, checkpoint: Checkpoint): Operation[] {
  if (place.namespace !== "") {
    return [];
  }
  const step = !isFinal(checkpoint) && { pending: true, failed: `${place.writes}*/-1` };
  return [put(place.agent, MARKER, { head: place.head, keys: KEYS, waiting: `${place.writes}*/-3`, ...step })];
}

/** Returns whether no node is left to run after a checkpoint. */
export function isFinal({ channel_values: values }: Checkpoint): boolean {
  return !Object.entries(values ?? {}).some(startsNode);
}

/** LangGraph empties a channel in the step that it has started, so one that has a value is still waiting. */
function startsNode([channel, value]: [string, unknown]): boolean {
  const length = Array.isArray(value) ? value.length : 0;
  if (channel.startsWith("join:")) {
    return length === channel.split("+").length && (value as unknown[]).every((one) => typeof one === "string");
  }
  return channel === "__start__" || channel.startsWith("branch:to:") || (channel === "__pregel_tasks" && length > 0);
}
