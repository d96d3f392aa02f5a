/** Names the run in the checkpoint that stores its input. Two turns of a thread can have the same input. */

import type { BaseCheckpointSaver, CheckpointMetadata } from "@langchain/langgraph";

const RUN = "statehouse_run";

const originals = new WeakMap<object, BaseCheckpointSaver>();

/** Returns a view of a checkpointer for one invocation. LangGraph JS passes no metadata of its caller to a checkpointer. */
export function markingInput(saver: BaseCheckpointSaver, runId: string): BaseCheckpointSaver {
  const put: BaseCheckpointSaver["put"] = (config, checkpoint, metadata, versions) => {
    const isInput = metadata.source === "input" && !config.configurable?.checkpoint_ns;
    return saver.put(config, checkpoint, isInput ? { ...metadata, ...{ [RUN]: runId } } : metadata, versions);
  };
  const view = new Proxy(saver, {
    get(_, name) {
      const value: unknown = name === "put" ? put : Reflect.get(saver, name);
      return typeof value === "function" && name !== "constructor" ? value.bind(saver) : value;
    },
  });
  originals.set(view, saver);
  return view;
}

/** Returns the checkpointer behind a view, and any other value unchanged. */
export function originalSaver(saver: unknown): unknown {
  return originals.get(Object(saver)) ?? saver;
}

/** Returns the id of the run whose input a checkpoint stores, if it is marked. */
export function markedRun(metadata: CheckpointMetadata | undefined): unknown {
  return Object(metadata)[RUN];
}
