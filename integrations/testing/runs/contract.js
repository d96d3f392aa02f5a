// The tests that every JavaScript binding of recorded runs must pass. A binding's module exports `build`, which turns the
// result of `shop` into { house, ask, resume }; both functions return the final text or the pause.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Admin } from "../../../clients/typescript/dist/esm/admin.js";
import { Statehouse } from "../../../clients/typescript/dist/esm/index.js";
import { Recording } from "../../../clients/typescript/dist/esm/runs.js";
import { Cluster, testClient } from "../../../clients/typescript/dist/esm/testing.js";
import { ANSWER, CLAUDE, COSTS, GPT, PNG, provider, THOUGHT } from "./provider.js";
import { payments, shop } from "./shop.js";

const PATIENT = { timeoutMs: 60_000, retry: { tryTimeoutMs: 10_000 } };
const STEP = ["llm_request", "llm_response", "tool_called", "tool_result"];
const CLEAN = ["user_message", ...STEP, ...STEP, "llm_request", "llm_response"];
const HOME = mkdtempSync(join(tmpdir(), "statehouse-runs-"));
after(() => rmSync(HOME, { recursive: true }));

// Some provider packages download tokenizers. No test may contact anything but its own servers.
const send = globalThis.fetch;
globalThis.fetch = (url, init) =>
  new URL(url.url ?? url).hostname === "127.0.0.1" ? send(url, init) : assert.fail(`a test tried to fetch ${url}`);

let files = 0;
const newFile = () => join(HOME, String(++files));

export async function eventsOf(db, session) {
  const events = [];
  for await (const event of db.sessions.events(session)) {
    events.push(event);
  }
  return events;
}

const typesOf = async (db, session) => (await eventsOf(db, session)).map(({ type }) => type);

/** Returns a client in a new namespace, a new bank, and a function that builds agents on them. */
export async function setUp(build) {
  const [db, bank] = [await testClient(PATIENT), newFile()];
  return { db, bank, agent: (options, more) => build({ ...shop(db, bank, options), ...more }) };
}

export function testBehavior(name, build) {
  test(`${name}: a conversation is recorded with its cost, and explained`, async () => {
    const { db, bank, agent } = await setUp(build);
    await db.put("shop", "A", 410);
    const { house, ask } = agent();
    assert.equal(await ask("s", "A"), "paid");
    const events = await eventsOf(db, "s");
    assert.deepEqual([await typesOf(db, "s"), payments(bank)], [CLEAN, ["A 410"]]);
    assert.equal((await db.sessions.state("s")).costUsd, 0.03);
    const [source, ...others] = await house.explain("s", events.findLast(({ type }) => type === "tool_called").payload.call_id);
    assert.deepEqual([source.key, source.value, source.tool, others], ["A", 410, "lookup", []]);
    assert.deepEqual(await house.affected(source), ["s"]);
  });

  for (const [decision, result, paid] of [
    ["approve", "paid", ["A 41"]],
    ["refuse", "Not executed: the approval was refused.", []],
  ]) {
    test(`${name}: a run waits until a person decides to ${decision}`, async () => {
      const { db, bank, agent } = await setUp(build);
      const options = { guard: { approval: ({ amount }) => amount > 40 } };
      assert.equal((await agent(options).ask("s", "A")).kind, "approval");
      const { house, resume, forge } = agent(options);
      assert.equal((await resume("s", "A")).kind, "approval");
      assert.equal((await forge("s", "A")).kind, "approval");
      assert.deepEqual([await house.ready(), payments(bank)], [[], []]);
      const [request] = await db.approvals("").pending();
      await db.approvals("")[decision](request, "ada");
      assert.deepEqual(await house.ready(), ["s"]);
      assert.equal(await resume("s", "A"), result);
      const expected = CLEAN.toSpliced(8, 0, "approval_requested", "approval_decided");
      assert.deepEqual([await house.ready(), payments(bank), await typesOf(db, "s")], [[], paid, expected]);
    });
  }

  test(`${name}: a timeout pauses the run instead of reaching the model`, async () => {
    const { db, bank, agent } = await setUp(build);
    const at = (point) => point === "paid" && Promise.reject(new Error("timed out"));
    const { ask, resume } = agent({ at, guard: { reconcile: undefined } });
    const pause = await ask("s", "A");
    assert.equal(pause.kind, "outcome_unknown");
    await db.tools("ada").reconcile(pause.id, { output: "found" });
    assert.deepEqual([await resume("s", "A"), payments(bank)], ["found", ["A 41"]]);
  });

  test(`${name}: the model sees the error of an unguarded tool, also in a rerun`, async () => {
    const { db, bank } = await setUp(build);
    const given = shop(db, bank);
    given.tools.lookup.run = () => Promise.reject(new RangeError("no such order"));
    const { plan } = given;
    given.plan = (order, results) => results[0] ?? plan(order, results);
    assert.match(await build(given).ask("s", "A"), /no such order/);
    await (await Recording.fetch(db, "s")).rerun(() => build({ ...given, isRerun: true }).ask("t", "A"));
  });

  test(`${name}: resuming a finished turn repeats nothing`, async () => {
    const { db, bank, agent } = await setUp(build);
    await agent().ask("s", "A");
    assert.deepEqual([await agent().resume("s", "A"), payments(bank), await typesOf(db, "s")], ["paid", ["A 41"], CLEAN]);
  });

  test(`${name}: twenty workers stay within one budget`, async () => {
    const { db, agent } = await setUp(build);
    await db.budgets.set("agent:support", { money: "0.05" });
    let calls = 0;
    const options = { reserve: "0.01", at: (point) => point.startsWith("model") && calls++ };
    const ends = await Promise.allSettled(
      Array.from({ length: 20 }, (_, worker) => agent(options).ask(`s${worker}`, `A${worker}`)),
    );
    assert.deepEqual([calls, [...new Set(ends.flatMap(({ reason }) => reason?.name ?? []))]], [5, ["QuotaExceeded"]]);
  });

  test(`${name}: a guard that names no tool is refused before the model is called`, async () => {
    const { agent } = await setUp(build);
    await assert.rejects(
      async () => agent({ guards: { refnud: {} }, at: assert.fail }).ask("s", "A"),
      /refnud matches no tool/,
    );
  });

  test(`${name}: a rerun passes on unchanged code, and names the first difference`, async () => {
    const { db, bank, agent } = await setUp(build);
    await db.put("shop", "A", 41);
    await agent().ask("s", "A");
    await db.put("shop", "A", 99);
    const [fetched, file] = [await Recording.fetch(db, "s"), newFile()];
    await fetched.save(file);
    for (const recording of [fetched, await Recording.load(file)]) {
      const rerun = (changes, how) =>
        recording.rerun(({ inputs }) => agent({ at: assert.fail, ...changes }, { isRerun: true }).ask("t", inputs[0]), how);
      assert.equal(await rerun({}), "paid");
      assert.equal(await rerun({}, { live: ["lookup", "refund"] }), "paid");
      await assert.rejects(
        rerun({ instructions: "Be rude." }),
        /event 2: .*\nat system_instructions\n- "Be kind."\n\+ "Be rude."/,
      );
      await assert.rejects(rerun({ description: "Sends." }), /at tool_definitions\[1\].description/);
      await assert.rejects(rerun({}, { live: ["lookup"], state: "current" }), /the result of lookup differs\n- "41"\n\+ "99"/);
    }
    await assert.rejects(
      fetched.rerun(() => undefined),
      /the run ended before/,
    );
    assert.deepEqual([payments(bank), (await db.sessions.list()).length], [["A 41"], 1]);
  });
}

/**
 * Kills a worker at each point, on three nodes that require tokens, and twice the leader too. The points are in the client's
 * core, so one binding is enough; the shared conversations and the bank test crash every binding.
 */
export function testCrashes(name, binding) {
  test(`${name}: a killed worker causes one payment and no duplicate event`, async (t) => {
    const secret = "b".repeat(40);
    const cluster = await Cluster.start(3, { STATEHOUSE_AUTH: "true", STATEHOUSE_AUTH_BOOTSTRAP: secret });
    t.after(() => cluster.stop());
    const place = { addresses: cluster.addresses, ...PATIENT };
    const token = await new Admin({ ...place, token: secret }).createToken("worker", ["writer:*"]);
    const client = { ...place, token };
    const db = new Statehouse(client);
    const { build } = await import(binding);
    for (const point of ["model 1", "responded", "guard.begin", "paid", "guard.finish"]) {
      const [order, bank] = [point.replace(" ", ""), newFile()];
      const program = [
        fileURLToPath(new URL("worker.js", import.meta.url)),
        JSON.stringify({ binding, client, bank, point, order }),
      ];
      assert.deepEqual(await once(spawn(process.execPath, program, { stdio: "inherit" }), "exit"), [null, "SIGKILL"], point);
      if (point === "guard.begin" || point === "paid") {
        await cluster.restart();
        const { leader } = await db.cluster();
        await cluster.nodes.find((node) => node.name === leader).signal("SIGKILL");
      }
      assert.equal(await build(shop(db, bank)).resume(order, order), "paid", point);
      assert.deepEqual([payments(bank), await typesOf(db, order)], [[`${order} 41`], CLEAN], point);
    }
  });
}

/** `ask({ db, url, model, isStream, isRerun })` sends a text and `PNG` in the session "s", and returns the answer. */
export function testProviders(name, ask) {
  for (const [model, isStream] of [GPT, CLAUDE].flatMap((one) => [false, true].map((flag) => [one, flag]))) {
    test(`${name}: tokens and cost of ${model} are recorded ${isStream ? "with" : "without"} streaming`, async (t) => {
      const [db, server] = [await testClient(PATIENT), await provider()];
      t.after(server.close);
      const given = { db, url: server.url, model, isStream };
      assert.equal(await ask(given), ANSWER);
      const [user, , plan, , , request, answer] = await eventsOf(db, "s");
      assert.deepEqual(user.payload.message.parts[1], {
        type: "blob",
        modality: "image",
        mime_type: "image/png",
        content: PNG,
      });
      const call = { type: "tool_call", id: "call_1", name: "lookup", arguments: { order: "A" } };
      assert.deepEqual(plan.payload.message.parts, model === CLAUDE ? [{ type: "reasoning", content: THOUGHT }, call] : [call]);
      assert.deepEqual(request.payload.new, []);
      for (const event of [plan, answer]) {
        assert.deepEqual([event.model, event.tokensIn, event.tokensOut, event.costUsd], [model, 1000, 200, COSTS[model]]);
      }
      assert.equal(await (await Recording.fetch(db, "s")).rerun(() => ask({ ...given, isRerun: true })), ANSWER);
      assert.deepEqual(
        server.requests.map((body) => Boolean(JSON.parse(body).stream)),
        [isStream, isStream],
      );
    });
  }
}
