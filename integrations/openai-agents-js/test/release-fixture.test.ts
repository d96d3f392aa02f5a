/** Data that a release stored can be read and continued. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { StatehouseSession } from "../src/index.js";

const NODES = process.env.STATEHOUSE_TEST_RELEASED?.split(",") ?? [];

test("a released session continues", async () => {
  assert.notDeepEqual(NODES, [], "./scripts/check-typescript --long starts the nodes");
  for (const addresses of NODES) {
    const session = new StatehouseSession({ sessionId: "user/7", addresses, namespace: "openai-agents-js", timeoutMs: 60_000 });
    const stored = { role: "user", content: "a seat for Zoë" };
    assert.deepEqual(await session.getItems(), [stored]);

    await session.addItems([{ role: "user", content: "thanks" }]);

    assert.deepEqual(await session.getItems(), [stored, { role: "user", content: "thanks" }]);
  }
});
