/** Chooses the namespace of a framework adapter. */

import type { Statehouse } from "./client.js";
import { variable } from "./options.js";

const WARNINGS_MAX = 1024;

/** Applications create a session object for each request. */
const warned = new Set<string>();

/** For adapters: returns the namespace of their data. Logs one warning if `fallback` overrides the client's own. */
export function adapterNamespace(client: Statehouse | undefined, given: string | undefined, fallback: string): string {
  if (typeof given === "string") {
    return given;
  }
  const own = client ? client.erasures.namespace : variable("STATEHOUSE_NAMESPACE") || "default";
  const warning =
    `statehouse: the client's namespace is '${own}', but this adapter stores its data in '${fallback}', which clients of ` +
    `other namespaces share; pass namespace: '${own}-${fallback}' to separate new data, or namespace: '${fallback}' to keep ` +
    "using the stored data";
  if (own !== "default" && own !== fallback && !warned.has(warning) && warned.size < WARNINGS_MAX) {
    warned.add(warning);
    console.warn(warning);
  }
  return fallback;
}
