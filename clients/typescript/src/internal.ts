/**
 * The core of the runs code, for the bindings of the same release. This is not public API: any release may change it.
 */

export { sharedState } from "./copies.js";
export { toJson, toJsonWith } from "./runs/common/digest.js";
export { locateNodeWith, locateTaskWith } from "./runs/common/graph-node.js";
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
} from "./runs/common/messages.js";
export { orPlaceholder } from "./runs/common/placeholders.js";
export {
  checkRunOptions,
  RunCancelled,
  RunConflict,
  type RunInfo,
  RunLost,
  type RunOptions,
  RunStopped,
  RunSuperseded,
} from "./runs/common/run-info.js";
export type { Usage } from "./runs/common/usage.js";
export { isRerun, refuseInRerun } from "./runs/core/active-rerun.js";
export { AsideCall, asideCall } from "./runs/core/aside-call.js";
export { currentSession, locateSessionWith, toolSession } from "./runs/core/context.js";
export { type Declaration, isJson } from "./runs/core/declaration.js";
export { isHandedOver, noteToolInput } from "./runs/core/hand-over.js";
export { ModelCall } from "./runs/core/model-call.js";
export { ModelStep, replyOrPlaceholder } from "./runs/core/model-step.js";
export { Outbox, type PostedChange } from "./runs/core/outbox.js";
export { isPatched, patch, reportFailedPatch } from "./runs/core/patches.js";
export { requirePrivateNames } from "./runs/core/private-names.js";
export { deferReplies, earlierReply, hasRecordedReplies, recordedReplies, settleReplies } from "./runs/core/replies.js";
export { cannotRestore, namedSettings, optionsOf } from "./runs/core/request-settings.js";
export { beforeRerun } from "./runs/core/rerun-hooks.js";
export type { Ending } from "./runs/core/run.js";
export { currentRun, entryPause, isInsideRun, RunScope, resuming, type ScopeOptions } from "./runs/core/scope.js";
export { ToolCall } from "./runs/core/tool-call.js";
export type { ToolOutcome, ToolRequest } from "./runs/core/tool-request.js";
export { providerUsage, withProviderUsage } from "./runs/costs/provider-usage.js";
export type { FunctionGuard } from "./runs/declared/guarded-function.js";
export { UNKNOWN_OUTCOME } from "./runs/events/dangling.js";
export { callQuestion, type Question, type Reply } from "./runs/events/interrupts.js";
export type { Origin } from "./runs/events/origin.js";
export { RecordedError } from "./runs/events/recorded-error.js";
export type { CheckedArguments } from "./runs/guards/arguments.js";
export { type Guard, GuardError, isNoResult, isPause, type Pause, RunPaused } from "./runs/guards/guard.js";
export { REVISION } from "./runs/guards/keys.js";
export { type AcquiredRun, BaseRecorder } from "./runs/recorder.js";
export { Diverged } from "./runs/reruns/errors.js";
export type { Served } from "./runs/serving/served-attempt.js";
