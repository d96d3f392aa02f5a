// The middleware with releases of LangChain and LangGraph that lack a private name.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createAgent, FakeToolCallingModel, tool } from "langchain";
import { StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { testClient } from "statehouse-client/testing";
import { z } from "zod";
import { assertMissing, errorsWithout } from "../../../testing/runs/private-names.js";

const HOME = new URL("../..", import.meta.url);
const PACKAGES = ["@langchain/core", "@langchain/langgraph", "langchain"];

test("missing methods fail the middleware with the tested versions", () => {
  const [error] = errorsWithout(
    HOME,
    ["callWithRetries", "_streamIterator", "_streamResponseChunks"],
    `import { StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
     const probes = [() => new StatehouseMiddleware(undefined, "support")];`,
  );
  const missing = [
    "AsyncCaller.callWithRetries",
    "BaseChatModel._streamIterator",
    "BaseChatModel._streamResponseChunks",
    "Pregel._streamIterator",
  ];
  assertMissing(error, missing, HOME, PACKAGES);
});

test("a tool node without its chain of hooks fails the invocation with the tested versions", async () => {
  const agent = createAgent({
    model: new FakeToolCallingModel(),
    tools: [tool(() => "41", { name: "lookup", description: "Finds a price.", schema: z.object({}) })],
    middleware: [new StatehouseMiddleware(await testClient(), "support")],
  });
  delete agent.graph.nodes.tools.bound.wrapToolCall;
  await assert.rejects(agent.invoke({ messages: "hello" }, { configurable: { thread_id: "s" } }), (error) => {
    assertMissing(error, ["ToolNode.wrapToolCall"], HOME, PACKAGES);
    return true;
  });
});
