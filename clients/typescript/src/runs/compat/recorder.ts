/** The recorder of the released API, which the bindings' recorder classes extend. */

import { type CallOptions, pause } from "../../calls.js";
import { callsOf, type Statehouse } from "../../client.js";
import type { ModelRequest } from "../common/messages.js";
import type { FollowOptions, RunUpdate } from "../core/follow.js";
import { ModelCall } from "../core/model-call.js";
import { type BaseOptions, settingsOf } from "../core/recorder-options.js";
import type { RunScope } from "../core/scope.js";
import { isSameStore } from "../core/settings.js";
import type { ToolRequest } from "../core/tool-request.js";
import type { Entry } from "../declared/entry-function.js";
import { type FunctionGuard, GuardedFunction } from "../declared/guarded-function.js";
import type { McpContext } from "../declared/mcp-context.js";
import { type McpGuard, type McpNotice, McpTool } from "../declared/mcp-tool.js";
import type { PendingOptions } from "../declared/pending.js";
import type { Target } from "../declared/signature.js";
import { type Guard, GuardError } from "../guards/guard.js";
import { BaseRecorder, type ServeAllOptions } from "../recorder.js";
import { type ServeOptions, serve } from "../serving/serve.js";
import type { EntryPoint, Resume } from "../serving/served-attempt.js";
import { type SdkClient, type WrapOptions, wrapClient } from "../wrapped/client.js";
import { setGuards } from "./guardians.js";
import { inferredRun } from "./inferred.js";
import { ToolCall } from "./named-call.js";
import { refusingOldSockets } from "./old-sockets.js";
import { newlyReady } from "./ready.js";
import { enlist, entriesOfProcess } from "./recorders.js";
import { ReleasedPath } from "./released-path.js";
import { offerReconcile } from "./shared-reconcile.js";
import { ReleasedSignature } from "./signature.js";

const POLL_MS = 1000;

/** An entry function with any arguments and result. */
export type AnyEntry = Entry<never, unknown>;

/** The guard of a function that a model calls through a framework without a binding. */
export interface PendingGuard<Arguments> extends FunctionGuard<Arguments>, PendingOptions {
  /** Makes a paused call outside a run return a text for the model instead of rejecting. */
  readonly pending: "result";
}

/** Options of a recorder. */
export interface RecorderOptions extends BaseOptions {
  /** The guard for each tool name. */
  guards?: Readonly<Record<string, Guard>> | undefined;
}

/** Records and guards the runs of one agent. Share one among all its conversations. */
export class Recorder extends BaseRecorder {
  readonly guards: ReadonlyMap<string, Guard>;
  /** For bindings: the client for calls that are not part of any run. */
  protected readonly db: Statehouse;

  /**
   * @param db the client whose namespace holds the sessions, approvals, budgets and tool results
   * @param agent the agent's name, which labels its sessions and selects the budget `agent:NAME`
   */
  constructor(db: Statehouse, agent: string, options: RecorderOptions = {}) {
    const { guards = {}, ...others } = options;
    const client = db.with({ role: "recorder" });
    super(settingsOf(() => client, agent, others, ["guards"]));
    this.db = client;
    this.settings.isLenient = true;
    this.settings.newPath = () => new ReleasedPath();
    enlist(this);
    this.guards = setGuards(this.settings, guards);
  }

  /** Guards a function whose pause outside a run becomes a short wait, and then a text for the model. */
  guard<Arguments extends object, Rest extends unknown[], Result>(
    options: PendingGuard<Arguments>,
    run: (args: Arguments, ...rest: Rest) => Result,
  ): (args: Arguments, ...rest: Rest) => Promise<Awaited<Result> | string>;
  /**
   * Returns a function that passes the guard on every call: from a framework, from an entry function or from ordinary code.
   *
   * The first argument, an object, identifies the call. Further objects, such as a framework's context, are passed on. A
   * repeated call returns the stored result as JSON. A call that may not run rejects with `CallRefused`, and one that must
   * wait with `RunPaused` or the framework's interrupt. The claim lasts until `run` settles.
   */
  guard<Arguments extends object, Rest extends unknown[], Result>(
    options: FunctionGuard<Arguments>,
    run: (args: Arguments, ...rest: Rest) => Result,
  ): (args: Arguments, ...rest: Rest) => Promise<Awaited<Result>>;
  guard<Arguments extends object, Rest extends unknown[], Result>(
    options: FunctionGuard<Arguments>,
    run: (args: Arguments, ...rest: Rest) => Result,
  ): (args: Arguments, ...rest: Rest) => Promise<Awaited<Result>> {
    const signature = new ReleasedSignature(options.name, run);
    const guarded = new GuardedFunction(this.settings, options as FunctionGuard<unknown>, run as unknown as Target, signature);
    this.addFunction(guarded, run);
    return guarded.wrapper() as () => Promise<Awaited<Result>>;
  }

  /**
   * Returns a guarded callback for `registerTool` of the official MCP SDK. Create it once, outside the server's factory.
   *
   * The caller becomes the label `user`, and scopes the key. A pause or a refusal becomes an error result, and a canceled
   * request does not cancel the tool. A call that `serve` executes has no context.
   */
  mcpGuard<Arguments extends object, Result, Context extends McpContext = McpContext>(
    options: McpGuard<Arguments>,
    run: (args: Arguments, context?: Context) => Result,
  ): (args: Arguments, context: Context) => Promise<Awaited<Result> | McpNotice> {
    const signature = new ReleasedSignature(options.name, run);
    const tool = new McpTool(this.settings, options as McpGuard<unknown>, run as () => unknown, signature);
    this.addFunction(tool.guarded, run);
    return (args, context) => tool.call(args, context) as Promise<Awaited<Result> | McpNotice>;
  }

  /**
   * Returns a copy of an OpenAI or Anthropic client whose model calls are recorded and charged. The original is unchanged.
   *
   * A call is a step of the enclosing run, or else a run of its own. A request that cannot be charged, such as one for
   * embeddings or a batch, rejects with `GuardError`.
   */
  wrap<Client extends SdkClient>(client: Client, options?: WrapOptions): Client {
    return wrapClient(this.settings, client, options, refusingOldSockets);
  }

  /** Resumes the runs of all entry points that the process has declared in the namespace, and resolves after its shutdown. */
  serve<Options extends ServeAllOptions>(options?: Options): Promise<void>;
  /** Resumes the runs of one entry function. */
  serve<Served extends AnyEntry, Options extends ServeAllOptions>(entry: Served, options?: Options): Promise<void>;
  async serve(first: AnyEntry | ServeAllOptions = {}, options: ServeAllOptions = {}): Promise<void> {
    if (typeof first !== "function") {
      return serve(this.settings, () => entriesOfProcess(this), first);
    }
    if (this.declaredFor(first).length === 0) {
      throw new TypeError("serve takes a function that this recorder's entry has returned");
    }
    return this.serveEntries(this.declaredFor(first), options);
  }

  /** Returns the sessions that can continue: after an approval, a reconciliation, a hold or a hand-back. */
  ready(): Promise<string[]> {
    return newlyReady(callsOf(this.db), this.agent, new Map());
  }

  /** Yields a run's events and changes of status until it ends, whichever worker executes it. */
  override follow(sessionId: string, runId: string, o?: FollowOptions): AsyncGenerator<RunUpdate, void, undefined>;
  /**
   * Yields sessions as they become ready, polling every second until aborted. A session that stays ready is yielded
   * again every minute.
   */
  override follow(o?: CallOptions): AsyncGenerator<string, void, undefined>;
  override async *follow(
    first: string | CallOptions = {},
    runId = "",
    o: FollowOptions = {},
  ): AsyncGenerator<string | RunUpdate> {
    if (typeof first === "string") {
      return yield* super.follow(first, runId, o);
    }
    const { signal } = first;
    const seen = new Map<string, number>();
    while (!signal?.aborted) {
      yield* await newlyReady(callsOf(this.db), this.agent, seen);
      await pause(POLL_MS, signal);
    }
  }

  /** For bindings: throws `GuardError` if a guard names none of the tools that the binding can intercept. */
  requireTools(names: readonly string[], remedy = ""): void {
    const missing = [...this.guards.keys()].filter((name) => !names.includes(name));
    if (missing.length > 0) {
      const tools = `the tools are: ${names.join(", ") || "none"}${remedy && `. ${remedy}`}`;
      throw new GuardError(`the guard for ${missing.join(", ")} matches no tool that runs in this process; ${tools}`);
    }
  }

  /** For bindings: applies this recorder's guards to a whole invocation, also before its own first step. */
  guardScope(scope: RunScope): void {
    scope.recorders.add(this.settings);
  }

  /** For bindings: returns whether another recorder uses the same namespace of the same cluster. */
  sharesStoreWith(other: Recorder): boolean {
    return isSameStore(this.settings, other.settings);
  }

  /** For bindings: starts a model call, whose run is inferred unless a scope encloses it. */
  override modelCall(sessionId: string, request: ModelRequest): ModelCall {
    return new ModelCall(this.settings, sessionId, request, inferredRun(this.settings, sessionId, request));
  }

  /** For bindings: starts a tool call, to which the guards by name apply. */
  override toolCall(sessionId: string, request: ToolRequest): ToolCall {
    return new ToolCall(this.settings, sessionId, request);
  }

  /** @internal */
  protected override addFunction(guarded: GuardedFunction, target: object): void {
    offerReconcile(guarded);
    super.addFunction(guarded, target);
  }

  /** For bindings: declares an entry point. Throws `TypeError` if another target has its name. */
  protected declare<P, C>(name: string, target: object, resume: Resume<P, unknown, C>): void {
    this.registry.add(this.entryPoint(name, resume), target);
  }

  /** For bindings: runs the serve loop. `resume` continues the runs that began at no entry point. */
  protected serveWith<P, R, C>(
    resume: Resume<P, R, C>,
    options: ServeOptions<P, R, C>,
    more: readonly EntryPoint[] = [],
  ): Promise<void> {
    return this.serveEntries([this.entryPoint(undefined, resume), ...more], options);
  }

  /** For bindings: returns the entry points that have been declared for an agent. */
  protected declaredFor(target: object): EntryPoint[] {
    return this.registry.of(target);
  }

  /** For bindings: runs the serve loop for some entry points. */
  protected serveEntries<P, R, C>(entries: readonly EntryPoint[], options: ServeOptions<P, R, C>): Promise<void> {
    return serve(this.settings, () => entries, options);
  }
}
