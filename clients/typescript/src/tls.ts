/** A `fetch` that takes its CA and client certificate from files. Node's own reads `NODE_EXTRA_CA_CERTS` only at startup. */

import { builtin, readText, reloading } from "./files.js";

/** The subset of `fetch` that the client needs, without platform extensions. */
export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

/** Paths of PEM files, which are reloaded when they change. */
export interface TlsFiles {
  /** The CAs to trust. Default: those of the runtime. */
  ca?: string | undefined;
  /** The client certificate, for mutual TLS. */
  certificate?: string | undefined;
  /** The certificate's unencrypted private key. */
  key?: string | undefined;
}

/** The parts of `node:https`, `node:stream` and `node:tls` that are used. */
interface Https {
  Agent: new (options: object) => object;
  request(url: string, options: object, onResponse: (incoming: Incoming) => void): Outgoing;
}

interface Outgoing {
  on(event: "error", listener: (error: Error) => void): unknown;
  end(body: Uint8Array): unknown;
}

interface Incoming {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string | string[]>>;
}

interface Streams {
  Readable: { toWeb(incoming: Incoming): ReadableStream<Uint8Array> };
}

interface Tls {
  readonly rootCertificates: readonly string[];
  createSecureContext(options: object): object;
}

/** Shorter than a node's idle timeout, so that no request is sent on a connection that the node is closing. */
const IDLE_MS = 4000;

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
 * Returns a `fetch` that uses the files for HTTPS URLs. It follows no redirects.
 *
 * @param alsoTrusted PEM certificates to trust in addition to those in `ca`
 */
export function tlsFetch({ ca, certificate, key }: TlsFiles, alsoTrusted: readonly string[]): Fetch {
  if ((certificate === undefined) !== (key === undefined)) {
    throw new TypeError("a client certificate and its key must be given together");
  }
  const https = builtin<Https>("node:https");
  const paths = [ca, certificate, key].filter((path) => path !== undefined);
  // Requests in flight finish on the previous agent, whose connections then time out.
  const agent = reloading(paths, () => {
    const secureContext = builtin<Tls>("node:tls").createSecureContext({
      ca: ca && [pem(ca), ...alsoTrusted],
      cert: certificate && pem(certificate),
      key: key && pem(key),
    });
    return new https.Agent({ keepAlive: true, timeout: IDLE_MS, secureContext });
  });
  return async (url, init) => {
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
}

function pem(path: string): string {
  const text = readText(path);
  if (!text.includes("-----END ")) {
    throw new TypeError(`${path} is not a PEM file`);
  }
  return text;
}
