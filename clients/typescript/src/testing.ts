/**
 * Real Statehouse nodes for tests, with any test runner. Not for browsers.
 *
 * Requires the `statehouse-server` package, or a build named by STATEHOUSE_DIST. Nodes do not keep the process alive, and
 * exit with it, even after `kill -9`.
 */

import { Statehouse } from "./client.js";
import { Cluster } from "./node/cluster.js";
import type { StatehouseOptions } from "./options.js";

export { Cluster, type Environment, freePort, Node } from "./node/cluster.js";

/** Generous, because test machines are often busy. */
const TIMEOUT_MS = 60_000;

let shared: Promise<string> | undefined;

/** Returns the address of an in-memory node that this process shares, or of the node that STATEHOUSE_TEST_HTTP names. */
export async function testAddress(): Promise<string> {
  if (process.env.STATEHOUSE_TEST_HTTP) {
    return process.env.STATEHOUSE_TEST_HTTP;
  }
  shared ??= Cluster.start(1, { STATEHOUSE_USE_MEMORY: "true" }).then((node) => node.addresses);
  return shared;
}

/**
 * Returns a namespace that no other test uses, in any process. Pass it to adapters, which otherwise use their own
 * default namespace.
 */
export const newNamespace = (): string => `test-${crypto.randomUUID().slice(-12)}`;

/** Returns a client of the shared node, in a new namespace. */
export async function testClient(options: StatehouseOptions = {}): Promise<Statehouse> {
  const defaults = { namespace: newNamespace(), timeline: "main", token: "", timeoutMs: TIMEOUT_MS };
  return new Statehouse({ ...defaults, ...options, addresses: options.addresses ?? (await testAddress()) });
}
