/**
 * Makes the invocations of graphs that are not attached runs, by the recorders that their parts show.
 *
 * Middleware has no hook around a whole invocation that adds no graph node, and LangChain JS registers global callbacks
 * only for the current async context. So the method through which every invocation passes is wrapped.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import type { RunnableConfig } from "@langchain/core/runnables";
import { type Declaration, patch, type Recorder, type RunOptions, RunScope, sharedState } from "statehouse-client/runs";
import { isAttached } from "../runs/attach.js";
import { nameOfGraph } from "../runs/declaration.js";
import type { Attachment, Graph } from "../runs/graphs.js";
import {
  configurable,
  currentInvocation,
  Invocation,
  prototypes,
  runOptions,
  type StreamIterator,
} from "../runs/invocations.js";
import type { Invoked, Start } from "../runs/start.js";
import { recordersOf } from "./graphs.js";
import { InferringStarter } from "./start.js";
import { catchToolErrors } from "./tool-errors.js";

/** Set by `resume`: the recorder that acquires the run if the graph shows none. */
export const resumingWith = sharedState("langgraph/resumingWith", () => new AsyncLocalStorage<Recorder | undefined>());

/** Wraps the invocations of all graphs that share this one's class. A graph without a recorder behaves as before. */
export function followInvocations(graph: object | null): void {
  const owner = prototypes(graph).findLast((one) => Object.hasOwn(one, "_streamIterator") && "getSubgraphs" in one);
  patch<StreamIterator>(owner ?? {}, "_streamIterator", (original) => {
    return function (input, options) {
      return isAttached(this)
        ? original.call(this, input, options)
        : new InferringInvocation(this, input, options ?? {}, original, undefined).chunks();
    };
  });
}

/** Runs a step. If the graph comes from another copy of LangGraph, the step's run is inferred. */
export function inInvocation<T>(step: () => T): T {
  const options = runOptions(configurable().statehouse);
  return currentInvocation.getStore() ? step() : new RunScope({ ...options, isInferred: true }).enter(step);
}

/** Returns the starter of the outermost invocation around the calling code, unless a house has attached its graph. */
export function currentStarter(): InferringStarter | undefined {
  const starter = currentInvocation.getStore()?.root.starter;
  return starter && "requireTurn" in starter ? (starter as InferringStarter) : undefined;
}

/** An invocation that also belongs to the recorders in its graph. */
export class InferringInvocation extends Invocation {
  declare starter: InferringStarter | undefined;
  override readonly raised = undefined;

  constructor(
    graph: Graph,
    input: unknown,
    config: RunnableConfig,
    original: StreamIterator,
    attachment: Attachment | undefined,
  ) {
    const shown = recordersOf(graph);
    super(graph, input, config, original, attachment, shown);
    if (shown.length > 0) {
      catchToolErrors(graph);
    }
  }

  override beforeAside(): Promise<unknown> | undefined {
    return this.starter?.beginAtAside();
  }

  protected override entry(): Pick<Declaration, "entry" | "isInferred"> {
    return this.attachment ? super.entry() : { entry: nameOfGraph(this.graph), isInferred: true };
  }

  /** Only a recorded step reports invalid options, since the graph may have none. */
  protected override options(value: unknown): RunOptions {
    try {
      return super.options(value);
    } catch (error) {
      if (this.attachment) {
        throw error;
      }
      return {};
    }
  }

  protected override async begin(invoked: Invoked): Promise<Start> {
    this.starter = new InferringStarter(invoked);
    return this.starter.start(await this.starter.recorder(this.isDetached ? undefined : resumingWith.getStore()));
  }

  protected override next(input: unknown, config: RunnableConfig): Invocation {
    return new InferringInvocation(this.graph, input, config, this.original, this.attachment);
  }
}
