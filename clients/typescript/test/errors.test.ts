/** What a new user does wrong is told in one line, with what to do; what is not known is said to be unknown. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Admin } from "../src/admin.js";
import {
  add,
  Compacted,
  FuturePoint,
  InvalidRequest,
  LimitExceeded,
  mergePatch,
  NotFound,
  OutcomeUnknown,
  PermissionDenied,
  Refused,
  Statehouse,
  type StatehouseOptions,
  Unauthenticated,
  Unavailable,
} from "../src/index.js";
import { address, client, freshNamespace, guarded } from "./common.js";
import { BOOTSTRAP, freePort } from "./nodes.js";
import { Relay } from "./relay.js";
import { listener, server } from "./servers.js";

const quick = { connectTimeoutMs: 300 };

test("a wrong address is told with its cause, and a write to it is not in doubt", async () => {
  const nobody = new Statehouse({ addresses: `127.0.0.1:${await freePort()}`, retry: quick });
  for (const call of [() => nobody.get("ada", "plan"), () => nobody.put("ada", "plan", 1)]) {
    await assert.rejects(call, (error) => error instanceof Unavailable && /connection refused; is a node/.test(error.message));
  }
});

/** As Node tells of a connection. */
const broken = (error: Error, code: string): Error => new TypeError("fetch failed", { cause: Object.assign(error, { code }) });

test("a failure is understood as every platform tells it", async () => {
  const failures: [Error, RegExp, typeof Unavailable | typeof OutcomeUnknown][] = [
    [broken(new Error(), "ENOTFOUND"), /does not resolve/, Unavailable],
    [broken(new Error("connect EHOSTUNREACH 10.0.0.1:3030"), "EHOSTUNREACH"), /cannot be reached/, Unavailable],
    [broken(new AggregateError([new Error("connect ENETUNREACH ::1:3030")]), "ENETUNREACH"), /cannot be reached/, Unavailable],
    // The connection stood, so the write may have come through it.
    [broken(new Error("read EHOSTUNREACH"), "EHOSTUNREACH"), /read EHOSTUNREACH/, OutcomeUnknown],
    [new TypeError("client error (Connect): tcp connect error: Connection refused (os error 111)"), /refused;/, Unavailable],
    [Object.assign(new Error("Unable to connect."), { code: "ConnectionRefused" }), /refused;/, Unavailable],
    [Object.assign(new Error(), { code: "Malformed_HTTP_Response" }), /does not speak HTTP/, Unavailable],
    [new Error("EPROTO: The TLS handshake failed. Does the server speak TLS on this port?"), /does not use TLS/, Unavailable],
    // A browser does not say why, so the write may have been applied.
    [new TypeError("Failed to fetch"), /http\.origins/, OutcomeUnknown],
  ];
  for (const [failure, told, kind] of failures) {
    const db = new Statehouse({ fetch: () => Promise.reject(failure), retry: quick, timeoutMs: 500 });
    await assert.rejects(db.put("ada", "plan", 1), (error) => error instanceof kind && told.test(error.message));
  }
});

test("what does not speak HTTP is told", async () => {
  const retry = { ...quick, tryTimeoutMs: 60_000 };
  const addresses = await listener("\0\0\x12\x04\0\0\0\0\0");
  for (const transport of ["node", "fetch"] as const) {
    const db = new Statehouse({ addresses, timeoutMs: 60_000, retry, transport });
    await assert.rejects(db.put("ada", "plan", 1), (error) => {
      return error instanceof Unavailable && /does not speak HTTP; use the HTTP port/.test(error.message);
    });
  }
});

test("what a proxy answers in the place of a node is a refusal", async () => {
  const location = `http://${await address()}/`;
  const answers = [
    [307, `redirects to ${location};`],
    [413, "split it across several keys"],
  ] as const;
  for (const [status, told] of answers) {
    const db = new Statehouse({ addresses: await server((_, response) => response.writeHead(status, { location }).end()) });
    await assert.rejects(db.put("ada", "plan", 1), (error) => error instanceof Refused && error.message.includes(told));
  }
});

test("an address with a path that nodes do not know is no answer", async () => {
  const db = new Statehouse({ addresses: `http://${await address()}/state` });
  const told = /has a path that nodes do not serve; omit it/;
  for (const call of [() => db.get("ada", "plan"), () => db.put("ada", "plan", 1)]) {
    await assert.rejects(call, (error) => error instanceof Refused && told.test(error.message));
  }
});

test("an answer that has begun may take longer than a silent node", async () => {
  const addresses = await server((_, response) => {
    response.writeHead(200, { "content-type": "application/json" }).flushHeaders();
    setTimeout(() => response.end('{"status":"ok"}'), 1000);
  });
  const db = new Statehouse({ addresses, timeoutMs: 20_000, retry: { tryTimeoutMs: 500 } });
  assert.equal(await db.health(), "ok");
});

test("one of several addresses is enough", async () => {
  const db = await client({ addresses: `127.0.0.1:${await freePort()},${await address()}` });
  assert.deepEqual((await db.put("ada", "plan", 1)).versions, [1]);
});

test("a silent node costs no more than the time of the call", async () => {
  const db = new Statehouse({ addresses: await listener(), timeoutMs: 500 });
  const began = performance.now();
  await assert.rejects(db.get("ada", "plan"), (error) => error instanceof Unavailable && /within 0\.5 s/.test(error.message));
  await assert.rejects(db.put("ada", "plan", 1), (error) => error instanceof OutcomeUnknown && error.id !== "");
  await assert.rejects(db.replay("ada").next(), Unavailable);
  assert(performance.now() - began < 20_000);
});

test("a write whose answer is lost is sent again and applied once", async () => {
  const relay = await Relay.to(await address(), (request) => (request % 2 === 1 ? "lost" : "carried"));
  after(() => relay.close());
  const db = await client({ addresses: relay.address });
  for (let count = 0; count < 5; count++) {
    assert((await db.commit([add("ada", "count", 1)])).replayed);
  }
  assert.equal((await db.get("ada", "count")).value, 5);
});

test("a write that is aborted after it was sent is in doubt, a read is not", async () => {
  const addresses = await listener();
  const db = new Statehouse({ addresses });
  const reason = new Error("enough");
  const aborter = new AbortController();
  const { signal } = aborter;
  setTimeout(() => aborter.abort(reason), 100);
  await Promise.all([
    assert.rejects(db.put("ada", "plan", 1, { signal }), (error) => error instanceof OutcomeUnknown && error.cause === reason),
    assert.rejects(db.get("ada", "plan", { signal }), reason),
  ]);
  await assert.rejects(db.put("ada", "plan", 1, { signal }), reason);
});

test("every kind of refusal has its class", async () => {
  const db = await client();
  await assert.rejects(db.commit([mergePatch("ada", "plan", "x".repeat(2_000_000))]), (error) => {
    return error instanceof LimitExceeded && /valueBytesMax is 1048576, .*; split it/.test(error.message);
  });
  await assert.rejects(db.put("ada", "k".repeat(2000), 1), LimitExceeded);
  await assert.rejects(db.get("ada", "plan", { at: 10 ** 9 }), FuturePoint);
  await assert.rejects(db.put("", "plan", 1), InvalidRequest);
  await assert.rejects(db.query("no_such_method"), Refused);
  await assert.rejects(db.getMany("ada", "plan"), /keys is 'plan'; it must be a list of keys/);
  await assert.rejects(db.explain("no-such"), NotFound);
  await assert.rejects(db.revert("ada", "plan", { version: 1 }), NotFound);
  assert(new Compacted("", "COMPACTED") instanceof Refused);
});

test("a token is asked for, and grants what it says", async () => {
  const addresses = await guarded();
  const options = { addresses, timeoutMs: 60_000, retry: { tryTimeoutMs: 30_000 } };
  for (const token of ["", "sh1.ada.wrong"]) {
    await assert.rejects(new Statehouse({ ...options, token }).get("ada", "plan"), (error) => {
      return error instanceof Unauthenticated && /pass the option token/.test(error.message);
    });
  }
  const name = freshNamespace();
  const token = await new Admin({ ...options, token: BOOTSTRAP }).createToken(name, [`writer:${name}`]);
  const db = new Statehouse({ ...options, token, namespace: name });
  await db.put("ada", "plan", 1);
  await assert.rejects(db.with({ namespace: "other" }).put("ada", "plan", 1), PermissionDenied);
});

test("options that cannot work are refused at once", () => {
  const wrong: [StatehouseOptions, RegExp][] = [
    [{ addresses: " , " }, /no address was given/],
    [{ addresses: "a b" }, /address 'a b' is neither host:port nor a URL/],
    [{ addresses: "ftp://a" }, /neither host:port/],
    [{ addresses: "state.example.com", token: "t" }, /in clear text, where others can read it; use https/],
    [{ token: "t\u00e4" }, /contains an invalid character/],
    [{ namespace: "" }, /namespace is empty/],
    ["localhost:3030" as StatehouseOptions, /in a comma-separated string: { addresses:/],
    [{ addresses: ["localhost:3030"] as unknown as string }, /in a comma-separated string/],
    [{ timeoutMs: 0 }, /timeoutMs is 0; it must be positive/],
    [{ retry: { tryTimeoutMs: 0 } }, /retry.tryTimeoutMs is 0; it must be positive/],
  ];
  for (const [options, told] of wrong) {
    assert.throws(() => new Statehouse(options), told);
  }
  new Statehouse({ addresses: "https://state.example.com,http://127.0.0.1:3030/,[::1]", token: "t" });
});

test("a refused connection names statehoused dev only on the default address", async () => {
  const options = { fetch: () => Promise.reject(new Error("connect ECONNREFUSED")), retry: { connectTimeoutMs: 1 } };
  await assert.rejects(new Statehouse({ ...options, addresses: "localhost" }).get("a", "k"), /statehoused dev/);
  await assert.rejects(new Statehouse({ ...options, addresses: "localhost:1" }).get("a", "k"), /refused(?!.*dev)/);
});
