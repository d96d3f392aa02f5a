/** A run is rejected only if another run overtook it, and the record of its tools survives. */

import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { test } from "node:test";
import { Agent, MemorySession, RunContext, run, type Session, setTracingDisabled, type Tool, tool } from "@openai/agents";
import { assistantMessage, functionCall, modelResponder, ScriptedModel } from "@openai/agents/testing";
import { z } from "zod";
import { SessionChanged, StatehouseSession } from "../src/index.js";
import { options, said } from "./common.js";

setTracingDisabled(true);

const answering = (): Agent => new Agent({ name: "answering", model: new ScriptedModel([[assistantMessage("Yes.")]]) });

/** Returns an agent that calls all its tools in parallel, and then answers. */
const calling = (...tools: Tool[]): Agent =>
  new Agent({
    name: "calling",
    tools,
    model: new ScriptedModel([
      tools.map(({ name }) => functionCall(name, { input: "?" }, { callId: name })),
      [assistantMessage("Done.")],
    ]),
  });

const toolThat = (act: () => Promise<unknown>): Tool =>
  tool({
    name: "act",
    description: "Acts.",
    parameters: z.object({ input: z.string() }),
    errorFunction: null,
    execute: () => act().then(() => "receipt"),
  });

const kinds = async (session: Session): Promise<unknown[]> =>
  (await session.getItems()).map((item) => ("role" in item ? item.role : item.type));

test("parallel agent tools may share the session", async () => {
  const opened = { ...options(), sessionId: "s" };
  const session = new StatehouseSession(opened);
  const tools = [session, new StatehouseSession(opened)].map((shared, index) =>
    answering().asTool({ toolName: `t${index}`, toolDescription: "Knows.", runOptions: { session: shared } }),
  );
  assert.equal((await run(calling(...tools), "Ask", { session })).finalOutput, "Done.");
  assert.equal((await session.getItems()).length, 10);
});

test("an agent tool may write during its sibling's read", async () => {
  const opened = { ...options(), sessionId: "s" };
  const [reading, writing] = [new RunContext(), new RunContext()];
  writing.usage = reading.usage;
  const writer = new StatehouseSession(opened);
  let write: Promise<void> | undefined;
  const delayResponse: typeof fetch = async (...request) => {
    const response = await fetch(...request);
    write ??= writer.addItems(said("first"), writing);
    await write;
    return response;
  };
  const reader = new StatehouseSession({ ...opened, fetch: delayResponse });
  await reader.getItems(undefined, reading);
  await reader.addItems(said("second"), reading);
  assert.deepEqual(await writer.getItems(), said("first", "second"));
});

for (const [name, act] of Object.entries({
  add: (session: Session) => session.addItems(said("note")),
  clear: (session: Session) => session.clearSession(),
  run: (session: Session) => run(answering(), "nested", { session }),
})) {
  test(`a tool may write to the session of its run: ${name}`, async () => {
    const session = new StatehouseSession(options());
    assert.equal((await run(calling(toolThat(() => act(session))), "Go", { session })).finalOutput, "Done.");
  });
}

const SUMMARY = { type: "compaction", encrypted_content: "summary" } as const;
const NOTE = { role: "system", content: "A-100 was paid" } as const;

/** Returns an agent whose model answers with a summary after `meanwhile`. */
function summarizing(meanwhile: () => Promise<unknown>): Agent {
  const respond = modelResponder(() => meanwhile().then(() => [SUMMARY, assistantMessage("Done.")]));
  return new Agent({ name: "summarizing", model: new ScriptedModel([respond]) });
}

test("a summary keeps the item that another run's tool has added", async () => {
  const session = new StatehouseSession(options());
  await session.addItems(said("summarized"));
  const steps = new EventEmitter();
  const first = run(
    summarizing(() => Promise.all([once(steps, "written"), steps.emit("asked")])),
    "Hello",
    { session },
  );
  await once(steps, "asked");
  const noting = toolThat(async () => {
    await session.addItems([NOTE]);
    steps.emit("written");
    await first;
  });
  await assert.rejects(run(calling(noting), "Pay", { session }), SessionChanged);
  assert.deepEqual((await kinds(session)).slice(0, 3), ["compaction", "system", "assistant"]);
});

test("a summary keeps what another worker has added after its run's last write", async () => {
  const opened = { ...options(), sessionId: "s" };
  const [session, context] = [new StatehouseSession(opened), new RunContext()];
  await session.getItems(undefined, context);
  await session.addItems(said("summarized"), context);
  await new StatehouseSession(opened).addItems([NOTE]);
  // The SDK reads again before the replacement.
  await session.getItems(undefined, context);
  await session.replaceHistoryWithCompaction([SUMMARY], context);
  assert.deepEqual(await session.getItems(), [SUMMARY, NOTE]);
});

test("of two concurrent runs on one session object, one is rejected", async () => {
  const session = new StatehouseSession(options());
  const waiting: (() => void)[] = [];
  const meet = modelResponder(async () => {
    await new Promise<void>((resolve) => {
      if (waiting.push(resolve) === 2) {
        for (const release of waiting) {
          release();
        }
      }
    });
    return [assistantMessage("Yes.")];
  });
  const runs = ["a", "b"].map((text) => run(new Agent({ name: text, model: new ScriptedModel([meet]) }), text, { session }));
  assert.deepEqual((await Promise.allSettled(runs)).map(({ status }) => status).sort(), ["fulfilled", "rejected"]);
});

test("an overtaken run keeps the tools that it ran", async () => {
  const opened = { ...options(), sessionId: "s" };
  const session = new StatehouseSession(opened);
  const overtaken = toolThat(() => new StatehouseSession(opened).addItems(said("Status?")));
  await assert.rejects(run(calling(overtaken), "Buy", { session }), SessionChanged);
  assert.deepEqual(await kinds(session), ["user", "user", "function_call", "function_call_result"]);
});

for (const open of [() => new MemorySession(), () => new StatehouseSession(options())] as (() => Session)[]) {
  test(`${open().constructor.name}: a tripped output guardrail keeps the tools that ran`, async () => {
    const session = open();
    const outputGuardrails = [{ name: "trip", execute: async () => ({ tripwireTriggered: true, outputInfo: null }) }];
    await assert.rejects(run(calling(toolThat(async () => undefined)).clone({ outputGuardrails }), "Pay", { session }));
    assert.deepEqual(await kinds(session), ["user", "function_call", "function_call_result"]);
  });
}
