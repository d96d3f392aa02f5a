// Records runs through the JavaScript bindings of a release. Usage: typescript-runs.mjs RELEASE_ROOT HTTP_ADDRESS OUTPUT
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { record } from "../../integrations/testing/runs/released-shop.js";

const [root, address, output] = process.argv.slice(2);
for (const name of ["ai-sdk", "langgraph-js"]) {
  // In the release's directory, the agent's imports resolve to the release's packages.
  const agent = join("integrations", name, "test/runs/released-agent.js");
  copyFileSync(new URL(`../../${agent}`, import.meta.url), join(root, agent));
  await record(await import(pathToFileURL(join(root, agent)).href), address, output);
}
