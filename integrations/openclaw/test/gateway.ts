/** A gateway as the plug-in sees it. Run as a program, it calls a tool, and is to be killed in the middle of that. */

import { fileURLToPath } from "node:url";
import type { Statehouse } from "statehouse-client";
import { newNamespace, testAddress } from "statehouse-client/testing";
import type { Api, Assembled, Assembly, Block, Host, ToolCall, Turn } from "../src/host.js";
import { register } from "../src/plugin.js";

const addresses = await testAddress();

/** Returns a plugin configuration for the test node, with a new namespace. */
export function config(): { addresses: string; namespace: string } {
  return { addresses, namespace: newNamespace() };
}

export interface Engine {
  commitTurn(turn: Turn): Promise<{ status: string }>;
  assemble(asked: Assembly): Promise<Assembled>;
  compact(asked: object): Promise<object>;
}

export class Gateway {
  engine!: Engine;
  /** What a tool is called through. */
  call!: (call: ToolCall, context: { sessionId?: string }) => Promise<Block | undefined>;
  /** Tells that the result of a call is written. */
  wrote!: (result: { toolCallId?: string }) => void;
  readonly warnings: string[] = [];

  constructor(pluginConfig: Readonly<Record<string, string>>, memory = "", client?: Statehouse) {
    const host: Host = {
      buildMemorySystemPromptAddition: () => memory || undefined,
      delegateCompactionToRuntime: async () => ({ ok: true, compacted: true }),
    };
    const api = {
      pluginConfig,
      logger: { warn: (message: string) => this.warnings.push(message) },
      registerContextEngine: (_: string, make: () => object) => {
        this.engine = make() as Engine;
      },
      on: (hook: string, act: never) => {
        if (hook === "before_tool_call") {
          this.call = act;
        } else {
          this.wrote = act;
        }
      },
    };
    register(api as Api, host, client);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [, , addresses = "", namespace = "", sessionId = ""] = process.argv;
  await new Gateway({ addresses, namespace }).call({ toolName: "pay", params: { bill: 7, note: "rent" } }, { sessionId });
  console.log("under way");
  setInterval(() => undefined, 1000);
}
