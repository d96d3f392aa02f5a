/**
 * Records, guards, explains and reruns agents. Not for browsers.
 *
 * Applications use it through a binding: `statehouse-ai-sdk` or `langgraph-checkpoint-statehouse/middleware`.
 */

export { currentCall, currentSession, locateSessionWith, resuming } from "./runs/context.js";
export { toJson } from "./runs/digest.js";
export { type CallInfo, type Guard, GuardError, NOT_DONE, NotStarted, type Pause, RunPaused, UNKNOWN } from "./runs/guard.js";
export { type Mask, maskSecrets } from "./runs/masking.js";
export {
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
export { listPrice, type Price, type Usage } from "./runs/prices.js";
export { Recorder, type RecorderOptions, type Source } from "./runs/recorder.js";
export { Recording, type RerunInput, type RerunOptions } from "./runs/recording.js";
export { Diverged, RecordedError } from "./runs/rerun.js";
export type { ToolCall, ToolOutcome, ToolRequest } from "./runs/tool-call.js";
