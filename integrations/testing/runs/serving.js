// Tests `serve` through a binding, with the `build` function of conversations.js.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { describe, test } from "node:test";
import { currentRun } from "../../../clients/typescript/dist/esm/runs.js";
import { newNamespace, testAddress } from "../../../clients/typescript/dist/esm/testing.js";
import { World } from "./cases.js";
import { mortalClient, until } from "./conversations.js";

/** Returns a world and a function that adds a worker to it. The worker's `during` runs inside each refund. */
export async function fleet(t, build, guard = {}) {
  const place = { addresses: await testAddress(), namespace: newNamespace() };
  const world = new World({ guard, steps: [] });
  const requests = [];
  const worker = ({ during, asking, mask, options, ...more } = {}) => {
    const { db, kill } = mortalClient(place);
    const { lookup, refund } = world.tools({});
    const run = async (args) => {
      await during?.(args);
      return refund.run(args);
    };
    const answer = async (messages) => {
      requests.push(messages);
      await asking?.(messages);
      return world.answer(messages);
    };
    const tools = { lookup, refund: { ...refund, run } };
    const agent = build({
      db,
      memory: new Map(),
      options: { ...world.options({ mask }), ...options },
      instructions: "Be kind.",
      answer,
      tools,
      ...more,
    });
    const [stop, ends] = [new AbortController(), []];
    const serve = (given) => {
      const serving = agent.house.serve(agent.served, {
        signal: stop.signal,
        onResult: async (_run, result) => ends.push(await agent.textOf(result)),
        onPause: (_run, pauses) => ends.push(pauses[0]?.kind),
        onError: (_run, error) => ends.push(String(error)),
        ...given,
      });
      t.after(() => stop.abort() ?? serving);
      return serving;
    };
    const next = () => until(() => ends.length > 0).then(() => ends.shift());
    return { ...agent, db, kill, serve, next, stop: () => stop.abort(), say: (text, how = {}) => agent.say("s", text, how) };
  };
  const approvals = mortalClient(place).db.approvals("");
  const approve = async () => approvals.approve((await approvals.pending())[0], "ada");
  return { world, requests, worker, approve };
}

export function testServing(name, build) {
  describe(`${name} serves`, { concurrency: 4 }, () => {
    test("an approved run streams with its history, labels and context, and pauses again", async (t) => {
      const { worker, world, approve, requests } = await fleet(t, build, { approval: true });
      const [local, seen, chunks] = [new AsyncLocalStorage(), [], []];
      const [first, second] = [worker(), worker({ during: () => seen.push([local.getStore(), currentRun().context]) })];
      await first.say("check A");
      await first.say("check, then refund A and then B", { labels: { user: "ada" }, context: { plan: 1 } });
      second.serve({ prepare: (run) => local.enterWith(run.labels.user), onChunk: (_run, chunk) => chunks.push(chunk) });
      await approve();
      assert.equal(await second.next(), "approval");
      await approve();
      assert.equal(await second.next(), "lookup 2\nrefunded A\nrefunded B");
      assert.deepEqual(seen, Array(2).fill(["ada", { plan: 1 }]));
      assert.deepEqual([world.bank, world.modelCalls, requests.at(-1).length], [["A", "B"], 6, 11]);
      assert.ok(chunks.length > 0);
    });

    for (const [text, subagent, calls] of [
      ["refund A and B", "recorded", 2],
      ["delegate", "recorded", 4],
      ["delegate", "plain", 4],
    ]) {
      test(`a shutdown inside a tool hands back '${text}' (${subagent})`, async (t) => {
        const { worker, world, requests } = await fleet(t, build);
        const [first, second] = [worker({ subagent, during: () => first.stop() }), worker({ subagent })];
        const serving = first.serve();
        await first.say("check A");
        await assert.rejects(first.say(text), { name: "RunHandedBack", sessionId: "s" });
        await serving;
        const { status, crashes } = (await first.house.runs("s")).at(-1);
        assert.deepEqual([status, crashes], ["ready", 0]);
        second.serve();
        const orders = text === "delegate" ? ["A"] : ["A", "B"];
        assert.equal(await second.next(), orders.map((order) => `refunded ${order}`).join("\n"));
        assert.deepEqual([world.bank.sort(), world.modelCalls, requests.at(-1)[0].text], [orders, 2 + calls, "check A"]);
      });
    }

    test("a shutdown during a model call keeps its plan", async (t) => {
      const { worker, world } = await fleet(t, build);
      const [first, second] = [worker({ asking: () => first.stop() }), worker()];
      first.serve();
      await assert.rejects(first.say("refund A and B"), { name: "RunHandedBack" });
      assert.deepEqual(world.bank, []);
      second.serve();
      assert.deepEqual([await second.next(), world.modelCalls], ["refunded A\nrefunded B", 2]);
    });

    test("a worker that dies while it delivers a result is taken over", async (t) => {
      const { worker, world, approve } = await fleet(t, build, { approval: true });
      const [first, second] = [worker({ options: { leaseMs: 500 } }), worker()];
      await first.say("refund A");
      await approve();
      const onResult = () => new Promise(() => first.kill() ?? first.stop());
      await first.serve({ onResult, graceMs: 0 });
      second.serve();
      assert.deepEqual([await second.next(), world.bank, world.modelCalls], ["refunded A", ["A"], 2]);
    });

    for (const [scope, text, calls] of [
      ["agent:support", "refund A", 0],
      ["agent:billing", "delegate", 1],
    ]) {
      test(`a hold on ${scope} stops its model call until it is lifted`, async (t) => {
        const { worker, world } = await fleet(t, build);
        const { house, say, serve, next } = worker();
        await house.hold(scope);
        const { kind, id } = await say(text).catch((error) => error.pause ?? Promise.reject(error));
        assert.deepEqual([kind, id, world.modelCalls], ["hold", scope, calls]);
        await house.lift(scope);
        serve();
        assert.equal(await next(), "refunded A");
      });
    }

    test("a cancellation inside a subagent ends the run", async (t) => {
      const { worker, world } = await fleet(t, build);
      const { house, say } = worker({ subagent: "plain", during: () => house.cancel("s", currentRun().id) });
      await assert.rejects(say("delegate"), { name: "RunCancelled" });
      assert.deepEqual([world.modelCalls, await say("check A"), world.unanswered], [2, "lookup 1", []]);
    });

    test("a resumed run reuses the responses of a subagent without a recorder", async (t) => {
      const { worker, world, approve } = await fleet(t, build, { approval: true });
      const { say, resume } = worker({ subagent: "plain" });
      await say("delegate").catch((error) => error.pause ?? Promise.reject(error));
      await approve();
      const before = world.modelCalls;
      assert.deepEqual([await resume("s"), world.modelCalls - before], ["refunded A", 2]);
    });

    test("masked input is never sent as the user's", async (t) => {
      const { worker, requests, approve } = await fleet(t, build, { approval: true });
      const { say, serve, next } = worker({ mask: "ada@example.org" });
      await say("refund ada@example.org");
      await approve();
      serve();
      assert.match(await next(), /^refunded ada@example.org|cannot restore the messages .* prepare/);
      assert.doesNotMatch(JSON.stringify(requests), /hidden/);
    });
  });
}

/** For a binding that acquires a run before its framework stores the input. */
export function testUnstoredInput(name, build) {
  test(`${name}: a run that died before storing its input does not continue a cancelled turn`, async (t) => {
    const { worker, world } = await fleet(t, build, { approval: true });
    const memory = new Map();
    const [first, second] = [worker({ memory, options: { leaseMs: 1000 } }), worker({ memory })];
    await second.say("refund A", { runId: "old" });
    await second.house.cancel("s", "old");
    const acquire = first.house.acquire.bind(first.house);
    first.house.acquire = (...all) => acquire(...all).then(() => first.kill() ?? Promise.reject(new Error("died")));
    await assert.rejects(first.say("check A", { runId: "new" }), /died/);
    await assert.rejects(second.resume("s"), /input again/);
    await assert.rejects(second.resume("s"), /input again/);
    assert.deepEqual([await second.say("check A", { runId: "new" }), world.modelCalls], ["lookup 1", 3]);
  });
}
