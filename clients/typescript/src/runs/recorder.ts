/** The framework-neutral part of every binding. */

import { type CallOptions, pause } from "../calls.js";
import { callsOf, type Statehouse } from "../client.js";
import type { PausePage, RunPage, RunStatus } from "../contract.js";
import { NotFound } from "../errors.js";
import type { Json } from "../json.js";
import { exact, type Money } from "../sessions.js";
import { namedSession, observeReads } from "./common/context.js";
import { masker, maskMessages } from "./common/masker.js";
import { type Mask, maskSecrets } from "./common/masking.js";
import type { Message, ModelRequest } from "./common/messages.js";
import { checkLabels, type Hold, holdOf, type RunInfo, runInfo } from "./common/run-info.js";
import { currentRerun } from "./core/active-rerun.js";
import { AsideCall, asideCall } from "./core/aside-call.js";
import { type CancelledRun, callInFlight, type PlacedHold, type StopOptions } from "./core/control.js";
import { type FollowOptions, followRun, type RunUpdate } from "./core/follow.js";
import { ModelCall } from "./core/model-call.js";
import { OwnedRuns } from "./core/owned-runs.js";
import type { RunInput } from "./core/ownership.js";
import { isInputMasked, type Progress, progressOf } from "./core/progress.js";
import { recorderCreated } from "./core/rerun-hooks.js";
import { Run } from "./core/run.js";
import { isResuming, isSameStore, type RunScope, servedIn } from "./core/scope.js";
import type { Settings } from "./core/settings.js";
import { ToolCall } from "./core/tool-call.js";
import type { ToolRequest } from "./core/tool-request.js";
import { unstoredTurn } from "./core/unstored-turn.js";
import type { Price } from "./costs/prices.js";
import { type DanglingCall, danglingCalls } from "./events/dangling.js";
import { stepOf } from "./events/events.js";
import { Journals } from "./events/journals.js";
import { entryOf, runEvents } from "./events/stored.js";
import { checkGuard, type Guard, GuardError } from "./guards/guard.js";
import { type ServeOptions, serve } from "./serving/serve.js";
import type { Resume } from "./serving/served-attempt.js";

const LEASE_MS = 15_000;
const POLL_MS = 1000;
const REPEAT_MS = 60_000;

/** Options of a recorder. */
export interface RecorderOptions {
  /** The guard for each tool name. */
  guards?: Readonly<Record<string, Guard>> | undefined;
  /**
   * The amount in USD that each model call reserves from the budgets. If neither this nor `reserveTokens` is set,
   * budgets do not apply.
   */
  reserve?: Money | undefined;
  /** The number of tokens that each model call reserves. Required if a budget limits tokens. */
  reserveTokens?: number | undefined;
  /** Labels for every run and for new sessions. Each also selects the budget `label:NAME=VALUE`. */
  labels?: Readonly<Record<string, string>> | undefined;
  /** Takes precedence over a cost that the provider reports, and over `listPrice`. */
  price?: Price | undefined;
  /** Default: `maskSecrets`. */
  mask?: Mask | undefined;
  /** With "warn", the default, a run continues if its events cannot be stored. Guards and budgets always throw. */
  onError?: "warn" | "throw" | undefined;
  /** How long after its last heartbeat a worker's runs can be taken over. Default: 15,000. */
  leaseMs?: number | undefined;
  /**
   * The effect of a new message on its session's paused run. "supersede", the default, ends that run and withdraws its
   * approvals. "refuse" throws `RunPaused`.
   */
  onMessage?: "supersede" | "refuse" | undefined;
  /** The application's release, which is stored with each run. */
  version?: string | undefined;
}

/** For bindings: a run that an invocation owns. */
export interface AcquiredRun {
  readonly run: RunInfo;
  /** Its status before it was acquired; undefined if it is new. */
  readonly previous: RunStatus | undefined;
}

/** A value that a conversation had read. */
export interface Source {
  readonly namespace: string;
  readonly agent: string;
  readonly key: string;
  readonly version: number;
  /** Undefined if the key had no value, or if that version is no longer stored. */
  readonly value: Json | undefined;
  /** The event of the step that read it. */
  readonly sequence: number;
  /** The tool that read it; empty for a read outside tools. */
  readonly tool: string;
}

/** Records and guards the runs of one agent. Share one among all its conversations. */
export class Recorder {
  readonly guards: ReadonlyMap<string, Guard>;
  readonly onMessage: "supersede" | "refuse";
  private readonly db: Statehouse;
  private readonly settings: Settings;

  /**
   * @param db the client whose namespace holds the sessions, approvals, budgets and tool results
   * @param agent the agent's name, which labels its sessions and selects the budget `agent:NAME`
   */
  constructor(
    db: Statehouse,
    readonly agent: string,
    options: RecorderOptions = {},
  ) {
    const {
      guards = {},
      reserve,
      reserveTokens,
      labels = {},
      price,
      mask = maskSecrets,
      onError = "warn",
      leaseMs = LEASE_MS,
      onMessage = "supersede",
      version,
      ...unknown
    } = options;
    if (Object.keys(unknown).length > 0) {
      const known = "guards, reserve, reserveTokens, labels, price, mask, onError, leaseMs, onMessage, version";
      throw new TypeError(`unknown option ${Object.keys(unknown).join(", ")}; the options are ${known}`);
    }
    if (typeof agent !== "string" || agent === "") {
      throw new TypeError(`agent is '${agent}'; it must be a non-empty name`);
    }
    if (onError !== "warn" && onError !== "throw") {
      throw new TypeError(`onError is '${onError}'; it must be 'warn' or 'throw'`);
    }
    if (reserve !== undefined && !(Number(reserve) > 0)) {
      throw new TypeError(`reserve is '${reserve}'; it must be a positive amount of USD, such as '0.05'`);
    }
    if (reserveTokens !== undefined && !(Number.isSafeInteger(reserveTokens) && reserveTokens > 0)) {
      throw new TypeError(`reserveTokens is '${reserveTokens}'; it must be a positive integer`);
    }
    if (!(Number.isFinite(leaseMs) && leaseMs > 0)) {
      throw new TypeError(`leaseMs is '${leaseMs}'; it must be a positive number`);
    }
    if (onMessage !== "supersede" && onMessage !== "refuse") {
      throw new TypeError(`onMessage is '${onMessage}'; it must be 'supersede' or 'refuse'`);
    }
    if (version !== undefined && typeof version !== "string") {
      throw new TypeError(`version is '${version}'; it must be a string`);
    }
    checkLabels(labels);
    this.onMessage = onMessage;
    this.guards = guards instanceof Map ? new Map(guards) : new Map(Object.entries(guards));
    for (const [tool, guard] of this.guards) {
      checkGuard(tool, guard);
    }
    this.db = db.with({ role: "recorder" });
    const [masked, maskedAsReleased] = [masker(mask), masker(mask, false)];
    this.settings = {
      journals: new Journals(callsOf(this.db), agent, { ...labels }, onError === "throw"),
      ownedRuns: new OwnedRuns(callsOf(this.db)),
      guards: this.guards,
      reserve: (reserve ?? reserveTokens) === undefined ? undefined : { money: exact(reserve), tokens: reserveTokens },
      price,
      leaseMs: Math.ceil(leaseMs),
      onMessage,
      version,
      masked: (value) => (currentRerun.getStore()?.isReleasedFormat ? maskedAsReleased : masked)(value),
      maskedAsReleased,
    };
    recorderCreated();
    observeReads(() => currentRerun.getStore() !== undefined);
  }

  /** Returns the sessions that can continue: after an approval, a reconciliation, a hold or a hand-back. */
  ready(): Promise<string[]> {
    return this.newlyReady(new Map());
  }

  /** Yields a run's events and changes of status until it ends, whichever worker executes it. */
  follow(sessionId: string, runId: string, o?: FollowOptions): AsyncGenerator<RunUpdate, void, undefined>;
  /**
   * Yields sessions as they become ready, polling every second until aborted. A session that stays ready is yielded
   * again every minute.
   */
  follow(o?: CallOptions): AsyncGenerator<string, void, undefined>;
  async *follow(first: string | CallOptions = {}, runId = "", o: FollowOptions = {}): AsyncGenerator<string | RunUpdate> {
    if (typeof first === "string") {
      return yield* followRun(callsOf(this.db), first, runId, o);
    }
    const { signal } = first;
    const seen = new Map<string, number>();
    while (!signal?.aborted) {
      yield* await this.newlyReady(seen);
      await pause(POLL_MS, signal);
    }
  }

  /** Returns the runs of a session, oldest first, or without a session this agent's unfinished runs. */
  async runs(sessionId?: string, o: { status?: RunStatus | undefined } & CallOptions = {}): Promise<RunInfo[]> {
    const filter = { session_id: sessionId, agent: sessionId === undefined ? this.agent : undefined, status: o.status };
    const runs: RunInfo[] = [];
    let after: string | undefined;
    do {
      const page: RunPage = await callsOf(this.db).read("runs.list", { ...filter, after }, o);
      runs.push(...page.runs.map(runInfo));
      after = page.next ?? undefined;
    } while (after !== undefined);
    return runs;
  }

  /** Ends a run and withdraws its approvals. Its worker throws `RunCancelled` at its next model call or guarded call. */
  async cancel(sessionId: string, runId: string, { reason, by, signal }: StopOptions = {}): Promise<CancelledRun> {
    const done = await callsOf(this.db).write("runs.cancel", { session_id: sessionId, id: runId, reason, by }, { signal });
    return { run: runInfo(done.run), commitTs: done.commit_ts ?? undefined, inFlight: done.in_flight.map(callInFlight) };
  }

  /** Makes a parked, abandoned or failed run ready for `serve`. */
  async retry(sessionId: string, runId: string, o: CallOptions = {}): Promise<RunInfo> {
    return runInfo(await callsOf(this.db).write("runs.retry", { session_id: sessionId, id: runId }, o));
  }

  /** Pauses the runs in `agent:NAME`, `tool:NAME` or `label:NAME=VALUE` until `lift`. It needs the operator role. */
  async hold(scope: string, { reason, by, signal }: StopOptions = {}): Promise<PlacedHold> {
    const done = await callsOf(this.db).write("holds.set", { scope, reason, by }, { signal });
    return { hold: holdOf(done.hold), commitTs: done.commit_ts, inFlight: done.in_flight.map(callInFlight) };
  }

  /** Lifts a hold, which makes its runs ready. Returns false if the scope had none. */
  async lift(scope: string, o: CallOptions = {}): Promise<boolean> {
    return (await callsOf(this.db).write("holds.lift", { scope }, o)).lifted;
  }

  /** Returns the holds of the namespace. */
  async holds(o: CallOptions = {}): Promise<Hold[]> {
    return (await callsOf(this.db).read("holds.list", {}, o)).holds.map(holdOf);
  }

  /** Runs `task` in a session, so that the values it reads before a model call are recorded as that call's reads. */
  within<T>(sessionId: string, task: () => T): T {
    return namedSession.run(sessionId, task);
  }

  /** Returns what the conversation had read when it planned a tool call, and what the tool read; newest first. */
  async explain(sessionId: string, callId: string): Promise<Source[]> {
    const events = await runEvents(this.db, sessionId);
    const calls = events.filter(({ type }) => type === "tool_called");
    const call = calls.findLast(({ payload }) => payload.call_id === callId);
    if (call === undefined) {
      throw new NotFound(`session ${sessionId} has no tool call ${callId}`, "KEY_NOT_FOUND");
    }
    const plan = events.findLast(
      ({ type, payload, sequence }) =>
        type === "llm_response" && payload.parent === call.payload.parent && sequence < call.sequence,
    );
    const own = stepOf(call.payload.key);
    const tools = new Map(calls.map(({ payload }) => [stepOf(payload.key), String(payload.name)]));
    const sources = new Map<string, Source>();
    for (const { payload, sequence } of events.toReversed()) {
      const isCause = sequence < (plan ?? call).sequence || own === stepOf(payload.key) || own === payload.parent;
      for (const read of (isCause && payload.reads) || []) {
        const { namespace, agent, key, version } = read;
        const name = JSON.stringify([namespace, agent, key, version]);
        if (!sources.has(name)) {
          const value = (await entryOf(this.db, read))?.value;
          sources.set(name, { namespace, agent, key, version, value, sequence, tool: tools.get(stepOf(payload.key)) ?? "" });
        }
      }
    }
    return [...sources.values()];
  }

  /** Returns the ids of the sessions that read a version of a key, or any of its versions. */
  async affected(value: Pick<Source, "namespace" | "agent" | "key"> & { version?: number | undefined }): Promise<string[]> {
    const { namespace, agent, key } = value;
    const db = this.db.with({ namespace });
    const sessions = new Set<string>();
    for await (const { version } of value.version ? [{ version: value.version }] : db.versions(agent, key)) {
      for (const reader of (await db.explain({ agent, key, version }, { later: true })).later) {
        // The commit may have written other keys too.
        const isOfKey = (reader.namespace || namespace) === namespace && reader.agent === agent && reader.key === key;
        if (isOfKey && reader.labels?.session !== undefined) {
          sessions.add(reader.labels.session);
        }
      }
    }
    return [...sessions].sort();
  }

  /** Awaits the release of ended runs and stores what an outage has buffered, or throws. Call it before the process exits. */
  flush(): Promise<void> {
    return this.settings.journals.flush();
  }

  /** For bindings: throws `GuardError` if a guard names none of the tools that the binding can intercept. */
  requireTools(names: readonly string[], remedy = ""): void {
    const missing = [...this.guards.keys()].filter((name) => !names.includes(name));
    if (missing.length > 0) {
      const tools = `the tools are: ${names.join(", ") || "none"}${remedy && `. ${remedy}`}`;
      throw new GuardError(`the guard for ${missing.join(", ")} matches no tool that runs in this process; ${tools}`);
    }
  }

  /**
   * For bindings: starts or acquires a scope's run before its first step, waiting while another worker owns it. Returns
   * undefined in a rerun, and if the scope is a lane of an enclosing run. Throws `RunPaused` or `RunSuperseded`.
   */
  async acquire(scope: RunScope, sessionId: string, input?: RunInput): Promise<AcquiredRun | undefined> {
    const run = currentRerun.getStore() ? undefined : scope.runOf(this.settings, sessionId);
    if (run === undefined || !scope.owns(run)) {
      return undefined;
    }
    const step = { input, isRequired: this.settings.reserve !== undefined };
    await run.exclusively(() => run.open(this.settings.journals.get(sessionId), step));
    return { run: run.ownership.info, previous: run.ownership.previous };
  }

  /** For bindings: returns the user messages with which a run began, or none if its events show that one was masked. */
  async inputOf({ sessionId, id }: RunInfo): Promise<Message[]> {
    const journal = this.settings.journals.get(sessionId);
    await journal.locked(() => journal.catchUp(true));
    if (isInputMasked(journal.log, id)) {
      return [];
    }
    return (await callsOf(this.db).query<{ input?: Message[] }>("runs.get", { session_id: sessionId, id })).input ?? [];
  }

  /** For bindings: returns how far a stored conversation has followed a run. */
  async progress({ sessionId, id }: RunInfo, conversation: readonly Message[]): Promise<Progress> {
    const journal = this.settings.journals.get(sessionId);
    await journal.locked(() => journal.catchUp());
    return progressOf(journal.log, id, maskMessages(this.settings.masked, conversation));
  }

  /** For bindings: returns the results to insert for the calls in `messages` that have none. They do not change later. */
  danglingCalls(sessionId: string, messages: readonly Message[]): Promise<DanglingCall[]> {
    return danglingCalls(this.settings, sessionId, messages, currentRerun.getStore());
  }

  /** For bindings: returns the masked input, tool calls and results of an ended run that a stored conversation lacks. */
  unstoredTurn(run: RunInfo, conversation: readonly Message[]): Promise<Message[]> {
    return unstoredTurn(this.settings, run, conversation);
  }

  /** For bindings: returns whether another recorder uses the same namespace of the same cluster. */
  sharesStoreWith(other: Recorder): boolean {
    return isSameStore(this.settings, other.settings);
  }

  /** For bindings: starts a model call. */
  modelCall(sessionId: string, request: ModelRequest): ModelCall {
    return new ModelCall(this.settings, sessionId, request);
  }

  /** For bindings: starts a call outside the main loop of an invocation, whose run may not have begun yet. */
  asideCall(scope: RunScope, sessionId: string, request: ModelRequest): AsideCall {
    const { settings } = this;
    const { labels, runId } = scope.options;
    const known = scope.runs().find((run) => run.sessionId === sessionId) ?? servedIn(settings, sessionId);
    const run =
      known ?? new Run(settings, sessionId, isResuming() ? { labels, runId, isResuming: true } : { labels, isResuming: false });
    return asideCall(() => request) ?? new AsideCall(settings, run, request);
  }

  /** For bindings: returns a value as it is recorded. It never throws. */
  masked(value: unknown): Json {
    return this.settings.masked(value);
  }

  /** For bindings: starts a tool call. */
  toolCall(sessionId: string, request: ToolRequest): ToolCall {
    return new ToolCall(this.settings, sessionId, request);
  }

  /** For bindings: runs the serve loop. */
  protected serveWith<P, R, C>(resume: Resume<P, R, C>, options: ServeOptions<P, R, C>): Promise<void> {
    return serve(this.settings, resume, options);
  }

  /** Returns the sessions with a ready pause that is not in `seen`, and updates `seen`. */
  private async newlyReady(seen: Map<string, number>): Promise<string[]> {
    const ready = new Map<string, string>();
    let after: string | undefined;
    do {
      const page = await this.db.query<PausePage>("events.list_pauses", { agent: this.agent, ready: true, after });
      for (const { session_id: session, ref } of page.pauses) {
        ready.set(JSON.stringify([session, ref]), session);
      }
      after = page.next ?? undefined;
    } while (after !== undefined);
    const listed = new Set(ready.values());
    for (const { sessionId, id, attempt } of await this.runs(undefined, { status: "ready" })) {
      if (!listed.has(sessionId)) {
        ready.set(JSON.stringify([sessionId, id, attempt]), sessionId);
      }
    }
    const now = performance.now();
    for (const [name, since] of seen) {
      if (!ready.has(name) || now - since > REPEAT_MS) {
        seen.delete(name);
      }
    }
    const unseen = [...ready].filter(([name]) => !seen.has(name));
    for (const [name] of unseen) {
      seen.set(name, now);
    }
    return [...new Set(unseen.map(([, session]) => session))].sort();
  }
}
