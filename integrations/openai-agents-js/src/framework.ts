/** Checks the private names and the patches of the SDK that recorded runs rely on. */

import { Agent, RunContext, Runner, RunState, StreamedRunResult } from "@openai/agents";
// A named import of a missing export would fail while the package loads, also for programs that use only sessions.
import * as internal from "@openai/agents-core/utils/internal";
import { type BaseRecorder, isPatched, isRerun, reportFailedPatch, requirePrivateNames } from "statehouse-client/internal";

/** The versions in the lock file. */
export const TESTED = { "@openai/agents": "0.20.0", openai: "7.83.0" };

/** Throws `GuardError` if the SDK lacks one of the names. */
export function requireFramework(): void {
  requirePrivateNames(TESTED, {
    "utils/internal": [
      internal,
      "hasDynamicFunctionToolApprovalPolicy",
      "prepareFunctionToolInput",
      "reportModelFailureUsage",
      "setFunctionToolPreparedInput",
    ],
    RunState: [
      new RunState(new RunContext(), "", new Agent({ name: "probe" }), 1),
      "_context",
      "_currentAgent",
      "_currentStep",
      "_currentTurnInProgress",
      "_generatedItems",
      "_maxTurns",
      "_modelResponses",
    ],
    StreamedRunResult: [StreamedRunResult.prototype, "_done", "_getStreamLoopPromise", "_raiseError"],
  });
}

export const ONE_COPY =
  "load @openai/agents and statehouse-openai-agents both with import or both with require, and run npm dedupe @openai/agents-core";

/** Throws `GuardError` if the agents that tools run would miss the recorder's guards or budgets. */
export async function checkPatches(recorder: BaseRecorder): Promise<void> {
  const remedy = "remove the code that replaces it, or guard the function itself with runner.guard({ name, key }, execute)";
  if (!(await isPatched(Agent.prototype, "getAllTools"))) {
    reportFailedPatch(dependsOnPatches(recorder), "Agent.getAllTools no longer reaches Statehouse", remedy);
  }
  if (!(await isPatched(Runner.prototype, "run"))) {
    reportFailedPatch(recorder.hasBudget, "Runner.run no longer reaches Statehouse", "remove the code that replaces it");
  }
}

/** Throws `GuardError` if guards or budgets must apply to an agent from another copy of the SDK. */
export function checkCopy(agent: { readonly name: string }, recorder: BaseRecorder): void {
  if (!Object.prototype.isPrototypeOf.call(Agent.prototype, agent)) {
    reportFailedPatch(dependsOnPatches(recorder), `the agent ${agent.name} comes from another copy of the SDK`, ONE_COPY);
  }
}

function dependsOnPatches(recorder: BaseRecorder): boolean {
  return recorder.settings.withheld.size > 0 || recorder.hasBudget || isRerun();
}
