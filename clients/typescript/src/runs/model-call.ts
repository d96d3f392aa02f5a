/** Records one model call, charges it to the budgets, and reuses a recorded response in a resumed run. */

import { NotFound, QuotaExceeded, Refused } from "../errors.js";
import { newId } from "../ids.js";
import type { Json, JsonText } from "../json.js";
import { exact } from "../sessions.js";
import { type Reads, takeWaiting } from "./context.js";
import { delta, userInput } from "./delta.js";
import { digest, isSame, toJson } from "./digest.js";
import { callDigests, type Fields, type Lane, laneName, newEvent, type RunEvent, type Setup } from "./events.js";
import { afterStep, runOfStep } from "./inferred.js";
import type { Journal, Write } from "./journal.js";
import { errorText, type Message, type ModelReply, type ModelRequest } from "./messages.js";
import type { Usage } from "./prices.js";
import type { Asked } from "./replay.js";
import { currentRerun } from "./rerun.js";
import type { Run } from "./run.js";
import { currentLane, type Settings } from "./settings.js";
import { warn } from "./warn.js";

const USER_EVENTS_MAX = 50;
/** A request can be refused once each for an existing run, a missing run and a restarted session. */
const REFUSALS_MAX = 3;

/** One model call. Use `run`; a streaming binding calls `begin` and then `finish` or `fail`. */
export class ModelCall {
  private readonly journal: Journal;
  private readonly lane: Lane;
  private readonly rerun = currentRerun.getStore();
  private readonly owner: Run;
  private readonly setup: Setup;
  private readonly asked: Asked;
  private key = "";
  private replaces: string[] = [];
  private leave: (() => void) | undefined;
  private reservation: string | undefined;
  private began = 0;

  constructor(
    private readonly settings: Settings,
    sessionId: string,
    private readonly request: ModelRequest,
  ) {
    this.journal = settings.journals.get(sessionId);
    this.lane = currentLane(settings, request.branch);
    this.owner = runOfStep(settings, sessionId, request);
    this.setup = settings.masked<Setup>({
      model: request.model,
      system_instructions: request.instructions ?? null,
      tool_definitions: request.tools ?? [],
      settings: request.settings ?? {},
    });
    const { lane, setup } = this;
    const messages = settings.masked<Message[]>(request.messages);
    const names = messages.map(digest);
    this.asked = { lane, messages, names, digest: digest([lane.agent, lane.parent, digest(setup), names]) };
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
      return this.rerun.model(this.lane, { ...this.setup, messages: this.asked.messages });
    }
    this.leave = this.owner.hold();
    let recorded: RunEvent | undefined;
    try {
      recorded = await this.owner.exclusively(() => this.open());
    } catch (error) {
      await this.close({ error });
      throw error;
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
    try {
      const { response, isOwn } = await this.recordResponse(reply);
      const native = await this.give(response, !isOwn);
      return isOwn ? undefined : native;
    } catch (error) {
      await this.close({ error });
      throw error;
    }
  }

  /** Records that the call failed, and releases its reservation. */
  async fail(error: unknown): Promise<void> {
    await this.journal.locked(() => this.release(this.errorEvent(error))).finally(() => this.close({ error }));
  }

  /** Opens the run. Returns a response of an earlier attempt, or records the request. */
  private async open(): Promise<RunEvent | undefined> {
    const { journal, owner, asked } = this;
    const { ownership } = owner;
    const reads: Reads = this.lane.parent === undefined ? takeWaiting(journal.id) : new Map();
    const isRequired = this.settings.reserve !== undefined;
    for (let refusals = 0; ; refusals++) {
      // Another worker may have recorded the user's message.
      await journal.locked(async () => (!journal.isLoaded || this.requestEvents().length > 1) && journal.catchUp());
      await owner.open(journal, { input: this.request, asked, isRequired });
      owner.pauses.onRequest(this.lane);
      try {
        return await journal.locked(async () => owner.replay.match(journal.log, asked) ?? this.recordRequest(reads));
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
    this.owner.replay.give(this.lane, response, isRecorded);
    await this.close(callDigests(response).length === 0 ? {} : undefined);
    return isRecorded ? structuredClone(response.payload.native ?? null) : null;
  }

  /** Ends the step. `ending` is given if the step may be the last of its run. */
  private async close(ending: { readonly error?: unknown } | undefined): Promise<void> {
    this.owner.inFlight.delete(this);
    if (ending !== undefined && "error" in ending) {
      this.owner.replay.breakOff(this.lane);
    }
    this.leave?.();
    this.leave = undefined;
    await afterStep(this.owner, ending);
  }

  private async recordResponse(reply: ModelReply): Promise<{ response: RunEvent; isOwn: boolean }> {
    const { journal, reservation } = this;
    const { labels, attempt } = this.owner.ownership.info;
    const duration = Math.ceil(performance.now() - this.began);
    const model = reply.model || this.request.model;
    const { input, output, cacheRead, cacheWrite, reasoning } = reply.usage;
    const cost = await this.cost(model, reply.usage);
    const content = { message: this.settings.masked<Message>(reply.message), native: this.settings.masked(reply.native) };
    const counts = Object.entries({ input, output, cache_read: cacheRead, cache_write: cacheWrite, reasoning });
    const fields: Fields = {
      run: this.owner.id,
      request: this.asked.digest,
      ...content,
      masked: !isSame(content, toJson({ message: reply.message, native: reply.native })),
      usage: Object.fromEntries(counts.filter(([, count]) => count)),
      replaces: this.replaces.length > 0 ? this.replaces : undefined,
      ...(attempt > 1 && { attempt, horizon: this.owner.replay.horizon }),
    };
    const metadata = { model, tokens_in: input, tokens_out: output, duration_ms: duration, cost_usd: cost };
    const key = `${this.key}/response`;
    const event = newEvent("llm_response", key, this.lane, fields, metadata, [this.key]);
    // An unknown amount is charged as it was reserved.
    const spent = { id: reservation, money: cost, tokens: input + output || undefined, model: model || undefined };
    return journal.locked(async () => {
      const call = reservation ? { method: "budget.settle", params: spent } : undefined;
      await journal.append({ events: [event], call, labels });
      const stored = journal.log.events.get(key);
      if (stored === undefined || stored === event || isSame(stored.payload, event.payload)) {
        return { response: event, isOwn: true };
      }
      // A worker that has lost the run answered first. Both count toward the cost, but only one plan may be carried out.
      const isOwn = stored.payload.masked || callDigests(stored).length === 0 || journal.log.late.has(key);
      const relation = isOwn ? { replaces: [...this.replaces, key] } : { duplicate: true };
      const second = newEvent("llm_response", `${key}/${newId()}`, this.lane, { ...fields, ...relation }, metadata);
      await journal.append({ events: [second] });
      return { response: isOwn ? second : stored, isOwn };
    });
  }

  /** Returns the request's key, which counts the run's answered and in-flight requests with the same digest. */
  private nextKey(): string {
    const { owner, journal } = this;
    const taken = new Set(owner.inFlight.values());
    for (let number = 0; ; number++) {
      const key = `llm/${this.asked.digest}/${digest(owner.id).slice(0, 8)}-${number}`;
      if (!taken.has(key) && !journal.log.events.has(`${key}/response`)) {
        return key;
      }
    }
  }

  /** Returns the new user messages, and the request as a delta against the lane's previous one. */
  private requestEvents(): RunEvent[] {
    const { log } = this.journal;
    const { lane, messages, names } = this.asked;
    const [key, run] = [this.nextKey(), this.owner.id];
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
    const fields = { run, base: base ?? null, input: pieces, new: [...unseen.values()], setup, setups };
    const causes = [`${base}/response`, ...others.map(([name]) => log.carriers.get(name))];
    return [
      ...users.map((at) => {
        const masked = !isSame(messages[at], toJson(this.request.messages[at])) || undefined;
        return newEvent("user_message", `${key}/user/${at}`, lane, { run, message: messages[at] as Message, masked });
      }),
      newEvent("llm_request", key, lane, fields, { model: this.setup.model }, causes),
    ];
  }

  private async recordRequest(reads: Reads): Promise<undefined> {
    const { journal, owner } = this;
    const { ownership } = owner;
    const { labels } = ownership.info;
    const events = this.requestEvents();
    const request = events.at(-1);
    this.replaces = owner.replay.replacedBy(journal.log, owner.id, this.asked);
    const write = {
      events,
      labels,
      ...ownership.record,
      reads: request && (await journal.attachReads(request, reads, labels)),
    };
    await (this.settings.reserve === undefined ? request && journal.submit(write) : this.reserve(write));
    ownership.own();
    owner.inFlight.set(this, this.key);
    return undefined;
  }

  private async reserve(write: Write): Promise<void> {
    const { journal } = this;
    const { reserve, journals } = this.settings;
    const all = { ...journals.labels, ...write.labels, agent: journals.agent };
    const labels = Object.entries(all).map(([name, value]) => `${name}=${value}`);
    const spender = { agent: journals.agent, session: journal.id, model: this.request.model || undefined, labels };
    try {
      const call = { method: "budget.reserve", params: { ...spender, ...reserve, calls: 1 } };
      this.reservation = (await journal.commit<{ id: string }>({ ...write, call })).id;
    } catch (error) {
      if (error instanceof QuotaExceeded) {
        await journal.submit({ ...write, events: [...write.events, this.errorEvent(error)] });
        this.owner.ownership.own();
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
    const fields = { run: this.owner.id, error: this.settings.masked<string>(errorText(error)) };
    return newEvent("error", key, this.lane, fields, { model: this.request.model }, [this.key]);
  }

  private release(...events: RunEvent[]): Promise<void> {
    const id = this.reservation;
    this.reservation = undefined;
    return this.journal.append({ events, call: id ? { method: "budget.release", params: { id } } : undefined });
  }
}
