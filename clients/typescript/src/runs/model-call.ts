/** Records one model call, charges it to the budgets, and reuses a recorded response after a crash. */

import { NotFound, QuotaExceeded } from "../errors.js";
import { newId } from "../ids.js";
import type { Json, JsonText } from "../json.js";
import { exact } from "../sessions.js";
import { type Reads, resumed, takeWaiting } from "./context.js";
import { delta, userInput } from "./delta.js";
import { digest, isSame, toJson } from "./digest.js";
import { callDigests, type Fields, type Lane, laneName, newEvent, type RunEvent, type Setup } from "./events.js";
import type { Journal, Write } from "./journal.js";
import { errorText, type Message, type ModelReply, type ModelRequest } from "./messages.js";
import type { Usage } from "./prices.js";
import { currentRerun } from "./rerun.js";
import { currentLane, type Settings } from "./settings.js";
import { warn } from "./warn.js";

const USER_EVENTS_MAX = 50;

/** One model call. Use `run`; a streaming binding calls `begin` and then `finish` or `fail`. */
export class ModelCall {
  private readonly journal: Journal;
  private readonly lane: Lane;
  private readonly rerun = currentRerun.getStore();
  private readonly resumed = resumed.getStore();
  private readonly setup: Setup;
  private readonly messages: readonly Message[];
  private readonly names: readonly string[];
  private readonly digest: string;
  private key = "";
  private reservation: string | undefined;
  private began = 0;

  constructor(
    private readonly settings: Settings,
    sessionId: string,
    private readonly request: ModelRequest,
  ) {
    this.journal = settings.journals.get(sessionId);
    this.lane = currentLane(settings);
    this.setup = settings.masked<Setup>({
      model: request.model,
      system_instructions: request.instructions ?? null,
      tool_definitions: request.tools ?? [],
      settings: request.settings ?? {},
    });
    this.messages = settings.masked<Message[]>(request.messages);
    this.names = this.messages.map(digest);
    this.digest = digest([this.lane.agent, this.lane.parent, digest(this.setup), this.names]);
  }

  /** Returns the response of `invoke`, or `restore` of a recorded one. Throws `QuotaExceeded` before the call. */
  async run<T>(
    invoke: () => PromiseLike<T> | T,
    describe: (response: T) => ModelReply,
    restore: (native: Json) => T,
  ): Promise<T> {
    const recorded = await this.begin();
    if (recorded !== undefined) {
      return restore(recorded);
    }
    let response: T;
    let reply: ModelReply;
    try {
      response = await invoke();
      reply = describe(response);
    } catch (error) {
      await this.fail(error);
      throw error;
    }
    const other = await this.finish(reply);
    return other === undefined ? response : restore(other);
  }

  /** Records the request. Returns the native form of a recorded response, or undefined if the model must be called. */
  async begin(): Promise<Json | undefined> {
    if (this.rerun !== undefined) {
      return this.rerun.model(this.lane, { ...this.setup, messages: this.messages });
    }
    const { journal } = this;
    const reads: Reads = this.lane.parent === undefined ? takeWaiting(journal.id) : new Map();
    return journal.locked(async () => {
      // Another worker may have recorded the user's message.
      if (!journal.isLoaded || this.requestEvents().length > 1) {
        await journal.catchUp();
      }
      let native = this.reusable();
      while (native === undefined) {
        const responses = journal.log.responses(this.digest);
        await this.recordRequest(this.requestEvents(), reads);
        if (journal.log.responses(this.digest) <= responses) {
          break;
        }
        // The commit revealed another worker's response to this request.
        await this.release();
        native = this.reusable();
      }
      this.began = performance.now();
      return native;
    });
  }

  /** Records the response. Returns undefined, or the native form of another worker's response to use instead. */
  async finish(reply: ModelReply): Promise<Json | undefined> {
    const { journal, reservation } = this;
    const duration = Math.ceil(performance.now() - this.began);
    const model = reply.model || this.request.model;
    const { input, output, cacheRead, cacheWrite, reasoning } = reply.usage;
    const cost = await this.cost(model, reply.usage);
    const content = { message: this.settings.masked<Message>(reply.message), native: this.settings.masked(reply.native) };
    const counts = Object.entries({ input, output, cache_read: cacheRead, cache_write: cacheWrite, reasoning });
    const fields: Fields = {
      request: this.digest,
      ...content,
      masked: !isSame(content, toJson({ message: reply.message, native: reply.native })),
      usage: Object.fromEntries(counts.filter(([, count]) => count)),
    };
    const metadata = { model, tokens_in: input, tokens_out: output, duration_ms: duration, cost_usd: cost };
    const key = `${this.key}/response`;
    const event = newEvent("llm_response", key, this.lane, fields, metadata, [this.key]);
    // An unknown amount is charged as it was reserved.
    const spent = { id: reservation, money: cost, tokens: input + output || undefined, model: model || undefined };
    return journal.locked(async () => {
      await journal.append({ events: [event], call: reservation ? { method: "budget.settle", params: spent } : undefined });
      const stored = journal.log.events.get(key);
      if (stored === undefined || stored === event || isSame(stored.payload, event.payload)) {
        this.noteReturned(key, false);
        return undefined;
      }
      // A concurrent call was recorded first. Both count toward the cost, but only one plan may be carried out.
      const duplicate = newEvent("llm_response", `${key}/${newId()}`, this.lane, { ...fields, duplicate: true }, metadata);
      await journal.append({ events: [duplicate] });
      return stored.payload.masked || callDigests(stored).length === 0 ? undefined : this.reuse(stored);
    });
  }

  /** Records that the call failed, and releases its reservation. */
  fail(error: unknown): Promise<void> {
    return this.journal.locked(() => this.release(this.errorEvent(error)));
  }

  /** Returns the recorded response if its turn is unfinished: a new plan would have new call ids and evade guards. */
  private reusable(): Json | undefined {
    const { log, returned } = this.journal;
    const request = `llm/${this.digest}/${log.responses(this.digest) - 1}`;
    const lane = laneName(this.lane);
    const response = log.events.get(`${request}/response`) ?? log.startedPlan(lane, this.names);
    if (response === undefined || response.payload.masked) {
      return undefined;
    }
    const { key } = response.payload;
    // A middleware that asks again because it rejects the response must get a new one.
    const isUnfinished = log.openTurns.get(lane)?.has(key) && (!returned.has(key) || log.isStarted(response));
    // Without a checkpoint, a resumed run repeats its whole turn.
    const isResumed =
      this.resumed?.has(key) === false && (log.lastRequest.get(lane) === request || log.finishedTurns.get(lane)?.has(key));
    return isUnfinished || isResumed ? this.reuse(response) : undefined;
  }

  private reuse({ payload }: RunEvent): Json {
    this.noteReturned(payload.key, true);
    return structuredClone(payload.native ?? null);
  }

  private noteReturned(key: string, isRecorded: boolean): void {
    this.journal.returned.set(key, isRecorded);
    this.resumed?.add(key);
  }

  /** Returns the new user messages, and the request as a delta against the lane's previous one. */
  private requestEvents(): RunEvent[] {
    const { log } = this.journal;
    const { lane, messages, names } = this;
    const key = `llm/${this.digest}/${log.responses(this.digest)}`;
    this.key = key;
    if (log.events.has(key)) {
      return [];
    }
    const base = log.lastRequest.get(laneName(lane));
    const roles = messages.map(({ role }) => role);
    const isNewTurn = roles.at(-1) === "user" && log.events.has(`${base}/response`);
    const { pieces, literals } = delta(log.digests(base ?? ""), names, isNewTurn);
    const users = userInput(roles, literals).slice(-USER_EVENTS_MAX);
    const sent = new Set(users.map((at) => names[at]));
    const others = literals.filter((at) => !users.includes(at)).map((at) => [names[at], messages[at]] as [string, Message]);
    const unseen = new Map(others.filter(([name]) => !log.carriers.has(name) && !sent.has(name)));
    const setup = digest(this.setup);
    const setups = log.setups.has(setup) ? undefined : { [setup]: this.setup };
    const fields = { base: base ?? null, input: pieces, new: [...unseen.values()], setup, setups };
    const causes = [`${base}/response`, ...others.map(([name]) => log.carriers.get(name))];
    return [
      ...users.map((at) => newEvent("user_message", `${key}/user/${at}`, lane, { message: messages[at] as Message })),
      newEvent("llm_request", key, lane, fields, { model: this.setup.model }, causes),
    ];
  }

  private async recordRequest(events: RunEvent[], reads: Reads): Promise<void> {
    const { journal } = this;
    const { reserve, journals } = this.settings;
    const request = events.at(-1);
    // The conversation has moved past any call that is still paused.
    const unpause = journal.log.paused(laneName(this.lane));
    const write: Write = { events, unpause, reads: request && (await journal.attachReads(request, reads)) };
    if (reserve === undefined) {
      return request && journal.append(write);
    }
    const labels = Object.entries(journals.labels).map(([name, value]) => `${name}=${value}`);
    const spender = { agent: journals.agent, session: journal.id, model: this.request.model || undefined, labels };
    try {
      const call = { method: "budget.reserve", params: { ...spender, ...reserve, calls: 1 } };
      this.reservation = (await journal.commit<{ id: string }>({ ...write, call })).id;
    } catch (error) {
      if (error instanceof QuotaExceeded) {
        await journal.append({ ...write, events: [...events, this.errorEvent(error)] });
      }
      if (error instanceof NotFound) {
        const remedy = `set one, such as db.budgets.set("agent:${journals.agent}", { period: "day", money: "10" }), or omit reserve`;
        throw new NotFound(`reserve is set, but no budget applies; ${remedy}`, error.code, error.details);
      }
      throw error;
    }
  }

  private async cost(model: string, usage: Usage): Promise<JsonText | undefined> {
    try {
      // A provider that reports no usage has not made the call free.
      return usage.input || usage.output ? exact((await this.settings.price(model, usage)) ?? undefined) : undefined;
    } catch (error) {
      warn(`the price function failed, so the cost of a call to ${model} is not recorded: ${errorText(error)}`);
      return undefined;
    }
  }

  private errorEvent(error: unknown): RunEvent {
    const key = `${this.key}/error/${this.journal.log.errors(this.key)}`;
    const fields = { error: this.settings.masked<string>(errorText(error)) };
    return newEvent("error", key, this.lane, fields, { model: this.request.model }, [this.key]);
  }

  private release(...events: RunEvent[]): Promise<void> {
    const id = this.reservation;
    this.reservation = undefined;
    return this.journal.append({ events, call: id ? { method: "budget.release", params: { id } } : undefined });
  }
}
