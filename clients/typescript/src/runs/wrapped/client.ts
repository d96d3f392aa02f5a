/** Hooks into a copy of an OpenAI or Anthropic client, below its helpers and retries. No class is changed. */

import { AsyncResource } from "node:async_hooks";
import { checkLabels } from "../common/run-info.js";
import type { Settings } from "../core/settings.js";
import { exchange } from "./exchange.js";
import type { Wrapping } from "./http-call.js";
import type { Labels } from "./placement.js";
import { type OnOldClient, refusingSockets, type SocketMethods } from "./websockets.js";

/** A client of the package `openai` or `@anthropic-ai/sdk`. */
export interface SdkClient {
  readonly baseURL: string;
  withOptions(options: never): unknown;
}

/** Options of `wrap`. */
export interface WrapOptions {
  /** The labels of a call outside a run, in addition to the recorder's. */
  readonly labels?: Labels | undefined;
}

type MiddlewareRequest = RequestInit & { url: string };
type Middleware = (
  request: MiddlewareRequest,
  next: (request: MiddlewareRequest) => Promise<Response>,
  context: { options: object },
) => Promise<Response>;
type RequestOptions = { middleware?: readonly Middleware[] };

/** The methods that the copy overrides. */
interface Methods extends SocketMethods {
  withOptions(options: object): Sdk;
  request(options: RequestOptions | Promise<RequestOptions>, ...rest: unknown[]): unknown;
  fetchWithTimeout(
    url: string,
    init: RequestInit,
    ms: number,
    controller: AbortController,
    ...rest: object[]
  ): Promise<Response>;
  makeStatusError(status: number, body: unknown, message: unknown, headers: Headers, ...rest: unknown[]): unknown;
}

interface Sdk extends Methods {
  readonly baseURL: string;
  readonly timeout: number;
  readonly middleware?: readonly Middleware[];
  readonly _options?: { readonly timeout?: number };
  apiKey: string | null;
}

/** For bindings: returns whether `Recorder.wrap` takes a value. */
export function isSdkClient(value: unknown): value is SdkClient {
  return ["withOptions", "request", "fetchWithTimeout", "makeStatusError"].every(
    (name) => typeof Object(value)[name] === "function",
  );
}

/** Returns a recorded copy of a client. If the client is already wrapped, the copy has only the new recorder. */
export function wrapClient<Client extends SdkClient>(
  settings: Settings,
  given: Client,
  { labels = {} }: WrapOptions = {},
  onOld?: OnOldClient,
): Client {
  checkLabels(labels);
  if (!isSdkClient(given)) {
    throw new TypeError("wrap takes a client of openai 7.60 or later, or of @anthropic-ai/sdk 1, such as new OpenAI()");
  }
  const client = given as unknown as Sdk;
  // A copy would make the default timeout explicit, which disables Anthropic's check for requests that must be streamed.
  const isDefault =
    client._options && !client._options.timeout && client.timeout === Object(client.constructor).DEFAULT_TIMEOUT;
  const copy = inherited(client).withOptions.call(client, isDefault ? { timeout: undefined } : {});
  // OpenAI's copy lacks a key that was assigned after construction.
  if (client.apiKey && copy.apiKey !== client.apiKey) {
    copy.apiKey = client.apiKey;
  }
  return hook(copy, settings, labels, onOld) as unknown as Client;
}

function hook(client: Sdk, settings: Settings, labels: Labels, onOld: OnOldClient | undefined): Sdk {
  const wrapping = { settings, labels, client, provider: "messages" in client ? "anthropic" : "openai" };
  const overrides: Partial<Methods> = {
    withOptions: (options) => hook(inherited(client).withOptions.call(client, options), settings, labels, onOld),
    ...(wrapping.provider === "anthropic" && client.middleware
      ? asMiddleware(client, wrapping)
      : aroundFetch(client, wrapping)),
    ...(wrapping.provider === "openai" && refusingSockets(client, onOld)),
  };
  for (const [name, value] of Object.entries(overrides)) {
    Object.defineProperty(client, name, { value, writable: true, configurable: true });
  }
  return client;
}

/** The last middleware of each request also sees the fallbacks and retries that other middleware sends. */
function asMiddleware(client: Sdk, wrapping: Wrapping): Partial<Methods> {
  const controllers = new WeakMap<object, AbortController>();
  const record: Middleware = async (init, next, { options }) => {
    const outcome = await exchange(wrapping, {
      url: init.url,
      init,
      controller: controllers.get(options),
      send: () => next(init),
    });
    return "response" in outcome ? outcome.response : Promise.reject(outcome.error);
  };
  return {
    request(options, ...rest) {
      // Middleware may send a further request in the context of the stream's reader.
      const last = AsyncResource.bind(record);
      const extended = Promise.resolve(options).then((given) => ({
        ...given,
        middleware: [...(given.middleware ?? []), last],
      }));
      return inherited(client).request.call(client, extended, ...rest);
    },
    fetchWithTimeout(url, init, ms, controller, ...rest) {
      controllers.set(rest[0] ?? {}, controller);
      return inherited(client).fetchWithTimeout.call(client, url, init, ms, controller, ...rest);
    },
  };
}

/** The SDK would retry an error of `fetchWithTimeout` as a connection error. Ours travel as responses that it does not retry. */
function aroundFetch(client: Sdk, wrapping: Wrapping): Partial<Methods> {
  const errors = new WeakMap<Headers, unknown>();
  const carrying = (error: unknown): { response: Response } => {
    const response = new Response(null, { status: 400 });
    errors.set(response.headers, error);
    return { response };
  };
  return {
    async fetchWithTimeout(url, init, ms, controller, ...rest) {
      const send = () => inherited(client).fetchWithTimeout.call(client, url, init, ms, controller, ...rest);
      const outcome = await exchange(wrapping, { url, init, controller, send }).catch(carrying);
      return "response" in outcome ? outcome.response : Promise.reject(outcome.error);
    },
    makeStatusError: (...args) => errors.get(args[3]) ?? inherited(client).makeStatusError.apply(client, args),
  };
}

/** Returns the class's methods. They are looked up at each call, since a binding or a tracer may extend them later. */
function inherited(client: Sdk): Methods {
  return Object.getPrototypeOf(client);
}
