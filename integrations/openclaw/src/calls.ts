/** The tool calls that are under way, noted where they outlive the process that makes them. */

import { createHash } from "node:crypto";
import { newId, remove, type Statehouse } from "statehouse-client";
import type { Block, ToolCall } from "./host.js";
import { shortened } from "./texts.js";

/** A call that is under way, or was when its process ended. */
interface Call {
  readonly tool: string;
  readonly params: unknown;
  /** The process that makes it. */
  readonly process: string;
}

/** The keys of a session that name them. */
export const CALLS = "calls/";
const PARAMS_MAX = 1000;

/**
 * A note is made before a tool is called, and deleted when its result is in the transcript.
 *
 * So what another process has left behind was under way when that one ended, and it is unknown whether it took effect.
 */
export class ToolCalls {
  private readonly underWay = new Map<string, readonly [session: string, key: string]>();

  constructor(
    private readonly db: Statehouse,
    private readonly process = newId(),
  ) {}

  /** Notes a call, or keeps it from being made: once, so that the model can decide to make it again. */
  async begin(session: string, { toolName, params, toolCallId }: ToolCall): Promise<Block | undefined> {
    const alike =
      CALLS +
      createHash("sha256")
        .update(JSON.stringify([toolName, params], inOrder))
        .digest("hex");
    const before = await this.leftBehind(session, alike);
    if (before.length > 0) {
      await this.db.commit(before.map(({ key }) => remove(session, key)));
      const blockReason =
        "This very call was under way when the gateway was restarted, and it is unknown whether it took effect. " +
        "Find out first. If it did not, call it again: then it is made.";
      return { block: true, blockReason };
    }
    // The same call may be made twice at once, and each ends by itself.
    const key = `${alike}/${newId()}`;
    await this.db.put(session, key, { tool: toolName, params: shortened(params, PARAMS_MAX), process: this.process });
    if (toolCallId !== undefined) {
      this.underWay.set(toolCallId, [session, key]);
    }
    return undefined;
  }

  /** Forgets a call whose result is known. */
  async end(toolCallId: string): Promise<void> {
    const noted = this.underWay.get(toolCallId);
    if (noted !== undefined) {
      this.underWay.delete(toolCallId);
      await this.db.delete(...noted);
    }
  }

  /** What to tell the model of calls that another process has left behind; empty when there are none. */
  async interrupted(session: string): Promise<string> {
    const lines = (await this.leftBehind(session, CALLS)).map(({ call }) => `- ${call.tool} ${JSON.stringify(call.params)}`);
    return lines.length === 0
      ? ""
      : `The gateway was restarted while these tools were being called. Find out whether they took effect before you call them again:\n${lines.join("\n")}`;
  }

  /** The calls that other processes have noted under a prefix. */
  private async leftBehind(session: string, prefix: string): Promise<{ key: string; call: Call }[]> {
    const found: { key: string; call: Call }[] = [];
    for await (const { key, value } of this.db.scan<Call>(session, prefix)) {
      if (value !== undefined && value.process !== this.process) {
        found.push({ key, call: value });
      }
    }
    return found;
  }
}

/** The same parameters are the same call, in whatever order the model names them. */
function inOrder(_: string, value: unknown): unknown {
  return typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
    : value;
}
