/** Decides whether an invocation's checkpoints share the commits of its recorded steps. */

import type { RunnableConfig } from "@langchain/core/runnables";
import type { Statehouse } from "statehouse-client";
import type { Fence } from "../saver/fence.js";
import { settled } from "../saver/in-flight.js";
import { Place } from "../saver/places.js";
import { POSTING_CLIENT } from "../saver/posting.js";
import type { Invoked } from "./start.js";

/** The options of an invocation that LangGraph reads in addition to those of any runnable. */
interface GraphOptions extends RunnableConfig {
  readonly durability?: string;
  readonly checkpointDuring?: boolean;
  readonly interruptBefore?: string | readonly unknown[];
  readonly interruptAfter?: string | readonly unknown[];
}

/**
 * Gives the fence an outbox if the graph stores its checkpoints in the background, with a `StatehouseSaver`. The checkpoint of
 * any other saver could become durable before the response that it contains.
 */
export function openOutbox({ graph, config, session, scope, recorders: [recorder] }: Invoked, fence: Fence): void {
  const db: Statehouse | undefined = Object(graph.checkpointer)[POSTING_CLIENT];
  const options: GraphOptions[] = [graph.config ?? {}, config];
  if (db === undefined || !options.every(isAsync) || [graph, ...options].some(hasBreakpoints)) {
    return;
  }
  const thread = Place.require({ configurable: { thread_id: session } });
  fence.outbox = recorder?.shareOutbox(scope, session, { db, settled: (waitMs) => settled(thread, waitMs) });
  fence.isObserved = options.some(hasListeners);
}

function isAsync({ durability, checkpointDuring, configurable = {} }: GraphOptions): boolean {
  const isOwnSaver = configurable.__pregel_checkpointer === undefined;
  return isOwnSaver && checkpointDuring !== false && (durability ?? configurable.__pregel_durability ?? "async") === "async";
}

/** A breakpoint stops the graph without a write that would drain the outbox. */
function hasBreakpoints({
  interruptBefore,
  interruptAfter,
}: Pick<GraphOptions, "interruptBefore" | "interruptAfter">): boolean {
  return Boolean(interruptBefore?.length || interruptAfter?.length);
}

/** `streamEvents` passes a `version`. */
function hasListeners(options: GraphOptions): boolean {
  const { callbacks = [] } = options;
  return "version" in options || (Array.isArray(callbacks) ? callbacks : callbacks.handlers).length > 0;
}
