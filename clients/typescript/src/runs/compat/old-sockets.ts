/** Lets a `Recorder` wrap the versions of OpenAI's client that `House` refuses. */

import { warnOnce } from "../common/warn.js";
import { refuseSocket } from "../wrapped/websockets.js";

/** The methods that tell a WebSocket from an HTTP request. */
interface UrlMethods {
  buildURL(path: string, query: unknown, ...rest: unknown[]): unknown;
  buildRequest(...args: unknown[]): unknown;
}

/** In these versions, all WebSockets but those of the Realtime API build a URL with a query, outside any request. */
export function refusingOldSockets(problem: string, client: object): UrlMethods {
  warnOnce(problem);
  const inherited = (): UrlMethods => Object.getPrototypeOf(client);
  let isRequest = false;
  return {
    buildRequest(...args) {
      isRequest = true;
      try {
        return inherited().buildRequest.apply(client, args);
      } finally {
        isRequest = false;
      }
    },
    buildURL(path, query, ...rest) {
      if (query && !isRequest && /^\/(responses$|live\b)/.test(path)) {
        refuseSocket();
      }
      return inherited().buildURL.call(client, path, query, ...rest);
    },
  };
}
