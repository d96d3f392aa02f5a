/** The types of the SDK's provider interface, which `ai` exposes only through its middleware. */

import type { LanguageModelMiddleware, ModelMessage } from "ai";

type WrapGenerate = NonNullable<LanguageModelMiddleware["wrapGenerate"]>;
type WrapStream = NonNullable<LanguageModelMiddleware["wrapStream"]>;

export type CallOptions = Parameters<WrapGenerate>[0]["params"];
export type PromptMessage = CallOptions["prompt"][number];
export type PromptPart = Exclude<PromptMessage["content"], string>[number];
export type Generated = Awaited<ReturnType<WrapGenerate>>;
export type Content = Generated["content"][number];
export type Streamed = Awaited<ReturnType<WrapStream>>;
export type StreamPart = Streamed["stream"] extends ReadableStream<infer Part> ? Part : never;

/** A model call as the telemetry integration sees it. With `recordInputs: false`, it has no prompt. */
export interface ModelEvent {
  readonly provider?: string;
  readonly modelId?: string;
  readonly instructions?: unknown;
  readonly messages?: readonly ModelMessage[] | undefined;
  readonly tools?: readonly object[] | undefined;
}
