/** Client configuration: addresses, authentication, timeouts and retries. */

import type { Role } from "./ambient.js";
import { Nodes, type Retry } from "./attempts.js";
import { durationMs } from "./duration.js";
import { hasFiles, readText, reloading } from "./files.js";
import { LeaderSearch } from "./leader.js";
import { MAIN } from "./placing.js";
import { type Fetch, fetchPost, type Post } from "./post.js";
import { defaultAuthorities, type TlsFiles, tlsTransport } from "./tls.js";
import { plainTransport, type Transport, type TransportName } from "./transport.js";

/** Client options. Omitted options are read from the environment, if there is one, or take their defaults. */
export interface StatehouseOptions {
  /**
   * Comma-separated HTTP addresses of the nodes, such as `localhost:3030` or `https://state.example.com`. List several
   * to fail over between nodes. Default: STATEHOUSE_HTTP_URL, then `localhost:3030`.
   */
  addresses?: string | undefined;
  /**
   * Whether to send calls to the leader if it is among `addresses`, instead of through the first node that responds. Turn it
   * off if the addresses are those of load balancers. Default: STATEHOUSE_FOLLOW_LEADER, then true.
   */
  followLeader?: boolean | undefined;
  /** Default: STATEHOUSE_NAMESPACE, then `default`. */
  namespace?: string | undefined;
  /** The timeline to read and write. Default: STATEHOUSE_TIMELINE, then `main`. */
  timeline?: string | undefined;
  /** An access token, never sent in clear text to another machine. Default: STATEHOUSE_TOKEN. */
  token?: string | undefined;
  /**
   * A file that holds the token, reloaded when it changes. Ignored if `token` is given. Default: STATEHOUSE_TOKEN_FILE.
   */
  tokenFile?: string | undefined;
  /**
   * A custom CA and client certificate. Ignored if `fetch` is given. Default: STATEHOUSE_TLS_CERT, STATEHOUSE_TLS_KEY
   * and STATEHOUSE_TLS_CA. Unlike the option `ca`, STATEHOUSE_TLS_CA adds to the default CAs instead of replacing them.
   */
  tls?: TlsFiles | undefined;
  /** The timeout of a call, including retries. Default: STATEHOUSE_TIMEOUT (in seconds or with a unit), then 10,000. */
  timeoutMs?: number | undefined;
  /** The actor name recorded with each commit. */
  actor?: string | undefined;
  retry?: { [Name in keyof Retry]?: Retry[Name] | undefined } | undefined;
  /** Sends the requests, in place of `transport`. */
  fetch?: Fetch | undefined;
  /**
   * `fetch` sends all requests with the global `fetch`, and `node` with Node's `http` and `https` modules, which need less CPU.
   * Default: `auto`, which prefers those modules unless it detects that `fetch` has been customized.
   */
  transport?: TransportName | undefined;
}

/** The resolved configuration of a client. */
export interface Options {
  readonly namespace: string;
  readonly timeline: string;
  readonly timeoutMs: number;
  readonly actor: string;
  readonly role: Role;
  readonly retry: Retry;
  /** Returns the authorization header for the next request. */
  readonly headers: () => Readonly<Record<string, string>>;
  /** Sends streaming calls and health probes. */
  readonly fetch: Fetch;
  /** Sends unary calls. */
  readonly post: Post;
  /** The known state of the nodes, shared by all views of the client. */
  readonly nodes: Nodes;
  /** Undefined if the client does not follow the leader. */
  readonly leader: LeaderSearch | undefined;
}

const ADDRESS_DEFAULT = "localhost:3030";
const RETRY: Retry = { tryTimeoutMs: 2000, firstWaitMs: 10, longestWaitMs: 250, connectTimeoutMs: 3000 };
/** The output of `statehousectl token create --json`. */
const JSON_TOKEN = /^\{.*"token"\s*:\s*"([^"]+)".*\}$/s;
/** The prefix of a token that was copied from a header. */
const SCHEME = /^(authorization:\s*)?bearer\s+/i;
/** The longest wait that a node allows: one day. */
const WAIT_MS_MAX = 86_400_000;
const LOOPBACK = /^(localhost|.*\.localhost|127(\.\d{1,3}){3}|\[::1\])$/;

/** Resolves each option from its argument, then the environment, then the default. */
export function readOptions(given: StatehouseOptions): Options {
  if (typeof given !== "object" || typeof (given.addresses ?? "") !== "string") {
    // Untyped callers that pass a plain string would otherwise silently get the default address.
    throw new TypeError("list the nodes in a comma-separated string: { addresses: 'localhost:3030' }");
  }
  const addresses = (given.addresses ?? (variable("STATEHOUSE_HTTP_URL") || ADDRESS_DEFAULT))
    .split(",")
    .filter((one) => one.trim() !== "")
    .map(address);
  if (addresses.length === 0) {
    throw new TypeError("no address was given; list the nodes of the cluster, such as localhost:3030");
  }
  const nodes = new Nodes([...new Set(addresses.map((url) => url.href.replace(/\/$/, "")))]);
  const followLeader = given.followLeader ?? isEnabled("STATEHOUSE_FOLLOW_LEADER");
  return {
    namespace: filled("namespace", given.namespace ?? (variable("STATEHOUSE_NAMESPACE") || "default")),
    timeline: filled("timeline", given.timeline ?? (variable("STATEHOUSE_TIMELINE") || MAIN)),
    timeoutMs: callTime(given.timeoutMs ?? timeout(variable("STATEHOUSE_TIMEOUT"))),
    actor: given.actor ?? "",
    role: "application",
    retry: readRetry(given.retry),
    headers: authorization(given, addresses),
    ...transport(given, addresses),
    nodes,
    leader: followLeader && addresses.length > 1 ? new LeaderSearch(nodes) : undefined,
  };
}

/** Reads a Boolean variable that defaults to true. */
function isEnabled(name: string): boolean {
  const text = variable(name);
  if (!/^(|true|1|yes|on|false|0|no|off)$/i.test(text)) {
    throw new TypeError(`${name} is '${text}'; it must be true or false`);
  }
  return !/^(false|0|no|off)$/i.test(text);
}

/** Parses a duration in the syntax shared by all clients (`10`, `2.5s`, `500ms`) into milliseconds. */
function timeout(text: string): number {
  if (text === "") {
    return 10_000;
  }
  const millis = durationMs("STATEHOUSE_TIMEOUT", text);
  if (!(millis > 0)) {
    throw new TypeError(`STATEHOUSE_TIMEOUT is '${text}'; it must be seconds such as 2.5, or a duration such as 500ms`);
  }
  return millis;
}

function readRetry(given: StatehouseOptions["retry"]): Retry {
  const time = (name: keyof Retry): number => positive(`retry.${name}`, given?.[name] ?? RETRY[name]);
  return {
    tryTimeoutMs: time("tryTimeoutMs"),
    firstWaitMs: time("firstWaitMs"),
    longestWaitMs: time("longestWaitMs"),
    connectTimeoutMs: time("connectTimeoutMs"),
  };
}

/** The options that a view created by `with` can override. */
export type ViewOptions = Pick<StatehouseOptions, "namespace" | "timeline" | "timeoutMs" | "actor"> & {
  /** For adapters: how the view takes part in recorded runs. */
  role?: Role | undefined;
};

/** Returns a copy of the options with the overrides applied. */
export function changedOptions(options: Options, changed: ViewOptions): Options {
  return {
    ...options,
    namespace: filled("namespace", changed.namespace ?? options.namespace),
    timeline: filled("timeline", changed.timeline ?? options.timeline),
    timeoutMs: callTime(changed.timeoutMs ?? options.timeoutMs),
    actor: changed.actor ?? options.actor,
    role: changed.role ?? options.role,
  };
}

function address(text: string): URL {
  const bare = text.trim();
  const hasScheme = /^https?:\/\//i.test(bare);
  const url = hasScheme || !bare.includes("//") ? parsed(hasScheme ? bare : `http://${bare}`) : undefined;
  if (url === undefined || url.search !== "" || url.hash !== "" || url.username !== "") {
    throw new TypeError(`address '${bare}' is neither host:port nor a URL such as https://state.example.com`);
  }
  if (!hasScheme && !/:\d+\/?$/.test(bare)) {
    url.port = "3030";
  }
  return url;
}

/** Parses a URL; returns undefined if it is invalid. */
export function parsed(text: string): URL | undefined {
  try {
    return new URL(text);
  } catch {
    return undefined;
  }
}

function transport(given: StatehouseOptions, addresses: readonly URL[]): Transport {
  if (given.fetch) {
    return { fetch: given.fetch, post: fetchPost(given.fetch) };
  }
  const chosen = given.transport ?? "auto";
  if (given.tls !== undefined) {
    const plain = addresses.find((url) => url.protocol !== "https:");
    if (plain !== undefined) {
      throw new TypeError(`tls is given, but ${plain.origin} is not encrypted; use https://${plain.host}`);
    }
    return tlsTransport(given.tls, [], chosen);
  }
  const [ca, certificate, key] = ["CA", "CERT", "KEY"].map((name) => variable(`STATEHOUSE_TLS_${name}`) || undefined);
  if ((ca ?? certificate) !== undefined && hasFiles() && addresses.some((url) => url.protocol === "https:")) {
    // The variable may be meant for gRPC clients, while HTTP goes through a proxy with a public certificate.
    return tlsTransport({ ca, certificate, key }, defaultAuthorities(variable("NODE_EXTRA_CA_CERTS")), chosen);
  }
  return plainTransport(chosen);
}

/** Returns the source of the authorization header. Options override variables, and a token overrides a token file. */
export function authorization(
  { token, tokenFile }: Pick<StatehouseOptions, "token" | "tokenFile">,
  addresses: readonly URL[],
): Options["headers"] {
  const usesVariable = variable("STATEHOUSE_TOKEN") === "" && hasFiles() && !addresses.some(isExposed);
  const file = tokenFile ?? (usesVariable ? variable("STATEHOUSE_TOKEN_FILE") : "");
  if (token !== undefined || file === "") {
    const fixed = credentials(token, addresses);
    return () => fixed;
  }
  let hadToken = false;
  return reloading([file], () => {
    const header = credentials(unquoted(readText(file)), addresses);
    if (hadToken && header.authorization === undefined) {
      throw new TypeError(`the token file ${file} is empty`);
    }
    hadToken = header.authorization !== undefined;
    return header;
  });
}

function credentials(given: string | undefined, addresses: readonly URL[]): Readonly<Record<string, string>> {
  const token = (given ?? variable("STATEHOUSE_TOKEN")).trim().replace(JSON_TOKEN, "$1").replace(SCHEME, "");
  requireSafe(token, addresses);
  return token === "" ? {} : { authorization: `Bearer ${token}` };
}

/** Returns whether requests to the URL would leave this machine unencrypted. */
export const isExposed = (url: URL): boolean => url.protocol === "http:" && !LOOPBACK.test(url.hostname);

function requireSafe(token: string, addresses: readonly URL[]): void {
  if (/[^!-~]/.test(token)) {
    throw new TypeError("the token contains an invalid character; copy it again");
  }
  const exposed = addresses.find(isExposed);
  if (token !== "" && exposed !== undefined) {
    throw new TypeError(
      `the token would be sent to ${exposed.host} in clear text, where others can read it; use https://${exposed.host}`,
    );
  }
}

function filled(name: string, text: string): string {
  if (text === "") {
    throw new TypeError(`${name} is empty`);
  }
  return text;
}

const callTime = (millis: number): number => Math.min(positive("timeoutMs", millis), WAIT_MS_MAX);

/** Rounds a server-side wait up to whole milliseconds, and caps it at the node's limit. */
export const waitTime = (millis: number): number => Math.min(Math.ceil(millis), WAIT_MS_MAX);

function positive(name: string, millis: number): number {
  if (!(millis > 0)) {
    throw new TypeError(`${name} is ${millis}; it must be positive`);
  }
  return millis;
}

const unquoted = (text: string): string => text.trim().replace(/^(["'])(.*)\1$/, "$2");

/** Returns an environment variable, trimmed and unquoted; empty if it is unset or there is no environment. */
export function variable(name: string): string {
  const scope = globalThis as { process?: { env?: Record<string, string | undefined> } };
  try {
    return unquoted(scope.process?.env?.[name] ?? "");
  } catch {
    // Deno lacks the permission to read it.
    return "";
  }
}

/** Throws `TypeError` for a misspelled option, which would otherwise be ignored. */
export function requireKnownOptions(options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).filter((name) => !known.includes(name));
  if (unknown.length > 0) {
    throw new TypeError(`unknown option ${unknown.join(", ")}; the options are ${known.join(", ")}`);
  }
}
