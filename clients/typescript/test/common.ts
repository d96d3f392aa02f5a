/** What the tests share: a node, and a namespace for each test. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Statehouse, StatehouseOptions } from "../src/index.js";
import { Cluster, testClient } from "../src/testing.js";
import { GUARDED, PATIENT } from "./nodes.js";

export { newNamespace as freshNamespace, testAddress as address } from "../src/testing.js";

let guardedNode: Promise<string> | undefined;

/** Returns a node that requires a token, or the one that STATEHOUSE_TEST_HTTP_GUARDED names. */
export async function guarded(): Promise<string> {
  if (process.env.STATEHOUSE_TEST_HTTP_GUARDED) {
    return process.env.STATEHOUSE_TEST_HTTP_GUARDED;
  }
  guardedNode ??= Cluster.start(1, GUARDED).then((node) => node.addresses);
  return guardedNode;
}

/** Returns a client of the shared node, in a new namespace. */
export const client = (options: StatehouseOptions = {}): Promise<Statehouse> =>
  testClient({ ...PATIENT, timeline: undefined, token: undefined, ...options });

/** Until somebody waits for a resource that is held. */
export async function awaitQueue(db: Statehouse, resource: string): Promise<void> {
  while ((await db.query<{ waiting: number }>("lease.get", { resource })).waiting === 0) {
    await sleep(20);
  }
}

/** All that an iterator gives. */
export async function all<T>(from: AsyncIterable<T>): Promise<T[]> {
  const found = [];
  for await (const one of from) {
    found.push(one);
  }
  return found;
}
