/** Tracks what each run has read and written, for the single-writer and deletion checks. */

import type { RunnableConfig } from "@langchain/core/runnables";
import { newId } from "statehouse-client";
import type { Segment } from "./lists.js";
import type { Place } from "./places.js";

/** The state of a thread when one of its checkpoints was last read or written. */
export interface Seen {
  /** The version of the head. Absent for an imported checkpoint that did not become the latest. */
  readonly head: number | undefined;
  /** A commit as of which the thread had not been deleted. */
  readonly since: number;
  /** The erasure epoch when the run read the thread, if it is known. */
  readonly epoch?: number | undefined;
  /** The segments of the checkpoint's long lists, by channel. */
  readonly lists?: ReadonlyMap<string, readonly Segment[]>;
  /** The metadata terms under which the thread is already indexed. */
  readonly terms?: readonly string[];
}

/** One invocation of a graph or subgraph. LangGraph passes the same `metadata` object to all of its calls. */
interface Run {
  readonly id: string;
  readonly seen: Map<string, Seen>;
  failure?: Error | undefined;
}

/** A top-level run and its subgraphs. LangGraph passes the same `control` object to all of them. */
interface Family {
  readonly id: string;
  /** Cleared if the application passes one `control` object to several top-level runs. */
  root: Run | undefined;
}

const REMEMBERED_MAX = 10_000;

export class Runs {
  /** Identifies calls that belong to no run, such as those of an import. */
  private readonly id = newId();
  private readonly runs = new WeakMap<object, Run>();
  private readonly families = new WeakMap<object, Family>();
  private readonly seen = new Map<string, Seen>();
  /** The commit at which each thread was last read, for writes that precede their checkpoint. */
  private readonly lastRead = new Map<string, number>();

  /** Records that a caller has read a thread, whether or not it found a checkpoint. */
  recordRead(config: RunnableConfig, place: Place, readTs: number): void {
    remember(this.lastRead, place.agent, readTs);
    const run = this.runOf(config);
    const control = controlOf(config);
    if (run === undefined) {
      return;
    }
    run.failure = undefined;
    if (control !== undefined && place.namespace === "") {
      const family = this.families.get(control) ?? { id: newId(), root: run };
      this.families.set(control, family.root === run ? family : { ...family, root: undefined });
    }
  }

  /** Records that a caller has read or written a checkpoint, or has found the namespace empty if the ID is empty. */
  record(config: RunnableConfig, place: Place, seen: Seen): void {
    const run = this.runOf(config);
    if (run !== undefined) {
      remember(run.seen, place.name, seen);
    }
    if (place.id !== "") {
      remember(this.seen, place.name, seen);
    }
  }

  /** Prefers the run's own record, because another caller may have read the checkpoint after the run was overtaken. */
  seenBy(config: RunnableConfig, place: Place): Seen | undefined {
    return this.runOf(config)?.seen.get(place.name) ?? this.seen.get(place.name);
  }

  /** Returns the commit after which a deletion of the thread must fail the caller's write. */
  since(config: RunnableConfig, place: Place): number | undefined {
    return this.seenBy(config, place)?.since ?? this.lastRead.get(place.agent);
  }

  /** Returns the writer ID of a call. Parallel calls of a subgraph can share a namespace, so they count as one writer. */
  writer(config: RunnableConfig, place: Place): string {
    return (place.namespace === "" ? undefined : this.familyOf(config)?.id) ?? this.runOf(config)?.id ?? this.id;
  }

  /** Records that a run can no longer write to its thread. A subgraph also fails its top-level run. */
  fail(config: RunnableConfig, failure: Error): Error {
    for (const run of [this.runOf(config), this.rootOf(config)]) {
      if (run !== undefined) {
        run.failure = failure;
      }
    }
    return failure;
  }

  /** Returns the error that has ended the run, or its top-level run if it is a subgraph. */
  failure(config: RunnableConfig): Error | undefined {
    return this.runOf(config)?.failure ?? this.rootOf(config)?.failure;
  }

  private rootOf(config: RunnableConfig): Run | undefined {
    return config.configurable?.checkpoint_ns ? this.familyOf(config)?.root : undefined;
  }

  private runOf({ metadata }: RunnableConfig): Run | undefined {
    if (metadata && !this.runs.has(metadata)) {
      this.runs.set(metadata, { id: newId(), seen: new Map() });
    }
    return metadata ? this.runs.get(metadata) : undefined;
  }

  private familyOf(config: RunnableConfig): Family | undefined {
    const control = controlOf(config);
    return control && this.families.get(control);
  }
}

const controlOf = (config: RunnableConfig): object | undefined => (config as { control?: object }).control;

/** Inserts an entry and evicts the least recently written one. */
function remember<T>(known: Map<string, T>, name: string, value: T): void {
  known.delete(name);
  known.set(name, value);
  if (known.size > REMEMBERED_MAX) {
    known.delete(known.keys().next().value as string);
  }
}
