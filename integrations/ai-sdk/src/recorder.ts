/** The recorder for the AI SDK. */

import { type LanguageModel, type ToolApprovalStatus, type ToolSet, wrapLanguageModel } from "ai";
import { currentSession, GuardError, Recorder } from "statehouse-client/runs";
import { Run } from "./run.js";

type Model = Exclude<LanguageModel, string>;
type Approve = (input: unknown, options: { toolCallId: string }) => Promise<ToolApprovalStatus>;

/** The parts of an agent that `wrap` intercepts. */
export interface AgentParts<Tools extends ToolSet> {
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
  /**
   * Returns the model and tools of one conversation, wrapped so that they are recorded and guarded.
   *
   * Throws `GuardError` if a guard cannot apply.
   */
  wrap<Tools extends ToolSet = Record<never, never>>(parts: AgentParts<Tools>): WrappedAgent<Tools> {
    const { session = currentSession(), model, tools = {} as Tools, ...others } = parts;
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
    const run = new Run(this, session);
    const approved = [...this.guards].filter(([, guard]) => guard.approval).map(([name]) => name);
    const twice = approved.find((name) => tools[name]?.needsApproval);
    if (twice !== undefined) {
      throw new GuardError(`${twice} has both needsApproval and a guard with an approval; keep only the guard's`);
    }
    const approve = (name: string): Approve => {
      return (input, { toolCallId }) => run.approval(name, input, toolCallId);
    };
    return {
      model: wrapLanguageModel({ model, middleware: run.middleware }),
      tools: Object.fromEntries(Object.entries(tools).map(([name, tool]) => [name, run.wrapTool(name, tool)])) as Tools,
      toolApproval: Object.fromEntries(approved.map((name) => [name, approve(name)])) as WrappedAgent<Tools>["toolApproval"],
    };
  }
}
