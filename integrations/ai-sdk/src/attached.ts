/** An agent whose calls are declared runs. */

import {
  type LanguageModel,
  type TelemetryOptions,
  type TextStreamPart,
  ToolLoopAgent,
  type ToolLoopAgentSettings,
  type ToolSet,
} from "ai";
import type { Declaration, RunOptions, Served } from "statehouse-client/runs";
import { statehouseTelemetry } from "./lifecycle.js";
import { consumed, recordedMessages, type Wrapped, withWrapped } from "./serve.js";

type Agent<CallOptions, Tools extends ToolSet> = ToolLoopAgent<CallOptions, Tools>;
type Wrap = (
  parts: AttachedRunOptions & { model: Exclude<LanguageModel, string>; tools: ToolSet },
  declared: Declaration,
) => Wrapped;

/** The options of a call that belong to its caller, and not to the run. */
const PER_ATTEMPT = /^(abortSignal|timeout|(experimental_)?(on[A-Z].*|transform|steering))$/;

/** The options that an attached agent's calls take in addition to the SDK's. */
export interface AttachedRunOptions extends RunOptions {
  /** The conversation's id. Inside a recorded tool or `within`, it defaults to that session. */
  readonly session?: string | undefined;
}

/** Implements the SDK's `Agent` interface. */
export class AttachedAgent<CallOptions, Tools extends ToolSet> {
  readonly version = "agent-v1";

  /** @internal */
  constructor(
    private readonly name: string,
    private readonly settings: ToolLoopAgentSettings<CallOptions, Tools>,
    private readonly wrap: Wrap,
  ) {}

  get id(): string | undefined {
    return this.settings.id;
  }

  get tools(): Tools {
    return this.settings.tools as Tools;
  }

  /** Like `ToolLoopAgent.generate`. */
  async generate(
    given: Parameters<Agent<CallOptions, Tools>["generate"]>[0] & AttachedRunOptions,
  ): ReturnType<Agent<CallOptions, Tools>["generate"]> {
    const { session, labels, runId, context, ...call } = given;
    return this.agentFor({ session, labels, runId, context }, call).generate(Object(call));
  }

  /** Like `ToolLoopAgent.stream`. */
  async stream(
    given: Parameters<Agent<CallOptions, Tools>["stream"]>[0] & AttachedRunOptions,
  ): ReturnType<Agent<CallOptions, Tools>["stream"]> {
    const { session, labels, runId, context, ...call } = given;
    return this.agentFor({ session, labels, runId, context }, call).stream(Object(call));
  }

  /** @internal Repeats the call of a run that `serve` has acquired. */
  async resume(served: Served<object, TextStreamPart<Tools>>): Promise<unknown> {
    const { run, prepared = {}, settings, emit } = served;
    const hasPrompt = "prompt" in prepared || "messages" in prepared;
    const { prompt, messages, ...stored } = settings([...Object.keys(prepared), ...(hasPrompt ? ["prompt", "messages"] : [])]);
    const input = hasPrompt
      ? {}
      : (prompt ?? messages) === undefined
        ? { messages: recordedMessages(served) }
        : { prompt, messages };
    const call = Object({ ...stored, ...input, ...prepared, session: run.sessionId });
    return emit ? consumed(await this.stream(call), emit) : this.generate(call);
  }

  private agentFor(options: AttachedRunOptions, call: object): Agent<CallOptions, Tools> {
    const settings = Object(this.settings);
    // The recording has the prompt, unless the agent rewrites it.
    const isRecorded = (name: string): boolean =>
      /^(prompt|messages)$/.test(name) && !(settings.prepareCall || settings.prepareStep);
    const stored = Object.entries(call).filter(([name]) => !PER_ATTEMPT.test(name) && !isRecorded(name));
    const declared = { entry: this.name, settings: Object.fromEntries(stored), takesTurns: true };
    // The agent's own `prepareCall` may choose the model and the tools, so they are wrapped after it.
    const prepareCall = async (base: object): Promise<object> => {
      const own = (await settings.prepareCall?.(base)) ?? base;
      return {
        ...own,
        ...withIntegration(own),
        ...withWrapped(own, this.wrap({ ...options, model: own.model, tools: own.tools }, declared)),
      };
    };
    return new ToolLoopAgent({ ...settings, prepareCall });
  }
}

/** A call's own integrations replace the global ones. */
function withIntegration({ telemetry }: { telemetry?: TelemetryOptions }): { telemetry?: TelemetryOptions } {
  const own = telemetry?.integrations;
  return own ? { telemetry: { ...telemetry, integrations: [...new Set([own, statehouseTelemetry].flat())] } } : {};
}
