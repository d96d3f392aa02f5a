/** Timelines: branches of a namespace, to try something on real state and to merge it or throw it away. */

import { time } from "./answers.js";
import type { CallOptions, Calls, RepeatableOptions } from "./calls.js";
import { untilNoConflict } from "./conflicts.js";
import { NotFound, OutcomeUnknown, StatehouseError } from "./errors.js";
import { newId } from "./ids.js";
import { encode } from "./json.js";
import { type Moment, point } from "./requests.js";
import type { TimelineInfo } from "./wire.js";

/** A branch of a namespace. */
export interface Timeline {
  readonly name: string;
  /** The name of the timeline that it was made from. */
  readonly parent: string;
  /** The last commit of its parent that it has. */
  readonly forkTs: number;
  /** The commit that made it. */
  readonly createdTs: number;
  readonly created: Date;
  /** When it is deleted by itself; undefined = never. */
  readonly ends: Date | undefined;
  /** Whether tools may have new effects there. */
  readonly effects: boolean;
}

/** What a new timeline is. */
export interface NewTimeline extends RepeatableOptions {
  /** It has what its parent held then; without it, what that holds now. */
  at?: Moment | undefined;
  /** After how long it is deleted by itself. */
  ttlMs?: number | undefined;
  /** With `false` a tool that has no known result is refused there. */
  effects?: boolean | undefined;
}

/** A key of an agent. */
export interface KeyOfAgent {
  readonly agent: string;
  readonly key: string;
}

/** A key that a timeline has changed and that its parent does not hold alike. */
export interface TimelineChange extends KeyOfAgent {
  /** On the timeline. */
  readonly version: number;
  /** On its parent; 0 = it was never written there. */
  readonly parentVersion: number;
  /** Whether it holds nothing on the timeline. */
  readonly deleted: boolean;
  /** How many items its list got on the timeline; 0 = it is no list, or was written by other means. */
  readonly appended: number;
  /** Whether the parent has changed it too, since the timeline was made or last merged. */
  readonly conflict: boolean;
}

/** As in git, "ours" is what the parent holds and "theirs" what the timeline holds. */
export interface MergeOptions extends RepeatableOptions {
  /** Only what this agent has changed is merged; the rest stays for later merges. */
  agent?: string | undefined;
  /** What becomes of a key that both have changed. With "refuse", the default, nothing is merged, and `RuleBroken` names the key. */
  conflicts?: "refuse" | "ours" | "theirs" | undefined;
  /** Keys that stay as the parent holds them, changed by both or not. */
  ours?: readonly KeyOfAgent[] | undefined;
  /** Keys that are taken as the timeline holds them. */
  theirs?: readonly KeyOfAgent[] | undefined;
  /** Keys that get another value. */
  values?: readonly (KeyOfAgent & { readonly value: unknown })[] | undefined;
}

/** How much longer a merge may take than other calls: large values are looked at first. */
const CHECKED_MS = 10_000;

/**
 * Makes, lists, compares, merges and deletes the timelines of the namespace.
 *
 * `db.with({ timeline: "try" })` is the client that works on one.
 */
export class Timelines {
  private readonly calls: Calls;

  constructor(private readonly from: Calls) {
    this.calls = from.onMain();
  }

  /** Makes a timeline of what the client's own one holds now, or held at a moment. Nothing is copied. */
  async create(name: string, o: NewTimeline = {}): Promise<Timeline> {
    const withoutEffects = o.effects === false ? true : undefined;
    const parent = await this.from.timeline(o);
    const id = o.id ?? newId();
    const ttlMs = o.ttlMs && Math.ceil(o.ttlMs);
    const request = { ...this.changing(id), name, parent, at: point(o.at), ttlMs, withoutEffects };
    await this.calls.ask("TimelineService/CreateTimeline", request, o, { id });
    try {
      return await this.get(name, o);
    } catch (cause) {
      // The error of a read would say that nothing was applied.
      const made = `timeline ${name} was made, and`;
      throw cause instanceof NotFound
        ? new StatehouseError(`${made} is deleted by now`, { cause })
        : new OutcomeUnknown(`${made} not read; the same call with the id '${id}' reads it`, id, { cause });
    }
  }

  /** The timeline of a name; throws `NotFound` when there is none. */
  async get(name: string, o: CallOptions = {}): Promise<Timeline> {
    return timeline(await this.find(name, o));
  }

  private find(name: string, o: CallOptions): Promise<TimelineInfo> {
    return this.calls.ask("TimelineService/GetTimeline", { namespace: this.calls.options.namespace, name }, o);
  }

  /** All of them but main, by name. */
  async list(o: CallOptions = {}): Promise<Timeline[]> {
    const { namespace } = this.calls.options;
    return (await this.calls.ask("TimelineService/ListTimelines", { namespace }, o)).timelines.map(timeline);
  }

  /** What was changed on a timeline since it was made, or last merged, and is not the same on its parent. */
  async compare(name: string, o: CallOptions = {}): Promise<TimelineChange[]> {
    const { namespace } = this.calls.options;
    const { number } = await this.find(name, o);
    const { keys } = await this.calls.ask("TimelineService/CompareTimeline", { namespace, number }, o);
    return keys.map(({ agentId, key, version, parentVersion, deleted, appended, conflict }) => ({
      agent: agentId,
      key,
      version: Number(version),
      parentVersion: Number(parentVersion),
      deleted,
      appended,
      conflict,
    }));
  }

  /** Takes over into its parent what was changed on a timeline, in one transaction; answers how many keys that were. */
  async merge(name: string, o: MergeOptions = {}): Promise<number> {
    const { number } = await this.find(name, o);
    const decisions = [
      ...(o.agent === undefined ? [] : [{ agentId: o.agent, key: "" }]),
      ...(o.ours ?? []).map((one) => ({ ...keyOf(one), choice: "MERGE_CHOICE_OURS" as const })),
      ...(o.theirs ?? []).map((one) => ({ ...keyOf(one), choice: "MERGE_CHOICE_THEIRS" as const })),
      ...(o.values ?? []).map((one) => ({ ...keyOf(one), json: encode(one.value, `the value of '${one.key}'`) })),
    ];
    const conflicts = `MERGE_CHOICE_${(o.conflicts ?? "refuse").toUpperCase() as "REFUSE" | "OURS" | "THEIRS"}` as const;
    const ask = async (id: string): Promise<number> => {
      const request = { ...this.changing(id), number, conflicts, ...(decisions.length > 0 && { decisions }) };
      return (await this.calls.ask("TimelineService/MergeTimeline", request, o, { id, patienceMs: CHECKED_MS })).keys;
    };
    return o.id === undefined ? untilNoConflict(this.calls.options, o.signal, () => ask(newId())) : ask(o.id);
  }

  /** Deletes a timeline and all that was written on it. Refused while others were made from it. */
  async delete(name: string, o: RepeatableOptions = {}): Promise<void> {
    const id = o.id ?? newId();
    try {
      const request = { ...this.changing(id), number: (await this.find(name, o)).number };
      await this.calls.ask("TimelineService/DeleteTimeline", request, o, { id });
    } catch (error) {
      // An earlier call with this id may have deleted it.
      if (!(error instanceof NotFound)) {
        throw error;
      }
      const answer = await this.calls.ask("StatehouseService/GetTransaction", { txnId: id }, o).catch((cause: unknown) => {
        throw new OutcomeUnknown(`timeline ${name} is gone, possibly deleted by this call`, id, { cause });
      });
      if (answer.status !== "TRANSACTION_STATUS_COMMITTED") {
        throw error;
      }
    }
  }

  /** What all calls have that change something. */
  private changing(txnId: string) {
    const { namespace, actor } = this.calls.options;
    return { namespace, txnId, origin: { actor } };
  }
}

const keyOf = ({ agent, key }: KeyOfAgent) => ({ agentId: agent, key });

function timeline(of: TimelineInfo): Timeline {
  return {
    name: of.name,
    parent: of.parentName,
    forkTs: Number(of.forkTs),
    createdTs: Number(of.createdTs),
    created: time(of.createdTimeMs),
    ends: Number(of.endsTimeMs) === 0 ? undefined : time(of.endsTimeMs),
    effects: !of.withoutEffects,
  };
}
