import { test } from "node:test";
import { Agent } from "@openai/agents";
import { checkChangedDecisions, testLiveReruns } from "../../../testing/runs/reruns.js";
import { build } from "./rerun-agent.js";

testLiveReruns(build, { hosted: "hosted_mcp" });

test("a subclass that lists its own tools is rerun", (t) => {
  class Reversed extends Agent {
    async getAllTools(...args) {
      return (await super.getAllTools(...args)).toReversed();
    }
  }
  return checkChangedDecisions(t, (world, prompt, options, o) => build(world, prompt, options, { ...o, Class: Reversed }), 4);
});
