import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { promisify } from "node:util";
import { Agent } from "@openai/agents";
import { testAddress } from "statehouse-client/testing";
import { testRecovery } from "../../../testing/runs/recovery.js";
import { fleet, testServing, testUnstoredInput } from "../../../testing/runs/serving.js";
import { adapter, modelOf } from "./binding.js";

testRecovery("OpenAI Agents", (worker) => adapter({ ...worker, isStored: true }));
testUnstoredInput("OpenAI Agents", adapter);
testServing("OpenAI Agents", adapter);
testServing("OpenAI Agents, streamed and stored", (worker) => adapter({ ...worker, stream: true, isStored: true }));

test("SIGTERM ends a serving process despite the SDK's tracing listener", async () => {
  const program = `
    import { Agent } from "@openai/agents";
    import { Statehouse } from "statehouse-client";
    import { StatehouseRunner } from "statehouse-openai-agents";
    setInterval(() => undefined, 1000);
    const db = new Statehouse(${JSON.stringify({ addresses: await testAddress(), namespace: randomUUID(), timeoutMs: 60_000 })});
    const house = new StatehouseRunner(db, "support");
    await house.hold("agent:support");
    const agent = new Agent({ name: "support", model: { getResponse: () => new Promise(() => process.kill(process.pid)) } });
    await house.run(agent, "hi", { sessionId: "s", runConfig: { tracingDisabled: true } }).catch(() => house.lift("agent:support"));
    await house.serve(agent, { graceMs: 0, prepare: () => ({ runConfig: { tracingDisabled: true } }) });
    console.log("stopped");`;
  const options = { cwd: new URL(".", import.meta.url), timeout: 60_000, killSignal: "SIGKILL" };
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], options);
  assert.equal(stdout.trim(), "stopped");
});

test("lastAgent is the application's own agent", async (t) => {
  const { house } = (await fleet(t, adapter)).worker({ options: { guards: {} } });
  const billing = new Agent({ name: "billing", model: modelOf(() => ({ text: "done" })) });
  const model = modelOf(() => ({ calls: [{ id: "1", name: "transfer_to_billing", args: {} }] }));
  for (const stream of [false, true]) {
    const result = await house.run(new Agent({ name: "triage", model, handoffs: [billing] }), "hi", { sessionId: "s", stream });
    await result.completed;
    assert.ok(result.lastAgent === billing && result.activeAgent === billing);
  }
});

test("a run whose context was not stored fails until prepare supplies it", async (t) => {
  const { house, served, serve, next } = (await fleet(t, adapter)).worker();
  const prepared = {};
  await house.hold("agent:support");
  const options = { sessionId: "s", context: { token: 1 }, statehouse: { runId: "r" } };
  await assert.rejects(house.run(served, "refund A", options), { name: "RunPaused" });
  await house.lift("agent:support");
  serve({ prepare: () => prepared });
  assert.match(await next(), /cannot restore the context .* prepare/);
  prepared.context = options.context;
  await house.retry("s", "r");
  assert.equal(await next(), "refunded A");
});
