/** Finds the recorder of a graph before any of its nodes has run. */

import type { Pregel } from "@langchain/langgraph/pregel";
import type { Recorder } from "statehouse-client/runs";

/** A compiled graph. */
export type Graph = Pregel<never, never>;

/** By a part of a graph, the recorder that it belongs to. */
const owners = new WeakMap<object, Recorder>();
const live = new Set<WeakRef<Recorder>>();
const collected = new FinalizationRegistry<WeakRef<Recorder>>((recorder) => live.delete(recorder));

/** Notes that a recorder exists. */
export function register(recorder: Recorder): void {
  const reference = new WeakRef(recorder);
  live.add(reference);
  collected.register(recorder, reference);
}

/** Notes that a graph which has this node or stream transformer is recorded. */
export function mark<T extends object>(part: T, recorder: Recorder): T {
  owners.set(part, recorder);
  return part;
}

/** Returns the recorders of a graph and its subgraphs. It cannot see those that a node's own code calls. */
export function recordersOf(graph: Graph): Recorder[] {
  const graphs = [graph, ...[...graph.getSubgraphs(undefined, true)].map(([, subgraph]) => subgraph)];
  const parts = graphs.flatMap(({ streamTransformers = [], nodes }) => [
    ...streamTransformers,
    ...Object.values<{ bound?: object }>(nodes).map(({ bound }) => bound),
  ]);
  return parts.flatMap((part) => (part && owners.get(part)) ?? []);
}

/** Returns whether `createAgent` built the graph with the middleware. */
export function isRecordedAgent({ streamTransformers = [] }: Graph): boolean {
  return streamTransformers.some((transformer) => owners.has(transformer));
}

/** Returns a recorder that can acquire any run of this process, if all its recorders use one namespace. */
export function soleRecorder(): Recorder | undefined {
  const [first, ...others] = [...live].flatMap((reference) => reference.deref() ?? []);
  return first && others.every((other) => other.sharesStoreWith(first)) ? first : undefined;
}
