import assert from "node:assert/strict";
import { test } from "node:test";
import { modelRetryMiddleware, toolRetryMiddleware } from "langchain";
import { testRecovery } from "../../../testing/runs/recovery.js";
import { fleet, testServing, testUnstoredInput } from "../../../testing/runs/serving.js";
import { adapter } from "./adapter.js";

// Both turn the errors on which they give up into messages.
const earlier = [modelRetryMiddleware, toolRetryMiddleware].map((retry) => retry({ maxRetries: 1, initialDelayMs: 0 }));

testRecovery("createAgent", adapter);
testUnstoredInput("createAgent", adapter);
testServing("createAgent with retries", (worker) => adapter({ ...worker, earlier }));

test("an agent without a checkpointer continues from its recorded messages", async (t) => {
  const { worker, approve, world } = await fleet(t, adapter, { approval: true });
  const { agent, say, serve, next } = worker();
  agent.graph.checkpointer = undefined;
  await say("refund A");
  await approve();
  serve();
  assert.deepEqual([await next(), world.modelCalls], ["refunded A", 2]);
});

test("the thread is fenced even if the first successor failed before it did so", async (t) => {
  const { worker } = await fleet(t, adapter);
  let thaw;
  const asking = (messages) =>
    messages.length > 1 &&
    new Promise((resolve) => {
      thaw = resolve;
      first.stop();
    });
  const [first, second] = [worker({ asking }), worker()];
  const frozen = assert.rejects(first.say("refund A"), /taken over the run/);
  await first.serve({ graceMs: 0 });
  second.serve({ prepare: () => Promise.reject(new Error("not yet")) });
  assert.match(await second.next(), /not yet/);
  assert.equal(await second.resume("s"), "refunded A");
  thaw();
  await frozen;
});
