/** Sends calls with Node's `http` and `https` modules, which need a fraction of the CPU time of its `fetch`. */

import { builtin } from "./files.js";
import type { Fetch, Post, Reply } from "./post.js";

/** The parts of `node:http` and `node:https` that are used. */
export interface HttpModule {
  Agent: new (options: object) => Agent;
  request(url: string, options: object, onResponse: (incoming: Incoming) => void): Outgoing;
}

/** A connection pool. Its idle connections do not keep the process alive. */
export interface Agent {
  createConnection(...parameters: unknown[]): { readonly connecting: boolean; destroy(error: Error): void };
}

/** An agent and the module that it belongs to. */
export interface Pool {
  readonly http: HttpModule;
  readonly agent: Agent;
}

interface Outgoing {
  on(event: "error", listener: (error: Error) => void): unknown;
  end(body: Uint8Array | string): unknown;
  destroy(error: Error): unknown;
}

/** A readable stream. */
interface Body {
  setEncoding(encoding: "utf8"): unknown;
  on(event: "data", listener: (text: string) => void): unknown;
  on(event: "end" | "error", listener: (error: Error) => void): unknown;
}

/** A response whose body is still arriving. */
interface Incoming extends Body {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string | string[]>>;
}

/** The parts of `node:stream` that are used. */
interface Streams {
  Readable: { toWeb(body: Body): ReadableStream<Uint8Array> };
  pipeline(source: Body, decoder: Body, onEnd: () => void): Body;
}

/** The idle timeout is shorter than a node's, so that no request is sent on a connection that the node is closing. */
export const POOLING = { keepAlive: true, timeout: 4000 };
/** Matches the connect timeout of Node's `fetch`. */
const CONNECT_TIMEOUT_MS = 10_000;
/** Some firewalls reject requests without a user agent. Without Accept-Encoding, a proxy may choose any encoding. */
const HEADERS = { "user-agent": "node", "accept-encoding": "identity" };
/** The factory in `node:zlib` for each content encoding. */
const DECODERS = new Map([
  ["gzip", "createGunzip"],
  ["x-gzip", "createGunzip"],
  ["deflate", "createInflate"],
  ["br", "createBrotliDecompress"],
  ["zstd", "createZstdDecompress"],
]);
const ENCODINGS_MAX = 5;

/** The pools by module name. All clients share their connections, as they do with `fetch`. */
const shared = new Map<string, Pool>();

/** Returns the shared pool for a URL's scheme. */
export function sharedPool(url: string): Pool {
  const module = url.startsWith("https:") ? "node:https" : "node:http";
  let pool = shared.get(module);
  if (pool === undefined) {
    const http = builtin<HttpModule>(module);
    pool = { http, agent: withConnectTimeout(new http.Agent(POOLING)) };
    shared.set(module, pool);
  }
  return pool;
}

/** Returns a transport that sends requests through the pool for their URL. */
export function nodePost(poolFor: (url: string) => Pool): Post {
  return (url, headers, body, onStart) => {
    let request: Outgoing | undefined;
    const reply = new Promise<Reply>((resolve, reject) => {
      const { http, agent } = poolFor(url);
      const options = { method: "POST", headers: { ...headers, ...HEADERS }, agent };
      request = http.request(url, options, (incoming) => {
        onStart();
        const status = incoming.statusCode;
        const header = (name: string): string | undefined => incoming.headers[name]?.toString();
        let text = "";
        const content = decoded(incoming);
        content.setEncoding("utf8");
        content.on("data", (more) => {
          text += more;
        });
        content.on("end", () => resolve({ ok: status >= 200 && status < 300, status, text, header }));
        content.on("error", reject);
      });
      request.on("error", reject);
      request.end(body);
    });
    return { reply, cancel: () => request?.destroy(new Error("the request was canceled")) };
  };
}

/** Returns a `fetch` for streaming calls that uses the pool for their URL. It follows no redirects. */
export function nodeFetch(poolFor: (url: string) => Pool): Fetch {
  return async (url, init) => {
    const body = new Uint8Array(await new Response(init.body).arrayBuffer());
    const { http, agent } = poolFor(url);
    const options = { method: init.method, headers: { ...init.headers, ...HEADERS }, signal: init.signal, agent };
    const incoming = await new Promise<Incoming>((resolve, reject) => {
      const request = http.request(url, options, resolve);
      request.on("error", reject);
      request.end(body);
    });
    return new Response(builtin<Streams>("node:stream").Readable.toWeb(decoded(incoming)), {
      status: incoming.statusCode,
      headers: Object.entries(incoming.headers).map(([name, value]): [string, string] => [name, String(value)]),
    });
  };
}

/** Decompresses a response, since some proxies ignore Accept-Encoding. Like `fetch`, it ignores unknown encodings. */
function decoded(incoming: Incoming): Body {
  const encodings = incoming.headers["content-encoding"]?.toString().toLowerCase().split(",", ENCODINGS_MAX) ?? [];
  return encodings.reduceRight<Body>((body, encoding) => {
    const decoder = builtin<Record<string, () => Body>>("node:zlib")[DECODERS.get(encoding.trim()) ?? ""]?.();
    // The pipeline passes a failure on to the decoder, where the reader sees it.
    return decoder ? builtin<Streams>("node:stream").pipeline(body, decoder, () => undefined) : body;
  }, incoming);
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
