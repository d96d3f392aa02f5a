/** The temporary timelines of a rerun. */

import { Calls } from "../../calls.js";
import { put, remove } from "../../changes.js";
import { commit } from "../../commit.js";
import { Compacted } from "../../errors.js";
import { newId } from "../../ids.js";
import type { Json } from "../../json.js";
import type { Options } from "../../options.js";
import { MAIN } from "../../placing.js";
import { type Moment, transaction } from "../../requests.js";
import { Timelines } from "../../timelines.js";
import type { ListedRead } from "../events/events.js";

/** The time to live removes the timelines of a rerun whose process died. */
const TEMPORARY = { ttlMs: 3_600_000, effects: false };

/** A value that a step read, as a recording stores it. */
export interface RecordedValue extends ListedRead {
  readonly commit_ts: number;
  readonly exists: boolean;
  readonly value: Json;
}

/** Creates one timeline without effects per step and namespace, on first use. */
export class Forks {
  private readonly numbers = new Map<string, Promise<number>>();
  private readonly created: [Timelines, string][] = [];

  /** Returns the number of the step's timeline: the state as of `at`, or else only the values in `seeds`. */
  timeline(options: Options, step: string, at?: Moment, seeds?: readonly RecordedValue[]): Promise<number> {
    const place = JSON.stringify([options.namespace, options.timeline, step]);
    const number = this.numbers.get(place) ?? this.create({ ...options, role: "recorder" }, at, seeds);
    this.numbers.set(place, number);
    return number;
  }

  private async create(options: Options, at?: Moment, seeds?: readonly RecordedValue[]): Promise<number> {
    const name = `rerun-${newId().slice(-12)}`;
    const timelines = new Timelines(new Calls(seeds ? { ...options, timeline: MAIN } : options));
    try {
      await timelines.create(name, { ...TEMPORARY, at: seeds ? 0 : at });
    } catch (error) {
      if (seeds === undefined || !(error instanceof Compacted)) {
        throw error;
      }
      // Retention has removed the empty past, so scans also see today's keys.
      await timelines.create(name, TEMPORARY);
    }
    this.created.push([timelines, name]);
    const fork = new Calls({ ...options, timeline: name });
    await seed(fork, seeds?.filter(({ namespace }) => namespace === options.namespace) ?? []);
    return fork.timeline({});
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.numbers.values());
    await Promise.allSettled(this.created.map(([timelines, name]) => timelines.delete(name)));
  }
}

/** Writes the first version that the step read of each key, in the original order: searches sort by recency. */
async function seed(calls: Calls, values: readonly RecordedValue[]): Promise<void> {
  const first = [...new Map(values.toReversed().map((one) => [JSON.stringify([one.agent, one.key]), one])).values()];
  for (const commitTs of [...new Set(first.map((one) => one.commit_ts))].sort((one, other) => one - other)) {
    const operations = first
      .filter((one) => one.commit_ts === commitTs)
      .map(({ agent, key, exists, value }) => (exists ? put(agent, key, value) : remove(agent, key)));
    await commit(calls, newId(), transaction(calls.options.namespace, operations, { actor: calls.options.actor }), {});
  }
}
