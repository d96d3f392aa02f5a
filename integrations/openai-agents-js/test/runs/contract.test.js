import assert from "node:assert/strict";
import { test } from "node:test";
import { Agent, OpenAIChatCompletionsModel, tool } from "@openai/agents";
import OpenAI from "openai";
import { Recording } from "statehouse-client/runs";
import { StatehouseRunner } from "statehouse-openai-agents";
import { z } from "zod";
import { eventsOf, setUp, testBehavior } from "../../../testing/runs/contract.js";
import { ANSWER, COSTS, GPT, PNG, provider } from "../../../testing/runs/provider.js";
import { build, outcome } from "./binding.js";

testBehavior("OpenAI Agents", build);
testBehavior("OpenAI Agents, streamed", (given) => build({ ...given, stream: true }));

for (const stream of [false, true]) {
  test(`the tokens and cost of OpenAI's model are recorded ${stream ? "with" : "without"} streaming`, async (t) => {
    const [{ db }, server] = [await setUp(build), await provider()];
    t.after(server.close);
    const model = new OpenAIChatCompletionsModel(new OpenAI({ baseURL: server.url, apiKey: "none" }), GPT);
    const lookup = tool({ name: "lookup", description: "", parameters: z.object({ order: z.string() }), execute: () => "41" });
    const agent = new Agent({ name: "support", model, tools: [lookup] });
    const input = [{ role: "user", content: [{ type: "input_image", image: `data:image/png;base64,${PNG}` }] }];
    const ask = () => outcome(new StatehouseRunner(db, "support").run(agent, input, { sessionId: "s", stream }));
    assert.equal(await ask(), ANSWER);
    const [user, , plan, , , request, answer] = await eventsOf(db, "s");
    assert.deepEqual(user.payload.message.parts, [{ type: "blob", modality: "image", mime_type: "image/png", content: PNG }]);
    assert.deepEqual(request.payload.new, []);
    for (const event of [plan, answer]) {
      assert.deepEqual([event.model, event.tokensIn, event.tokensOut, event.costUsd], [GPT, 1000, 200, COSTS[GPT]]);
    }
    assert.deepEqual([await (await Recording.fetch(db, "s")).rerun(ask), server.requests.length], [ANSWER, 2]);
  });
}
