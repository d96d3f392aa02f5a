/** Passes one HTTP request of a wrapped client through its recording. */

import { isInsideModelCall } from "../core/model-abort.js";
import { type Api, isObject, parsed, type Wire } from "./api.js";
import { apiOf, refusal } from "./endpoints.js";
import { errorOf, responseOf } from "./failed-response.js";
import { describeRequest, HttpCall, type Wrapping } from "./http-call.js";
import { JsonReading, ProviderError, StreamReading } from "./reading.js";
import { Relay } from "./relay.js";
import { encode } from "./sse.js";

/** The highest status that `Response` accepts. */
const STATUS_MAX = 599;

/** A request that an SDK is about to send. */
export interface Outgoing {
  readonly url: string;
  readonly init: RequestInit;
  /** The SDK's controller for this attempt. */
  readonly controller: AbortController | undefined;
  send(): Promise<Response>;
}

/** Returns the response or the error of `send`, which the SDK handles as usual. It throws only Statehouse's own errors. */
export async function exchange(
  wrapping: Wrapping,
  { url, init, controller, send }: Outgoing,
): Promise<{ response: Response } | { error: unknown }> {
  const path = relativePath(url, wrapping.client.baseURL);
  const api = apiOf(init.method?.toUpperCase() ?? "GET", path);
  if (api === undefined || isInsideModelCall(() => describeRequest(api, Object(parsed(init.body))))) {
    return send().then(
      (response) => ({ response }),
      (error: unknown) => ({ error }),
    );
  }
  const sent = parsed(init.body);
  if (typeof init.body !== "string" || !isObject(sent)) {
    throw refusal(`POST ${path} with a body that is not JSON text`);
  }
  if (sent.background) {
    throw refusal("a response with background: true");
  }
  const call = new HttpCall(wrapping, api, sent);
  const recorded = await call.begin().then((body) => body && replayed(api, sent, body), responseOf);
  if (recorded !== undefined) {
    return { response: recorded };
  }
  // OpenAI's SDK has checked the signal before the reservation, and would miss an abort since then.
  if (init.signal?.aborted) {
    await call.withdraw(init.signal.reason);
    return { error: init.signal.reason };
  }
  let response: Response;
  try {
    response = await call.abort.race(send);
  } catch (error) {
    if (call.abort.error !== undefined) {
      controller?.abort();
    }
    await call.fail(error);
    return { error };
  }
  if (response.body === null) {
    await call.fail(new ProviderError(`HTTP ${response.status}: `, response.status));
    return { response };
  }
  // The body of node-fetch is a Node stream.
  const source = new Response(response.body).body as ReadableStream<Uint8Array>;
  if (!response.ok) {
    const [body, copy] = source.tee();
    await call.fail(await errorOf(response, copy));
    return { response: withBody(response, body) };
  }
  const isStream = sent.stream && !response.headers.get("content-type")?.includes("application/json");
  const relay = new Relay(call, isStream ? new StreamReading(api.fold()) : new JsonReading(), source, controller?.signal);
  return { response: withBody(response, relay.body) };
}

function withBody({ status, statusText, headers, url, redirected }: Response, body: ReadableStream<Uint8Array>): Response {
  // The constructor rejects a status text outside Latin-1, which a server may send.
  const origin = { url: { value: url }, redirected: { value: redirected }, statusText: { value: statusText } };
  return Object.defineProperties(new Response(body, { status: Math.min(status, STATUS_MAX), headers }), origin);
}

function relativePath(url: string, baseUrl: string): string {
  const [path, base] = [new URL(url).pathname, new URL(baseUrl).pathname.replace(/\/$/, "")];
  return path.startsWith(`${base}/`) ? path.slice(base.length) : path;
}

function replayed(api: Api, sent: Wire, body: Wire): Response {
  return sent.stream
    ? new Response(encode(api.unfold(body, sent)), { headers: { "content-type": "text/event-stream" } })
    : Response.json(body);
}
