/** Writes the events of one session in order, through its outbox. */

import type { Calls } from "../../calls.js";
import type { AbandonGuard, ReadRef } from "../../contract.js";
import { NotFound, OutcomeUnknown, QuotaExceeded, Refused, StatehouseError, StorageFull, Unavailable } from "../../errors.js";
import { newId } from "../../ids.js";
import { encode } from "../../json.js";
import { MAIN } from "../../placing.js";
import { Sessions } from "../../sessions.js";
import { warn } from "../common/warn.js";
import { Backlog, ITEM_BYTES_MAX, type Item, isCheckpoint } from "./backlog.js";
import { hasCompound, sendCompound } from "./compound.js";
import { newEvent, type Reads, type RunEvent, runPayload } from "./events.js";
import { Log } from "./log.js";
import { callOf, type MethodCall, requireCheckpoints, responseOf, sizeOf, type WithRecord, type Write } from "./write.js";

/** A commit's read set holds 1,000 entries; the rest is for the event's causes. */
const READS_PER_COMMIT = 900;

/** The state that the journals of one agent share. */
export interface JournalOwner {
  readonly calls: Calls;
  readonly agent: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Whether a run fails if its events cannot be stored. */
  readonly isStrict: boolean;
  /** Whether the last attempt failed. Runs do not wait for the cluster then, unless a guard or a budget needs it. */
  isDown: boolean;
  /** Schedules a retry for a journal whose buffer has grown. Returns false if the buffers are full. */
  defer(journal: Journal, size: number): boolean;
  release(size: number): void;
  /** The journals that have posted items. They must not be evicted. */
  readonly posting: Set<Journal>;
}

/** The reasons for which the server refuses a model request because of its run or its session's history. */
const RUN_REASONS = ["held", "run_exists", "run_lost", "run_missing", "session_restarted"];

/** The methods that report what has already happened. */
const RESULTS = ["guard.finish", "runs.release", "budget.settle"];

/** Returns whether a request failed because no node answered. */
export function isUnreachable(error: unknown): boolean {
  return error instanceof Unavailable || error instanceof OutcomeUnknown;
}

/** One session's log and its unsent writes. Call the async methods inside `locked`, which is not reentrant. */
export class Journal {
  log = new Log();
  isLoaded = false;
  private readonly outbox = new Backlog(() => void this.drain());
  /** The sequence number of the last event in the log. */
  count = 0;
  /** The sequence number at which the session began, or began again after it was pruned. */
  private first: number | undefined;
  private dropped = 0;
  private lastTask: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly owner: JournalOwner,
    readonly id: string,
  ) {}

  get isEmpty(): boolean {
    return this.outbox.first === undefined && this.dropped === 0;
  }

  /** Runs a task after all earlier ones have ended. */
  locked<T>(task: () => Promise<T>): Promise<T> {
    const result = this.lastTask.then(task);
    this.lastTask = result.catch(() => undefined);
    return result;
  }

  /** Reads the events of other workers. Unless that is required, a failure leaves the log as it is. */
  async catchUp(isRequired = false): Promise<void> {
    const mustSucceed = isRequired || this.owner.isStrict;
    if (this.owner.isDown && !mustSucceed) {
      return;
    }
    try {
      // Posted checkpoints do not affect the log.
      await ((this.outbox.writes.length > 0 || this.dropped > 0) && this.flush());
      await this.read();
    } catch (error) {
      if (mustSucceed || !(error instanceof StatehouseError)) {
        throw error;
      }
      if (isUnreachable(error)) {
        this.owner.defer(this, 0);
      }
    }
  }

  /** Adds an item that leaves with the next request, or after a short delay. Returns false if it does not fit. Needs no lock. */
  post(item: Item): boolean {
    if (!this.outbox.post(item)) {
      return false;
    }
    this.owner.posting.add(this);
    if (!isCheckpoint(item)) {
      this.addToLog(item);
    }
    return true;
  }

  /** Sends the posted items. Call it outside `locked`. A failure is reported to the transactions, and buffers the writes. */
  async drain(): Promise<void> {
    if (this.outbox.hasPosted) {
      await this.locked(async () => this.outbox.hasPosted && this.flush()).catch(() => undefined);
    }
  }

  /** Records a write now, or later if the cluster is unreachable. A refusal of its method is only reported. */
  async append(write: Write): Promise<void> {
    this.addToLog(write);
    this.outbox.add(write);
    if (this.owner.isDown && !this.owner.isStrict && (write.call === undefined || write.canWait)) {
      this.defer(write);
      return;
    }
    try {
      await this.flush();
    } catch (error) {
      if (isUnreachable(error)) {
        this.defer(write);
      }
      if (this.owner.isStrict || !isUnreachable(error)) {
        throw error;
      }
    }
  }

  /** Records a model request like `append`, but throws if the server refuses its run. A buffered one is not fenced. */
  async submit(write: Write): Promise<void> {
    requireCheckpoints(write);
    try {
      if (!this.owner.isDown || this.owner.isStrict) {
        await this.commit(write);
        return;
      }
    } catch (error) {
      requireCheckpoints(write);
      if (error instanceof Refused && write.reads !== undefined && !RUN_REASONS.includes(error.details.reason ?? "")) {
        warn(`recording a step of session ${this.id} without its read set: ${error.message}`);
        return this.submit({ ...write, reads: undefined });
      }
      const canContinue = error instanceof Refused ? !RUN_REASONS.includes(error.details.reason ?? "") : isUnreachable(error);
      if (!canContinue || this.owner.isStrict) {
        throw error;
      }
      if (isUnreachable(error)) {
        this.owner.defer(this, 0);
      }
    }
    const { run } = write;
    await this.append({
      ...write,
      run: run?.start && { ...run, start: { ...run.start, force: write.onRunExists === undefined } },
    });
  }

  /** Calls a method that the server may hold. Call it outside `locked`: it may wait for another step of this session. */
  async commitWaiting<T>(write: Write, serverWaitMs: number): Promise<WithRecord<T>> {
    await this.drain();
    requireCheckpoints(write);
    const response = await this.send<T>(write, { serverWaitMs });
    if (response.recorded || response.events?.length) {
      // The method has taken effect, so its caller must get the response.
      await this.locked(() => this.catchUp()).catch((error) => isUnreachable(error) || Promise.reject(error));
    }
    return response;
  }

  /** Calls the write's method and returns its response. */
  async commit<T>(write: Write): Promise<WithRecord<T>> {
    const shared = await this.flush<T>(write);
    if (shared !== undefined) {
      return shared;
    }
    requireCheckpoints(write);
    const response = await this.send<T>(write, { first: write.run && this.first });
    await this.foldAll([[write, response]]);
    return response;
  }

  /** Rethrows the error of a `guard.begin`, after releasing the claim that it may have got. Call it outside `locked`. */
  async abandon(place: Omit<AbandonGuard, "request">, error: unknown): Promise<never> {
    if (error instanceof OutcomeUnknown) {
      const call = { method: "guard.abandon", params: { ...place, request: error.id } } as const;
      await this.locked(() => this.append({ events: [], call, canWait: true })).catch(() => undefined);
    }
    throw error;
  }

  /** Sends the outbox in order. Returns the response of `last` if it could share a commit; otherwise it was not applied. */
  async flush<T>(last?: Write): Promise<WithRecord<T> | undefined> {
    try {
      for (let item = this.outbox.first; item !== undefined; item = this.outbox.first) {
        const responses = await this.sendBatch(last);
        if (responses === undefined) {
          await this.sendAlone(item);
        } else if (last !== undefined && responses.has(last)) {
          return responses.get(last) as WithRecord<T>;
        }
      }
    } catch (error) {
      if (this.outbox.hasPosted) {
        this.outbox.abandon(error);
        this.owner.defer(this, 0);
      }
      throw error;
    } finally {
      if (!this.outbox.hasPosted) {
        this.owner.posting.delete(this);
      }
    }
    if (this.dropped > 0) {
      await this.send({ events: [newEvent("gap", `gap/${newId()}`, this.owner, { dropped: this.dropped })] }).catch(refusal);
      this.dropped = 0;
    }
    return undefined;
  }

  /** Lists `reads` in an event and returns its read set. Those beyond the limit of a commit are recorded separately. */
  async attachReads(event: RunEvent, reads: Reads, labels?: Write["labels"]): Promise<ReadRef[] | undefined> {
    const all = [...reads.values()];
    let first: ReadRef[] | undefined;
    for (let start = 0; start < all.length; start += READS_PER_COMMIT) {
      const chunk = all.slice(start, start + READS_PER_COMMIT);
      const listed = chunk.map(({ namespace, agent, key, version, timeline }) => {
        return { namespace, agent, key, version, timeline: timeline === MAIN ? undefined : timeline };
      });
      const readSet = chunk.map(({ namespace, agent, key, version, timelineNumber }) => {
        return { namespace, agent_id: agent, key, version, timeline: timelineNumber };
      });
      if (start === 0) {
        event.payload.reads = listed;
        event.payload.as_of = all.reduce((lowest, { readTs }) => Math.min(lowest || readTs, readTs || lowest), 0);
        first = readSet;
      } else {
        const key = `${event.payload.key}/reads/${start / READS_PER_COMMIT}`;
        await this.append({
          events: [newEvent("state_read", key, event.payload, { run: event.payload.run, reads: listed })],
          reads: readSet,
          labels,
        });
        event.after?.push(key);
      }
    }
    return first;
  }

  /** Forgets the cached log. */
  reset(): void {
    [this.log, this.count, this.first, this.isLoaded] = [new Log(), 0, undefined, false];
  }

  private defer(write: Write): void {
    // The failure may have come after this write was stored.
    write.size = this.outbox.writes.includes(write) ? sizeOf(write) : 0;
    if (!this.owner.defer(this, write.size)) {
      this.drop("the outage buffer is full");
    }
  }

  /** Drops all unsent events, since later ones refer to earlier ones. Their methods are still called. */
  private drop(reason: string): void {
    const { writes } = this.outbox;
    const count = writes.reduce((sum, write) => sum + write.events.length, 0);
    warn(`dropped ${count} events of session ${this.id}: ${reason}`);
    this.dropped += count;
    this.owner.release(writes.reduce((sum, write) => sum + (write.size ?? 0), 0));
    this.outbox.dropEvents();
    this.reset();
  }

  /** Sends the first items in one compound request. Returns the responses of the committed writes, or undefined if no item was. */
  private async sendBatch(last: Write | undefined): Promise<Map<Write, WithRecord<object>> | undefined> {
    const { items, isAll } = this.outbox.batch();
    if (last && isAll && this.dropped === 0 && last.follows?.failure === undefined && sizeOf(last) <= ITEM_BYTES_MAX) {
      items.push(last);
    }
    if (!(items.length > 1 || items.some(isCheckpoint)) || !hasCompound(this.owner.calls)) {
      return undefined;
    }
    const id = newId();
    const sent = items.map(async (item) => {
      if (isCheckpoint(item)) {
        return { transaction: item.transaction };
      }
      const { method, params } = await this.callOf(item, id, item.run && this.first);
      return { method, params: encode(params, method) };
    });
    const committed = await sendCompound(this.owner.calls, id, await Promise.all(sent));
    if (committed === undefined) {
      return undefined;
    }
    const responses = new Map<Write, WithRecord<object>>();
    const done = items.slice(0, committed.results.length);
    this.outbox.remove(done);
    for (const [index, item] of done.entries()) {
      const result = committed.results[index];
      if (isCheckpoint(item)) {
        item.confirm({ commitTs: committed.commit_ts, versions: (result as { versions: number[] }).versions });
      } else {
        responses.set(item, responseOf(item, result));
      }
    }
    await this.foldAll(responses);
    return responses;
  }

  private async sendAlone(item: Item): Promise<void> {
    if (isCheckpoint(item)) {
      await item.redo();
      this.outbox.remove([item]);
      return;
    }
    const response = await this.deliver(item).catch(refusal);
    if (response instanceof Refused) {
      this.drop(`the cluster refused them: ${response.message}`);
      if (this.owner.isStrict) {
        throw response;
      }
    } else {
      this.outbox.remove([item]);
      this.owner.release(item.size ?? 0);
      await this.fold(item, response);
    }
  }

  /** Sends a write. If the whole is refused, sends its parts separately. */
  private async deliver(write: Write): Promise<WithRecord<object>> {
    if (write.call !== undefined) {
      const whole = write.events.length > 0 ? await this.send(write).catch(refusal) : undefined;
      if (whole === undefined || whole instanceof Refused) {
        const alone = await this.owner.calls.execute<unknown>(write.call.method, write.call.params).catch(refusal);
        if (RESULTS.includes(write.call.method) && (alone instanceof QuotaExceeded || alone instanceof StorageFull)) {
          // The write stays in the outbox, as it does during an outage.
          throw new Unavailable(`${write.call.method} waits for room: ${alone.message}`, { cause: alone });
        }
        if (alone instanceof Refused) {
          warn(`${write.call.method} was refused in session ${this.id}: ${alone.message}`);
        }
      } else if (whole.recorded) {
        return whole;
      }
      write.call = undefined;
    }
    if (write.events.length === 0) {
      return {};
    }
    const response = await this.send(write).catch(refusal);
    if (!(response instanceof Refused)) {
      return response;
    }
    if (response.details.reason === "run_exists" && write.run !== undefined) {
      write.onRunExists?.();
      write.run = undefined;
      return this.deliver(write);
    }
    if (write.reads === undefined) {
      throw response;
    }
    warn(`recording a step of session ${this.id} without its read set: ${response.message}`);
    write.reads = undefined;
    return this.deliver(write);
  }

  private async send<T = object>(
    write: Write,
    { first, serverWaitMs }: { first?: number | undefined; serverWaitMs?: number } = {},
  ): Promise<WithRecord<T>> {
    const id = newId();
    const { method, params } = await this.callOf(write, id, first);
    return responseOf(write, await this.owner.calls.execute(method, params, { id }, { serverWaitMs }));
  }

  private callOf(write: Write, id: string, first: number | undefined): Promise<MethodCall> {
    const { calls, agent, labels } = this.owner;
    return callOf(write, { calls, agent, labels, sessionId: this.id, log: this.log }, id, first);
  }

  /** Folds the writes of one commit. They have taken effect, so an outage must not keep their callers from the responses. */
  private async foldAll(responses: Iterable<readonly [Write, WithRecord<object>]>): Promise<void> {
    this.owner.isDown = false;
    try {
      for (const [write, response] of responses) {
        await this.fold(write, response);
      }
    } catch (error) {
      if (!isUnreachable(error)) {
        throw error;
      }
    }
  }

  /** Notes where the events were stored, and reads those that another worker stored before them. */
  private async fold(write: Write, response: WithRecord<object>): Promise<void> {
    const { recorded, events: added = [] } = response;
    write.hasReleased = "released" in response;
    if (!recorded) {
      return added.length > 0 ? this.read() : undefined;
    }
    const first = recorded.first_sequence ?? 1;
    const expected = (this.count || first - 1) + write.events.length + added.length;
    if (recorded.sequences.includes(null) || recorded.event_count < expected || (this.first ?? first) !== first) {
      // Another worker stored its own version of an event, or the session was erased or pruned.
      this.reset();
    } else {
      for (const [index, event] of write.events.entries()) {
        event.sequence = recorded.sequences[index] ?? undefined;
      }
      if (recorded.event_count === expected) {
        [this.count, this.first, this.isLoaded] = [expected, first, true];
        this.addToLog({ events: [...write.events, ...added.map((event) => ({ ...event }))] });
        return;
      }
    }
    await this.read();
  }

  private async read(): Promise<void> {
    try {
      for await (const stored of new Sessions(this.owner.calls).events(this.id, { from: this.count + 1 })) {
        const payload = runPayload(stored.payload);
        if (payload !== undefined) {
          this.log.add({ type: stored.type, payload, sequence: stored.sequence });
        }
        this.first ??= stored.sequence;
        this.count = stored.sequence;
      }
    } catch (error) {
      if (!(error instanceof NotFound)) {
        throw error;
      }
      this.reset();
    }
    this.isLoaded = true;
    for (const write of this.outbox.writes) {
      this.addToLog(write);
    }
  }

  private addToLog({ events }: Write): void {
    for (const event of events) {
      this.log.add(event);
    }
  }
}

/** A rejection handler that returns a refusal and rethrows any other error. */
export function refusal(error: unknown): Refused {
  if (error instanceof Refused) {
    return error;
  }
  throw error;
}
