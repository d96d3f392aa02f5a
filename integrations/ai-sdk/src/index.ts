/** Records, guards, explains and reruns agents built with the Vercel AI SDK. */

export type { AttachedAgent, AttachedRunOptions, ChatRequest } from "./attached.js";
export type { ChatOptions } from "./chat.js";
export type { ChatRun } from "./chat-events.js";
export { withRecordedReplies } from "./interrupts.js";
export { statehouseTelemetry } from "./lifecycle.js";
export { type AgentParts, StatehouseRecorder, type WrappedAgent } from "./recorder.js";
export type { Prepared, ServedAgent, ServedResult } from "./serve.js";
