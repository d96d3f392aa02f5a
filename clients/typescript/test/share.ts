/** The nodes that the files of tests share, each in a process of its own. */

import { Cluster, GUARDED, IN_MEMORY } from "./nodes.js";

/** Starts one node and one that asks for a token, unless one is named; `environment` tells the tests of them. */
export async function shareNodes(): Promise<{ environment: Record<string, string>; stop: () => Promise<void> }> {
  if (process.env.STATEHOUSE_TEST_HTTP) {
    return { environment: {}, stop: async () => undefined };
  }
  // The open node keeps the data of all packages' tests in its heap.
  const roomy = { ...IN_MEMORY, STATEHOUSE_JVM_OPTS: `${IN_MEMORY.STATEHOUSE_JVM_OPTS} -Xmx1g` };
  const starts = [Cluster.start(1, roomy), Cluster.start(1, GUARDED)];
  const stop = async (): Promise<void> => {
    // One that did not start has stopped itself.
    await Promise.allSettled(starts.map(async (start) => (await start).stop()));
  };
  try {
    const [open, guarded] = (await Promise.all(starts)).map((cluster) => cluster.addresses) as [string, string];
    return { environment: { STATEHOUSE_TEST_HTTP: open, STATEHOUSE_TEST_HTTP_GUARDED: guarded }, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
