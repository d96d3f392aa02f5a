/** The tool calls that enclose the calling code. */

import { AsyncLocalStorage } from "node:async_hooks";
import type { Lane } from "../events/events.js";
import type { Run } from "./run.js";
import type { Settings } from "./settings.js";

/** A tool call while its tool runs. */
export interface Frame {
  readonly key: string;
  readonly name: string;
  readonly lane: Lane;
  readonly run: Run;
  readonly settings: Settings;
  /** For a guarded call, the implementations of the tool that have run under its claim. */
  readonly entered: Set<object> | undefined;
  /** Set if a guarded tool or the whole run was stopped inside this one. */
  violation?: Error;
}

export const frames = new AsyncLocalStorage<readonly Frame[]>();

/** Returns the tool calls that enclose the calling code, innermost first. */
export function enclosingTools(): readonly Frame[] {
  return frames.getStore() ?? [];
}
