/** What a program expects of anything that is built on `fetch`: its signals, its options and its connections. */

import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { type CallOptions, type Fetch, put, Statehouse, UnserializableValue } from "../src/index.js";
import { readOptions } from "../src/options.js";
import { all, client } from "./common.js";
import { server } from "./servers.js";

test("one signal serves any number of calls at once", async () => {
  const warnings: Error[] = [];
  const note = (warning: Error): number => warnings.push(warning);
  process.on("warning", note);
  const { signal } = new AbortController();
  const answer = async (): Promise<Response> => {
    await sleep(10);
    return Response.json({ status: "ok" });
  };
  const db = new Statehouse({ fetch: answer });
  await Promise.all(Array.from({ length: 32 }, () => db.health({ signal })));
  process.off("warning", note);
  assert.deepEqual(warnings, []);
  assert.equal(getEventListeners(signal, "abort").length, 0);
});

test("work that is aborted between two runs is not done again", async (t) => {
  t.mock.method(Math, "random", () => 1);
  const aborter = new AbortController();
  const reason = new Error("enough");
  const debug = { code: "CONFLICT", message: "changed", details: {} };
  const refuse = async (): Promise<Response> => {
    setTimeout(() => aborter.abort(reason), 20);
    return Response.json({ code: "aborted", details: [{ type: "statehouse.v1.StatehouseError", debug }] }, { status: 409 });
  };
  const db = new Statehouse({ fetch: refuse, retry: { firstWaitMs: 1000 } });
  let runs = 0;
  const work = db.transact(
    (tx) => {
      runs++;
      tx.put("ada", "plan", 1);
    },
    { signal: aborter.signal },
  );
  await assert.rejects(work, reason);
  assert.equal(runs, 1);
});

test("a token is taken out of what made it", async () => {
  const shown: (string | null)[] = [];
  const answer = async (_: string, { headers }: RequestInit): Promise<Response> => {
    shown.push(new Headers(headers).get("authorization"));
    return Response.json({ status: "ok" });
  };
  for (const token of ['{"name":"ada","token":"sh1.ada.secret"}\n', "Bearer sh1.ada.secret"]) {
    await new Statehouse({ fetch: answer, token }).health();
  }
  assert.deepEqual(shown, ["Bearer sh1.ada.secret", "Bearer sh1.ada.secret"]);
});

test("a time in the environment may have a unit", () => {
  const before = process.env.STATEHOUSE_TIMEOUT;
  const timeoutOf = (text: string): number => {
    process.env.STATEHOUSE_TIMEOUT = text;
    return readOptions({}).timeoutMs;
  };
  try {
    const read = ["10", "10s", "500ms", "2 Minutes", ".5", ""].map(timeoutOf);
    assert.deepEqual(read, [10_000, 10_000, 500, 120_000, 500, 10_000]);
    assert.deepEqual(["1h30m", "1H30M"].map(timeoutOf), [5_400_000, 5_400_000]);
    assert.throws(() => timeoutOf("1M"), /1mo for months or 1m for minutes/);
    assert.throws(() => timeoutOf("2,5"), /write 2\.5 or 25/);
    for (const text of ["soon", "0", "10 parsecs", "1h30", "30m1h"]) {
      assert.throws(() => timeoutOf(text), /STATEHOUSE_TIMEOUT is/);
    }
  } finally {
    process.env.STATEHOUSE_TIMEOUT = before ?? "";
  }
});

test("a large request is not given up while it is on its way", async () => {
  let tries = 0;
  const answer = async (_: string, { signal }: RequestInit): Promise<Response> => {
    tries++;
    await sleep(500, undefined, { signal: signal ?? new AbortController().signal });
    return Response.json({ commitTs: "1", wallTimeMs: "0", versions: ["1"], replayed: false });
  };
  const db = new Statehouse({ fetch: answer, retry: { tryTimeoutMs: 100 } });
  await db.commit(Array.from({ length: 4 }, (_, number) => put("ada", `page/${number}`, "x".repeat(1_000_000))));
  assert.equal(tries, 1);
});

/** What a node says when a lease is granted. */
const GRANTED = { result: { granted: true, leases: [{ resource: "printer", token: 7 }] } };

test("a call that waits at a host which vanishes goes on at another", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  let sent = 0;
  const answer = async (url: string, { signal }: RequestInit): Promise<Response> => {
    sent++;
    if (url.startsWith("http://vanished")) {
      await sleep(600_000, undefined, { signal: signal ?? new AbortController().signal });
    }
    return Response.json(GRANTED);
  };
  const db = new Statehouse({ addresses: "vanished:3030,there:3030", fetch: answer });
  const lease = db.leases("a").acquire("printer", { waitMs: 600_000 });
  while (sent === 0) {
    await sleep(1);
  }
  t.mock.timers.tick(60_000);
  assert.deepEqual((await lease)?.tokens, { printer: 7 });
});

test("a node is asked once for all calls that wait there, and may take its time", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const calls: (() => void)[] = [];
  const questions: (() => void)[] = [];
  const answer = (url: string, { signal }: RequestInit): Promise<Response> =>
    new Promise((resolve, reject) => {
      signal?.addEventListener("abort", () => reject(new Error("aborted")));
      const unanswered = url.endsWith("/Health") ? questions : calls;
      unanswered.push(() => resolve(Response.json(GRANTED)));
    });
  const leases = new Statehouse({ fetch: answer }).leases("a");
  const granted = Array.from({ length: 100 }, () => leases.acquire("printer", { waitMs: 600_000 }));
  while (calls.length < granted.length) {
    await sleep(1);
  }
  for (let asked = 1; asked <= 5; asked++) {
    t.mock.timers.tick(20_000);
    assert.equal(questions.length, asked);
    // Each one is answered after the next was asked.
    questions[asked - 2]?.();
    await sleep(1);
  }
  for (const grant of calls) {
    grant();
  }
  await Promise.all(granted);
  assert.equal(calls.length, granted.length);
});

test("a timeline is looked up in the time of the call", async () => {
  const limits: number[] = [];
  const answer = async (_: string, { headers }: RequestInit): Promise<Response> => {
    limits.push(Number(new Headers(headers).get("connect-timeout-ms")));
    await sleep(100);
    return Response.json({ number: 1, status: "ok" });
  };
  const db = new Statehouse({ fetch: answer, timeline: "try", timeoutMs: 60_000, retry: { tryTimeoutMs: 120_000 } });
  await db.health();
  const [search = 0, call = 0] = limits;
  assert(call > 0 && call < search - 50, String(limits));
});

test("a replay that is left gives its connection back", async () => {
  const event = JSON.stringify({ txnId: "", commitTs: "1", wallTimeMs: "0", operations: [], readSet: [], partOf: "0" });
  const prefix = Buffer.from([0, 0, 0, 0, event.length]);
  let closed: () => void;
  const isClosed = new Promise<void>((resolve) => {
    closed = resolve;
  });
  const addresses = await server((_, response) => {
    response.on("close", closed);
    response.writeHead(200, { "content-type": "application/connect+json" }).write(Buffer.concat([prefix, Buffer.from(event)]));
  });
  for await (const { commitTs } of new Statehouse({ addresses }).replay("ada")) {
    assert.equal(commitTs, 1);
    break;
  }
  await isClosed;
});

/** Answers a stream whose messages all arrive at once; each begins with its length. */
function atOnce(...messages: readonly object[]): Fetch {
  const texts = messages.map((message) => JSON.stringify(message));
  const body = texts.map((text) => `\0\0\0\0${String.fromCharCode(text.length)}${text}`).join("");
  return async () => new Response(body);
}

const event = (commitTs: string) => ({ txnId: "", commitTs, wallTimeMs: "0", operations: [], readSet: [], partOf: "0" });

test("a watch delivers what commits while it opens, also when the node dies in the middle of it", async () => {
  const nodes = [
    atOnce({ event: { ...event("7"), partOf: "7" } }),
    atOnce({ event: event("7") }, { progressTs: "7" }, { event: event("8") }),
  ];
  const asked: string[] = [];
  const answer: Fetch = (url, init) => {
    asked.push(new TextDecoder().decode(init.body as Uint8Array));
    const node = (nodes.length > 1 ? nodes.shift() : nodes[0]) as Fetch;
    return node(url, init);
  };
  for (const began of ["in parts", "whole"]) {
    const watch = await new Statehouse({ fetch: answer }).watch("ada");
    assert.equal(watch.resumeToken, 6, began);
    const seen: number[] = [];
    for await (const { commitTs } of watch) {
      seen.push(commitTs);
      assert.equal(watch.resumeToken, commitTs);
      if (commitTs === 8) {
        break;
      }
    }
    assert.deepEqual(seen, [7, 8], began);
  }
  assert.deepEqual(
    asked.map((request) => /"startTs":\d+/.exec(request)?.[0]),
    [undefined, '"startTs":7', undefined],
  );
});

test("a watch that is closed before it is read gives nothing of what committed while it opened", async () => {
  const watch = await new Statehouse({ fetch: atOnce({ event: event("7") }) }).watch("ada");
  watch.close();
  assert.deepEqual(await all(watch), []);
});

test("who ends a stream gets nothing more, although it has arrived", async () => {
  const seen: number[] = [];
  const db = new Statehouse({ fetch: atOnce({ event: event("1") }, { event: event("2") }) });
  const watch = await db.watch("ada", { after: 0 });
  for await (const { commitTs } of watch) {
    seen.push(commitTs);
    watch.close();
  }
  assert.deepEqual(seen, [1]);

  const aborter = new AbortController();
  const reason = new Error("enough");
  const replay = new Statehouse({ fetch: atOnce(event("1"), event("2")) }).replay("ada", { signal: aborter.signal });
  assert.equal((await replay.next()).value?.commitTs, 1);
  aborter.abort(reason);
  await assert.rejects(replay.next(), reason);
});

test("a listing that is aborted gives nothing more of its page", async () => {
  const items = [{ metadata: {} }, { metadata: {} }];
  const names = ["a", "b"];
  const page = { readTs: "1", nextPageToken: "", entries: items, versions: items, keys: names, agentIds: names };
  const db = new Statehouse({ fetch: async () => Response.json({ ...page, result: { events: items } }) });
  const listings: ((o: CallOptions) => AsyncGenerator<unknown>)[] = [
    (o) => db.scan("ada", "", o),
    (o) => db.keys("ada", "", o),
    (o) => db.agents("", o),
    (o) => db.versions("ada", "plan", o),
    (o) => db.sessions.events("s", o),
  ];
  for (const list of listings) {
    const aborter = new AbortController();
    const reason = new Error("enough");
    const found = list({ signal: aborter.signal });
    assert.equal((await found.next()).done, false);
    aborter.abort(reason);
    await assert.rejects(found.next(), reason);
  }
});

test("a value that cannot be sent rejects, like everything else that goes wrong", async () => {
  const db = new Statehouse({ fetch: () => assert.fail("nothing is to be sent") });
  const failed = db.put("ada", "plan", undefined).catch((error: unknown) => error);
  assert((await failed) instanceof UnserializableValue);
});

test("an option that is undefined is one that is not given", async () => {
  const none = undefined;
  const db = await client({ token: none, actor: none, retry: { tryTimeoutMs: none, firstWaitMs: none }, fetch: none });
  const when = { at: none, fresh: none, version: none, signal: none };
  await db.put("ada", "plan", 1, { ifVersion: none, ttlMs: none, namespace: none, signal: none });
  await db.commit([put("ada", "note", 1)], { require: none, fence: none, reads: none, id: none, labels: none, traceId: none });
  assert.equal((await db.get("ada", "plan", when)).value, 1);
  assert.equal((await all(db.replay("ada", { prefix: none, kind: none, from: none, to: none, limit: none }))).length, 2);
  await db.sessions.create({ id: none, name: none, labels: none, writers: none });
  assert(await db.leases("a").acquire("desk", { ttlMs: none, waitMs: none, id: none }));
});
