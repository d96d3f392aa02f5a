/** The behavior of recorded runs that the shared cases cannot express. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { callsOf } from "../src/client.js";
import { OutcomeUnknown } from "../src/index.js";
import { newEvent } from "../src/runs/events/events.js";
import { Journals } from "../src/runs/events/journals.js";
import { type Guard, GuardError, Recorder, textPart } from "../src/runs.js";
import { all, client } from "./common.js";
import { modelStep } from "./scenario.js";

const HELLO = { model: ["hi"], reply: "hello" };
const REFUND = { id: "c1", name: "refund", arguments: { order: "A" } };

test("runs: during an outage guards fail closed, and events are stored afterwards in order", async () => {
  let isDown = false;
  const db = await client({
    fetch: (url, init) => (isDown ? Promise.reject(new TypeError("fetch failed")) : fetch(url, init)),
  });
  const house = new Recorder(db.with({ timeoutMs: 1000 }), "support", { guards: { refund: {} }, price: () => 0 });
  isDown = true;
  assert.equal(await modelStep(house, "s", HELLO), "called");
  await assert.rejects(
    house.toolCall("s", REFUND).run(
      () => assert.fail(),
      () => ({ content: "", status: "ok" }),
    ),
    OutcomeUnknown,
  );
  isDown = false;
  // On a busy machine, the short timeout can end a flush early.
  await house.flush().catch(() => house.flush().catch(() => house.flush()));
  assert.deepEqual(
    (await all(db.sessions.events("s"))).map(({ type }) => type),
    ["user_message", "llm_request", "llm_response"],
  );
});

test("runs: large messages, results and read sets are recorded whole", async () => {
  const db = await client();
  const large = "x".repeat(1_200_000);
  const keys = Array.from({ length: 1100 }, (_, number) => `k${number}`);
  const house = new Recorder(db, "support", { guards: { refund: { key: (args) => args.order } } });
  await house.modelCall("s", { model: "m", messages: [{ role: "user", parts: [textPart(large)] }] }).begin();
  const pay = (session: string) =>
    house.toolCall(session, REFUND).run(
      async () => (await db.getMany("shop", keys)) && large,
      (content) => ({ content, status: "ok" }),
    );
  await pay("s");
  assert.deepEqual(await pay("t"), { substitute: { content: large, status: "reused" } });
  assert.equal((await house.explain("s", "c1")).length, keys.length);
});

test("runs: cached logs are bounded by bytes, except those with buffered writes", async () => {
  const journals = new Journals(callsOf(await client()), "support", {}, false);
  const text = "x".repeat(50 << 20);
  const [buffered, , newest] = ["buffered", "oldest", "newest"].map((id) => {
    const journal = journals.get(id);
    journal.log.add(newEvent("state_read", "key", { agent: "support" }, { error: text }));
    if (id === "buffered") {
      journals.defer(journal, 0);
    }
    return journal;
  });

  assert.equal(journals.get("newest"), newest);
  assert.equal(journals.get("buffered"), buffered);
  assert.equal(journals.get("oldest").log.events.size, 0);
});

test("runs: a misspelled guard or option is refused", async () => {
  const db = await client();
  assert.throws(() => new Recorder(db, "support", { guards: { refund: { aproval: true } as Guard } }), GuardError);
  assert.throws(() => new Recorder(db, "support", { guard: {} } as object), /unknown option guard/);
});

test("runs: a tool's result lists the transactions that it committed", async () => {
  const db = await client();
  const ids: string[] = [];
  await new Recorder(db, "support").toolCall("s", REFUND).run(
    async () => {
      await db.with({ role: "history" }).put("thread", "k", 1);
      return ids.push((await db.put("notes", "k", 1)).id);
    },
    (content) => ({ content, status: "ok" }),
  );
  const listed = (await all(db.sessions.events("s"))).map(({ payload }) => (payload as { commits?: string[] }).commits);
  assert.deepEqual(listed, [undefined, ids]);
});
