/** Detects a lost node while calls wait on it: a host that vanishes closes no connection, and `fetch` does not ping. */

import type { Options } from "./options.js";

/** The interval between health probes. */
const PROBE_INTERVAL_MS = 20_000;
/** A node counts as lost after this many unanswered probes, so a busy node has 40 seconds to answer the first. */
const UNANSWERED_MAX = 2;
/** The time until a node counts as lost. Calls with a shorter timeout need no probes. */
export const LOST_AFTER_MS = PROBE_INTERVAL_MS * (UNANSWERED_MAX + 1);

/** A node on which calls are waiting. */
interface Watched {
  readonly acts: Set<() => void>;
  readonly stop: () => void;
}

/** The probed nodes, by the `Nodes` object that a client's views share and then by address. */
const watched = new WeakMap<Options["nodes"], Map<string, Watched>>();

/** Calls `act` if the node is lost, and returns a function that unsubscribes. All waiting calls share the probes. */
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
    // Any response shows that the node is alive.
    unanswered = 0;
    // An unread body keeps its connection open.
    await response.text();
  };
  const timer = setInterval(() => {
    if (unanswered < UNANSWERED_MAX) {
      // One failed probe is inconclusive: a proxy may have closed the connection that it was sent on.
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
