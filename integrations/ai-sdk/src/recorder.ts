/** The recorder for the AI SDK. */

import {
  type LanguageModel,
  type ModelMessage,
  type TextStreamPart,
  type ToolApprovalStatus,
  type ToolSet,
  wrapLanguageModel,
} from "ai";
import {
  beforeRerun,
  checkRunOptions,
  currentSession,
  GuardError,
  isRerun,
  Recorder,
  type RunOptions,
  type ServeOptions,
} from "statehouse-client/runs";
import { followClassOf } from "./asides.js";
import { withResults } from "./dangling.js";
import { Hooks } from "./hooks.js";
import { followCalls } from "./lifecycle.js";
import { type Prepared, resumeServed, type ServedAgent, type ServedResult } from "./serve.js";
import { protect } from "./tools.js";

type Model = Exclude<LanguageModel, string>;
type Approve = (input: unknown, options: { toolCallId: string }) => Promise<ToolApprovalStatus>;

/** The parts of an agent that `wrap` intercepts, and the options of its runs. */
export interface AgentParts<Tools extends ToolSet> extends RunOptions {
  /** The conversation's id. Inside a recorded tool or `within`, it defaults to that session. */
  session?: string | undefined;
  /** A model object. For a gateway id, pass `gateway(id)`. */
  model: Model;
  tools?: Tools | undefined;
}

/** Options to spread into `generateText`, `streamText` or `new ToolLoopAgent`. */
export interface WrappedAgent<Tools extends ToolSet> {
  readonly model: Model;
  readonly tools: Tools;
  readonly toolApproval: { readonly [Name in keyof Tools]?: Approve };
}

/** Records the conversations of one agent, and applies its guards and budgets. */
export class StatehouseRecorder extends Recorder {
  static {
    beforeRerun(followCalls);
  }

  /**
   * Returns the model and tools of one conversation, wrapped so that they are recorded and guarded. Each SDK call
   * that uses them is one run.
   *
   * Throws `GuardError` if a guard cannot apply.
   */
  wrap<Tools extends ToolSet = Record<never, never>>(parts: AgentParts<Tools>): WrappedAgent<Tools> {
    const { session = currentSession(), model, tools = {} as Tools, labels, runId, context, ...others } = parts;
    if (typeof session !== "string" || session === "") {
      throw new TypeError("a recorded agent needs a session; pass the conversation's id as session");
    }
    if (typeof model !== "object") {
      throw new TypeError(`model is '${model}'; pass a model object, such as gateway('${model}')`);
    }
    if (Object.keys(others).length > 0) {
      throw new TypeError(`wrap does not take ${Object.keys(others).join(", ")}; pass these options to the SDK directly`);
    }
    const executable = Object.keys(tools).filter((name) => tools[name]?.execute !== undefined);
    this.requireTools(executable, "A tool without execute runs elsewhere and cannot be guarded");
    const hooks = new Hooks(this, session, checkRunOptions({ labels, runId, context }));
    const approved = [...this.guards].filter(([, guard]) => guard.approval).map(([name]) => name);
    const twice = approved.find((name) => tools[name]?.needsApproval);
    if (twice !== undefined) {
      throw new GuardError(`${twice} has both needsApproval and a guard with an approval; keep only the guard's`);
    }
    followCalls();
    followClassOf(model);
    // A rerun's recording may guard any of the tools.
    for (const [name, tool] of Object.entries(tools).filter(
      ([one, { execute }]) => this.guards.has(one) || (execute && isRerun()),
    )) {
      protect(name, tool);
    }
    const approve = (name: string): Approve => {
      return (input, { toolCallId }) => hooks.approval(name, input, toolCallId);
    };
    return {
      model: wrapLanguageModel({ model, middleware: hooks.middleware }),
      tools: Object.fromEntries(Object.entries(tools).map(([name, tool]) => [name, hooks.wrapTool(name, tool)])) as Tools,
      toolApproval: Object.fromEntries(approved.map((name) => [name, approve(name)])) as WrappedAgent<Tools>["toolApproval"],
    };
  }

  /**
   * Resumes this agent's approved, reconciled, handed-back and abandoned runs, and resolves after its shutdown.
   *
   * `agent` has the options that you pass to `generateText`, including `stopWhen`, without `wrap` and the prompt.
   */
  async serve<Tools extends ToolSet>(
    agent: ServedAgent<Tools>,
    options: ServeOptions<Prepared<Tools>, ServedResult<Tools>, TextStreamPart<Tools>> = {},
  ): Promise<void> {
    if (typeof agent?.model !== "object") {
      throw new TypeError("serve takes the options of generateText with a model object, such as { model, tools, stopWhen }");
    }
    return this.serveWith((served) => resumeServed<Tools>((parts) => this.wrap(parts), agent, served), options);
  }

  /**
   * Returns a conversation with a result for each tool call that a paused or crashed run left in it. The SDK refuses a
   * user message after a call without a result.
   */
  withResults(session: string, messages: readonly ModelMessage[]): Promise<ModelMessage[]> {
    return withResults(this, session, messages);
  }
}
