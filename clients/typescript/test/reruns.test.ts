/** The rules of reruns that need no framework: matching and batches. */

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { hostedServers } from "../src/runs/reruns/hosted.js";
import { Ignore, type Ignored } from "../src/runs/reruns/ignore.js";
import { Matcher } from "../src/runs/reruns/matching.js";
import {
  type BatchOptions,
  Recorder,
  Recording,
  type RerunInput,
  type RunOptions,
  RunScope,
  refuseIfGuarded,
  rerunAll,
  rerunEach,
  textPart,
} from "../src/runs.js";
import { testClient } from "../src/testing.js";

const CASES = JSON.parse(readFileSync(new URL("../../../rerun-cases.json", import.meta.url), "utf8"));
const OPTIONS = { labels: { user: "u-1" }, context: { plan: "gold" } };

/** Records two conversations with an agent that makes one model call. */
async function setUp(isPriced = true) {
  const db = await testClient({ timeoutMs: 60_000 });
  const house = new Recorder(db, "support", { price: () => (isPriced ? "0.01" : undefined) });
  const reply = { message: { role: "assistant", parts: [textPart("Hello")] }, native: 0, usage: { input: 9, output: 1 } };
  const model = { calls: 0, invoke: (): unknown => model.calls++ };
  const ask = (session: string, text = "", options?: RunOptions) =>
    new RunScope({ ...options, session }).run(() =>
      house
        .modelCall(session, { model: "own", messages: [{ role: "user", parts: [textPart(text)] }] })
        .run(model.invoke, () => reply, Number),
    );
  await ask("b", "hi");
  await ask("a", "hi", OPTIONS);
  await house.flush();
  model.calls = 0;
  return {
    db,
    house,
    model,
    recordings: await Recording.find(db),
    task: ({ id, turns }: RerunInput) => ask(id, turns[0]?.text),
  };
}

test("ignored parts of a request", () => {
  for (const one of CASES.requests) {
    const ignore = new Ignore(
      one.ignore.map((name: Ignored & { pattern?: string }) => (name.pattern ? new RegExp(name.pattern) : name)),
    );
    const [recorded, now] = [one.recorded, one.now].map((side) => JSON.stringify(ignore.request({ messages: [], ...side })));
    assert.equal(recorded === now, one.is_equal, JSON.stringify(one));
  }
});

for (const one of CASES.calls) {
  test(`matching: ${one.name}`, () => {
    const action = ([tool, args, turn]: [string, unknown, number]) => ({
      tool,
      arguments: args,
      turn,
      isGuarded: tool === "refund",
    });
    const matcher = new Matcher(one.recorded.map(action), new Ignore(one.ignore));
    for (const [at, call] of one.now.map(action).entries()) {
      assert.equal(matcher.find(call), matcher.recorded[one.matches[at]]);
      matcher.add(call, matcher.find(call));
    }
    const found = matcher.differences(one.is_stopped).map(({ kind, tool, fields }) => [kind, tool, ...fields].join(" "));
    assert.deepEqual(found, one.differences);
  });
}

test("recordings are selected by score, and have their labels and context", async () => {
  const { db, task } = await setUp();
  await db.runs.score("a", "thumbs", 0);
  const [found, other] = await Recording.find(db, { score: "thumbs", scoreMax: 0 });
  assert.deepEqual([await found?.rerun((run) => task(run).then(() => run.turns[0]?.options)), other], [OPTIONS, undefined]);
});

test("the spending limit stops the calls, at once if a model has no price", async () => {
  for (const isPriced of [true, false]) {
    const { recordings, task, model } = await setUp(isPriced);
    const twice = (run: RerunInput) => task(run).then(() => task(run));
    const report = await rerunAll(recordings, twice, { model: "live", maxCost: 0.03, concurrency: 1 });
    assert.deepEqual([model.calls, report.passed], [isPriced ? 3 : 1, false]);
    assert.match(String(report), isPriced ? /b: skipped\n.*maxCost is \$0.03/ : /has no price/);
  }
});

test("checks, scores and repeats are summarized", async () => {
  const { recordings, task } = await setUp();
  const o: BatchOptions = { model: "live", repeats: 2, score: async (one) => one.repeat, check: (one) => assert.ok(one.score) };
  assert.deepEqual(String(await rerunAll(recordings, task, o)).split("\n", 4), [
    "2 of 2 conversations failed the check: a (1 of 2 times), b (1 of 2 times)",
    "0 of 2 conversations acted as recorded",
    "Cost: $0.04",
    "Mean score: 0.50",
  ]);
});

test("a swallowed provider error and a hanging case are errors", async () => {
  const { recordings, task, model } = await setUp();
  model.invoke = () => Promise.reject(new Error("overloaded"));
  assert.match(String(await rerunAll(recordings, (run) => task(run).catch(String), { model: "live" })), /error\n.*overloaded/);
  assert.match(String(await rerunAll(recordings, () => new Promise(String), { timeoutMs: 1 })), /error\n.*timeoutMs/);
});

test("an interrupt deletes the timelines and stops the agent", async () => {
  const { db, recordings, task, model } = await setUp();
  const [before, tasks] = [(await db.timelines.list()).length, [] as Promise<unknown>[]];
  const interrupted = async (run: RerunInput) => {
    await db.put("memory", "A", 1);
    process.listeners("SIGINT").at(-1)?.("SIGINT");
    tasks.push(running.catch(() => task(run)).catch(String));
    await tasks[0];
  };
  const running: Promise<unknown> = rerunAll(recordings, interrupted, { model: "live", concurrency: 1 });
  await assert.rejects(running, /interrupted/);
  assert.deepEqual(await Promise.all(tasks), ["Error: the rerun of a has ended"]);
  assert.deepEqual([(await db.timelines.list()).length, model.calls], [before, 0]);
});

test("the helper makes a test of each recording", async () => {
  const [{ recordings, task }, tests] = [await setUp(), new Map<string, () => Promise<void>>()];
  rerunEach((name, body) => tests.set(name, body), recordings, task, { check: ({ sessionId }) => sessionId === "a" });
  const outcomes = await Promise.all([...tests].map(([name, body]) => body().then(() => name, String)));
  assert.match(outcomes.join(), /^a,.*failed the check: b/);
});

test("an invalid option is named", async () => {
  const { recordings, task } = await setUp();
  for (const [name, value] of Object.entries({ model: "gpt", ignore: ["date"], maxCost: "$5", repeats: 0, max_cost: 1 })) {
    await assert.rejects(rerunAll(recordings, task, { [name]: value }), new RegExp(name));
  }
  const mistyped = { model: "live", max_cost: 1 } as const;
  await assert.rejects(async () => recordings[0]?.rerun(task, mistyped), /unknown option max_cost/);
});

test("hosted servers of a request", () => {
  for (const { request, servers } of CASES.hosted) {
    assert.deepEqual(hostedServers(request), servers);
  }
});

test("a process without a binding is refused", () => {
  for (const start of ["one.rerun(String, { model: 'live' })", "rerunAll([one], String)"]) {
    const input = `import { Recording, rerunAll } from "${new URL("../src/runs.js", import.meta.url)}";
      const one = new Recording("s", [], {});
      await ${start};`;
    const { stderr } = spawnSync(process.execPath, ["--input-type=module"], { input, timeout: 60_000 });
    assert.match(String(stderr), /GuardError: no Statehouse binding is loaded/);
  }
});

test("a live tool that never ran is reported", async (t) => {
  const [{ house, recordings, task }, warn] = [await setUp(), t.mock.method(process, "emitWarning", () => undefined)];
  const withTool = async (run: RerunInput) => {
    await task(run);
    await house
      .toolCall(run.id, { id: "c", name: "lookup", arguments: {} })
      .run(String, (content) => ({ content, status: "ok" }));
  };
  assert.match(String(await rerunAll(recordings, withTool, { model: "live" })), /additional call to lookup/);
  assert.ok((await rerunAll(recordings, withTool, { model: "live", live: ["lookup", "lokup"] })).passed);
  assert.deepEqual(String(warn.mock.calls.map((one) => one.arguments[0])).match(/live names \w+/g), ["live names lokup"]);
});

test("a live tool of a subagent without a recorder is not reported", async (t) => {
  const [{ house, recordings, task }, warn] = [await setUp(), t.mock.method(process, "emitWarning", () => undefined)];
  const subagent = () => String(refuseIfGuarded("orders", ""));
  const withTool = async (run: RerunInput) => {
    await task(run);
    const call = house.toolCall(run.id, { id: "c", name: "clerk", arguments: {} });
    await call.run(subagent, (content) => ({ content, status: "ok" }));
  };
  assert.ok((await rerunAll(recordings, withTool, { model: "live", live: ["clerk", "orders", "other"] })).passed);
  assert.deepEqual(String(warn.mock.calls.map((one) => one.arguments[0])).match(/live names \w+/g), ["live names other"]);
});

test("an empty selection is one failing test", async () => {
  const tests: (() => Promise<void>)[] = [];
  rerunEach((_name, body) => tests.push(body), [], String);
  assert.equal(tests.length, 1);
  for (const start of [...tests, () => rerunAll([], String)]) {
    await assert.rejects(start, /no recordings/);
  }
});
