/** Records one model call, charges it to the budgets, and reuses a recorded response in a resumed run. */

import { Refused } from "../../errors.js";
import { newId } from "../../ids.js";
import type { Json } from "../../json.js";
import { isSame } from "../common/digest.js";
import { isAltered } from "../common/masker.js";
import type { ModelReply, ModelRequest } from "../common/messages.js";
import { callDigests, type Fields, type Reads, type RunEvent } from "../events/events.js";
import type { OriginNote } from "../events/origin.js";
import { takeWaiting } from "./context.js";
import { currentLane } from "./frames.js";
import { ModelStep } from "./model-step.js";
import { runOfStep } from "./scope.js";
import type { Settings } from "./settings.js";

/** A request can be refused once each for an existing run, a missing run and a restarted session. */
const REFUSALS_MAX = 3;

/** A model call of an agent's main loop. */
export class ModelCall extends ModelStep {
  /** Whether the response to the same messages under another setup, or that of an overtaken worker, may be returned. */
  protected readonly takesSubstitutes: boolean = true;
  private replaces: string[] = [];
  private leave: (() => void) | undefined;

  constructor(settings: Settings, sessionId: string, request: ModelRequest, run = runOfStep(settings, sessionId)) {
    super(settings, run, currentLane(settings, request.branch), request);
  }

  /** Records the request. Returns the native form of a recorded response, or undefined if the model must be called. */
  async begin(): Promise<Json | undefined> {
    if (this.rerun !== undefined) {
      try {
        return this.live ? this.live.begin() : this.rerun.model(this.lane, this.whole);
      } catch (error) {
        return this.owner.halt.raiseRecorded(error, this.enclosing);
      }
    }
    this.leave = this.owner.hold();
    this.owner.hasAnswered = false;
    let recorded: RunEvent | undefined;
    try {
      this.owner.checkBoundary(this.enclosing);
      recorded = await this.owner.exclusively(() => this.open());
    } catch (error) {
      await this.close({ error });
      return this.owner.halt.raise(error, this.enclosing);
    }
    this.began = performance.now();
    return recorded && this.give(recorded, true);
  }

  /** Tells whether a streamed response is waiting for its consumer. The run counts as idle meanwhile. */
  setStalled(isStalled: boolean): void {
    if (this.leave !== undefined) {
      this.leave();
      this.leave = isStalled ? this.leave : this.owner.hold();
    }
  }

  /** Records the response. Returns undefined, or the native form of another worker's response to use instead. */
  async finish(reply: ModelReply): Promise<Json | undefined> {
    if (!this.settle()) {
      await this.live?.finish(reply);
      return undefined;
    }
    try {
      const { response, isOwn } = await this.recordResponse(reply);
      const native = await this.give(response, !isOwn);
      return isOwn ? undefined : native;
    } catch (error) {
      await this.close({ error });
      throw error;
    }
  }

  protected get common(): Fields {
    return { run: this.owner.id, ...this.attribution };
  }

  /** Opens the run. Returns a response of an earlier attempt, or records the request. */
  private async open(): Promise<RunEvent | undefined> {
    const { journal, owner, asked } = this;
    const { ownership } = owner;
    const reads: Reads = this.lane.parent === undefined ? takeWaiting(journal.id) : new Map();
    const isRequired = this.settings.reserve !== undefined;
    const isByPosition = this.request.isSequential && !(this.lane.parent || owner.isFunction || this.settings.isLenient);
    for (let refusals = 0; ; refusals++) {
      // Another worker may have recorded the user's message.
      await journal.locked(async () => (!journal.isLoaded || this.requestEvents().length > 1) && journal.catchUp());
      await owner.open(journal, { input: this.request, asked, isRequired });
      owner.pauses.onRequest(this.lane);
      try {
        return await journal.locked(
          async () =>
            owner.path.match(journal.log, asked, this.takesSubstitutes) ??
            (isByPosition ? owner.path.next(journal.log, asked) : undefined) ??
            this.recordRequest(reads),
        );
      } catch (error) {
        const reason = error instanceof Refused && refusals < REFUSALS_MAX ? error.details.reason : undefined;
        if (reason === "run_exists") {
          await owner.acquire("new", isRequired);
        } else if (reason === "run_missing") {
          await ownership.acquire("continue");
        } else if (reason === "session_restarted") {
          await journal.locked(async () => journal.reset());
        } else {
          throw ownership.failed(error);
        }
      }
    }
  }

  /** Hands a response to the agent, and returns its native form. */
  private async give(response: RunEvent, isRecorded: boolean): Promise<Json> {
    this.owner.path.give(this.lane, response, isRecorded);
    this.owner.hasAnswered = this.lane.parent === undefined && callDigests(response).length === 0;
    await this.close(callDigests(response).length === 0 ? {} : undefined);
    return isRecorded ? structuredClone(response.payload.native ?? null) : null;
  }

  /** Ends the step. `ending` is given if the step may be the last of its run. */
  protected async close(ending: { readonly error?: unknown } | undefined): Promise<void> {
    this.owner.inFlight.delete(this);
    if (ending !== undefined && "error" in ending) {
      this.owner.path.breakOff(this.lane);
    }
    this.leave?.();
    this.leave = undefined;
    await this.owner.afterStep(ending);
  }

  private async recordResponse(reply: ModelReply): Promise<{ response: RunEvent; isOwn: boolean }> {
    const { journal } = this;
    const { attempt } = this.owner.ownership.info;
    // A plain program's parallel calls share a track, and one of them may have reused its response since this request.
    this.replaces = this.replaces.filter((key) => this.takesSubstitutes || !this.owner.path.isReplayed(key));
    const write = await this.response(reply, {
      replaces: this.replaces.length > 0 ? this.replaces : undefined,
      ...(attempt > 1 && { attempt, horizon: this.owner.path.horizon }),
    });
    const [event] = write.events;
    const { key } = event.payload;
    return journal.locked(async () => {
      const mayPost = this.enclosing.length === 0 && !journal.log.events.has(key) && this.owner.ownership.mayPost(journal);
      await ((mayPost && journal.post(write)) || journal.append(write));
      const stored = journal.log.events.get(key);
      if (stored === undefined || stored === event || isSame(stored.payload, event.payload)) {
        return { response: event, isOwn: true };
      }
      // A worker that has lost the run answered first. Both count toward the cost, but only one plan may be carried out.
      const isOwn =
        !this.takesSubstitutes || stored.payload.masked || callDigests(stored).length === 0 || journal.log.late.has(key);
      const relation = isOwn ? { replaces: [...this.replaces, key] } : { duplicate: true };
      const second = { ...event, sequence: undefined, payload: { ...event.payload, ...relation, key: `${key}/${newId()}` } };
      await journal.append({ events: [second] });
      return { response: isOwn ? second : stored, isOwn };
    });
  }

  private async recordRequest(reads: Reads): Promise<undefined> {
    const { journal, owner } = this;
    const { ownership } = owner;
    const { labels } = ownership.info;
    const events = this.requestEvents();
    const request = events.at(-1);
    if (request !== undefined && this.lane.parent === undefined && !owner.hasAsked) {
      request.payload.origin = this.origin();
    }
    this.replaces = owner.path.replacedBy(journal.log, owner.id, this.asked);
    const write = {
      events,
      ...ownership.record,
      reads: request && (await journal.attachReads(request, reads, labels)),
    };
    await this.submit(write);
    ownership.own();
    owner.hasAsked = true;
    owner.inFlight.set(this, this.key);
    return undefined;
  }

  private origin(): OriginNote | undefined {
    const { request, owner, asked, settings } = this;
    const { instructions = "" } = request;
    const masked = [
      ...(isAltered(asked.messages, request.messages) ? ["messages"] : []),
      ...(isAltered(settings.masked(instructions), instructions) ? ["instructions"] : []),
    ];
    const note: OriginNote = { ...owner.ownership.originNote, ...(masked.length > 0 && { masked }) };
    return Object.keys(note).length > 0 ? note : undefined;
  }
}
