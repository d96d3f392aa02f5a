/** The events of the application's own interrupts: its questions, and the replies to them. */

import { digest, isSame } from "../common/digest.js";
import { isAltered, type Masker, maskMessages } from "../common/masker.js";
import type { Message } from "../common/messages.js";
import type { RunInfo } from "../common/run-info.js";
import { newEvent, type RunEvent } from "./events.js";
import type { Log } from "./log.js";

export const RAISED = "interrupt_raised";

/** For bindings: an interrupt of the application. `id` is the framework's, and may recur once it has been answered. */
export interface Question {
  readonly id: string;
  readonly value: unknown;
  readonly node?: string | undefined;
  readonly tool?: string | undefined;
}

/** For bindings: the answer to a question, or without an id to all open ones. `native` has the rest of the framework's form. */
export interface Reply {
  readonly id: string | undefined;
  readonly value: unknown;
  readonly native?: unknown;
}

/** For bindings: returns the question for a tool call that waits for the application's approval. */
export function callQuestion(id: string, tool: string, args: unknown): Question {
  return { id, tool, value: { tool, arguments: args } };
}

/** Returns the recorded replies to a question. The run continued with the last. */
export function repliesTo(log: Log, question: RunEvent, from = 0): RunEvent[] {
  const reply = log.events.get(`${question.payload.key}/answer/${from}`);
  return reply ? [reply, ...repliesTo(log, question, from + 1)] : [];
}

/** Builds the events that a run's log lacks, so that a repeated delivery records nothing. */
export class InterruptEvents {
  private readonly earlier: RunEvent[];
  private readonly latest: Map<string, RunEvent>;
  private hasInput: boolean;

  constructor(
    private readonly log: Log,
    private readonly run: RunInfo,
    private readonly masked: Masker,
  ) {
    const own = [...log.events.values()].filter(({ payload }) => payload.run === run.id);
    this.earlier = own.filter(({ type }) => type === RAISED);
    this.latest = new Map(this.earlier.map((one) => [String(one.payload.id), one]));
    this.hasInput = own.some(({ type, payload }) => [RAISED, "user_message"].includes(type) && !payload.parent);
  }

  /** `answered` has the ids of the questions that this attempt has answered. */
  raised(questions: readonly Question[], messages: readonly Message[], answered: ReadonlySet<unknown>): RunEvent[] {
    return [...new Map(questions.map((one) => [one.id, one])).values()].flatMap(({ id, node, tool, value: real }) => {
      const [last, value] = [this.latest.get(id), this.masked(real ?? null)];
      if (last !== undefined && repliesTo(this.log, last).length === 0) {
        return [];
      }
      const isRepeated = last && !answered.has(id) && last.payload.node === node && isSame(last.payload.value, value);
      const input = this.hasInput || messages.length === 0 ? undefined : maskMessages(this.masked, messages);
      this.hasInput = true;
      const key = `interrupt/${digest([this.run.id, id])}/${this.earlier.filter(({ payload }) => payload.id === id).length}`;
      return this.event(RAISED, key, { id, value, node, tool, input, replaces: isRepeated ? last.payload.key : undefined });
    });
  }

  /** If the previous attempt broke off, the framework may have lost or refused a reply, which can then be replaced. */
  answered(replies: readonly Reply[], isRetry: boolean): RunEvent[] {
    const byId = new Map(replies.map((one) => [one.id, one]));
    return [...this.latest].flatMap(([id, question]) => {
      const [{ length }, { key }] = [repliesTo(this.log, question), question.payload];
      const reply = byId.get(id) ?? (length === 0 ? byId.get(undefined) : undefined);
      if (reply === undefined || (length > 0 && !isRetry)) {
        return [];
      }
      const [value, native] = [this.masked(reply.value ?? null), reply.native && this.masked(reply.native)];
      const masked = isAltered([value, native ?? null], [reply.value ?? null, reply.native ?? null]) || undefined;
      return this.event("interrupt_answered", `${key}/answer/${length}`, { id, value, native, masked }, key);
    });
  }

  private event(type: string, key: string, fields: object, ...after: string[]): RunEvent {
    return newEvent(type, key, { agent: this.run.agent }, { run: this.run.id, ...fields }, {}, after);
  }
}
