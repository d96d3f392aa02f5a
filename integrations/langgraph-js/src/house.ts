/** `House` for agents built with LangChain's `createAgent` or with plain LangGraph. */

import { ToolMessage } from "@langchain/core/messages";
import type { StructuredTool } from "@langchain/core/tools";
import { House as BaseHouse, ErrorResult, type GuardOptions, type HouseOptions } from "statehouse-client/house";
import { beforeRerun, locateNodeWith, locateSessionWith, locateTaskWith } from "statehouse-client/internal";
import { type Attachable, Attacher, graphOf } from "./runs/attach.js";
import { rethrowCaughtPauses, rethrowEntryPauses } from "./runs/caught-pauses.js";
import { requireFramework } from "./runs/framework.js";
import { threadId } from "./runs/invocations.js";
import { nodePath, taskId } from "./runs/node-path.js";
import { patchFramework, requiringCharges } from "./runs/patches.js";

export * from "statehouse-client/house";
export type { Attachable } from "./runs/attach.js";

// biome-ignore lint/suspicious/noExplicitAny: only the type of the validated arguments matters
type ToolOf<Arguments> = StructuredTool<any, Arguments, any>;

/** The guard of a tool, whose name it has by default. */
export type ToolGuard<Arguments> = Omit<GuardOptions<Arguments>, "name"> & { readonly name?: string | undefined };

/** A house that can also attach graphs and guard LangChain's tools. */
export class House extends BaseHouse {
  constructor(name: string, options?: HouseOptions) {
    super(name, options);
    beforeRerun(followFramework);
  }

  /**
   * Declares an agent or a graph as an entry point, and returns the copy to invoke. Each thread is the session with its
   * `thread_id`, and a run's options are in `configurable.statehouse`. `name` defaults to the graph's, and then to the house's.
   */
  override attach<T extends Attachable>(graph: T, { name }: { name?: string | undefined } = {}): T {
    followFramework();
    const attached = new Attacher(this.recorder).attach(graph, name);
    rethrowCaughtPauses(graphOf(attached));
    return attached;
  }

  /**
   * Returns a guarded copy of a tool. Its planned calls have one record and save two commits, compared with those of a tool
   * that `tool()` has built around a guarded function. A message with the status `error` counts as `ErrorResult`.
   */
  guardTool<Arguments extends object, T extends object>(options: ToolGuard<Arguments>, tool: T & ToolOf<Arguments>): T {
    const body: unknown = Object(tool)._call;
    if (typeof body !== "function") {
      throw new TypeError("guardTool takes a StructuredTool, such as one that tool() or an MCP adapter returns");
    }
    const run = async (args: Arguments, manager: unknown, config?: object): Promise<unknown> => {
      // `tool()` rejects at an abort while its function continues, and `reconcile` could then miss an effect that is to come.
      const shielded = options.reconcile ? { ...config, signal: new AbortController().signal } : config;
      const output = await body.call(tool, args, manager, shielded);
      const [first] = [output].flat();
      return ToolMessage.isInstance(first) && first.status === "error"
        ? Promise.reject(new ErrorResult(first.content))
        : output;
    };
    const guarded = this.guard({ ...options, name: options.name ?? tool.name }, run);
    const copy = Object.create(Object.getPrototypeOf(tool), Object.getOwnPropertyDescriptors(tool));
    return Object.assign(copy, { _call: guarded }, "func" in tool && { func: guarded });
  }

  /** @internal */
  protected override aroundEntry(task: () => unknown): unknown {
    followFramework();
    rethrowEntryPauses();
    return this.recorder.hasBudget ? requiringCharges(task) : task();
  }
}

function followFramework(): void {
  requireFramework();
  locateSessionWith(threadId);
  locateNodeWith(nodePath);
  locateTaskWith(taskId);
  patchFramework();
}
