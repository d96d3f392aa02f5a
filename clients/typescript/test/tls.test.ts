/** TLS files work together with a global `fetch` that the application has customized. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, type TestContext, test } from "node:test";
import type { TLSSocket } from "node:tls";
import { Statehouse } from "../src/index.js";
import { PATIENT } from "./nodes.js";

const home = mkdtempSync(join(tmpdir(), "statehouse-tls-"));
const [tls, foreign] = [selfSigned("own"), selfSigned("foreign")];
const ca = readFileSync(tls.ca);

// Its health status tells how the request was sent. Only `fetch` sends Sec-Fetch-Mode.
const server = createServer({ ca, cert: ca, key: readFileSync(tls.key), requestCert: true, rejectUnauthorized: false });
server.on("request", ({ headers, socket }, response) => {
  const status = ("sec-fetch-mode" in headers ? "fetch" : "http") + ((socket as TLSSocket).authorized ? ", mutual" : "");
  response.end(JSON.stringify({ status }));
});
await once(server.listen(0, "127.0.0.1").unref(), "listening");
after(() => rmSync(home, { recursive: true }));
server.on("secureConnection", (socket) => socket.unref());

const where = { addresses: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, ...PATIENT };
const singleAttempt = { retry: { connectTimeoutMs: 1, tryTimeoutMs: 60_000 } };

function selfSigned(name: string): { ca: string; certificate: string; key: string } {
  const [certificate, key] = [join(home, `${name}.pem`), join(home, `${name}-key.pem`)];
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -addext subjectAltName=IP:127.0.0.1`;
  execFileSync("openssl", [...request.split(" "), "-out", certificate, "-keyout", key], { stdio: "pipe" });
  return { ca: certificate, certificate, key };
}

/** Installs an `Agent` as the global dispatcher, or a subclass that stands for a proxy. */
function useDispatcher(t: TestContext, kind: "agent" | "proxy", options: object): void {
  new Headers();
  const name = Symbol.for("undici.globalDispatcher.2");
  const standard = Reflect.get(globalThis, name);
  const type = kind === "agent" ? standard.constructor : class ProxyAgent extends standard.constructor {};
  Reflect.set(globalThis, name, new type(options));
  t.after(() => Reflect.set(globalThis, name, standard));
}

function useCaVariable(t: TestContext): void {
  process.env.STATEHOUSE_TLS_CA = tls.ca;
  t.after(() => delete process.env.STATEHOUSE_TLS_CA);
}

test("a replaced fetch gets the requests, and the files still apply", async (t) => {
  const db = new Statehouse({ ...where, tls });
  assert.equal(await db.health(), "http, mutual");
  const replaced = t.mock.method(globalThis, "fetch");
  assert.equal(await db.health(), "fetch, mutual");
  assert.equal(replaced.mock.callCount(), 1);
  assert.equal(await new Statehouse({ ...where, tls, transport: "node" }).health(), "http, mutual");
});

test("a lenient dispatcher does not weaken tls.ca", async (t) => {
  for (const kind of ["agent", "proxy"] as const) {
    for (const option of ["connect", "tls"]) {
      await t.test(`${kind}, ${option}`, async (t) => {
        useDispatcher(t, kind, { [option]: { rejectUnauthorized: false } });
        await assert.rejects(new Statehouse({ ...where, ...singleAttempt, tls: { ca: foreign.ca } }).health(), /not trusted/);
      });
    }
  }
});

test("the CA variable does not bypass a proxy that trusts the node", async (t) => {
  useCaVariable(t);
  useDispatcher(t, "proxy", { connect: { ca } });
  assert.equal(await new Statehouse(where).health(), "fetch");
});

test("a proxy that lacks the CA is bypassed with one warning, unless fetch is required", async (t) => {
  const warn = t.mock.method(console, "warn", () => undefined);
  useCaVariable(t);
  useDispatcher(t, "proxy", {});
  const db = new Statehouse(where);
  assert.deepEqual([await db.health(), await db.health(), warn.mock.callCount()], ["http", "http", 1]);
  await assert.rejects(new Statehouse({ ...where, ...singleAttempt, transport: "fetch" }).health(), /not trusted/);
});
