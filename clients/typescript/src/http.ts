/** Makes one attempt of a call on one node, using the Connect protocol with JSON. */

import { onAbort } from "./aborts.js";
import { shareClasses } from "./copies.js";
import { decode, type JsonText } from "./json.js";
import type { Options } from "./options.js";
import { type Posting, type Reply, replyOf } from "./post.js";
import { LOST_AFTER_MS, onLost } from "./presence.js";
import { judge, unsent, type Verdict } from "./verdict.js";
import type { StatehouseError as WireError } from "./wire.js";

/** An attempt that got an error or no response. */
export class FailedAttempt extends Error {
  constructor(readonly verdict: Verdict) {
    super(verdict.message);
  }
}

/** An error in the format of the Connect protocol. */
interface ConnectError {
  readonly code?: string;
  readonly message?: string;
  readonly details?: readonly { readonly type: string; readonly debug?: Partial<WireError> }[];
}

const TIMER_MS_MAX = 2 ** 31 - 1;
const RESPONSE_BYTES_MAX = 64 << 20;
const PREFIX_BYTES = 5;
const END = 2;
const BROKEN_OFF = judge("UNAVAILABLE", "the response was truncated");
const LOST = judge("UNAVAILABLE", "the node stopped responding during the call");

/** The gRPC status for an HTTP status without a Connect error, as sent by a proxy or another kind of server. */
const STATUSES: Readonly<Record<number, string>> = {
  400: "INTERNAL",
  401: "UNAUTHENTICATED",
  403: "PERMISSION_DENIED",
  404: "UNIMPLEMENTED",
  413: "RESOURCE_EXHAUSTED",
  429: "UNAVAILABLE",
  502: "UNAVAILABLE",
  503: "UNAVAILABLE",
  504: "UNAVAILABLE",
};

/** Platform errors which show that no node received the request, each with a description of the cause. */
const UNHEARD: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED|ConnectionRefused|Connection refused/i, "connection refused; is a node listening there?"],
  [/ENOTFOUND|EAI_AGAIN|dns error/i, "the host name does not resolve"],
  // Without the `connect` prefix, the error is from an established connection that carried the request.
  [/connect (EHOSTUNREACH|ENETUNREACH|ETIMEDOUT)|UND_ERR_CONNECT_TIMEOUT|FailedToOpenSocket/, "the host cannot be reached"],
  [
    /HPE_INVALID_CONSTANT|Expected HTTP\/|Malformed_HTTP_Response|invalid HTTP version/i,
    "the server does not speak HTTP; use the HTTP port (http.addr, 3030 by default)",
  ],
  [
    /WRONG_VERSION_NUMBER|wrong version number|InvalidContentType|Does the server speak TLS/,
    "the node does not use TLS; prefix its address with http://",
  ],
  [
    /CERT|SELF_SIGNED|UNABLE_TO_VERIFY|UnknownIssuer/,
    "the node's certificate is not trusted; in Node, specify its CA with tls.ca, STATEHOUSE_TLS_CA or NODE_EXTRA_CA_CERTS",
  ],
];

/** Browsers hide why a request failed, so a node may have received it. The usual cause is a CORS rejection. */
const UNEXPLAINED = /Failed to fetch|NetworkError when|Load failed/;

/** Aborts a request when the node times out or the caller's signal aborts. */
class Guard {
  private readonly leave: () => void;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private leaveNode: (() => void) | undefined;
  private failure: Verdict | undefined;

  /** `cancel` aborts the request if it is still in flight. */
  constructor(
    private readonly caller: AbortSignal | undefined,
    private readonly cancel: () => void,
  ) {
    caller?.throwIfAborted();
    this.leave = onAbort(caller, cancel);
  }

  /** Starts or restarts the timeout. */
  expect(millis: number): void {
    this.relax();
    this.timer = setTimeout(() => this.fail(judge("DEADLINE_EXCEEDED", "")), Math.min(millis, TIMER_MS_MAX));
  }

  /** Also aborts the request if the node stops responding to health probes. */
  expectPresence(options: Options, address: string): void {
    this.leaveNode = onLost(options, address, () => this.fail(LOST));
  }

  private fail(why: Verdict): void {
    this.failure ??= why;
    this.cancel();
  }

  relax(): void {
    clearTimeout(this.timer);
  }

  /** Stops the timer and removes the listeners. */
  end(): void {
    this.relax();
    this.leave();
    this.leaveNode?.();
  }

  /** Translates a platform error to the caller's abort reason or a `FailedAttempt`. */
  explain(error: unknown): unknown {
    if (this.caller?.aborted) {
      return this.caller.reason;
    }
    if (this.failure !== undefined) {
      return new FailedAttempt(this.failure);
    }
    return error instanceof FailedAttempt ? error : new FailedAttempt(unanswered(error));
  }
}

function unanswered(error: unknown): Verdict {
  const causes = [];
  for (let one = error; one instanceof Error; one = one.cause) {
    // If a host name has several addresses, there is one connection error for each.
    const each = one instanceof AggregateError ? one.errors.map(String).join(", ") : "";
    causes.push(`${(one as { code?: string }).code ?? ""} ${one.message} ${each}`.trim());
  }
  const text = causes.join(": ");
  const cause = UNHEARD.find(([sign]) => sign.test(text));
  const remedy = UNEXPLAINED.test(text) ? "; is a node listening there, and does its http.origins allow this page?" : "";
  return cause === undefined ? judge("UNAVAILABLE", text + remedy) : unsent(cause[1]);
}

/** The timeouts of one response. */
interface Limits {
  /** The time until the response starts. */
  readonly timeoutMs: number;
  /** The time until it is complete. A large response on a slow connection must not count as an attempt timeout. */
  readonly wholeMs: number;
}

/** The result of a successful attempt. */
interface Answer {
  readonly message: unknown;
  /** The id of the leader, if a follower responded. */
  readonly leaderId: string | undefined;
}

/** Makes one attempt of a unary call. `decimals` is passed to `decode`. */
export async function unary(
  options: Options,
  address: string,
  method: string,
  request: JsonText,
  { timeoutMs, wholeMs }: Limits,
  signal: AbortSignal | undefined,
  decimals: boolean,
): Promise<Answer> {
  const end = performance.now() + wholeMs;
  let posting: Posting | undefined;
  const guard = new Guard(signal, () => posting?.cancel());
  try {
    guard.expect(timeoutMs);
    if (timeoutMs > LOST_AFTER_MS) {
      guard.expectPresence(options, address);
    }
    const headers = {
      ...options.headers(),
      "content-type": "application/json",
      // Slightly shorter than the client's timeout, so that the node's more informative timeout error still arrives.
      "connect-timeout-ms": String(Math.ceil(Math.min(timeoutMs, TIMER_MS_MAX) * 0.95)),
    };
    const onStart = (): void => guard.expect(end - performance.now());
    posting = options.post(`${address}/statehouse.v1.${method}`, headers, request.text, onStart);
    const response = await posting.reply;
    if (!response.ok) {
      throw new FailedAttempt(ofResponse(response));
    }
    const reply = decode(response.text, decimals);
    if (reply instanceof Object && "jsonrpc" in reply) {
      // Nodes treat a request to any other path as a JSON-RPC call of the agent engine.
      throw new FailedAttempt(judge("FAILED_PRECONDITION", `${address} has a path that nodes do not serve; omit it`));
    }
    return { message: reply, leaderId: response.header("statehouse-leader") };
  } catch (error) {
    throw guard.explain(error);
  } finally {
    guard.end();
  }
}

/** Starts a server-streaming call. `silenceMs` is the timeout for each message. */
export async function* stream(
  options: Options,
  address: string,
  method: string,
  request: JsonText,
  silenceMs: number,
  signal: AbortSignal | undefined,
): AsyncGenerator<unknown, void, undefined> {
  const aborter = new AbortController();
  const guard = new Guard(signal, () => aborter.abort());
  const credentials = options.headers();
  try {
    guard.expect(silenceMs);
    const response = await options.fetch(`${address}/statehouse.v1.${method}`, {
      method: "POST",
      headers: { ...credentials, "content-type": "application/connect+json" },
      body: envelope(request.text),
      signal: aborter.signal,
      redirect: "manual",
    });
    if (!response.ok || response.body === null) {
      throw new FailedAttempt(ofResponse(await replyOf(response)));
    }
    const bytes = new Bytes(response.body.getReader());
    while (true) {
      const prefix = new DataView((await bytes.take(PREFIX_BYTES)).buffer);
      const message = new TextDecoder().decode(await bytes.take(prefix.getUint32(1)));
      guard.relax();
      if ((prefix.getUint8(0) & END) !== 0) {
        const { error } = JSON.parse(message) as { error?: ConnectError };
        if (error !== undefined) {
          // The node ends a stream when its token is revoked or expires. With a new token it can be resumed.
          const isDenied = error.code === "unauthenticated" || error.code === "permission_denied";
          const isRenewed = isDenied && credentials.authorization !== options.headers().authorization;
          throw new FailedAttempt(isRenewed ? judge("UNAVAILABLE", "the token was renewed") : ofError(error));
        }
        return;
      }
      yield decode(message);
      // Buffered messages would otherwise be read without checking the signal.
      aborter.signal.throwIfAborted();
      guard.expect(silenceMs);
    }
  } catch (error) {
    throw guard.explain(error);
  } finally {
    guard.end();
    aborter.abort();
  }
}

/** Frames a stream message by prefixing its flags byte and its length. */
function envelope(text: string): Uint8Array<ArrayBuffer> {
  const message = new TextEncoder().encode(text);
  const whole = new Uint8Array(PREFIX_BYTES + message.length);
  new DataView(whole.buffer).setUint32(1, message.length);
  whole.set(message, PREFIX_BYTES);
  return whole;
}

/** Reads exact numbers of bytes from a response body. */
class Bytes {
  private rest: Uint8Array = new Uint8Array(0);

  constructor(private readonly reader: ReadableStreamDefaultReader<Uint8Array>) {}

  async take(count: number): Promise<Uint8Array<ArrayBuffer>> {
    if (count > RESPONSE_BYTES_MAX) {
      throw new FailedAttempt(judge("INTERNAL", `the response declares ${count} bytes; the limit is ${RESPONSE_BYTES_MAX}`));
    }
    const taken = new Uint8Array(count);
    let filled = 0;
    while (true) {
      const part = this.rest.subarray(0, count - filled);
      taken.set(part, filled);
      filled += part.length;
      this.rest = this.rest.subarray(part.length);
      if (filled === count) {
        return taken;
      }
      const { done, value } = await this.reader.read();
      if (done) {
        throw new FailedAttempt(BROKEN_OFF);
      }
      this.rest = value;
    }
  }
}

function ofResponse({ status, header, text }: Reply): Verdict {
  if (status >= 300 && status < 400) {
    // Following a redirect could drop the body and leak the token to another address. Browsers hide the target.
    const target = header("location") ?? "another address";
    return judge("FAILED_PRECONDITION", `the server redirects to ${target}; use the address of a node`);
  }
  let error: ConnectError = {};
  try {
    error = JSON.parse(text) as ConnectError;
  } catch {
    // The body is not JSON, so it did not come from a node.
  }
  if (typeof error?.code === "string") {
    return ofError(error);
  }
  const message = text.length > 0 && text.length < 200 ? text.trim() : "the server is not a Statehouse node";
  return judge(STATUSES[status] ?? "UNKNOWN", `HTTP status ${status}: ${message}`);
}

function ofError(error: ConnectError): Verdict {
  const own = error.details?.find((detail) => detail.type === "statehouse.v1.StatehouseError")?.debug;
  const status = error.code === "canceled" ? "CANCELLED" : (error.code ?? "unknown").toUpperCase();
  return judge(status, error.message ?? "", own);
}

shareClasses({ FailedAttempt });
