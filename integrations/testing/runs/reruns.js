// The tests of live reruns that every JavaScript binding runs. `build(world, prompt, options, { stream, isStored })` returns
// `ask(session, text, runOptions)`. Without `options`, its agent has no recorder. With `isHosted`, it has the hosted MCP
// server "bank", which `live` knows as `hosted`.
import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Recording, rerunAll } from "../../../clients/typescript/dist/esm/runs.js";
import { NEW, OLD, worldOf } from "./rerun-world.js";

const CASES = JSON.parse(readFileSync(new URL("../../../clients/rerun-cases.json", import.meta.url), "utf8"));
const SAVED = new URL("../../../compatibility/format-3/runs/ai-sdk.recording.json", import.meta.url);

const sending = (ask) => async (run) => {
  for (const turn of run.turns) {
    await ask(run.id, turn.text, turn.options);
  }
};

export function testLiveReruns(build, { hasStore = true, hosted = "bank" } = {}) {
  // This test must come first: the process has not created a recorder yet.
  test("an agent without a recorder runs no tool, even if no recorder was ever used", async (t) => {
    const world = await worldOf(t, { now: { pay: ["refund A 5"], read: ["lookup A"] } });
    const [ask, saved] = [build(world, NEW, undefined, {}), await Recording.load(SAVED)];
    const rerun = (text, o) => saved.rerun(({ id }) => ask(id, text), o);
    await assert.rejects(rerun("pay", { model: "live", live: ["lookup", "note", "refund"] }), /refund is guarded/);
    await assert.rejects(rerun("pay", {}), /refund is guarded/);
    await assert.rejects(rerun("read", { model: "live" }), /lookup would really run/);
    assert.deepEqual(world.bank, []);
  });

  test("an agent outside the context of its rerun is refused", async (t) => {
    const { world } = await recordTickets(t, build, 1);
    const [before, task] = [await world.main(), AsyncResource.bind(sending(build(world, NEW, world.options(), {})))];
    assert.match(String(await rerunAll(await Recording.find(world.db), task, { model: "live" })), /belongs to a rerun/);
    assert.deepEqual(await world.main(), before);
  });

  test("a hosted server is refused unless it is live", async (t) => {
    const [world, saved] = [await worldOf(t, {}), await Recording.load(SAVED)];
    const task = sending(build(world, NEW, world.options(), { isHosted: true }));
    await assert.rejects(saved.rerun(task, { model: "live" }), new RegExp(`MCP server '${hosted}'`));
    assert.deepEqual(world.bank, []);
    await rerunAll([saved], task, { model: "live", live: [hosted] });
    assert.deepEqual(world.bank, ["bank"]);
  });

  for (const stream of [false, true]) {
    for (const one of CASES.conversations.filter(({ turns, status }) => !stream || turns.length > 1 || status === "error")) {
      test(`live rerun${stream ? ", streamed" : ""}: ${one.name}`, (t) => checkConversation(t, build, one, stream));
    }
  }

  test("the report names the changed decisions", (t) => checkChangedDecisions(t, build, 5));

  test("an agent with stored history or without a recorder is refused", async (t) => {
    const { world } = await recordTickets(t, build, 1);
    const [before, recordings] = [await world.main(), await Recording.find(world.db)];
    const reportOf = async (ask) => String(await rerunAll(recordings, sending(ask), { model: "live" }));
    assert.match(await reportOf(build(world, NEW, undefined, {})), /error\n.*give the agent its recorder/);
    if (hasStore) {
      assert.match(await reportOf(build(world, NEW, world.options(), { isStored: true })), /error\n.*in-memory/);
    }
    assert.deepEqual(await world.main(), before);
  });
}

async function checkConversation(t, build, { turns, guarded, live, state, ...expected }, stream) {
  const world = await worldOf(t, expected);
  const ask = build(world, OLD, world.options(guarded !== "now"), { stream });
  for (const text of turns) {
    await ask("s", text, {});
  }
  await world.db.put("memory", "A", 99);
  const before = await world.main();
  const task = sending(build(world, NEW, world.options(guarded !== "recorded"), { stream }));

  const [result] = (await rerunAll([await Recording.fetch(world.db, "s")], task, { model: "live", live, state })).results;

  assert.deepEqual(await world.main(), before);
  assert.deepEqual([result.status, result.findings.sort()], [expected.status, expected.findings], String(result));
  if (expected.answers) {
    assert.equal(JSON.stringify(result.now.answers), JSON.stringify(expected.answers));
  }
}

export async function checkChangedDecisions(t, build, count) {
  const { world, changed } = await recordTickets(t, build, count);
  const [before, recordings] = [await world.main(), await Recording.find(world.db, { tool: "refund", since: "7d" })];
  const task = sending(build(world, NEW, world.options(), { stream: true }));

  const report = await rerunAll(recordings.reverse(), task, { model: "live", live: ["refund"], store: world.db });

  assert.deepEqual(report.summary, [
    `3 of ${count} conversations called refund with a different amount: ${changed.join(", ")}`,
    `${count - 3} of ${count} conversations acted as recorded`,
  ]);
  const answers = report.results
    .filter(({ passed }) => passed)
    .map(({ recorded, now }) => `${recorded.answers}, ${now.answers}`);
  assert.deepEqual([...new Set(answers), report.costUsd], ["Old: paid, New: paid", (2 * count - 3) / 100]);
  assert.deepEqual(await world.main(), before);
  const stored = await world.db.query("reruns.get", { id: report.id });
  assert.deepEqual([stored.report.counts, stored.cases[0].result], [{ same: count - 3, different: 3 }, CASES.stored]);
}

export async function recordTickets(t, build, count) {
  const scripts = (numbers, amount) => Object.fromEntries(numbers.map((at) => [`ticket-${at}`, [`refund ${at} ${amount}`]]));
  const [recorded, now] = [scripts([...Array(count).keys()], 41), scripts([0, Math.floor(count / 2), count - 1], 40)];
  const world = await worldOf(t, { recorded, now });
  const ask = build(world, OLD, world.options(), {});
  for (const ticket of Object.keys(recorded)) {
    await ask(ticket, ticket, { labels: { user: "u-1" } });
  }
  assert.equal(world.bank.length, count);
  return { world, changed: Object.keys(now) };
}
