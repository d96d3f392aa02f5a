/** The events of one session, indexed for recording, resuming and rerunning. */

import { digest } from "../common/digest.js";
import type { Message } from "../common/messages.js";
import { dropOldest } from "../common/values.js";
import { expand } from "./delta.js";
import { callDigests, callIds, laneName, type RunEvent, type Setup, stepOf, trackName } from "./events.js";

const EXPANDED_MAX = 16;
const BYTES_PER_VALUE = 64;

function sizeOf(value: unknown): number {
  if (typeof value === "object" && value !== null) {
    return Object.entries(value).reduce((sum, [name, member]) => sum + name.length + sizeOf(member), BYTES_PER_VALUE);
  }
  return BYTES_PER_VALUE + (typeof value === "string" ? value.length : 0);
}

function push<T>(lists: Map<string, T[]>, name: string, item: T): void {
  const list = lists.get(name) ?? [];
  list.push(item);
  lists.set(name, list);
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
  /** The key of the last response inside each tool call. */
  readonly lastNested = new Map<string, string>();
  /** The responses that an overtaken worker recorded after its successor had read the log. They count as replaced. */
  readonly late = new Set<string>();
  /** The latest attempt of each run that has recorded a response. */
  private readonly attempts = new Map<string, number>();
  private readonly positions = new Map<string, number>();
  private readonly responsesByRun = new Map<string, string[]>();
  private readonly replaced = new Set<string>();
  /** The key of the latest tool call with each id. */
  private readonly lastSteps = new Map<string | undefined, string>();
  private readonly plans = new Map<string, string[]>();
  /** The responses that have used each call id. */
  private readonly planners = new Map<string, RunEvent[]>();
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
    this.positions.set(key, this.events.size);
    this.events.set(key, event);
    this.size += sizeOf(payload);
    for (const message of payload.message ? [payload.message] : (payload.new ?? [])) {
      const name = digest(message);
      this.messages.set(name, message);
      this.carriers.set(name, key);
    }
    if (type === "llm_response" && this.events.get(stepOf(key))?.payload.aside) {
      this.lastNested.set(payload.parent ?? "", key);
      return;
    }
    if (type === "llm_response") {
      this.markLate(event);
    }
    if (type === "llm_request") {
      this.addRequest(event);
    } else if (type === "llm_response" && !payload.duplicate) {
      this.addResponse(event);
    } else if (type === "tool_called") {
      this.lastSteps.set(payload.call_id, stepOf(key));
    }
  }

  private addRequest({ payload }: RunEvent): void {
    for (const [name, setup] of Object.entries(payload.setups ?? {})) {
      this.setups.set(name, setup);
    }
    this.lastRequest.set(laneName(payload), payload.key);
  }

  /** Responses are not fenced, and a successor cannot list in `replaces` one that it has not seen. */
  private markLate({ payload: { key, run = "", attempt = 1, horizon = 0, duplicate } }: RunEvent): void {
    const latest = this.attempts.get(run) ?? 1;
    let late = attempt < latest ? [key] : [];
    if (attempt > latest) {
      this.attempts.set(run, attempt);
      const taken = duplicate && `${stepOf(key)}/response`;
      late = this.responsesOf(run).filter((one) => one !== taken && (this.events.get(one)?.sequence ?? 0) > horizon);
    }
    for (const one of late) {
      this.late.add(one);
      this.replaced.add(one);
    }
  }

  private addResponse(event: RunEvent): void {
    const { key, run, replaces = [], parent } = event.payload;
    if (run !== undefined) {
      push(this.responsesByRun, run, key);
    }
    for (const earlier of this.late.has(key) ? [] : replaces) {
      this.replaced.add(earlier);
    }
    for (const call of new Set(callDigests(event))) {
      push(this.plans, call, key);
    }
    for (const id of new Set(callIds(event.payload.message))) {
      push(this.planners, id, event);
    }
    if (parent !== undefined) {
      this.lastNested.set(parent, key);
    }
  }

  /** Returns the keys of a run's responses, in order. */
  responsesOf(run: string): readonly string[] {
    return this.responsesByRun.get(run) ?? [];
  }

  isReplaced(response: string): boolean {
    return this.replaced.has(response);
  }

  /** Returns the key of a tool call. Some providers reuse call ids, so it has the number of its plan, by default the latest. */
  callKey(call: string, plan?: string): string {
    const plans = this.plans.get(call) ?? [];
    const number = plans.indexOf(plan ?? "");
    return `tool/${call}/${number < 0 ? Math.max(plans.length - 1, 0) : number}`;
  }

  /** Returns the responses that planned a tool call, in order. */
  plansOf(call: string): RunEvent[] {
    return (this.plans.get(call) ?? []).flatMap((key) => this.events.get(key) ?? []);
  }

  plannersOf(callId: string): readonly RunEvent[] {
    return this.planners.get(callId) ?? [];
  }

  /** Returns the key of a planned call. One that has continued under a new mask has two, of which the later counts. */
  stepOfCall(plan: RunEvent, id: string): string {
    const call = callDigests(plan)[callIds(plan.payload.message).indexOf(id)] ?? "";
    return (this.plannersOf(id).length === 1 && this.lastSteps.get(id)) || this.callKey(call, plan.payload.key);
  }

  /** Returns whether the event's lane has made a model request since. */
  isFollowedByRequest({ payload }: RunEvent): boolean {
    return this.position(this.lastRequest.get(laneName(payload))) > this.position(payload.key);
  }

  /** Returns the text with which the lane's next request answers the tool call of an event. */
  resultAfter({ payload }: RunEvent): string | undefined {
    const later = [...this.events.values()].slice(this.position(payload.key));
    const next = later.find(
      (one) => one.type === "llm_request" && !one.payload.aside && trackName(one.payload) === trackName(payload),
    );
    const text = this.resultsIn(next, payload.call_id).at(-1);
    return typeof text === "string" ? text : undefined;
  }

  /** Returns the results that a request has for the calls with an id. */
  resultsIn(request: RunEvent | undefined, callId: string | undefined): unknown[] {
    const parts = this.digests(request?.payload.key ?? "").flatMap((name) => this.messages.get(name)?.parts ?? []);
    return parts.filter(({ type, id }) => type === "tool_call_response" && id === callId).map((part) => part.response);
  }

  private position(key: string | undefined): number {
    return this.positions.get(key ?? "") ?? -1;
  }

  /** Returns whether one of a response's tool calls has been recorded. */
  isStarted(response: RunEvent): boolean {
    return callDigests(response).some((call) => this.events.has(`${this.callKey(call, response.payload.key)}/called`));
  }

  /** Returns whether a response answers these messages, under any setup. */
  answers(response: RunEvent, names: readonly string[]): boolean {
    const request = stepOf(response.payload.key);
    return this.length(request) === names.length && this.digests(request).every((one, at) => one === names[at]);
  }

  /** Returns the number of a request's messages. */
  length(request: string): number {
    const pieces = this.events.get(request)?.payload.input ?? [];
    return pieces.reduce((sum, piece) => sum + (typeof piece === "string" ? 1 : piece[1] - piece[0]), 0);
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
