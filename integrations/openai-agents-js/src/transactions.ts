/** Validates and identifies the SDK's history transactions. */

import { type AgentInputItem, protocol, type SessionHistoryTransactionArgs, UserError } from "@openai/agents";
import { canonical } from "./codec.js";

/** A transaction of either type, as the replacement of a possibly empty suffix. */
export interface SuffixReplacement {
  readonly expected: readonly AgentInputItem[];
  readonly replacement: readonly AgentInputItem[];
}

/** Returns a copy of the transaction. Throws `UserError` if it is malformed, as the SDK's `MemorySession` does. */
export function parseTransaction({ operationId, transaction }: SessionHistoryTransactionArgs): SuffixReplacement {
  if (typeof operationId !== "string" || operationId.trim() === "") {
    throw new UserError("Session history transaction operationId must be a non-empty string.");
  }
  switch (transaction?.type) {
    case "append_items":
      return { expected: [], replacement: validItems(transaction.items) };
    case "replace_suffix":
      return { expected: validItems(transaction.expectedSuffix), replacement: validItems(transaction.replacement) };
    default:
      throw new UserError("Unsupported session history transaction type.");
  }
}

/** Returns the SHA-256 of a value's canonical form, in hexadecimal. */
export async function digest(value: unknown): Promise<string> {
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(canonical(value)));
  return Array.from(new Uint8Array(hash), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

function validItems(items: readonly AgentInputItem[]): AgentInputItem[] {
  try {
    return structuredClone(items).map((item) => {
      protocol.ModelItem.parse(item);
      return item;
    });
  } catch {
    throw new UserError("Session history transaction items contain invalid or unsupported data.");
  }
}
