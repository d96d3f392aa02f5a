/** Chooses between the global `fetch` and Node's modules for each request. */

import { hasFiles } from "./files.js";
import { isPlainNode } from "./global-fetch.js";
import { nodeFetch, nodePost, sharedPool } from "./node-http.js";
import { type Fetch, fetchPost, type Post } from "./post.js";

/** The values of the option `transport`. */
export type TransportName = "auto" | "fetch" | "node";

/** Sends streaming calls with `fetch`, and unary calls with `post`. */
export interface Transport {
  readonly fetch: Fetch;
  readonly post: Post;
}

// Wrapped because browsers reject a `fetch` that is called with another object as `this`.
const globalFetch: Fetch = (url, init) => fetch(url, init);

/** Returns the transport for requests that need no TLS files. */
export function plainTransport(name: TransportName): Transport {
  const [direct, fetched] = [nodePost(sharedPool), fetchPost(globalFetch)];
  switch (name) {
    case "auto":
      return { fetch: globalFetch, post: (...request) => (isPlainNode() ? direct : fetched)(...request) };
    case "fetch":
      return { fetch: globalFetch, post: fetched };
    case "node":
      if (!hasFiles()) {
        throw new TypeError("transport 'node' needs Node, Deno or Bun; use 'fetch'");
      }
      return { fetch: nodeFetch(sharedPool), post: direct };
    default:
      throw new TypeError(`transport is '${name satisfies never}'; it must be 'auto', 'fetch' or 'node'`);
  }
}
