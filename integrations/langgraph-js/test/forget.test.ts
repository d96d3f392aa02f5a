/** Erasing a user's threads and items. */

import assert from "node:assert/strict";
import { emptyCheckpoint } from "@langchain/langgraph-checkpoint";
import { Statehouse } from "statehouse-client";
import { test } from "vitest";
import { StatehouseSaver, StatehouseStore } from "../src/index.js";
import { options } from "./common.js";

test("a forgotten user leaves no thread or spending", async () => {
  const [client, { namespace }] = [new Statehouse(options()), options()];
  const saver = new StatehouseSaver({ client, namespace });
  await client.budgets.set("label:user=*", { money: "1" });
  for (const name of ["erased", "kept"]) {
    await client.execute("events.record", { session_id: `${name}-id`, create: { labels: { user: `${name}-text` } } });
    await client.budgets.reserve({ session: `${name}-id`, money: "1" });
    const checkpoint = { ...emptyCheckpoint(), channel_values: { note: `${name}-text` }, channel_versions: { note: 1 } };
    await saver.put(
      { configurable: { thread_id: `${name}-id` } },
      checkpoint,
      { source: "input", step: 0, parents: {} },
      { note: 1 },
    );
  }
  const { sessions } = await client.erasures.previewLabel("user=erased-text");
  assert.deepEqual(sessions, [{ id: "erased-id", runs: 0, isShared: false, isRunning: false, isKept: false }]);
  const steps: number[][] = [];

  await saver.forgetUser("erased-text", { reason: "test", progress: (...step) => steps.push(step) });

  assert.deepEqual(steps, [[1, 1]]);
  for (const { erasures } of [client, client.with({ namespace })]) {
    assert.equal((await erasures.find("erased-").next()).value, undefined);
    assert.notEqual((await erasures.find("kept-text").next()).value, undefined);
  }
});

test("the store forgets exactly one namespace or item", async () => {
  const given = options();
  const store = new StatehouseStore(given);
  for (const [user, note] of Object.entries({ u1: "erased-text", u10: "kept-text" })) {
    await store.put(["users", user, "deep"], "a", { note });
    await store.put(["profiles"], user, { note });
  }

  await store.forget(["users", "u1"], { reason: "test" });
  await store.forget(["profiles"], { key: "u1", reason: "test" });

  assert.equal((await new Statehouse(given).erasures.find("erased-").next()).value, undefined);
  assert.equal((await store.search([])).length, 2);
  await assert.rejects(store.forget([], { reason: "test" }), /empty/);
});
