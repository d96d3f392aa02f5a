/** The client to which a test has pointed every `House` of the process. */

import type { Statehouse } from "./client.js";
import { sharedState } from "./copies.js";

/** The members are set while such a test runs. */
interface TestTarget {
  client?: Statehouse | undefined;
  /** Called when the test ends. */
  cleanUps?: (() => void)[] | undefined;
}

export const testTarget = sharedState("house/testTarget", (): TestTarget => ({}));
