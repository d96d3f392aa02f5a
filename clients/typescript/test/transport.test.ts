/** In Node, unary calls use its `http` module, unless the application has customized `fetch`. */

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import http from "node:http";
import { test } from "node:test";
import { promisify } from "node:util";
import { brotliCompressSync, deflateSync, gzipSync } from "node:zlib";
import { OutcomeUnknown, Statehouse, type StatehouseOptions, Unavailable } from "../src/index.js";
import { address } from "./common.js";
import { PATIENT } from "./nodes.js";
import { server } from "./servers.js";

const DISPATCHER = Symbol.for("undici.globalDispatcher.2");

/** Returns a client whose `health` reports how the request was sent. Only `fetch` sends Sec-Fetch-Mode. */
async function reporting(options: StatehouseOptions = {}): Promise<Statehouse> {
  const addresses = await server(({ headers }, response) => {
    response.end(JSON.stringify({ status: "sec-fetch-mode" in headers ? "fetch" : "http" }));
  });
  return new Statehouse({ addresses, ...PATIENT, ...options });
}

test("a replaced or traced fetch, a custom dispatcher and a patched http module are respected", async (t) => {
  const db = await reporting();
  assert.equal(await db.health(), "http");

  const original = fetch;
  const replaced = t.mock.method(globalThis, "fetch", (url: string, init: RequestInit) => original(url, init));
  assert.equal(await db.health(), "fetch");
  replaced.mock.restore();

  const trace = (): void => undefined;
  subscribe("undici:request:create", trace);
  assert.equal(await db.health(), "fetch");
  unsubscribe("undici:request:create", trace);

  const scope = globalThis as unknown as Record<symbol, object>;
  const standard = scope[DISPATCHER] as object;
  scope[DISPATCHER] = Reflect.construct(standard.constructor, [{ connect: { timeout: 60_000 } }]);
  assert.equal(await db.health(), "fetch");
  scope[DISPATCHER] = standard;

  const patched = t.mock.method(http, "request", () => assert.fail("a patch of http must not redirect the client"));
  assert.equal(await db.health(), "fetch");
  patched.mock.restore();
  assert.equal(await db.health(), "http");
});

test("an explicit transport overrides the detection", async (t) => {
  assert.equal(await (await reporting({ transport: "fetch" })).health(), "fetch");
  t.mock.method(globalThis, "fetch", () => assert.fail("fetch was called"));
  assert.equal(await (await reporting({ transport: "node" })).health(), "http");
  assert.throws(() => new Statehouse({ transport: "http" as "node" }), /must be 'auto', 'fetch' or 'node'/);
});

test("calls and streams work through a proxy that always compresses", async () => {
  const node = await address();
  const twice = (body: Buffer): Buffer => brotliCompressSync(gzipSync(body));
  const encoders = { gzip: gzipSync, deflate: deflateSync, br: brotliCompressSync, "GZIP, br": twice };
  const accepted = new Set<string | undefined>();
  for (const [encoding, encode] of Object.entries(encoders)) {
    const addresses = await server((request, response) => {
      accepted.add(request.headers["accept-encoding"]);
      const forwarded = http.request(
        `http://${node}${request.url}`,
        { method: "POST", headers: request.headers },
        async (reply) => {
          response.writeHead(reply.statusCode ?? 500, { "content-encoding": encoding });
          response.end(encode(Buffer.concat(await reply.toArray())));
        },
      );
      request.pipe(forwarded);
    });
    const db = new Statehouse({ addresses, namespace: `test-${crypto.randomUUID()}`, transport: "node", ...PATIENT });
    const { commitTs } = await db.put("ada", "plan", 1);
    await assert.rejects(db.put("ada", "plan", 2, { ifVersion: 0 }), { code: "CONFLICT" });
    const replayed = [];
    for await (const event of db.replay("ada")) {
      replayed.push(event.commitTs);
    }
    assert.deepEqual(replayed, [commitTs]);
  }
  assert.deepEqual([...accepted], ["identity"]);
});

test("a write whose compressed response is corrupt has an unknown outcome", async () => {
  const addresses = await server((_, response) => response.writeHead(200, { "content-encoding": "gzip" }).end("{}"));
  await assert.rejects(new Statehouse({ addresses, timeoutMs: 300 }).put("ada", "plan", 1), OutcomeUnknown);
});

test("clients share connections, and decode characters that span chunks", async () => {
  const ports = new Set<number | undefined>();
  const body = Buffer.from('{"status":"\u{1f642}"}');
  const addresses = await server((request, response) => {
    ports.add(request.socket.remotePort);
    response.write(body.subarray(0, 13), () => response.end(body.subarray(13)));
  });
  for (let call = 0; call < 5; call++) {
    assert.equal(await new Statehouse({ addresses, ...PATIENT }).health(), "\u{1f642}");
  }
  assert.equal(ports.size, 1);
});

test("a write whose response is truncated or stalls has an unknown outcome", async () => {
  for (const isCut of [true, false]) {
    const addresses = await server((_, response) => {
      response.writeHead(200, { "content-length": 100 }).write("{", () => isCut && response.destroy());
    });
    await assert.rejects(new Statehouse({ addresses, timeoutMs: 300 }).put("ada", "plan", 1), OutcomeUnknown);
  }
});

test("HTTPS to a port without TLS names the cause, and the write is not in doubt", async () => {
  const retry = { connectTimeoutMs: 1, tryTimeoutMs: 60_000 };
  const db = new Statehouse({ addresses: `https://${await server(() => undefined)}`, timeoutMs: 60_000, retry });
  await assert.rejects(
    db.put("ada", "plan", 1),
    (error) => error instanceof Unavailable && /does not use TLS/.test(error.message),
  );
});

test("an idle connection does not keep the process alive", async () => {
  const program = `
    import { Statehouse } from "${new URL("../src/index.js", import.meta.url)}";
    await new Statehouse({ addresses: "${await address()}", ...${JSON.stringify(PATIENT)} }).health();
    await new Promise(setImmediate);
    console.log(process.getActiveResourcesInfo().filter((name) => /TCP|Timeout/.test(name)));`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program]);
  assert.equal(stdout, "[]\n");
});
