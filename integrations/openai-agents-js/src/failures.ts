/** Recovers the failures that the SDK hides from a tool's caller, which a guard would otherwise store as successes. */

import { AsyncLocalStorage } from "node:async_hooks";
import * as v8 from "node:v8";
import { type MCPServer, MCPServerSSE, MCPServerStdio, MCPServerStreamableHttp, RunContext, tool } from "@openai/agents";
import { StatehouseError } from "statehouse-client";
import { GuardError, RunPaused } from "statehouse-client/runs";
import { innermost } from "./active.js";
import { TESTED } from "./framework.js";

/** How one invocation of a tool went. */
export interface Invocation {
  /** The tool's output or error text, as the SDK passes it to the model. */
  readonly output: unknown;
  /** The error that the SDK replaced with `output`. */
  readonly thrown?: { readonly error: unknown } | undefined;
  /** Whether an MCP server flagged its result with `isError`. */
  readonly isErrorResult: boolean;
}

const DEFAULT_ERROR_TEXT = "An error occurred while running the tool.";

const mcpCall = new AsyncLocalStorage<{ isError: boolean }>();
const observed = new WeakSet<object>();
let selfTest: Promise<void> | undefined;

/**
 * Invokes a tool that the SDK's `tool()` built.
 *
 * `tool()` keeps `execute` and `errorFunction` in a closure, and joins them with `execute(...).catch(errorFunction)`. It offers
 * no hook that sees the error, so this notes the promise on which `catch` is called last before `invoke` first yields.
 * With `awaitsFunction`, a timeout is reported only once the function has ended.
 */
export async function observe(invoke: () => Promise<unknown>, awaitsFunction = false): Promise<Invocation> {
  const [mcp, original] = [{ isError: false }, Promise.prototype.catch];
  let execution: Promise<unknown> | undefined;
  let thrown: Invocation["thrown"];
  let invocation: Promise<unknown>;
  Promise.prototype.catch = function (this: Promise<unknown>, handler) {
    execution = this;
    return original.call(this, handler);
  } as typeof original;
  try {
    invocation = mcpCall.run(mcp, invoke);
  } finally {
    Promise.prototype.catch = original;
  }
  execution?.catch((error: unknown) => {
    thrown = { error };
  });
  const output = await invocation.finally(() => awaitsFunction && Promise.allSettled([execution]));
  return { output, thrown, isErrorResult: mcp.isError };
}

/**
 * Invokes a tool without a patch. Only the SDK's default text shows that it has thrown. Statehouse's own errors are then
 * recovered from the promises that `invoke` has chained to before it first yields.
 */
export async function unobserved(invoke: () => Promise<unknown>): Promise<Invocation> {
  const [mcp, chained] = [{ isError: false }, [] as Promise<unknown>[]];
  const stop = onChaining((promise) => chained.push(promise));
  const invocation = (async () => mcpCall.run(mcp, invoke))();
  stop();
  let error: unknown;
  for (const promise of chained) {
    promise.then(undefined, (reason: unknown) => {
      error = innermost(reason);
    });
  }
  const output = await invocation;
  const hasThrown = typeof output === "string" && output.startsWith(DEFAULT_ERROR_TEXT);
  const isOwn = error instanceof RunPaused || (hasThrown && error instanceof StatehouseError);
  return { output, thrown: isOwn ? { error } : undefined, isErrorResult: mcp.isError || hasThrown };
}

function onChaining(listener: (promise: Promise<unknown>) => void): () => void {
  try {
    return v8.promiseHooks.onInit((_promise, parent) => parent && listener(parent)) as () => void;
  } catch {
    // Other runtimes lack these hooks. The model then gets the SDK's text.
    return () => undefined;
  }
}

/** Throws `GuardError` unless `observe` works with the installed SDK and runtime. */
export function requireObservable(): Promise<void> {
  selfTest ??= (async () => {
    const error = new Error("self-test");
    const parameters = { type: "object" as const, properties: {}, required: [], additionalProperties: false as const };
    const probe = tool({ name: "probe", description: "", parameters, execute: () => Promise.reject(error) });
    const seen = await observe(() => probe.invoke(new RunContext(), "{}")).catch(() => undefined);
    if (seen?.thrown?.error !== error) {
      const remedy = `install version ${TESTED["@openai/agents"]}`;
      throw new GuardError(`guards cannot see the errors of tools with this version of @openai/agents; ${remedy}`);
    }
  })();
  return selfTest;
}

/** Makes `observe` see the error results of these servers, and of all servers of the SDK's own classes. */
export function observeServers(servers: readonly MCPServer[]): void {
  const classes = [MCPServerStdio, MCPServerSSE, MCPServerStreamableHttp];
  const custom = servers.filter((server) => !classes.some((one) => server instanceof one));
  for (const target of [...classes.map(({ prototype }) => prototype), ...custom].filter((one) => !observed.has(one))) {
    observed.add(target);
    for (const method of ["callTool", "callToolResult"] as const) {
      const call = target[method] as ((...args: unknown[]) => Promise<{ isError?: boolean }>) | undefined;
      if (call === undefined) {
        continue;
      }
      async function noting(this: MCPServer, ...args: unknown[]): Promise<unknown> {
        const [current, result] = [mcpCall.getStore(), await call?.apply(this, args)];
        if (current !== undefined) {
          current.isError = result?.isError === true;
        }
        return result;
      }
      Object.assign(target, { [method]: noting });
    }
  }
}
