/** Answers an MCP request with the call of a guarded function. */

import { StatehouseError } from "../../errors.js";
import { canonical, digest, toJson } from "../common/digest.js";
import { RunCancelled, type RunInfo } from "../common/run-info.js";
import { warn } from "../common/warn.js";
import { isRerun } from "../core/active-rerun.js";
import type { Settings } from "../core/settings.js";
import { ErrorResult, GuardError, isNoResult, type Pause, ResultUnavailable } from "../guards/guard.js";
import { keyOf, oncePerRun } from "../guards/keys.js";
import { checkFunction } from "./entry-function.js";
import { type FunctionGuard, GuardedFunction, NAME_REMEDY } from "./guarded-function.js";
import { type CallerOptions, callerOf, type McpContext, shielded } from "./mcp-context.js";
import { Pending, type PendingOptions, STOP } from "./pending.js";
import type { Signature } from "./signature.js";

/** The MCP clients of OpenAI Agents and Google ADK time out after 5 seconds. */
const WAIT_MS = 3000;

/** The guard of an MCP tool. */
export interface McpGuard<Arguments> extends FunctionGuard<Arguments>, CallerOptions, PendingOptions {
  /** Whether a key runs once among all callers. Later ones learn only that it was requested. */
  readonly sharedKey?: boolean | undefined;
}

/** Reports a pause or a refusal. Only an error result is exempt from an output schema, and no client takes it for a success. */
export type McpNotice = {
  content: { type: "text"; text: string }[];
  isError: true;
  _meta: { "io.statehouse/call": Record<string, string> };
};

/** Carries an error result or a request for input past the guard, which must not store it as a success. */
class Unfinished extends ErrorResult {}

/** Makes each call a run of its caller, even if the client is an agent in this process. */
export class McpTool {
  readonly guarded: GuardedFunction;
  private readonly pending: Pending;

  constructor(
    settings: Settings,
    private readonly options: McpGuard<unknown>,
    target: (args: unknown, context?: McpContext) => unknown,
    signature: Signature,
  ) {
    const { name, caller, anonymous, sharedKey, ...guard } = options;
    checkFunction(name, target, NAME_REMEDY);
    if (typeof guard.key !== "function" || guard.key === oncePerRun) {
      throw new GuardError(`the guard for ${name} has no business key; it must be a function of the arguments`);
    }
    if (!(caller === undefined || typeof caller === "function")) {
      throw new GuardError(`caller in the guard for ${name} must be a function of the access token`);
    }
    if (!(anonymous === undefined || (typeof anonymous === "string" && anonymous !== ""))) {
      throw new GuardError(`anonymous in the guard for ${name} must be the name of a user`);
    }
    // The digest has a fixed length, so no choice of arguments reaches another user's key.
    const scoped = (args: unknown, run: RunInfo): string => `${digest(run.labels.user)}/${keyOf(guard, name, args, run)}`;
    const execute = async (args: unknown, context?: McpContext): Promise<unknown> => finished(await target(args, context));
    this.pending = new Pending(settings, { ...options, waitMs: options.waitMs ?? WAIT_MS }, options.executeApproved);
    this.guarded = new GuardedFunction(settings, { ...guard, name, key: sharedKey ? guard.key : scoped }, execute, signature, [
      "caller",
      "anonymous",
      "sharedKey",
    ]);
  }

  async call(args: unknown, context: McpContext): Promise<unknown> {
    const { guarded, pending } = this;
    if (context?.mcpReq === undefined) {
      const cause = Object(context).signal ? "@modelcontextprotocol/sdk 1 is not supported" : "it got no request context";
      const remedy = "register it with an inputSchema, in version 2 of @modelcontextprotocol/server";
      throw new GuardError(`${guarded.name} was not executed, since ${cause}; ${remedy}`);
    }
    if (isRerun()) {
      throw new GuardError(`${guarded.name} is a guarded MCP tool, which a rerun cannot execute; remove it from live`);
    }
    try {
      const user = callerOf(context, this.options);
      const attempt = guarded.callAs({ user }, args, [shielded(context)]);
      return asResult(await pending.call(attempt, (pause) => this.paused(pause), context.mcpReq.signal));
    } catch (error) {
      return this.failed(error);
    }
  }

  private paused(pause: Pause): McpNotice {
    const approval = pause.kind === "approval" && { approval: pause.id, url: this.pending.link(pause) };
    return notice(this.pending.text(pause), { status: "pending", reason: pause.kind, ...approval });
  }

  private failed(error: unknown): unknown {
    const { name } = this.guarded;
    if (error instanceof Unfinished) {
      return error.content;
    }
    if (isNoResult(error)) {
      return notice(error.message, { status: error instanceof ResultUnavailable ? "executed" : "refused" });
    }
    if (error instanceof RunCancelled) {
      return notice(`This call of ${name} was cancelled, and will not be continued.`, { status: "cancelled" });
    }
    if (error instanceof GuardError || !(error instanceof StatehouseError)) {
      throw error;
    }
    warn(`a call of ${name} is unconfirmed: ${error.message}`);
    return notice(`The outcome of ${name} could not be confirmed. ${STOP}`, { status: "unconfirmed" });
  }
}

/** Returns a result as the SDK would send it, so that a repeat gets the same. */
function finished(result: unknown): unknown {
  const { isError, resultType = "complete" } = Object(result);
  if (isError || resultType !== "complete") {
    throw new Unfinished(result);
  }
  try {
    return JSON.parse(JSON.stringify(result));
  } catch {
    return result;
  }
}

/** Wraps a plain value, such as one with which a person has reconciled the call. */
function asResult(value: unknown): unknown {
  const { content, structuredContent } = Object(value);
  if (Array.isArray(content) || structuredContent !== undefined) {
    return value;
  }
  const text = typeof value === "string" ? value : canonical(toJson(value));
  return { content: [{ type: "text", text }], ...(text !== value && value != null && { structuredContent: value }) };
}

function notice(text: string, facts: Record<string, string>): McpNotice {
  return { content: [{ type: "text", text }], isError: true, _meta: { "io.statehouse/call": facts } };
}
