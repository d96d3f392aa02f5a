/** Locates the calling code among the nodes of nested graphs. */

import { configurable } from "./invocations.js";

/** Returns the names of the running nodes, outermost first. */
export function nodePath(): string[] {
  // A namespace has a NODE:TASK_ID for each level, and a bare number where a task calls a further subgraph.
  return String(configurable().checkpoint_ns ?? "")
    .split("|")
    .filter((level) => level.includes(":"))
    .map((level) => level.slice(0, level.indexOf(":")));
}
