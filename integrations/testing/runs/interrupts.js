// The tests of the application's own approvals, and of a run's result, that every TypeScript binding runs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Recording, rerunAll } from "../../../clients/typescript/dist/esm/runs.js";
import { worldOf } from "./rerun-world.js";

const SECRET = `sk-${"a1B2".repeat(10)}`;

export async function all(items) {
  const found = [];
  for await (const item of items) {
    found.push(item);
  }
  return found;
}

export const events = async (db, ...types) => (await all(db.sessions.events("s", { types }))).map(({ payload }) => payload);
export const each = (items, name) => items.map((one) => one[name]);

/**
 * `build(world, stream, isDirect)` returns a recorder and `ask(session, text, reply)`. The application approves each refund if
 * `reply` is true, and rejects it if that is a reason. With `isDirect`, the answer is "A=41", which the model does not say.
 * A fourth argument says who replies in a rerun: "program", or one of `automatic`.
 */
export function testOwnApprovals(build, automatic = ["recording"]) {
  for (const [replier, stream] of ["program", ...automatic].flatMap((one) => [false, true].map((stream) => [one, stream]))) {
    test(`own approvals are recorded and rerun (${replier}, stream: ${stream})`, async (t) => {
      const world = await worldOf(t, { recorded: { A: ["refund A 5"], B: ["refund B 5"], C: ["refund C 5"] } });
      const [{ db }, [house, ask]] = [world, build(world, stream, false, replier)];
      const [texts, replies] = [["A", "B", "C"], { A: `no ${SECRET}`, B: true }];
      for (const text of texts) {
        await ask("s", text, replies[text]);
      }
      const converse = async ({ id, turns, inputs }) => {
        assert.deepEqual([inputs, each(turns, "text")], [texts, texts]);
        for (const { text } of turns) {
          await ask(id, text, replier === "program" && replies[text]);
        }
      };

      const [raised, answered, runs] = [
        await events(db, "interrupt_raised"),
        await events(db, "interrupt_answered"),
        await house.runs("s"),
      ];
      assert.deepEqual(each(runs, "status"), ["completed", "completed", "paused"]);
      assert.deepEqual(each(raised, "run"), each(runs, "id"));
      assert.deepEqual(each(answered, "id"), each(raised.slice(0, 2), "id"));
      assert.deepEqual([each(answered, "masked"), JSON.stringify(answered).includes(SECRET)], [[true, undefined], false]);
      for (const model of ["recorded", "live"]) {
        const report = await rerunAll([await Recording.fetch(db, "s")], converse, { model });
        assert.deepEqual(each(report.results, "status"), ["same"], `${model}: ${report}`);
      }
      assert.deepEqual([world.bank, await events(db, "run_result")], [["B"], []]);
    });
  }

  for (const stream of [false, true]) {
    test(`follow returns the answer of the caller (stream: ${stream})`, async (t) => {
      const [house, ask] = build(await worldOf(t, { recorded: { A: ["lookup A"] } }), stream, true);
      await ask("s", "A");
      const updates = await all(house.follow("s", (await house.runs("s"))[0].id));
      assert.deepEqual(updates.at(-1).result.parts, [{ type: "text", content: "A=41" }]);
    });
  }

  test("the approval of a guard is no question", async (t) => {
    const world = await worldOf(t, { recorded: { A: ["refund A 80"] } });
    await build(world, false, true)[1]("s", "A");
    assert.equal((await events(world.db, "interrupt_raised", "approval_requested")).length, 1);
  });
}
