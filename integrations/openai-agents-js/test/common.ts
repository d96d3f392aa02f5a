/** Shared test helpers. */

import type { AgentInputItem } from "@openai/agents";
import type { StatehouseOptions } from "statehouse-client";

let number = 0;

/** Returns options for the test node, with a new namespace. */
export function options(): StatehouseOptions {
  const addresses = process.env.STATEHOUSE_TEST_HTTP;
  if (!addresses) {
    throw new Error("STATEHOUSE_TEST_HTTP names no node; ./scripts/check-typescript starts one");
  }
  return { addresses, namespace: `test-agents-${process.pid}-${Date.now()}-${++number}`, timeoutMs: 60_000 };
}

export const said = (...texts: string[]): AgentInputItem[] =>
  texts.map((content) => ({ type: "message", role: "user", content }));
