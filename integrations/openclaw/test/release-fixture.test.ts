/** Data that a release stored can be read and continued. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway } from "./gateway.js";

const NODES = process.env.STATEHOUSE_TEST_RELEASED?.split(",") ?? [];

test("a released session keeps its turn and its interrupted call", async () => {
  assert.notDeepEqual(NODES, [], "./scripts/check-typescript --long starts the nodes");
  for (const addresses of NODES) {
    const gateway = new Gateway({ addresses });
    const turn = { sessionId: "s1", advancementKey: "turn/1", messages: [{ role: "user", content: "pay the rent" }] };

    assert.match((await gateway.engine.assemble(turn)).systemPromptAddition ?? "", /- pay \{"bill":7\}/);
    assert.equal((await gateway.call({ toolName: "pay", params: { bill: 7 } }, turn))?.block, true);
    assert.equal((await gateway.engine.commitTurn(turn)).status, "duplicate");
    assert.equal((await gateway.engine.commitTurn({ ...turn, advancementKey: "turn/2" })).status, "committed");
  }
});
