/** The context of a request in the official MCP SDK: its caller and its cancellation. */

import { CallRefused } from "../guards/guard.js";

/** The members of the SDK's `AuthInfo` that can identify a caller. */
export interface McpAuth {
  readonly clientId: string;
  readonly extra?: Record<string, unknown> | undefined;
}

/** The members of the SDK's `ServerContext` that a guard reads. */
export interface McpContext {
  readonly mcpReq: { readonly signal: AbortSignal };
  readonly http?: { readonly authInfo?: McpAuth | undefined } | undefined;
}

/** The options that identify the caller of an MCP tool. */
export interface CallerOptions {
  /** Returns the user of a verified access token. Default: the claims `iss` and `sub` in `extra`. */
  readonly caller?: ((auth: McpAuth) => string | undefined) | undefined;
  /** The user of all requests without a token, as on stdio. Without it, they are refused. */
  readonly anonymous?: string | undefined;
}

/** Returns the `user` label of a request, or throws `CallRefused`. */
export function callerOf({ http }: McpContext, { caller = subject, anonymous }: CallerOptions): string {
  const user = http?.authInfo ? caller(http.authInfo) : anonymous;
  if (typeof user === "string" && user !== "") {
    return user;
  }
  throw new CallRefused(
    http?.authInfo
      ? "Not executed: the token names no user. The server must supply its subject, or set the option caller."
      : "Not executed: the caller is not authenticated. The server must verify tokens, or set the option anonymous.",
  );
}

/** Returns a context whose signal never aborts, and whose notifications do not throw once the client has gone. */
export function shielded(context: McpContext): McpContext {
  const { mcpReq } = context;
  const quiet = (method: string) => {
    return async (...args: unknown[]): Promise<void> => {
      try {
        await Reflect.apply(Reflect.get(mcpReq, method), mcpReq, args);
      } catch (error) {
        if (!mcpReq.signal.aborted) {
          throw error;
        }
      }
    };
  };
  const replaced = { signal: new AbortController().signal, notify: quiet("notify"), log: quiet("log") };
  return { ...context, mcpReq: { ...mcpReq, ...replaced } };
}

/** The client id is no substitute: an application's users share it, and it changes with each registration. */
function subject({ extra }: McpAuth): string | undefined {
  const { iss, sub } = extra ?? {};
  return typeof sub === "string" && sub !== "" ? `${iss ? `${iss}#` : ""}${sub}` : undefined;
}
