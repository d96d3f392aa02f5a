/** Throws a pause again when the task that has caught it ends. */

import type { RunnableConfig } from "@langchain/core/runnables";
import { isGraphInterrupt } from "@langchain/langgraph";
import { Channel } from "@langchain/langgraph/pregel";
import { StatehouseError } from "statehouse-client";
import { entryPause, patch, RunPaused } from "statehouse-client/internal";
import type { Graph } from "./graphs.js";
import { currentInvocation, prototypes } from "./invocations.js";

type Invoke = (this: object, input: unknown, config?: RunnableConfig) => Promise<unknown>;

/**
 * Wraps the class through which LangGraph calls the function of a node or a task, and then writes its result. No callback
 * precedes that write. Outside the runs of a house, it behaves as before.
 */
export function rethrowCaughtPauses(graph: Graph): void {
  const tasks = Object.values<{ getNode(): unknown }>(graph.nodes).map((node) => Object(node.getNode()));
  const task = tasks.find(({ last }) => last !== undefined);
  const callable = ownerOfInvoke(task?.last);
  patch(callable, "invoke", rethrowing);
  // The error of a node that is a runnable passes only the sequence of its task, which ends in a writer.
  patch<Invoke>(ownerOfInvoke(task), "invoke", (original) => {
    const checked = rethrowing(original);
    return function (input, config) {
      return (Object(this).last instanceof callable.constructor ? checked : original).call(this, input, config);
    };
  });
}

/** Wraps that class for the graphs that an entry function invokes without `attach`. */
export function rethrowEntryPauses(): void {
  patch(ownerOfInvoke(Channel.writeTo([])), "invoke", rethrowing);
}

function ownerOfInvoke(runnable: object | undefined): object {
  return prototypes(runnable ?? null).findLast((one) => Object.hasOwn(one, "invoke")) ?? {};
}

function rethrowing(original: Invoke): Invoke {
  return function (input, config) {
    const [raised, task] = [currentInvocation.getStore()?.root.raised, String(config?.configurable?.checkpoint_ns ?? "")];
    if (raised === undefined) {
      const pause = entryPause();
      return pause ? Promise.reject(new RunPaused(pause)) : original.call(this, input, config);
    }
    const invoke = (): Promise<unknown> => {
      const caught = raised.within(task);
      if (caught !== undefined) {
        return Promise.reject(caught);
      }
      // An error that stands for the pause would reach the node's retry policy and its error handler.
      return original.call(this, input, config).catch((error: unknown) => {
        throw isGraphInterrupt(error) || error instanceof StatehouseError ? error : (raised.within(task) ?? error);
      });
    };
    const undecided = Object(this.constructor).isWriter?.(this) ? raised.undecided(task) : [];
    return undecided.length > 0 ? Promise.all(undecided).then(invoke) : invoke();
  };
}
