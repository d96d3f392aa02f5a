/**
 * `House`, and all that its functions and their handlers need. Not for browsers.
 *
 * With an agent framework, import the same names from its binding: `statehouse-ai-sdk/house`,
 * `statehouse-openai-agents/house` or `langgraph-checkpoint-statehouse/house`.
 */

export { RunConflict, RunStopped, SessionBusy } from "./runs/common/run-info.js";
export { currentCall } from "./runs/core/frames.js";
export { currentRun } from "./runs/core/scope.js";
export {
  CallRefused,
  CallRejected,
  ErrorResult,
  GuardError,
  isPause,
  KeyConflict,
  NOT_DONE,
  type Pause,
  ResultUnavailable,
  RunPaused,
  UNKNOWN,
} from "./runs/guards/guard.js";
export { oncePerRun } from "./runs/guards/keys.js";
export { Done, type Finding, type Repeated } from "./runs/guards/outcomes.js";
export { House, type HouseOptions } from "./runs/house/house.js";
export type { GuardOptions } from "./runs/house/options.js";
