/** Shared test helpers. */

import type { AgentInputItem } from "@openai/agents";
import type { StatehouseOptions } from "statehouse-client";
import { newNamespace, testAddress } from "statehouse-client/testing";

const addresses = await testAddress();

/** Returns options for the test node, with a new namespace. */
export function options(): StatehouseOptions {
  return { addresses, namespace: newNamespace(), timeoutMs: 60_000 };
}

export const said = (...texts: string[]): AgentInputItem[] =>
  texts.map((content) => ({ type: "message", role: "user", content }));
