/** What this repository's tests need beyond `statehouse-client/testing`. */

import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { add, Statehouse } from "../src/index.js";

export { Cluster, freePort, Node } from "../src/testing.js";

/** Compiled, this lies in build/test. */
export const PACKAGE = fileURLToPath(new URL("../..", import.meta.url));
export const ROOT = resolve(PACKAGE, "../..");
/** For calls whose time is not what is tested, on a busy machine. */
export const PATIENT = { timeoutMs: 120_000, retry: { tryTimeoutMs: 10_000 } };

export const IN_MEMORY = {
  STATEHOUSE_USE_MEMORY: "true",
  STATEHOUSE_JVM_OPTS: "-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
};
/** The secret by which the first token of a guarded node is made. */
export const BOOTSTRAP = "b".repeat(40);
export const GUARDED = { ...IN_MEMORY, STATEHOUSE_AUTH: "true", STATEHOUSE_AUTH_BOOTSTRAP: BOOTSTRAP };

/** Waits until a new cluster accepts edits. `Cluster` already does so, unless it requires a token or TLS. */
export async function awaitAllFeatures(addresses: string): Promise<void> {
  await new Statehouse({ addresses, ...PATIENT }).commit([add("ada", "sum", 1)]);
}
