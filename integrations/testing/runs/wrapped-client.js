// Checks that a client from `house.wrap` is charged once inside a binding: in the agent's model, in a middleware and in a tool.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import { testClient } from "../../../clients/typescript/dist/esm/testing.js";
import { ASIDE, MODEL, modelServer, PRICE } from "./model-server.js";

const { OpenAI } = createRequire(new URL("../../../clients/typescript/", import.meta.url))("openai");

/** `run` gets a `house`, its `client`, the tool function `ask` and `isStream`. It makes `calls` model calls in the session `s`. */
export function testWrappedClient(binding, Recorder, run, calls = 3) {
  for (const isStream of [false, true]) {
    test(`${binding} charges a wrapped client once${isStream ? ", streaming" : ""}`, async (t) => {
      const [db, server] = [await testClient(), await modelServer([{ calls: [["ask"]] }])];
      t.after(server.close);
      await db.budgets.set("agent:a", { money: 100 });
      const house = new Recorder(db, "a", { reserve: 1 });
      const client = house.wrap(new OpenAI({ baseURL: server.url, apiKey: "none" }));
      const ask = async () =>
        (await client.chat.completions.create({ model: MODEL, messages: [{ role: "user", content: ASIDE }] })).id;
      await run({ house, client, ask, isStream });
      await house.flush();
      const [[{ spent }], { costUsd }] = [await db.budgets.get("agent:a"), await db.sessions.state("s")];
      const total = (calls * PRICE).toFixed(3);
      assert.deepEqual(
        [server.billed(), Number(spent.calls), String(spent.money), String(costUsd)],
        [calls, calls, total, total],
      );
    });
  }
}
