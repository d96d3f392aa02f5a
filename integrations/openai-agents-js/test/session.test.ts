/** The session contract, checked on MemorySession too, and this adapter's own guarantees. */

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  Agent,
  type AgentInputItem,
  MemorySession,
  type Model,
  OpenAIResponsesCompactionSession,
  RunContext,
  run,
  type Session,
  setTracingDisabled,
} from "@openai/agents";
import { assistantMessage, modelResponder, ScriptedModel } from "@openai/agents/testing";
import { itemKey, OutcomeUnknown, put, Statehouse, type Transaction } from "statehouse-client";
import { SessionChanged, StatehouseSession } from "../src/index.js";
import { options, said } from "./common.js";

setTracingDisabled(true);

const numbers = (from: number, to: number): string[] => Array.from({ length: to - from }, (_, index) => String(from + index));

/** Returns an agent that calls `think` and then answers with the text. */
const agent = (text: string, think = async (): Promise<void> => undefined): Agent =>
  new Agent({
    name: "scripted",
    model: new ScriptedModel([
      modelResponder(async () => {
        await think();
        return [assistantMessage(text)];
      }),
    ]) as Model,
  });

/** Returns the texts of user and assistant messages. */
const texts = (items: AgentInputItem[]): unknown[] =>
  items.map((one) =>
    "content" in one && Array.isArray(one.content)
      ? (one.content[0] as { text: string }).text
      : "content" in one && one.content,
  );

for (const open of [() => new MemorySession(), () => new StatehouseSession(options())] as (() => Session)[]) {
  const name = open().constructor.name;

  test(`${name}: items come back in order, and a limit takes the newest`, async () => {
    const session = open();
    assert.deepEqual([await session.getItems(), await session.popItem()], [[], undefined]);
    const call: AgentInputItem = {
      type: "function_call",
      callId: "1",
      name: "f",
      arguments: '{"a":1}',
      providerData: { n: 2 ** 60 },
    };
    const cut = said("\u{1f642}".slice(0, 1));
    await session.addItems([...said("a"), call]);
    await session.addItems([]);
    await session.addItems(cut);
    assert.deepEqual(await session.getItems(), [...said("a"), call, ...cut]);
    assert.deepEqual(await session.getItems(2), [call, ...cut]);
    assert.deepEqual([await session.getItems(0), (await session.getItems(9)).length], [[], 3]);
  });

  test(`${name}: the newest item is popped, and a cleared session begins anew`, async () => {
    const session = open();
    await session.addItems(said("a", "b", "c"));
    assert.deepEqual([await session.popItem(), await session.popItem()], said("c", "b"));
    await session.addItems(said("d"));
    assert.deepEqual(await session.getItems(), said("a", "d"));
    await session.clearSession();
    assert.deepEqual([await session.getItems(), await session.getItems(1), await session.popItem()], [[], [], undefined]);
    await session.addItems(said("e"));
    assert.deepEqual(await session.getItems(), said("e"));
  });

  test(`${name}: runs remember each other`, async () => {
    const session = open();
    await run(agent("first"), "one", { session });
    const streamed = await run(agent("second"), "two", { session, stream: true });
    await streamed.completed;
    assert.deepEqual(texts(await session.getItems()), ["one", "first", "two", "second"]);
  });
}

test("a summary takes the place of all items in one commit", async () => {
  const session = new StatehouseSession(options());
  await session.addItems(said(...numbers(0, 500)));
  await session.replaceHistoryWithCompaction(said("summary", "last"));
  assert.deepEqual(await session.getItems(), said("summary", "last"));
});

test("a summary takes no items away that its run did not know", async () => {
  const opened = { ...options(), sessionId: "s" };
  const [one, other] = [new StatehouseSession(opened), new StatehouseSession(opened)];
  const context = new RunContext();
  await one.getItems(undefined, context);
  await other.addItems(said("b"));
  // As the SDK does when the model has answered a summary.
  await one.getItems(undefined, context);
  await assert.rejects(one.replaceHistoryWithCompaction(said("summary"), context), SessionChanged);
  assert.deepEqual(await one.getItems(undefined, context), said("b"));
  // Run again with the same context.
  await one.replaceHistoryWithCompaction(said("summary of b"), context);
  assert.deepEqual(await one.getItems(), said("summary of b"));
});

test("items whose answer was lost are stored once", async (t) => {
  const session = new StatehouseSession(options());
  const { db } = session as unknown as { db: Statehouse };
  const transact = db.transact.bind(db);
  t.mock.method(db, "transact", async (work: (tx: Transaction) => Promise<Transaction>) => {
    throw new OutcomeUnknown("the answer was lost", (await transact(work)).id);
  });
  await run(agent("first"), "one", { session });
  assert.deepEqual(texts(await session.getItems()), ["one", "first"]);
});

test("sessions are apart, whatever they are called", async () => {
  const opened = options();
  const names = ["a", "a/items", "@a", "%40a"];
  for (const sessionId of names) {
    await new StatehouseSession({ ...opened, sessionId }).addItems(said(sessionId));
  }
  for (const sessionId of names) {
    const session = new StatehouseSession({ ...opened, sessionId });
    assert.deepEqual([await session.getSessionId(), await session.getItems()], [sessionId, said(sessionId)]);
  }
});

test("of two runs at once one is kept, and the other is refused", async () => {
  const opened = { ...options(), sessionId: "s" };
  const [one, other] = [new StatehouseSession(opened), new StatehouseSession(opened)];
  const overtake = async (): Promise<void> => {
    await run(agent("quick"), "two", { session: other });
  };
  await assert.rejects(run(agent("slow", overtake), "one", { session: one }), SessionChanged);
  assert.deepEqual(texts(await one.getItems()), ["two", "quick"]);

  const shared = new StatehouseSession({ ...opened, singleWriter: false });
  const meanwhile = async (): Promise<void> => {
    await run(agent("b"), "B", { session: shared });
  };
  await run(agent("a", meanwhile), "A", { session: shared });
  assert.deepEqual(texts(await shared.getItems()), ["two", "quick", "B", "b", "A", "a"]);
});

test("a namespace that is undefined is one that is not given", async () => {
  const asked: string[] = [];
  const answer = async (_: string, { body }: RequestInit): Promise<Response> => {
    asked.push(JSON.parse(String(body)).namespace);
    return Response.json({ exists: false, version: "0", commitTs: "0", wallTimeMs: "0", readTs: "0" });
  };
  assert.deepEqual(await new StatehouseSession({ namespace: undefined, fetch: answer }).getItems(), []);
  assert.deepEqual(asked, ["openai-agents-js"]);
});

test("the past stays readable", async () => {
  const session = new StatehouseSession(options());
  await session.addItems(said("a", "b"));
  const before = new Date();
  await session.clearSession();
  assert.deepEqual([await session.getItems(), await session.itemsAt(before)], [[], said("a", "b")]);
});

test("large items and long batches are one commit", async () => {
  const opened = { ...options(), sessionId: "s" };
  const items = said("x".repeat(1_500_000), ...numbers(0, 1100));
  await new StatehouseSession(opened).addItems(items);
  assert.deepEqual(await new StatehouseSession(opened).getItems(), items);
  const commits = new Set<number>();
  for await (const { commitTs } of new Statehouse(opened).scan("s")) {
    commits.add(commitTs);
  }
  assert.equal(commits.size, 1);
});

test("the SDK's compaction keeps more than a small commit holds", async () => {
  const underlyingSession = new StatehouseSession(options());
  const photos = said(...numbers(0, 24).map((number) => number.padEnd(200_000, "x")));
  await underlyingSession.addItems(said("replaced"));
  const output = photos.map((one) => ({
    ...one,
    content: [{ type: "input_text", text: (one as { content: string }).content }],
  }));
  const client = { responses: { compact: async () => ({ output }) } } as never;
  await new OpenAIResponsesCompactionSession({ underlyingSession, client }).runCompaction({ force: true });
  assert.deepEqual(texts(await underlyingSession.getItems()), texts(photos));
});

test("values that JSON lacks round-trip", async () => {
  const session = new StatehouseSession(options());
  const providerData = {
    values: [new Uint8Array([0, 255]), Number.NaN, -0, 7n, undefined, new Date(7), new Map([[1, new Set([2])]])],
    lookalike: { $type: "number", $value: "1" },
    deep: JSON.parse("[".repeat(300) + "]".repeat(300)),
  };
  const items = [{ role: "user", content: "a", providerData }, { text: "not an envelope" }] as AgentInputItem[];
  await session.addItems(items);
  assert.deepEqual(await session.getItems(), items);
});

test("clearing a session leaves only its span and its marker", async () => {
  const opened = { ...options(), sessionId: "s" };
  const session = new StatehouseSession(opened);
  await session.applyHistoryTransaction({ operationId: "1", transaction: { type: "append_items", items: said("a") } });
  await session.clearSession();
  for await (const key of new Statehouse(opened).keys("s")) {
    assert.match(key, /^(span|0\/statehouse-thread\/openai-agents-js)$/);
  }
});

test("a session of the previous release resumes", async () => {
  const opened = { ...options(), sessionId: "@ada" };
  await new Statehouse(opened).commit([
    put("%40ada", "span", { first: 3, next: 5 }),
    put("%40ada", itemKey("items", 3), { type: "message", role: "user", content: "a" }),
    put("%40ada", itemKey("items", 4), { text: '{"type":"message","role":"user","content":"cut \\ud83d"}' }),
  ]);
  const session = new StatehouseSession(opened);
  await run(agent("c"), "b", { session });
  assert.deepEqual(texts(await session.getItems()), ["a", "cut \ud83d", "b", "c"]);
});

test("an existing client and a timeline", async () => {
  const { namespace, ...rest } = options();
  const client = new Statehouse(rest);
  const main = new StatehouseSession({ client, namespace, sessionId: "s" });
  await main.addItems(said("main"));
  await client.with({ namespace }).timelines.create("try");
  const branch = new StatehouseSession({ client, namespace, sessionId: "s", timeline: "try" });
  await branch.addItems(said("try"));
  assert.deepEqual([await main.getItems(), await branch.getItems()], [said("main"), said("main", "try")]);
});

test("overriding the client's namespace warns once", (t) => {
  const { mock } = t.mock.method(console, "warn", () => undefined);
  const client = new Statehouse({ ...options(), namespace: "staging" });
  new StatehouseSession({ client, namespace: "openai-agents-js" });
  new StatehouseSession({ client: client.with({ namespace: "default" }) });
  assert.equal(mock.callCount(), 0);
  new StatehouseSession({ client });
  new StatehouseSession({ client });
  assert.equal(mock.callCount(), 1);
  assert.match(String(mock.calls[0]?.arguments), /is 'staging', but this adapter stores its data in 'openai-agents-js'/);
});
