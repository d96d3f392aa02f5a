/** Compares the conversation that a framework has stored with a run's events. */

import { digest } from "../common/digest.js";
import type { Message } from "../common/messages.js";
import { callDigests, type RunEvent, stepOf } from "../events/events.js";
import type { Log } from "../events/log.js";
import { positionOf } from "./run-path.js";

/** For bindings: a run's place in a conversation. */
export interface Progress {
  /** The position of the last message that is one of the run's responses, or -1. */
  readonly position: number;
  /** Whether the run has recorded a final response. */
  readonly isAnswered: boolean;
  /** The user messages with which the run began; empty if the mask has changed one. */
  readonly input: readonly Message[];
  /** Whether the run has recorded no step, so that the framework may not have stored its input. */
  readonly isBlank: boolean;
  /** Whether it is blank and its predecessor did not complete, so that an unfinished turn may be of either. */
  readonly followsUnfinished: boolean;
}

/** Returns a run's place among masked messages. */
export function progressOf(log: Log, run: string, messages: readonly Message[]): Omit<Progress, "followsUnfinished"> {
  const stored = { messages, names: messages.map(digest) };
  const responses = outermost(log, run, "llm_response").filter(({ payload }) => !payload.duplicate);
  const last = responses.at(-1);
  return {
    position: Math.max(-1, ...responses.map((response) => positionOf(log, response, stored))),
    isAnswered: last !== undefined && callDigests(last).length === 0,
    input: isInputMasked(log, run) ? [] : inputEvents(log, run).flatMap(({ payload }) => payload.message ?? []),
    isBlank: ![...log.events.values()].some(({ payload }) => payload.run === run && !payload.parent),
  };
}

/** Returns whether the mask has changed a user message with which a run began. */
export function isInputMasked(log: Log, run: string): boolean {
  return inputEvents(log, run).some(({ payload }) => payload.masked);
}

function inputEvents(log: Log, run: string): RunEvent[] {
  const sent = outermost(log, run, "user_message");
  return sent.filter(({ payload }) => stepOf(payload.key) === stepOf(sent[0]?.payload.key ?? ""));
}

function outermost(log: Log, run: string, type: string): RunEvent[] {
  return [...log.events.values()].filter((one) => one.type === type && one.payload.run === run && !one.payload.parent);
}
