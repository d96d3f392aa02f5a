/** The context engine, which OpenClaw calls to assemble, commit and compact turns. */

import type { Statehouse } from "statehouse-client";
import type { ToolCalls } from "./calls.js";
import type { Assembled, Assembly, Host, Turn } from "./host.js";
import { commitTurn } from "./turns.js";

/** The engine's name in `plugins.slots.contextEngine`. */
export const ENGINE = "statehouse";

/** Returns an engine that passes messages through unchanged, and tells the model which tool calls a restart interrupted. */
export function contextEngine(db: Statehouse, calls: ToolCalls, host: Host): object {
  return {
    info: {
      id: ENGINE,
      name: "Statehouse",
      ownsCompaction: false,
      transcriptSemantics: {
        currentTurnFence: "before-current-turn-entry-v1",
        turnAdvancementIdempotency: "atomic-idempotent-v1",
      },
    },
    // Messages are stored per turn, by commitTurn.
    ingest: async () => ({ ingested: false }),
    commitTurn: (turn: Turn) => commitTurn(db, turn),
    assemble: async (asked: Assembly): Promise<Assembled> => {
      const { messages, availableTools = new Set<string>(), citationsMode, sessionKey } = asked;
      const memory = host.buildMemorySystemPromptAddition({ availableTools, citationsMode, agentSessionKey: sessionKey });
      const additions = [memory, await calls.interrupted(asked.sessionId)].filter(Boolean);
      return { messages, estimatedTokens: 0, ...(additions.length > 0 && { systemPromptAddition: additions.join("\n\n") }) };
    },
    compact: (asked: object) => host.delegateCompactionToRuntime(asked),
  };
}
