/** The key layout of checkpoints. Each thread is one agent; checkpoint namespaces and IDs are parts of its keys. */

import type { RunnableConfig } from "@langchain/core/runnables";
import { getCheckpointId } from "@langchain/langgraph-checkpoint";
import { decodePart, encodePart, LONE_SURROGATE } from "../common/text.js";

/** The key that is written when a thread is deleted. */
export const DELETED = "deleted";
/** The key that is written when a worker takes over an abandoned run. */
export const TAKEN = "taken";
export const HEADS = "h/";
export const CHECKPOINTS = "c/";

/** Marks an agent ID that holds a fully encoded thread ID. */
const ENCODED = "%=";

/** Returns the agent of a thread. The cluster reserves IDs that start with `@`, and this adapter those that start with `%`. */
export function agentOf(threadId: unknown): string {
  const thread = String(threadId);
  return LONE_SURROGATE.test(thread) ? ENCODED + encodePart(thread) : thread.replace(/^[@%]/, encodeURIComponent);
}

/** Reverses `agentOf`. */
export function threadOf(agent: string): string {
  return agent.startsWith(ENCODED) ? decodePart(agent.slice(ENCODED.length)) : agent.replace(/^%(40|25)/, decodeURIComponent);
}

/** Returns the key of a list segment, which all namespaces and channels of a thread share. */
export const segmentKey = (digest: string): string => `s/${digest}`;

/** Identifies a checkpoint, or a checkpoint namespace if the ID is empty. */
export class Place {
  constructor(
    readonly agent: string,
    readonly namespace: string,
    readonly id: string,
  ) {}

  /** Returns the place that a config selects, or `undefined` if it has no thread ID. */
  static of(config: RunnableConfig): Place | undefined {
    const { thread_id, checkpoint_ns = "" } = config.configurable ?? {};
    return thread_id === undefined ? undefined : new Place(agentOf(thread_id), checkpoint_ns, getCheckpointId(config) || "");
  }

  static require(config: RunnableConfig): Place {
    const place = Place.of(config);
    if (place === undefined) {
      throw new Error('the config has no "thread_id"; invoke the graph with { configurable: { thread_id: "…" } }');
    }
    return place;
  }

  /** Parses the key of a checkpoint or of a write. */
  static ofKey(agent: string, key: string): Place {
    const [, namespace = "", id = ""] = key.split("/").map(decodePart);
    return new Place(agent, namespace, id);
  }

  at(id: string): Place {
    return new Place(this.agent, this.namespace, id);
  }

  get config(): RunnableConfig {
    return { configurable: { thread_id: threadOf(this.agent), checkpoint_ns: this.namespace, checkpoint_id: this.id } };
  }

  /** A unique name, for use as a map key. */
  get name(): string {
    return JSON.stringify([this.agent, this.namespace, this.id]);
  }

  get head(): string {
    return key("h", this.namespace);
  }

  get checkpoint(): string {
    return key("c", this.namespace, this.id);
  }

  /** The prefix of this checkpoint's writes. */
  get writes(): string {
    return key("w", this.namespace, this.id, "");
  }

  /** The prefix of the writes of all checkpoints in the namespace. */
  get allWrites(): string {
    return key("w", this.namespace, "");
  }

  write(task: string, index: number): string {
    return key("w", this.namespace, this.id, task, index);
  }

  value(channel: string, version: string | number): string {
    return key("v", this.namespace, channel, version);
  }
}

const key = (...parts: readonly (string | number)[]): string => parts.map(encodePart).join("/");
