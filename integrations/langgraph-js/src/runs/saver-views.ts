/** Views of a checkpointer that keep an invocation within its own turn of a thread. */

import { setImmediate } from "node:timers/promises";
import type { BaseCheckpointSaver, CheckpointMetadata } from "@langchain/langgraph";
import { isPause } from "statehouse-client/internal";

const RUN = "statehouse_run";
/** The task id under which LangGraph stores an answer that names no interrupt. */
const NO_TASK = "00000000-0000-0000-0000-000000000000";

const originals = new WeakMap<object, BaseCheckpointSaver>();

/** Names the run in the checkpoint that stores its input, since two turns can have the same input. */
export function markingInput(saver: BaseCheckpointSaver, runId: string): BaseCheckpointSaver {
  return view(saver, {
    put(config, checkpoint, metadata, versions) {
      const isInput = metadata.source === "input" && !config.configurable?.checkpoint_ns;
      return saver.put(config, checkpoint, isInput ? { ...metadata, ...{ [RUN]: runId } } : metadata, versions);
    },
  });
}

/** Returns the id of the run whose input a checkpoint stores, if it is marked. */
export function markedRun(metadata: CheckpointMetadata | undefined): unknown {
  return Object(metadata)[RUN];
}

/** Shows a checkpoint as the thread's latest, and ignores writes. */
export function readOnlyAt(saver: BaseCheckpointSaver, id: string): BaseCheckpointSaver {
  return view(saver, {
    getTuple(config) {
      const { checkpoint_ns: namespace, checkpoint_id: given } = config.configurable ?? {};
      return saver.getTuple(
        namespace || given ? config : { ...config, configurable: { ...config.configurable, checkpoint_id: id } },
      );
    },
    put: (config) => Promise.resolve(config),
    putWrites: () => Promise.resolve(),
  });
}

/**
 * Hides an answer that an earlier attempt has used. LangGraph keeps it with the checkpoint, and if the graph continues without
 * a new one, gives it to the task's next interrupt too. It is still needed if its attempt broke off before an interrupt.
 *
 * @param wasInterrupted whether the last attempt is known to have ended at an interrupt
 */
export function withoutUsedAnswer(saver: BaseCheckpointSaver, wasInterrupted: boolean): BaseCheckpointSaver {
  let isUsed = wasInterrupted;
  return view(saver, {
    async getTuple(config) {
      const tuple = await saver.getTuple(config);
      const writes = tuple?.pendingWrites ?? [];
      // The outermost graph is read first, and shows the pauses of all its subgraphs.
      isUsed ||= writes.some(([, channel, value]) => channel === "__interrupt__" && [value].flat().some(isPause));
      const pendingWrites = writes.filter(([task, channel]) => !(task === NO_TASK && channel === "__resume__"));
      return tuple && isUsed ? { ...tuple, pendingWrites } : tuple;
    },
  });
}

/**
 * The checkpoints and task results that LangGraph is storing in the background. A claim must follow them, or after a crash the
 * graph could generate another key for the same effect.
 */
export class PendingWrites {
  private readonly pending = new Set<Promise<unknown>>();

  watch(saver: BaseCheckpointSaver): BaseCheckpointSaver {
    return view(saver, {
      put: (...args) => this.track(saver.put(...args)),
      putWrites: (...args) => this.track(saver.putWrites(...args)),
    });
  }

  /** Rejects if a write has failed. */
  async stored(): Promise<void> {
    do {
      await Promise.all(this.pending);
      // LangGraph begins a checkpoint's write only after the previous one.
      await setImmediate();
    } while (this.pending.size > 0);
  }

  private track<T>(write: Promise<T>): Promise<T> {
    const tracked = Promise.resolve(write);
    this.pending.add(tracked);
    tracked.then(
      () => this.pending.delete(tracked),
      () => undefined,
    );
    return write;
  }
}

/** Returns the checkpointer behind a view, and any other value unchanged. */
export function originalSaver(saver: unknown): unknown {
  return originals.get(Object(saver)) ?? saver;
}

function view(saver: BaseCheckpointSaver, overrides: Partial<BaseCheckpointSaver>): BaseCheckpointSaver {
  const proxy = new Proxy(saver, {
    get(_, name) {
      const value: unknown = Reflect.get(Object.hasOwn(overrides, name) ? overrides : saver, name);
      return typeof value === "function" && name !== "constructor" ? value.bind(saver) : value;
    },
  });
  originals.set(proxy, originals.get(saver) ?? saver);
  return proxy;
}
