/** Notices that a node is lost while calls wait there: a host that vanishes closes no connection, and `fetch` does not ping. */

import type { Options } from "./options.js";

/** How often a node is asked whether it is there. */
const PROBE_INTERVAL_MS = 20_000;
/** After so many questions without an answer it counts as lost, so a busy node has 40 seconds for the first one. */
const UNANSWERED_MAX = 2;
/** How long it takes until a node counts as lost; calls that wait for less need no questions. */
export const LOST_AFTER_MS = PROBE_INTERVAL_MS * (UNANSWERED_MAX + 1);

/** A node where calls wait. */
interface Watched {
  readonly acts: Set<() => void>;
  readonly stop: () => void;
}

/** By what the views of a client share, and by address. */
const watched = new WeakMap<Options["nodes"], Map<string, Watched>>();

/** Acts when the node is lost, until the answer is called. It is asked once for all calls that wait there. */
export function onLost(options: Options, address: string, act: () => void): () => void {
  const nodes = watched.get(options.nodes) ?? new Map<string, Watched>();
  watched.set(options.nodes, nodes);
  const node = nodes.get(address) ?? watch(options, address);
  nodes.set(address, node);
  node.acts.add(act);
  return () => {
    if (node.acts.delete(act) && node.acts.size === 0) {
      node.stop();
      nodes.delete(address);
    }
  };
}

function watch(options: Options, address: string): Watched {
  const acts = new Set<() => void>();
  const aborter = new AbortController();
  let unanswered = 0;
  const send = async (): Promise<void> => {
    unanswered++;
    const response = await options.fetch(`${address}/statehouse.v1.StatehouseService/Health`, {
      method: "POST",
      headers: { ...options.headers(), "content-type": "application/json" },
      body: "{}",
      signal: aborter.signal,
      redirect: "manual",
    });
    // Whatever it says, it is there.
    unanswered = 0;
    // An answer that is not read keeps its connection.
    await response.text();
  };
  const timer = setInterval(() => {
    if (unanswered < UNANSWERED_MAX) {
      // One lost question says nothing yet: a proxy may have closed the connection that it was sent on.
      send().catch(() => undefined);
      return;
    }
    unanswered = 0;
    for (const act of acts) {
      act();
    }
  }, PROBE_INTERVAL_MS);
  const stop = (): void => {
    clearInterval(timer);
    aborter.abort();
  };
  return { acts, stop };
}
