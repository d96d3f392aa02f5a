/** The events and the reservation of a model call, in the main loop or outside it. */

import { NotFound, QuotaExceeded, Refused } from "../../errors.js";
import type { Json } from "../../json.js";
import { digest } from "../common/digest.js";
import { nodeFields } from "../common/graph-node.js";
import { isAltered, maskMessage, maskMessages } from "../common/masker.js";
import { type Bill, errorText, type Message, type ModelReply, type ModelRequest, textPart } from "../common/messages.js";
import { hasPlaceholder, orPlaceholder } from "../common/placeholders.js";
import { activeTraceId } from "../common/trace.js";
import { type Charge, chargeOf, settlement } from "../costs/charges.js";
import { mayBeBilled } from "../costs/failures.js";
import { type Fields, type Lane, newEvent, type RunEvent } from "../events/events.js";
import type { Journal } from "../events/journal.js";
import type { ContractCall, Write } from "../events/write.js";
import { currentRerun, type LiveCall } from "./active-rerun.js";
import { enclosingTools } from "./frames.js";
import { ModelAbort } from "./model-abort.js";
import { requestEvents } from "./request-events.js";
import type { Run } from "./run.js";
import type { Asked } from "./run-path.js";
import type { Settings } from "./settings.js";
import { type MaskedSetup, maskedSetup } from "./setups.js";

/** One model call. Use `run`; a streaming binding calls `begin` and then `finish` or `fail`. */
export abstract class ModelStep {
  /** Ends the call if its run is stopped. `run` applies it, except for the provider's signal. */
  readonly abort: ModelAbort;
  protected readonly journal: Journal;
  protected readonly rerun = currentRerun.getStore();
  protected readonly enclosing = enclosingTools();
  protected readonly asked: Asked;
  protected readonly traceId = activeTraceId();
  protected readonly attribution: Fields = { trace_id: this.traceId, ...nodeFields() };
  protected readonly live: LiveCall | undefined;
  protected key = "";
  protected began = 0;
  private readonly setup: MaskedSetup;
  /** The model of the current provider call. */
  private model: string;
  private reservation: string | undefined;
  private isSettled = false;

  constructor(
    protected readonly settings: Settings,
    protected readonly owner: Run,
    protected readonly lane: Lane,
    protected readonly request: ModelRequest,
  ) {
    this.journal = settings.journals.get(owner.sessionId);
    this.abort = new ModelAbort(owner.halt, this.enclosing, request.isOwn);
    this.model = request.model;
    owner.members.add(settings);
    this.rerun?.join(settings);
    if (lane.parent === undefined) {
      this.rerun?.stops.note(request, owner.ownership.dialog);
    }
    this.live = this.rerun?.liveCall?.(settings, request, lane.parent === undefined ? owner.ownership.dialog : undefined);
    this.setup = maskedSetup(request, settings.masked);
    const messages = maskMessages(settings.masked, request.messages);
    const names = messages.map(digest);
    this.asked = { lane, messages, names, digest: digest([lane.agent, lane.parent, this.setup.digest, names]) };
  }

  /**
   * Returns the response of `invoke`, or `restore` of a recorded one. Throws `QuotaExceeded` before the call. `billOf`
   * returns what is known about the cost if `invoke` throws.
   */
  async run<T>(
    invoke: () => PromiseLike<T> | T,
    describe: (response: T) => ModelReply,
    restore: (native: Json) => T,
    billOf?: (error: unknown) => Bill | undefined,
  ): Promise<T> {
    const recorded = await this.begin();
    if (recorded !== undefined) {
      return restore(recorded);
    }
    let response: T;
    try {
      response = await this.abort.race(invoke);
    } catch (error) {
      await this.fail(error, billOf?.(error));
      return this.abort.raise(error);
    }
    const other = await this.finish(replyOrPlaceholder(() => describe(response)));
    return other === undefined ? response : restore(other);
  }

  /** Records the request. Returns the native form of a recorded response, or undefined if the model must be called. */
  abstract begin(): Promise<Json | undefined>;

  /** Records the response. Returns undefined, or the native form of another worker's response to use instead. */
  abstract finish(reply: ModelReply): Promise<Json | undefined>;

  /** Records that the call failed. Without a bill, it is charged as reserved unless the error shows that it was free. */
  async fail(error: unknown, bill?: Bill): Promise<void> {
    this.abort.close();
    if (this.live !== undefined) {
      await this.live.fail(error, bill);
    } else if (this.settle()) {
      await this.recordFailure(error, bill).finally(() => this.close({ error }));
    }
  }

  /** Charges a provider call like `fail`, and reserves for the retry or fallback that follows it. Throws `QuotaExceeded`. */
  async retry(error: unknown, bill?: Bill, model = this.model): Promise<void> {
    if (this.live !== undefined) {
      await this.live.retry(error, bill, model);
    } else if (!this.isSettled && this.rerun === undefined) {
      await this.recordFailure(error, bill);
      this.model = model;
      this.abort.isSent = false;
      const { ownership, state } = this.owner;
      await this.journal
        .locked(async () => this.isSettled || this.submit({ events: [], run: state.isOwned ? ownership.fence : undefined }))
        .catch((refusal: unknown) => Promise.reject(state.isOwned ? ownership.failed(refusal) : refusal));
      this.abort.isSent = true;
    }
  }

  /** The fields that all of the call's events have. */
  protected abstract get common(): Fields;

  /** Ends the step. `ending` is given if the step may be the last of its run. */
  protected abstract close(ending: { readonly error?: unknown } | undefined): Promise<void>;

  /** The request as a rerun compares it. */
  protected get whole(): { readonly messages: readonly Message[] } {
    return { ...this.setup.masked, messages: this.asked.messages };
  }

  /** Returns whether the call's end is yet to be recorded, and notes that it now is. */
  protected settle(): boolean {
    const isOpen = !this.isSettled && this.rerun === undefined;
    this.isSettled = true;
    this.abort.close();
    return isOpen;
  }

  protected takeReservation(): string | undefined {
    const { reservation } = this;
    this.reservation = undefined;
    return reservation;
  }

  /** Assigns the request's key, and returns those of its events that are not recorded yet. */
  protected requestEvents(): RunEvent[] {
    this.key = this.nextKey();
    const request = { ...this.asked, setup: this.setup, real: this.request };
    return requestEvents(this.journal.log, this.key, request, this.common);
  }

  /** Records a request, with a reservation if it needs one. Call it inside the journal's lock. */
  protected async submit(given: Write): Promise<void> {
    const { ownership, halt } = this.owner;
    const place = { agent: this.lane.agent, is_in_guarded_call: halt.isInGuardedCall(this.enclosing) || undefined };
    // A request without a fence records a provider call that has already been made.
    const follows = given.run && !place.is_in_guarded_call ? ownership.outbox : undefined;
    const write = { ...given, run: given.run && { ...given.run, ...place }, labels: ownership.info.labels, follows };
    try {
      if (this.settings.reserve !== undefined && this.reservation === undefined) {
        await this.reserve(write);
      } else if (write.events.length > 0 || write.run !== undefined) {
        await this.journal.submit(write);
      }
    } catch (error) {
      const scope = error instanceof Refused && error.details.reason === "held" ? error.details.scope : undefined;
      if (scope === undefined || write.run === undefined) {
        throw error;
      }
      await this.journal.commit({ ...write, run: { ...write.run, held_by: scope } });
      if (write.run.start !== undefined) {
        ownership.own();
      }
      throw halt.set(ownership.held(scope));
    }
  }

  /** Returns the write that records a response and settles its reservation. */
  protected async response(reply: ModelReply, more: Fields): Promise<Write & { events: [RunEvent] }> {
    const { masked } = this.settings;
    const duration = Math.ceil(performance.now() - this.began);
    const charge = await chargeOf(this.settings, this.model, reply);
    const content = { message: maskMessage(masked, reply.message), native: masked(reply.native) };
    const fields: Fields = {
      ...this.common,
      request: this.asked.digest,
      ...content,
      // Different requests may have the same placeholder, and so the same digest.
      masked: isAltered(content, { message: reply.message, native: reply.native ?? null }) || hasPlaceholder(this.whole),
      usage: charge.usage ?? {},
      ...more,
    };
    const metadata = { ...charge.metadata, duration_ms: duration, ...(reply.isTruncated && { finish_reason: "length" }) };
    return {
      events: [newEvent("llm_response", `${this.key}/response`, this.lane, fields, metadata, [this.key])],
      call: settlement(this.takeReservation(), charge),
      labels: this.owner.ownership.info.labels,
    };
  }

  /** Returns the request's key, which counts the run's answered and in-flight requests with the same digest. */
  private nextKey(): string {
    const { owner, journal } = this;
    const taken = new Set(owner.inFlight.values());
    // Only in the main loop does a later attempt share a request, and its response, with an overtaken worker.
    const suffix = this.common.aside && owner.ownership.info.attempt > 1 ? "" : "/response";
    for (let number = 0; ; number++) {
      const key = `llm/${this.asked.digest}/${digest(owner.id).slice(0, 8)}-${number}`;
      if (!taken.has(key) && !journal.log.events.has(key + suffix)) {
        return key;
      }
    }
  }

  private async reserve(write: Write): Promise<void> {
    const { journal } = this;
    const { reserve, journals } = this.settings;
    const all = { ...journals.labels, ...write.labels, agent: journals.agent };
    const labels = Object.entries(all).map(([name, value]) => `${name}=${value}`);
    const spender = { agent: journals.agent, session: journal.id, model: this.model || undefined, labels };
    try {
      const call: ContractCall = {
        method: "budget.reserve",
        params: { ...spender, ...reserve, calls: 1, on_expiry: "charge" },
      };
      this.reservation = (await journal.commit<{ id: string }>({ ...write, call })).id;
    } catch (error) {
      if (error instanceof QuotaExceeded) {
        const request = this.key === "" ? this.requestEvents() : write.events;
        await journal.submit({ ...write, events: [...request, this.errorEvent(error, { metadata: { model: this.model } })] });
        if (write.run?.start !== undefined) {
          this.owner.ownership.own();
        }
      }
      if (error instanceof NotFound) {
        const remedy = `set one, such as db.budgets.set("agent:${journals.agent}", { period: "day", money: "10" }), or omit reserve`;
        throw new NotFound(`reserve is set, but no budget applies; ${remedy}`, error.code, error.details);
      }
      throw error;
    }
  }

  private async recordFailure(
    error: unknown,
    bill: Bill = { state: (this.abort.error ? this.abort.isSent : mayBeBilled(error)) ? "partial" : "unsent" },
  ): Promise<void> {
    const { journal } = this;
    const charge = await chargeOf(this.settings, this.model, bill);
    await journal.locked(() =>
      journal.append({ events: [this.errorEvent(error, charge)], call: settlement(this.takeReservation(), charge) }),
    );
  }

  private errorEvent(error: unknown, { usage, metadata }: Charge): RunEvent {
    const key = `${this.key}/error/${this.journal.log.errors(this.key)}`;
    const stop = this.abort.error;
    const fields = {
      ...this.common,
      error: this.settings.masked<string>(errorText(stop ?? error)),
      usage,
      stopped: stop && true,
    };
    return newEvent("error", key, this.lane, fields, metadata, [this.key]);
  }
}

/** For bindings: returns the description of a response, or a placeholder if that throws. */
export function replyOrPlaceholder(describe: () => ModelReply): ModelReply {
  return orPlaceholder(describe, (text) => {
    return { message: { role: "assistant", parts: [textPart(text)] }, native: text, usage: { input: 0, output: 0 } };
  });
}
