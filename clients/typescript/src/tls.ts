/** Transports that take their CA and client certificate from files. Node reads `NODE_EXTRA_CA_CERTS` only at startup. */

import { builtin, readText, reloading } from "./files.js";
import { isPlainNode, secureDispatcher } from "./global-fetch.js";
import { type HttpModule, nodeFetch, nodePost, POOLING } from "./node-http.js";
import { type Fetch, fetchPost } from "./post.js";
import { plainTransport, type Transport, type TransportName } from "./transport.js";

/** Paths of PEM files, which are reloaded when they change. */
export interface TlsFiles {
  /** The CAs to trust. Default: those of the runtime. */
  ca?: string | undefined;
  /** The client certificate, for mutual TLS. */
  certificate?: string | undefined;
  /** The certificate's unencrypted private key. */
  key?: string | undefined;
}

/** The parts of `node:tls` that are used. */
interface Tls {
  readonly rootCertificates: readonly string[];
  createSecureContext(options: object): object;
}

const BYPASSED =
  "statehouse: the global fetch cannot use the client's TLS files, so the client connects directly. Configure TLS in that " +
  "fetch or its dispatcher and set transport: 'fetch', or set transport: 'node' to silence this warning.";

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
export function tlsTransport(
  { ca, certificate, key }: TlsFiles,
  alsoTrusted: readonly string[],
  name: TransportName,
): Transport {
  if ((certificate === undefined) !== (key === undefined)) {
    throw new TypeError("a client certificate and its key must be given together");
  }
  const https = builtin<HttpModule>("node:https");
  const paths = [ca, certificate, key].filter((path) => path !== undefined);
  // Requests in flight finish on the previous agent, whose connections then time out.
  const current = reloading(paths, () => {
    const secureContext = builtin<Tls>("node:tls").createSecureContext({
      ca: ca && [pem(ca), ...alsoTrusted],
      cert: certificate && pem(certificate),
      key: key && pem(key),
    });
    return { http: https, agent: new https.Agent({ ...POOLING, secureContext }), dispatcher: secureDispatcher(secureContext) };
  });
  const plain = plainTransport(name);
  const direct = { fetch: nodeFetch(current), post: nodePost(current) };
  // A dispatcher without the files would omit the client certificate, or trust CAs that `ca` excludes.
  const needsFiles = certificate !== undefined || (ca !== undefined && alsoTrusted.length === 0);
  // In Deno and Bun, `fetch` has no dispatcher.
  let isDirect = name === "node" || "Deno" in globalThis || "Bun" in globalThis;

  const bypass: Fetch = async (url, init) => {
    const response = await direct.fetch(url, init);
    if (!isDirect) {
      isDirect = true;
      console.warn(BYPASSED);
    }
    return response;
  };
  const withFiles: Fetch = async (url, init) => {
    const dispatcher = current().dispatcher();
    if (name === "auto" && dispatcher === undefined && needsFiles) {
      return bypass(url, init);
    }
    try {
      return await fetch(url, { ...init, ...(dispatcher && { dispatcher }) } as RequestInit);
    } catch (error) {
      if (name === "auto" && isCertificateError(error)) {
        // The handshake failed, so the request was not sent.
        return bypass(url, init);
      }
      throw error;
    }
  };
  const fetched = { fetch: withFiles, post: fetchPost(withFiles) };
  const choose = (url: string): Transport => {
    if (!url.startsWith("https:")) {
      return plain;
    }
    return name !== "fetch" && (isDirect || isPlainNode()) ? direct : fetched;
  };
  return { fetch: (url, init) => choose(url).fetch(url, init), post: (url, ...rest) => choose(url).post(url, ...rest) };
}

function isCertificateError(error: unknown): boolean {
  const { code, cause } = (error ?? {}) as { code?: string; cause?: { code?: string } };
  return /CERT|UNABLE_TO_VERIFY/.test(`${code} ${cause?.code}`);
}

function pem(path: string): string {
  const text = readText(path);
  if (!text.includes("-----END ")) {
    throw new TypeError(`${path} is not a PEM file`);
  }
  return text;
}
