/** Examines how the application has configured Node's global `fetch`. */

import { builtin, hasFiles } from "./files.js";
import type { HttpModule } from "./node-http.js";

interface Diagnostics {
  hasSubscribers(channel: string): boolean;
}

/** The options of undici's `Agent`. */
interface AgentOptions {
  readonly connect?: { readonly rejectUnauthorized?: boolean };
  /** Defaults for `connect`. */
  readonly tls?: object;
}

const DISPATCHER = Symbol.for("undici.globalDispatcher.2");
/** Holds a wrapper of `DISPATCHER`, unless the application has set it through an older undici. */
const OLD_DISPATCHER = Symbol.for("undici.globalDispatcher.1");

const scope = globalThis as { fetch?: object } & Record<symbol, object | undefined>;
const inspected = new WeakMap<object, boolean>();

/**
 * Returns whether this is Node with unmodified networking. Applications install proxies, CAs, mocks and tracing by
 * replacing or observing the global `fetch`, at any time, and those must apply to the client's requests.
 */
export function isPlainNode(): boolean {
  return (
    scope.fetch !== undefined &&
    inspect(scope.fetch, (one) => /internal\/deps\/undici|lazyUndici/.test(String(one)) && hasFiles()) &&
    [scope[DISPATCHER], scope[OLD_DISPATCHER]].every((one) => one === undefined || inspect(one, isDefaultDispatcher)) &&
    inspect(builtin<HttpModule>("node:http").request, (one) => String(one).includes("new ClientRequest(")) &&
    !builtin<Diagnostics>("node:diagnostics_channel").hasSubscribers("undici:request:create")
  );
}

/**
 * Returns a function that yields a copy of the current global dispatcher with this TLS context. It yields undefined if that
 * is a proxy, a mock or another dispatcher that cannot be copied.
 */
export function secureDispatcher(secureContext: object): () => object | undefined {
  const copies = new WeakMap<object, object>();
  return () => {
    // Node installs its dispatcher when a part of `fetch` is first used.
    new Headers();
    const current = scope[DISPATCHER];
    const options = current && agentOptions(current);
    if (current === undefined || options === undefined || typeof options.connect === "function") {
      return undefined;
    }
    if (!copies.has(current)) {
      // The client's CA is verified even if the application's other requests skip verification.
      const { rejectUnauthorized: _, ...connect } = { ...options.tls, ...options.connect };
      const changed = {
        ...options,
        tls: undefined,
        factory: field(current, "factory"),
        connect: { ...connect, secureContext },
      };
      copies.set(current, Reflect.construct(current.constructor, [changed]));
    }
    return copies.get(current);
  };
}

function isDefaultDispatcher(dispatcher: object): boolean {
  if (dispatcher === scope[OLD_DISPATCHER] && dispatcher.constructor.name === "Dispatcher1Wrapper") {
    return true;
  }
  const options = agentOptions(dispatcher);
  return (
    options !== undefined && Object.values(options).every((value) => value === undefined || value === Number.POSITIVE_INFINITY)
  );
}

/** Returns the options of a plain `Agent`; undefined for any other dispatcher. */
function agentOptions(dispatcher: object): AgentOptions | undefined {
  const isPlain =
    dispatcher.constructor.name === "Agent" &&
    Reflect.get(dispatcher, "dispatch") === Object.getPrototypeOf(dispatcher).dispatch;
  return isPlain ? field(dispatcher, "options") : undefined;
}

function field(dispatcher: object, name: string): object | undefined {
  const key = Object.getOwnPropertySymbols(dispatcher).find(({ description }) => description === name);
  return key && Reflect.get(dispatcher, key);
}

/** Evaluates `test` once per object. */
function inspect(subject: object, test: (subject: object) => boolean): boolean {
  let result = inspected.get(subject);
  if (result === undefined) {
    result = test(subject);
    inspected.set(subject, result);
  }
  return result;
}
