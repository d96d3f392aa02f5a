/** Matches the questions of a rerun with the recorded ones. */

import { isSame } from "../common/digest.js";
import type { Masker } from "../common/masker.js";
import type { Message } from "../common/messages.js";
import type { RunEvent } from "../events/events.js";
import { type Question, RAISED, type Reply, repliesTo } from "../events/interrupts.js";
import type { Log } from "../events/log.js";

/** The questions that a rerun has not asked yet. */
export class RecordedInterrupts {
  private unused: RunEvent[];

  constructor(private readonly log: Log) {
    const raised = [...log.events.values()].filter(({ type }) => type === RAISED);
    const replaced = new Set<unknown>(raised.map(({ payload }) => payload.replaces));
    this.unused = raised.filter(({ payload }) => !replaced.has(payload.key));
  }

  /** Pairs equal questions first, and then those of the same node or tool, since a model may have worded them. */
  take(questions: readonly Question[], masked: Masker, isDue: (question: RunEvent) => boolean): Map<string, Reply> {
    const matches = new Map<string, RunEvent>();
    for (const isExact of [true, false]) {
      for (const { id, node, tool, value } of questions.filter((one) => !matches.has(one.id))) {
        const near = this.unused.filter(({ payload }) => payload.node === node && payload.tool === tool);
        const shown = masked(value ?? null);
        const match = near.filter(({ payload }) => !isExact || isSame(payload.value, shown)).find(isDue);
        if (match !== undefined) {
          this.unused = this.unused.filter((one) => one !== match);
          matches.set(id, match);
        }
      }
    }
    const replies = new Map<string, Reply>();
    for (const [id, match] of matches) {
      for (const { payload } of repliesTo(this.log, match)) {
        replies.set(id, structuredClone({ id, value: payload.value, native: payload.native }));
      }
    }
    if (replies.size > 0) {
      // The continuation asks the unanswered ones again.
      this.unused.unshift(...[...matches].flatMap(([id, match]) => (replies.has(id) ? [] : match)));
    }
    return replies;
  }
}

/**
 * Takes the input of a run from a question that preceded its first request. That request may never have been made, or may
 * have the reply as another user message.
 */
export function withEarlyInput(log: Log, users: readonly RunEvent[]): RunEvent[] {
  const chosen = new Set(users);
  let early: Message[] = [];
  return [...log.events.values()].flatMap((event) => {
    const { type, payload } = event;
    if (type === RAISED) {
      const messages: Message[] = Object(payload).input ?? [];
      early.push(...messages);
      return messages.map((message) => ({ ...event, payload: { ...payload, message } }));
    }
    if (!chosen.has(event)) {
      early = type === "llm_request" && !payload.parent ? [] : early;
      return [];
    }
    const at = early.findIndex((one) => isSame(one, payload.message));
    early = early.filter((_, index) => index !== at);
    return at < 0 ? event : [];
  });
}
