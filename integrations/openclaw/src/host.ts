/** The part of the OpenClaw 2026.9 API that the plugin uses. OpenClaw's own types ship only with the whole program. */

export interface Message {
  readonly role: string;
  readonly content: unknown;
}

/** An accepted turn. OpenClaw retries it with the same `advancementKey` if the response was lost. */
export interface Turn {
  readonly advancementKey: string;
  readonly sessionId: string;
  readonly sessionKey?: string;
  readonly messages: readonly Message[];
}

/** The input of the next model request. */
export interface Assembly {
  readonly sessionId: string;
  readonly sessionKey?: string;
  readonly messages: Message[];
  readonly availableTools?: Set<string>;
  readonly citationsMode?: unknown;
}

/** The context that is sent to the model. */
export interface Assembled {
  readonly messages: Message[];
  readonly estimatedTokens: number;
  readonly systemPromptAddition?: string;
}

export interface ToolCall {
  readonly toolName: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly toolCallId?: string;
}

/** Blocks a tool call. The model receives the reason. */
export interface Block {
  readonly block: true;
  readonly blockReason: string;
}

/** Functions of OpenClaw that a context engine calls. */
export interface Host {
  buildMemorySystemPromptAddition(asked: {
    readonly availableTools: Set<string>;
    readonly citationsMode?: unknown;
    readonly agentSessionKey?: string | undefined;
  }): string | undefined;
  delegateCompactionToRuntime(asked: object): Promise<{ readonly ok: boolean; readonly compacted: boolean }>;
}

/** The API that OpenClaw passes to a plugin's `register`. */
export interface Api {
  readonly pluginConfig?: Readonly<Record<string, string>>;
  readonly logger: { warn(message: string): void };
  registerContextEngine(id: string, make: () => object): void;
  on(
    hook: "before_tool_call",
    act: (call: ToolCall, context: { readonly sessionId?: string }) => Promise<Block | undefined>,
  ): void;
  on(hook: "tool_result_persist", act: (result: { readonly toolCallId?: string }) => void): void;
}
