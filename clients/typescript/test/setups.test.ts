/** The cache of masked tool definitions. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { masker } from "../src/runs/common/masker.js";
import { maskedSetup } from "../src/runs/core/setups.js";

const request = (tool: object) => ({ model: "m", messages: [], tools: [tool] });

test("tools are masked again only after an edit", () => {
  let calls = 0;
  const mask = masker((value) => (++calls > 0 ? value : null));
  const tool = { name: "pay", choices: new Set(["a"]) };
  const before = maskedSetup(request(tool), mask);
  assert.deepEqual([maskedSetup(request(structuredClone(tool)), mask), calls], [before, 1]);
  tool.choices.add("b");
  assert.deepEqual(maskedSetup(request(tool), mask).masked.tool_definitions, [{ name: "pay", choices: ["a", "b"] }]);
});

test("tools with a bigint are told apart", () => {
  const mask = masker((value) => value);
  assert.notEqual(maskedSetup(request({ limit: 1n }), mask).digest, maskedSetup(request({ limit: 2n }), mask).digest);
});

test("a mask that has thrown is applied again", () => {
  let isBroken = true;
  const mask = masker((value) => (isBroken ? assert.fail() : value));
  maskedSetup(request({ name: "pay" }), mask);
  isBroken = false;
  assert.deepEqual(maskedSetup(request({ name: "pay" }), mask).masked.tool_definitions, [{ name: "pay" }]);
});
