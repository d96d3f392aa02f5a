/** Transports that take their CA and client certificate from files. Node reads `NODE_EXTRA_CA_CERTS` only at startup. */

import { builtin, readText, reloading } from "./files.js";
import { type HttpModule, type Incoming, nodePost, POOLING, platformPost } from "./node-http.js";
import type { Fetch, Post } from "./post.js";

/** Paths of PEM files, which are reloaded when they change. */
export interface TlsFiles {
  /** The CAs to trust. Default: those of the runtime. */
  ca?: string | undefined;
  /** The client certificate, for mutual TLS. */
  certificate?: string | undefined;
  /** The certificate's unencrypted private key. */
  key?: string | undefined;
}

/** The parts of `node:stream` and `node:tls` that are used. */
interface Streams {
  Readable: { toWeb(incoming: Incoming): ReadableStream<Uint8Array> };
}

interface Tls {
  readonly rootCertificates: readonly string[];
  createSecureContext(options: object): object;
}

/** Returns the CAs that Node's own `fetch` trusts, given the value of `NODE_EXTRA_CA_CERTS`. */
export function defaultAuthorities(extraFile: string): string[] {
  const roots = builtin<Tls>("node:tls").rootCertificates;
  try {
    return [...roots, readText(extraFile)];
  } catch {
    // Node, too, ignores a file that it cannot read.
    return [...roots];
  }
}

/**
 * Returns transports that use the files for HTTPS URLs. They follow no redirects.
 *
 * @param alsoTrusted PEM certificates to trust in addition to those in `ca`
 */
export function tlsTransport({ ca, certificate, key }: TlsFiles, alsoTrusted: readonly string[]): { fetch: Fetch; post: Post } {
  if ((certificate === undefined) !== (key === undefined)) {
    throw new TypeError("a client certificate and its key must be given together");
  }
  const https = builtin<HttpModule>("node:https");
  const paths = [ca, certificate, key].filter((path) => path !== undefined);
  // Requests in flight finish on the previous agent, whose connections then time out.
  const agent = reloading(paths, () => {
    const secureContext = builtin<Tls>("node:tls").createSecureContext({
      ca: ca && [pem(ca), ...alsoTrusted],
      cert: certificate && pem(certificate),
      key: key && pem(key),
    });
    return new https.Agent({ ...POOLING, secureContext });
  });
  const streaming: Fetch = async (url, init) => {
    if (!url.startsWith("https:")) {
      return fetch(url, init);
    }
    const body = new Uint8Array(await new Response(init.body).arrayBuffer());
    const options = { method: init.method, headers: init.headers, signal: init.signal, agent: agent() };
    const incoming = await new Promise<Incoming>((resolve, reject) => {
      const request = https.request(url, options, resolve);
      request.on("error", reject);
      request.end(body);
    });
    return new Response(builtin<Streams>("node:stream").Readable.toWeb(incoming), {
      status: incoming.statusCode,
      headers: Object.entries(incoming.headers).map(([name, value]): [string, string] => [name, String(value)]),
    });
  };
  const secure = nodePost(https, agent);
  return { fetch: streaming, post: (url, ...rest) => (url.startsWith("https:") ? secure : platformPost)(url, ...rest) };
}

function pem(path: string): string {
  const text = readText(path);
  if (!text.includes("-----END ")) {
    throw new TypeError(`${path} is not a PEM file`);
  }
  return text;
}
