/** The declared API: guarded functions, entry points and their runs. */

import { type BaseOptions, settingsOf } from "../core/recorder-options.js";
import { type FunctionGuard, GuardedFunction } from "../declared/guarded-function.js";
import type { McpContext } from "../declared/mcp-context.js";
import { type McpGuard, type McpNotice, McpTool } from "../declared/mcp-tool.js";
import { ExactSignature } from "../declared/signature.js";
import type { Repeated } from "../guards/outcomes.js";
import { Operations } from "../operations.js";
import { BaseRecorder, type ServeAllOptions } from "../recorder.js";
import { Recording } from "../reruns/recording.js";
import { serve } from "../serving/serve.js";
import { type SdkClient, type WrapOptions, wrapClient } from "../wrapped/client.js";
import { type ConnectionOptions, connector } from "./connection.js";
import type { GuardOptions, McpGuardOptions, PendingGuardOptions } from "./options.js";

const BINDINGS = "statehouse-ai-sdk/house, statehouse-openai-agents/house or langgraph-checkpoint-statehouse/house";

/** Options of a house. */
export interface HouseOptions extends BaseOptions, ConnectionOptions {}

/**
 * Guards an application's side effects, and records, limits and resumes its runs. Create one per agent.
 *
 * Creating it and declaring functions connects to nothing, so a module can do both when it is imported.
 *
 * ```ts
 * const house = new House("payables");
 * const pay = house.guard({ name: "pay", key: "invoice", approval: ({ amount }) => amount > 500 }, transfer);
 * const settle = house.entry("settle", (invoice: string) => pay({ invoice, amount: 900 }));
 * await house.serve();
 * ```
 */
export class House extends Operations {
  /** @internal */
  protected readonly recorder = new BaseRecorder(this.settings, this.registry);
  readonly #mask: HouseOptions["mask"];

  /** @param name the agent's name, which labels its sessions and selects the budget `agent:NAME` */
  constructor(
    readonly name: string,
    { client, addresses, namespace, ...options }: HouseOptions = {},
  ) {
    super(settingsOf(connector(name, { client, addresses, namespace }), name, options, ["client", "addresses", "namespace"]));
    this.#mask = options.mask;
  }

  /** Guards a function whose pause outside a run becomes a short wait, and then a text for the model. */
  guard<Arguments extends object, Rest extends unknown[], Result, This = unknown>(
    options: PendingGuardOptions<Arguments, NoInfer<Awaited<Result>>, This>,
    run: (this: This, args: Arguments, ...rest: Rest) => Result,
  ): (this: This, args: Arguments, ...rest: Rest) => Promise<Repeated<Awaited<Result>> | string>;
  /**
   * Returns a function that runs at most once per key, and only as approved. Its first argument, an object, identifies a call.
   *
   * The function gets a copy of the arguments that were checked. A repeated call returns the stored result as JSON.
   *
   * A call that may not run rejects with `CallRefused`, and one that must wait with
   * `RunPaused` or the framework's interrupt.
   */
  guard<Arguments extends object, Rest extends unknown[], Result, This = unknown>(
    options: GuardOptions<Arguments, NoInfer<Awaited<Result>>, This>,
    run: (this: This, args: Arguments, ...rest: Rest) => Result,
  ): (this: This, args: Arguments, ...rest: Rest) => Promise<Repeated<Awaited<Result>>>;
  guard(options: object, run: (args: object) => unknown): (args: object) => Promise<unknown> {
    if (typeof run === "object" && run !== null) {
      throw new TypeError(
        "guard takes a function; build the tool around the guarded function, or use your binding's guardTool",
      );
    }
    const signature = new ExactSignature(options as FunctionGuard<unknown>, run);
    const guarded = new GuardedFunction(this.settings, signature.options, run, signature);
    this.addFunction(guarded, run);
    return guarded.wrapper();
  }

  /**
   * Returns a guarded callback for `registerTool` of the official MCP SDK. Create it once, outside the server's factory.
   *
   * The caller becomes the label `user`, and scopes the key. A pause or a refusal becomes an error result.
   */
  mcpGuard<Arguments extends object, Result, Context extends McpContext = McpContext>(
    options: McpGuardOptions<Arguments>,
    run: (args: Arguments, context?: Context) => Result,
  ): (args: Arguments, context: Context) => Promise<Awaited<Result> | McpNotice> {
    const signature = new ExactSignature(options as unknown as McpGuard<unknown>, run);
    const tool = new McpTool(this.settings, signature.options, run as () => unknown, signature);
    this.addFunction(tool.guarded, run);
    return (args, context) => tool.call(args, context) as Promise<Awaited<Result> | McpNotice>;
  }

  /** Declares a framework's agent as an entry point. Only the `House` of that framework's binding can; this one throws. */
  attach(_agent: unknown, _options?: { name?: string | undefined }): unknown {
    throw new TypeError(`attach needs the binding of the agent's framework; import House from ${BINDINGS}`);
  }

  /** Returns a copy of an OpenAI or Anthropic client whose model calls are recorded and charged. */
  wrap<Client extends SdkClient>(client: Client, options?: WrapOptions): Client {
    return wrapClient(this.settings, client, options);
  }

  /** Resumes the approved, reconciled and abandoned runs of this house's entry points, and resolves after its shutdown. */
  async serve(options: ServeAllOptions = {}): Promise<void> {
    return serve(this.settings, () => this.registry.of(), options);
  }

  /** Returns a session's recording, whose `rerun` runs the agent against it without executing a guarded function. */
  async recording(sessionId: string): Promise<Recording> {
    return Recording.fetch(this.settings.client, sessionId, { mask: this.#mask });
  }
}
