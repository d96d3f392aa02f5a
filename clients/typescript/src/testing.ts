/**
 * Real Statehouse nodes for tests, with any test runner. Not for browsers.
 *
 * Requires the `statehouse-server` package, or a build named by STATEHOUSE_DIST. Nodes do not keep the process alive, and
 * exit with it, even after `kill -9`.
 */

import { Statehouse } from "./client.js";
import { Cluster } from "./node/cluster.js";
import type { StatehouseOptions } from "./options.js";
import { testTarget } from "./test-target.js";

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

/**
 * Points every `House` of the process at the shared node and a new namespace until a test ends, and returns a client of that
 * namespace. `NOT_DONE` from `reconcile` then counts at once, and an entry point replaces one of the same name that was
 * declared outside the test. Throws if another test of the process is using the houses.
 *
 * @param test the context of a `node:test` test, or any object whose `after` registers a cleanup
 */
export async function testHouses(test: { after(cleanUp: () => void): unknown }): Promise<Statehouse> {
  const db = await testClient();
  if (testTarget.client !== undefined) {
    throw new Error("another test is using the houses; call testHouses once per test, and run a file's tests one at a time");
  }
  testTarget.client = db.with({ role: "recorder" });
  testTarget.cleanUps = [];
  test.after(() => {
    for (const cleanUp of testTarget.cleanUps ?? []) {
      cleanUp();
    }
    testTarget.client = undefined;
    testTarget.cleanUps = undefined;
  });
  return db;
}
