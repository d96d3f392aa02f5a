/** Timelines: branches of a namespace for experimenting on real state, then merging or discarding the result. */

import type { CallOptions, Calls, RepeatableOptions } from "./calls.js";
import { untilNoConflict } from "./conflicts.js";
import { NotFound, OutcomeUnknown, StatehouseError } from "./errors.js";
import { newId } from "./ids.js";
import { encode } from "./json.js";
import { type Moment, point } from "./requests.js";
import { time } from "./responses.js";
import type { TimelineInfo } from "./wire.js";

/** A branch of a namespace. */
export interface Timeline {
  readonly name: string;
  /** The name of the timeline from which it was forked. */
  readonly parent: string;
  /** The last commit that it inherits from its parent. */
  readonly forkTs: number;
  /** The commit that created it. */
  readonly createdTs: number;
  readonly created: Date;
  /** When it is deleted automatically; undefined if it does not expire. */
  readonly ends: Date | undefined;
  /** Whether tools may run new side effects on it. */
  readonly effects: boolean;
}

/** Options for creating a timeline. */
export interface NewTimeline extends RepeatableOptions {
  /** The point in the parent's history at which to fork. Default: now. */
  at?: Moment | undefined;
  /** The time until the timeline is deleted automatically. Default: never. */
  ttlMs?: number | undefined;
  /** If `false`, tool calls that have no recorded result are refused on the timeline. */
  effects?: boolean | undefined;
}

/** A key of an agent. */
export interface KeyOfAgent {
  readonly agent: string;
  readonly key: string;
}

/** A key that was changed on a timeline and differs from the parent. */
export interface TimelineChange extends KeyOfAgent {
  /** The key's version on the timeline. */
  readonly version: number;
  /** The key's version on the parent; 0 if it was never written there. */
  readonly parentVersion: number;
  /** Whether the key has no value on the timeline. */
  readonly deleted: boolean;
  /** The number of list items appended on the timeline; 0 if the key is not a list or was written in another way. */
  readonly appended: number;
  /** Whether the parent also changed the key since the fork or the last merge. */
  readonly conflict: boolean;
}

/** Options of `merge`. As in Git, "ours" is the parent and "theirs" is the timeline. */
export interface MergeOptions extends RepeatableOptions {
  /** Merges only this agent's changes and leaves the rest for later merges. */
  agent?: string | undefined;
  /**
   * Resolves keys that both sides changed. With "refuse", the default, a conflict throws `RuleBroken`, which names the
   * key, and nothing is merged.
   */
  conflicts?: "refuse" | "ours" | "theirs" | undefined;
  /** Keys that keep the parent's value, whether or not they conflict. */
  ours?: readonly KeyOfAgent[] | undefined;
  /** Keys that take the timeline's value. */
  theirs?: readonly KeyOfAgent[] | undefined;
  /** Keys to set to an explicit value. */
  values?: readonly (KeyOfAgent & { readonly value: unknown })[] | undefined;
}

/** Extra timeout for a merge, which first checks large values. */
const CHECKED_MS = 10_000;

/**
 * Creates, lists, compares, merges and deletes the timelines of the namespace.
 *
 * To read and write on a timeline, use `db.with({ timeline: "try" })`.
 */
export class Timelines {
  private readonly calls: Calls;

  constructor(private readonly from: Calls) {
    this.calls = from.onMain();
  }

  /** Forks the client's timeline at its current state, or as of `at`. No data is copied. */
  async create(name: string, o: NewTimeline = {}): Promise<Timeline> {
    const withoutEffects = o.effects === false ? true : undefined;
    const parent = await this.from.timeline(o);
    const id = o.id ?? newId();
    const ttlMs = o.ttlMs && Math.ceil(o.ttlMs);
    const request = { ...this.changing(id), name, parent, at: point(o.at), ttlMs, withoutEffects };
    await this.calls.send("TimelineService/CreateTimeline", request, o, { id });
    try {
      return await this.get(name, o);
    } catch (cause) {
      // The read's own error would wrongly imply that nothing was applied.
      const made = `timeline ${name} was created, but`;
      throw cause instanceof NotFound
        ? new StatehouseError(`${made} has since been deleted`, { cause })
        : new OutcomeUnknown(`${made} reading it back failed; the same call with the id '${id}' reads it`, id, { cause });
    }
  }

  /** Returns the named timeline. Throws `NotFound` if it does not exist. */
  async get(name: string, o: CallOptions = {}): Promise<Timeline> {
    return timeline(await this.find(name, o));
  }

  private find(name: string, o: CallOptions): Promise<TimelineInfo> {
    return this.calls.send("TimelineService/GetTimeline", { namespace: this.calls.options.namespace, name }, o);
  }

  /** Lists all timelines except main, sorted by name. */
  async list(o: CallOptions = {}): Promise<Timeline[]> {
    const { namespace } = this.calls.options;
    return (await this.calls.send("TimelineService/ListTimelines", { namespace }, o)).timelines.map(timeline);
  }

  /** Returns the keys that a timeline changed since its fork or last merge and that differ from its parent. */
  async compare(name: string, o: CallOptions = {}): Promise<TimelineChange[]> {
    const { namespace } = this.calls.options;
    const { number } = await this.find(name, o);
    const { keys } = await this.calls.send("TimelineService/CompareTimeline", { namespace, number }, o);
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

  /** Merges a timeline's changes into its parent in one transaction, and returns the number of keys merged. */
  async merge(name: string, o: MergeOptions = {}): Promise<number> {
    const { number } = await this.find(name, o);
    const decisions = [
      ...(o.agent === undefined ? [] : [{ agentId: o.agent, key: "" }]),
      ...(o.ours ?? []).map((one) => ({ ...keyOf(one), choice: "MERGE_CHOICE_OURS" as const })),
      ...(o.theirs ?? []).map((one) => ({ ...keyOf(one), choice: "MERGE_CHOICE_THEIRS" as const })),
      ...(o.values ?? []).map((one) => ({ ...keyOf(one), json: encode(one.value, `the value of '${one.key}'`) })),
    ];
    const conflicts = `MERGE_CHOICE_${(o.conflicts ?? "refuse").toUpperCase() as "REFUSE" | "OURS" | "THEIRS"}` as const;
    const send = async (id: string): Promise<number> => {
      const request = { ...this.changing(id), number, conflicts, ...(decisions.length > 0 && { decisions }) };
      return (await this.calls.send("TimelineService/MergeTimeline", request, o, { id, serverWaitMs: CHECKED_MS })).keys;
    };
    return o.id === undefined ? untilNoConflict(this.calls.options, o.signal, () => send(newId())) : send(o.id);
  }

  /** Deletes a timeline and its data. Refused while it has child timelines. */
  async delete(name: string, o: RepeatableOptions = {}): Promise<void> {
    const id = o.id ?? newId();
    try {
      const request = { ...this.changing(id), number: (await this.find(name, o)).number };
      await this.calls.send("TimelineService/DeleteTimeline", request, o, { id });
    } catch (error) {
      // An earlier call with this id may have deleted it.
      if (!(error instanceof NotFound)) {
        throw error;
      }
      const response = await this.calls.send("StatehouseService/GetTransaction", { txnId: id }, o).catch((cause: unknown) => {
        throw new OutcomeUnknown(`timeline ${name} is gone, possibly deleted by this call`, id, { cause });
      });
      if (response.status !== "TRANSACTION_STATUS_COMMITTED") {
        throw error;
      }
    }
  }

  /** Returns the fields common to all mutating requests. */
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
