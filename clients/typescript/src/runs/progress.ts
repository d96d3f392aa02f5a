/** Compares the conversation that a framework has stored with a run's events. */

import { digest } from "./digest.js";
import { callDigests, stepOf } from "./events.js";
import type { Log } from "./log.js";
import type { Message } from "./messages.js";
import { positionOf } from "./replay.js";

/** For bindings: a run's place in a conversation. */
export interface Progress {
  /** The position of the last message that is one of the run's responses, or -1. */
  readonly position: number;
  /** Whether the run has recorded a final response. */
  readonly isAnswered: boolean;
  /** The user messages with which the run began; empty if the mask has changed one. */
  readonly input: readonly Message[];
}

/** Returns a run's place among masked messages. */
export function progressOf(log: Log, run: string, messages: readonly Message[]): Progress {
  const stored = { messages, names: messages.map(digest) };
  const outermost = [...log.events.values()].filter(({ payload }) => payload.run === run && payload.parent === undefined);
  const responses = outermost.filter(({ type, payload }) => type === "llm_response" && !payload.duplicate);
  const sent = outermost.filter(({ type }) => type === "user_message").map(({ payload }) => payload);
  const input = sent.filter(({ key }) => stepOf(key) === stepOf(sent[0]?.key ?? ""));
  const last = responses.at(-1);
  return {
    position: Math.max(-1, ...responses.map((response) => positionOf(log, response, stored))),
    isAnswered: last !== undefined && callDigests(last).length === 0,
    input: input.some(({ masked }) => masked) ? [] : input.flatMap(({ message }) => message ?? []),
  };
}
