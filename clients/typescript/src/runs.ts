/**
 * Records, guards, explains and reruns agents. Not for browsers.
 *
 * Applications use it through a binding: `statehouse-ai-sdk`, `statehouse-openai-agents` or
 * `langgraph-checkpoint-statehouse/middleware`.
 */

export type { RunStatus } from "./contract.js";
export type { CheckedArguments } from "./runs/arguments.js";
export { type AsideCall, asideCall } from "./runs/aside-call.js";
export { currentCall, currentSession, locateSessionWith } from "./runs/context.js";
export type { CallInFlight, CancelledRun, PlacedHold, StopOptions } from "./runs/control.js";
export type { DanglingCall } from "./runs/dangling.js";
export { toJson, toJsonWith } from "./runs/digest.js";
export { hasEnclosingGuard, isInsideRun, refuseIfGuarded } from "./runs/enclosing.js";
export type { FollowOptions, RunUpdate } from "./runs/follow.js";
export {
  type CallInfo,
  ErrorResult,
  type Guard,
  GuardError,
  NOT_DONE,
  NotStarted,
  type Pause,
  RunPaused,
  UNKNOWN,
} from "./runs/guard.js";
export { type Mask, maskSecrets } from "./runs/masking.js";
export {
  type Bill,
  callPart,
  isError,
  type Message,
  type ModelReply,
  type ModelRequest,
  mediaPart,
  type Part,
  type ToolResult,
  textPart,
  toolMessage,
} from "./runs/messages.js";
export type { ModelCall } from "./runs/model-call.js";
export { type ModelStep, replyOrPlaceholder } from "./runs/model-step.js";
export { cannotRestore, type Origin } from "./runs/origin.js";
export type { RunInput } from "./runs/ownership.js";
export { orPlaceholder } from "./runs/placeholders.js";
export { listPrice, type Price, type Usage } from "./runs/prices.js";
export type { Progress } from "./runs/progress.js";
export { withProviderUsage } from "./runs/provider-usage.js";
export { type AcquiredRun, Recorder, type RecorderOptions, type Source } from "./runs/recorder.js";
export { type LiveRerunOptions, Recording, type RerunOptions } from "./runs/recording.js";
export { isRerun, type RerunInput } from "./runs/rerun.js";
export { SpendingLimitReached } from "./runs/reruns/allowance.js";
export type { Turn } from "./runs/reruns/baseline.js";
export { type BatchOptions, type RerunTask, rerunAll, rerunEach } from "./runs/reruns/batch.js";
export { Diverged, RecordedError } from "./runs/reruns/errors.js";
export { beforeRerun } from "./runs/reruns/hooks.js";
export type { Ignored } from "./runs/reruns/ignore.js";
export type { Action, Difference, RerunReport, RerunResult, RerunStatus, Transcript } from "./runs/reruns/report.js";
export type { Ending } from "./runs/run.js";
export {
  checkRunOptions,
  type Hold,
  RunCancelled,
  RunHandedBack,
  type RunInfo,
  RunLost,
  type RunOptions,
  RunSuperseded,
} from "./runs/run-info.js";
export { currentRun, RunScope, resuming, type ScopeOptions } from "./runs/scope.js";
export type { ServeOptions } from "./runs/serve.js";
export type { Served } from "./runs/served-attempt.js";
export { nestedToolCall, type ToolCall } from "./runs/tool-call.js";
export type { ToolOutcome, ToolRequest } from "./runs/tool-request.js";
