// The binding with a release of the SDK that lacks private names.
import { test } from "node:test";
import { assertMissing, errorsWithout } from "../../../testing/runs/private-names.js";

const HOME = new URL("../..", import.meta.url);
const OF_RUNNER = [
  "utils/internal.hasDynamicFunctionToolApprovalPolicy",
  "utils/internal.prepareFunctionToolInput",
  "utils/internal.reportModelFailureUsage",
  "utils/internal.setFunctionToolPreparedInput",
  "RunState._context",
  "RunState._currentAgent",
  "RunState._currentStep",
  "RunState._currentTurnInProgress",
  "RunState._generatedItems",
  "RunState._maxTurns",
  "RunState._modelResponses",
  "StreamedRunResult._done",
  "StreamedRunResult._getStreamLoopPromise",
  "StreamedRunResult._raiseError",
];
const OF_PROBES = [
  OF_RUNNER,
  ["OpenAI.fetchWithTimeout", "OpenAI.makeRequest"],
  ["usageTracking.createModelFailureUsageScope"],
];

test("the package loads without the private names, and their use fails with the tested versions", () => {
  const errors = errorsWithout(
    HOME,
    OF_PROBES.flat().map((name) => name.split(".")[1]),
    `import { StatehouseRunner } from "statehouse-openai-agents";
     import { followClientRetries } from "./dist/client-retries.js";
     import { Meter } from "./dist/usage.js";
     const probes = [() => new StatehouseRunner(undefined, "support"), followClientRetries, () => new Meter({}, {}).watched()];`,
  );
  for (const [index, missing] of OF_PROBES.entries()) {
    assertMissing(errors[index], missing, HOME, ["@openai/agents", "openai"]);
  }
});
