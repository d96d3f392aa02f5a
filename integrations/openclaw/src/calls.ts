/** Records in-flight tool calls, so that they can be detected after a crash. */

import { createHash } from "node:crypto";
import { newId, remove, type Statehouse } from "statehouse-client";
import type { Block, ToolCall } from "./host.js";
import { agentOf, shortened } from "./texts.js";

/** A call that is in flight, or was when its process ended. */
interface Call {
  readonly tool: string;
  readonly params: unknown;
  /** The ID of the calling process. */
  readonly process: string;
}

/** The prefix of a session's call records. */
export const CALLS = "calls/";
const PARAMS_MAX = 1000;

/**
 * Writes a record before each tool call, and deletes it once the result is in the transcript.
 *
 * A record from another process therefore marks a call that was in flight when that process ended. Its outcome is unknown.
 */
export class ToolCalls {
  private readonly inFlight = new Map<string, readonly [session: string, key: string]>();

  constructor(
    private readonly db: Statehouse,
    private readonly process = newId(),
  ) {}

  /** Records a call. If an identical call was interrupted, blocks it once, so that the model can decide whether to repeat it. */
  async begin(sessionId: string, { toolName, params, toolCallId }: ToolCall): Promise<Block | undefined> {
    const session = agentOf(sessionId);
    const prefix =
      CALLS +
      createHash("sha256")
        .update(JSON.stringify(shortened([toolName, params], Number.POSITIVE_INFINITY), inOrder))
        .digest("hex");
    const before = await this.leftBehind(session, prefix);
    if (before.length > 0) {
      await this.db.commit(before.map(({ key }) => remove(session, key)));
      const blockReason =
        "An identical call was in flight when the gateway restarted, and it is unknown whether it took effect. " +
        "Check first. If it did not, call the tool again and it will run.";
      return { block: true, blockReason };
    }
    // Identical calls can run concurrently, so each has its own record.
    const key = `${prefix}/${newId()}`;
    await this.db.put(session, key, { tool: toolName, params: shortened(params, PARAMS_MAX), process: this.process });
    if (toolCallId !== undefined) {
      this.inFlight.set(toolCallId, [session, key]);
    }
    return undefined;
  }

  /** Forgets a call whose result is known. */
  async end(toolCallId: string): Promise<void> {
    const noted = this.inFlight.get(toolCallId);
    if (noted !== undefined) {
      this.inFlight.delete(toolCallId);
      await this.db.delete(...noted);
    }
  }

  /** Returns a system prompt addition that lists the interrupted calls, or an empty string. */
  async interrupted(sessionId: string): Promise<string> {
    const lines = (await this.leftBehind(agentOf(sessionId), CALLS)).map(
      ({ call }) => `- ${call.tool} ${JSON.stringify(call.params)}`,
    );
    return lines.length === 0
      ? ""
      : `The gateway was restarted while these tools were being called. Find out whether they took effect before you call them again:\n${lines.join("\n")}`;
  }

  /** Returns the calls that other processes have recorded under a prefix. */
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

/** Sorts object members, so that the order of the parameters does not affect a call's identity. */
function inOrder(_: string, value: unknown): unknown {
  return typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
    : value;
}
