/** Sends unary calls with Node's `http` and `https` modules, which need a fraction of the CPU time of its `fetch`. */

import { builtin, hasFiles } from "./files.js";
import { fetchPost, type Post, type Reply } from "./post.js";

/** The parts of `node:http` and `node:https` that are used. */
export interface HttpModule {
  Agent: new (options: object) => Agent;
  request(url: string, options: object, onResponse: (incoming: Incoming) => void): Outgoing;
}

/** A connection pool. Its idle connections do not keep the process alive. */
export interface Agent {
  createConnection(...parameters: unknown[]): { readonly connecting: boolean; destroy(error: Error): void };
}

interface Outgoing {
  on(event: "error", listener: (error: Error) => void): unknown;
  end(body: Uint8Array | string): unknown;
  destroy(error: Error): unknown;
}

/** A response whose body is still arriving. */
export interface Incoming {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string | string[]>>;
  setEncoding(encoding: "utf8"): unknown;
  on(event: "data", listener: (text: string) => void): unknown;
  on(event: "end" | "error", listener: (error: Error) => void): unknown;
}

interface Diagnostics {
  hasSubscribers(channel: string): boolean;
}

/** The idle timeout is shorter than a node's, so that no request is sent on a connection that the node is closing. */
export const POOLING = { keepAlive: true, timeout: 4000 };
/** Matches the connect timeout of Node's `fetch`. */
const CONNECT_TIMEOUT_MS = 10_000;
const DISPATCHERS = [1, 2].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));

/** The transports by module name. All clients share their connections, as they do with `fetch`. */
const shared = new Map<string, Post>();
const inspected = new WeakMap<object, boolean>();
// Wrapped because browsers reject a `fetch` that is called with another object as `this`.
const withFetch = fetchPost((url, init) => fetch(url, init));

/** The default transport: Node's modules where they behave like the platform's `fetch`, and otherwise that `fetch`. */
export const platformPost: Post = (url, headers, body, onStart) => {
  const post = isPlainNode() ? pooled(url.startsWith("https:") ? "node:https" : "node:http") : withFetch;
  return post(url, headers, body, onStart);
};

/** Returns a transport that sends requests through the agent's connections. */
export function nodePost(http: HttpModule, agent: () => Agent): Post {
  return (url, headers, body, onStart) => {
    let request: Outgoing | undefined;
    const reply = new Promise<Reply>((resolve, reject) => {
      // Some firewalls reject requests without a user agent.
      const options = { method: "POST", headers: { ...headers, "user-agent": "node" }, agent: agent() };
      request = http.request(url, options, (incoming) => {
        onStart();
        const status = incoming.statusCode;
        const header = (name: string): string | undefined => incoming.headers[name]?.toString();
        let text = "";
        incoming.setEncoding("utf8");
        incoming.on("data", (more) => {
          text += more;
        });
        incoming.on("end", () => resolve({ ok: status >= 200 && status < 300, status, text, header }));
        incoming.on("error", reject);
      });
      request.on("error", reject);
      request.end(body);
    });
    return { reply, cancel: () => request?.destroy(new Error("the request was canceled")) };
  };
}

function pooled(module: string): Post {
  let post = shared.get(module);
  if (post === undefined) {
    const http = builtin<HttpModule>(module);
    const agent = withConnectTimeout(new http.Agent(POOLING));
    post = nodePost(http, () => agent);
    shared.set(module, post);
  }
  return post;
}

function withConnectTimeout(agent: Agent): Agent {
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (...parameters) => {
    const socket = connect(...parameters);
    const check = (): unknown => socket.connecting && socket.destroy(new Error("connect ETIMEDOUT"));
    (setTimeout(check, CONNECT_TIMEOUT_MS) as unknown as { unref?(): void }).unref?.();
    return socket;
  };
  return agent;
}

/**
 * Returns whether this is Node with unmodified networking. Applications install proxies, CAs, mocks and tracing by
 * replacing or observing the global `fetch`, at any time, and those must apply to the client's requests.
 */
function isPlainNode(): boolean {
  const scope = globalThis as { fetch?: object } & Record<symbol, object | undefined>;
  return (
    scope.fetch !== undefined &&
    inspect(scope.fetch, (one) => /internal\/deps\/undici|lazyUndici/.test(String(one)) && hasFiles()) &&
    DISPATCHERS.every((name) => scope[name] === undefined || inspect(scope[name], isDefaultDispatcher)) &&
    inspect(builtin<HttpModule>("node:http").request, (one) => String(one).includes("new ClientRequest(")) &&
    !builtin<Diagnostics>("node:diagnostics_channel").hasSubscribers("undici:request:create")
  );
}

function isDefaultDispatcher(dispatcher: object): boolean {
  const fields = dispatcher as Record<string | symbol, object | undefined>;
  const name = Object.getOwnPropertySymbols(dispatcher).find(({ description }) => description === "options");
  const options = name && fields[name];
  return (
    dispatcher.constructor.name === "Agent" &&
    fields.dispatch === Object.getPrototypeOf(dispatcher).dispatch &&
    options !== undefined &&
    Object.values(options).every((value) => value === undefined || value === Number.POSITIVE_INFINITY)
  );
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
