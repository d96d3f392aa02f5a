/** The private names of the SDK that recorded runs rely on. */

import { Agent, RunContext, RunState, StreamedRunResult } from "@openai/agents";
// A named import of a missing export would fail while the package loads, also for programs that use only sessions.
import * as internal from "@openai/agents-core/utils/internal";
import { requirePrivateNames } from "statehouse-client/runs";

/** The versions in the lock file. */
export const TESTED = { "@openai/agents": "0.20.0", openai: "7.82.1" };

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
