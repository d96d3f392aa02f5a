import { test } from "node:test";

test("the report names three changed decisions among 200 conversations", async (t) => {
  // These modules are JavaScript, so they are not compiled into build/.
  const { build } = await import(new URL("../../test/runs/rerun-agent.js", import.meta.url).href);
  const { checkChangedDecisions } = await import(new URL("../../../testing/runs/reruns.js", import.meta.url).href);
  await checkChangedDecisions(t, build, 200);
});
