/**
 * Records, guards, explains and reruns agents. Not for browsers.
 *
 * Applications use `Recorder` with a provider's SDK, or a binding: `statehouse-ai-sdk`, `statehouse-openai-agents` or
 * `langgraph-checkpoint-statehouse/middleware`.
 */

export { sharedState } from "./copies.js";
export { toJson, toJsonWith } from "./runs/common/digest.js";
export { locateNodeWith } from "./runs/common/graph-node.js";
export { type Mask, maskSecrets } from "./runs/common/masking.js";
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
  type Hold,
  RunCancelled,
  RunConflict,
  RunHandedBack,
  type RunInfo,
  RunLost,
  RunNotRestorable,
  type RunOptions,
  type RunStatus,
  RunStopped,
  RunSuperseded,
  SessionBusy,
} from "./runs/common/run-info.js";
export type { Usage } from "./runs/common/usage.js";
export { RunScope, type ScopeOptions } from "./runs/compat/inferred.js";
export { nestedToolCall, type ToolCall } from "./runs/compat/named-call.js";
export { hasEnclosingGuard, refuseIfGuarded } from "./runs/compat/named-guards.js";
export { type AnyEntry, type PendingGuard, Recorder, type RecorderOptions } from "./runs/compat/recorder.js";
export { isRerun, outsideReruns, refuseInRerun } from "./runs/core/active-rerun.js";
export { type AsideCall, asideCall } from "./runs/core/aside-call.js";
export { currentSession, locateSessionWith, toolSession } from "./runs/core/context.js";
export type { CallInFlight, CancelledRun, PlacedHold, StopOptions } from "./runs/core/control.js";
export type { Declaration, StoredSettings } from "./runs/core/declaration.js";
export type { Dialog } from "./runs/core/dialog.js";
export type { FollowOptions, RunUpdate } from "./runs/core/follow.js";
export { type CallInfo, currentCall } from "./runs/core/frames.js";
export type { ModelAbort } from "./runs/core/model-abort.js";
export type { ModelCall } from "./runs/core/model-call.js";
export { type ModelStep, replyOrPlaceholder } from "./runs/core/model-step.js";
export type { Checkpointer, Outbox, PostedChange } from "./runs/core/outbox.js";
export type { RunInput } from "./runs/core/ownership.js";
export { isPatched, patch, reportFailedPatch } from "./runs/core/patches.js";
export { requirePrivateNames } from "./runs/core/private-names.js";
export type { Progress } from "./runs/core/progress.js";
export { deferReplies, earlierReply, hasRecordedReplies, recordedReplies, settleReplies } from "./runs/core/replies.js";
export { cannotRestore } from "./runs/core/request-settings.js";
export { beforeRerun } from "./runs/core/rerun-hooks.js";
export type { Ending } from "./runs/core/run.js";
export { currentRun, isInsideRun, resuming } from "./runs/core/scope.js";
export type { ToolOutcome, ToolRequest } from "./runs/core/tool-request.js";
export { listPrice, type Price } from "./runs/costs/prices.js";
export { providerUsage, withProviderUsage } from "./runs/costs/provider-usage.js";
export type { Entry, EntryCallOptions, EntryOptions } from "./runs/declared/entry-function.js";
export type { FunctionGuard } from "./runs/declared/guarded-function.js";
export type { McpAuth, McpContext } from "./runs/declared/mcp-context.js";
export type { McpGuard, McpNotice } from "./runs/declared/mcp-tool.js";
export { type DanglingCall, UNKNOWN_OUTCOME } from "./runs/events/dangling.js";
export { callQuestion, type Question, type Reply } from "./runs/events/interrupts.js";
export type { Origin } from "./runs/events/origin.js";
export { RecordedError } from "./runs/events/recorded-error.js";
export type { Source } from "./runs/events/sources.js";
export type { CheckedArguments } from "./runs/guards/arguments.js";
export {
  CallRefused,
  CallRejected,
  ErrorResult,
  type Guard,
  GuardError,
  isPause,
  KeyConflict,
  NOT_DONE,
  NotStarted,
  type Pause,
  ResultUnavailable,
  RunPaused,
  UNKNOWN,
} from "./runs/guards/guard.js";
export { oncePerRun } from "./runs/guards/keys.js";
export { Done } from "./runs/guards/outcomes.js";
export type { AcquiredRun, ServeAllOptions } from "./runs/recorder.js";
export { SpendingLimitReached } from "./runs/reruns/allowance.js";
export type { Turn } from "./runs/reruns/baseline.js";
export { type BatchOptions, type RerunTask, rerunAll, rerunEach } from "./runs/reruns/batch.js";
export { Diverged } from "./runs/reruns/errors.js";
export type { Ignored } from "./runs/reruns/ignore.js";
export { type LiveRerunOptions, Recording, type RerunOptions } from "./runs/reruns/recording.js";
export type { Action, Difference, RerunReport, RerunResult, RerunStatus, Transcript } from "./runs/reruns/report.js";
export type { RerunInput } from "./runs/reruns/rerun.js";
export type { ServeOptions } from "./runs/serving/serve.js";
export type { EntryPoint, Served } from "./runs/serving/served-attempt.js";
export { isSdkClient, type SdkClient, type WrapOptions } from "./runs/wrapped/client.js";
