/** The events of one session, indexed for recording, resuming and rerunning. */

import { dropOldest } from "./context.js";
import { expand } from "./delta.js";
import { digest } from "./digest.js";
import { callDigests, laneName, type RunEvent, type Setup, stepOf } from "./events.js";
import type { Message } from "./messages.js";

const EXPANDED_MAX = 16;
const BYTES_PER_VALUE = 64;

function sizeOf(value: unknown): number {
  if (typeof value === "object" && value !== null) {
    return Object.entries(value).reduce((sum, [name, member]) => sum + name.length + sizeOf(member), BYTES_PER_VALUE);
  }
  return BYTES_PER_VALUE + (typeof value === "string" ? value.length : 0);
}

/** Folds events in order. Lanes are named by `laneName`. */
export class Log {
  /** The approximate bytes that the events take in memory. */
  size = 0;
  readonly events = new Map<string, RunEvent>();
  /** The key of the latest event that holds each message, by the message's digest. */
  readonly carriers = new Map<string, string>();
  readonly setups = new Map<string, Setup>();
  readonly lastRequest = new Map<string, string>();
  /** By lane, the keys of the responses since the last one without tool calls. */
  readonly openTurns = new Map<string, Set<string>>();
  /** By lane, the keys of the responses of the last turn, if no request has followed its final response. */
  readonly finishedTurns = new Map<string, Set<string>>();
  /** The key of the last response inside each tool call. */
  readonly lastNested = new Map<string, string>();
  /** The lane of each tool call that has paused and has no result. */
  private readonly pauses = new Map<string, string>();
  private readonly responseCounts = new Map<string, number>();
  private readonly plans = new Map<string, string[]>();
  private readonly messages = new Map<string, Message>();
  private readonly expanded = new Map<string, string[]>();

  /** Adds an event. If its key is known, only notes its sequence number. */
  add(event: RunEvent): void {
    const { type, payload } = event;
    const { key } = payload;
    const known = this.events.get(key);
    if (known !== undefined) {
      known.sequence = event.sequence ?? known.sequence;
      return;
    }
    this.events.set(key, event);
    this.size += sizeOf(payload);
    for (const message of payload.message ? [payload.message] : (payload.new ?? [])) {
      const name = digest(message);
      this.messages.set(name, message);
      this.carriers.set(name, key);
    }
    if (type === "llm_request") {
      this.addRequest(event);
    } else if (type === "llm_response" && !payload.duplicate) {
      this.addResponse(event);
    } else if (type === "approval_requested" || type === "tool_outcome_unknown") {
      this.pauses.set(stepOf(key), laneName(payload));
    } else if (type === "tool_result") {
      this.pauses.delete(stepOf(key));
    }
  }

  private addRequest({ payload }: RunEvent): void {
    for (const [name, setup] of Object.entries(payload.setups ?? {})) {
      this.setups.set(name, setup);
    }
    this.lastRequest.set(laneName(payload), payload.key);
    this.finishedTurns.delete(laneName(payload));
    for (const call of this.paused(laneName(payload))) {
      this.pauses.delete(call);
    }
  }

  private addResponse(event: RunEvent): void {
    const { key, request = "", parent } = event.payload;
    const [lane, calls] = [laneName(event.payload), callDigests(event)];
    this.responseCounts.set(request, this.responses(request) + 1);
    for (const call of new Set(calls)) {
      this.plans.set(call, [...(this.plans.get(call) ?? []), key]);
    }
    const turn = (this.openTurns.get(lane) ?? new Set<string>()).add(key);
    this.openTurns.delete(lane);
    (calls.length > 0 ? this.openTurns : this.finishedTurns).set(lane, turn);
    if (parent !== undefined) {
      this.lastNested.set(parent, key);
    }
  }

  /** Returns the number of responses to a request digest. */
  responses(request: string): number {
    return this.responseCounts.get(request) ?? 0;
  }

  /** Returns the keys of a lane's paused tool calls. */
  paused(lane: string): string[] {
    return [...this.pauses].filter(([, of]) => of === lane).map(([call]) => call);
  }

  /** Returns the key of a tool call. Some providers reuse call ids, so it counts the responses that planned it. */
  callKey(call: string): string {
    return `tool/${call}/${(this.plans.get(call)?.length ?? 1) - 1}`;
  }

  /** Returns the key of the latest response that planned a tool call. */
  plan(call: string): string | undefined {
    return this.plans.get(call)?.at(-1);
  }

  /** Returns whether one of a response's tool calls has been recorded. */
  isStarted(response: RunEvent): boolean {
    return callDigests(response).some((call) => this.events.has(`${this.callKey(call)}/called`));
  }

  /** Returns a started response of the open turn to these messages, under any setup: a prompt may include the time. */
  startedPlan(lane: string, names: readonly string[]): RunEvent | undefined {
    const responses = [...(this.openTurns.get(lane) ?? [])].flatMap((key) => this.events.get(key) ?? []);
    return responses.findLast((response) => {
      const request = stepOf(response.payload.key);
      const pieces = this.events.get(request)?.payload.input ?? [];
      const length = pieces.reduce((sum, piece) => sum + (typeof piece === "string" ? 1 : piece[1] - piece[0]), 0);
      return length === names.length && this.isStarted(response) && this.digests(request).every((one, at) => one === names[at]);
    });
  }

  /** Returns the number of errors of a model call or a tool call. */
  errors(step: string): number {
    let count = 0;
    while (this.events.has(`${step}/error/${count}`)) {
      count++;
    }
    return count;
  }

  /** Returns the digests of a request's messages. */
  digests(request: string): string[] {
    const chain: RunEvent[] = [];
    let key = request;
    for (let event = this.events.get(key); event && !this.expanded.has(key); event = this.events.get(key)) {
      chain.push(event);
      key = event.payload.base ?? "";
    }
    const names = chain.reduceRight((base, { payload }) => expand(base, payload.input ?? []), this.expanded.get(key) ?? []);
    if (chain.length > 0) {
      dropOldest(this.expanded.set(request, names), EXPANDED_MAX);
    }
    return names;
  }

  /** Returns a whole request: its setup and its messages. */
  request({ payload }: RunEvent): { readonly messages: readonly unknown[] } {
    return {
      ...this.setups.get(payload.setup ?? ""),
      messages: this.digests(payload.key).map((one) => this.messages.get(one)),
    };
  }
}
