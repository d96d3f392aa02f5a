import assert from "node:assert/strict";
import { test } from "node:test";
import { StatehouseRecorder } from "statehouse-ai-sdk";
import { Statehouse } from "statehouse-client";

test("an unknown outcome that the application has stored is replaced by the result", async (t) => {
  const house = new StatehouseRecorder(new Statehouse(), "support");
  const results = [
    { content: "The outcome of this call is unknown. It may have taken effect.", status: "error" },
    { content: "sent", status: "reused" },
  ];
  t.mock.method(house, "danglingCalls", async () => [{ index: 0, id: "c", name: "pay", result: results.shift() }]);
  const plan = { role: "assistant", content: [{ type: "tool-call", toolCallId: "c", toolName: "pay", input: {} }] };

  const later = await house.withResults("s", await house.withResults("s", [plan, { role: "user", content: "Any news?" }]));

  const outputs = later.filter(({ role }) => role === "tool").map(({ content }) => content[0].output);
  assert.deepEqual(outputs, [{ type: "text", value: "sent" }]);
});
