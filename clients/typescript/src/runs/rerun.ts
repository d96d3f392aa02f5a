/** Runs an agent against a recording, and stops at the first difference. */

import { AsyncLocalStorage } from "node:async_hooks";
import { hooks } from "../calls.js";
import { Unsupported } from "../errors.js";
import { newId } from "../ids.js";
import type { Json } from "../json.js";
import type { Options } from "../options.js";
import { runningTool } from "./context.js";
import { firstDifference } from "./difference.js";
import { canonical, isSame } from "./digest.js";
import { callDigests, type Lane, laneName, type Payload, type RunEvent, resultOf, stepOf } from "./events.js";
import { Forks, type RecordedValue } from "./forks.js";
import { type Pause, RunPaused } from "./guard.js";
import { Log } from "./log.js";
import { type Masker, masker } from "./masker.js";
import { maskSecrets } from "./masking.js";
import { errorText, type Message, type ToolResult } from "./messages.js";
import { isPlaceholder } from "./placeholders.js";
import { positionOf } from "./replay.js";
import { type Allowance, SpendingLimitReached } from "./reruns/allowance.js";
import { Baseline, guardedTools, type Turn, textOf, WAITS } from "./reruns/baseline.js";
import type { Ignore } from "./reruns/ignore.js";
import { RerunResult, type RerunStatus } from "./reruns/report.js";
import type { RunOptions } from "./run-info.js";
import type { Settings } from "./settings.js";

/**
 * The agent behaved differently than in the recording. `sequence` is the number of the recorded event that differs, or
 * undefined if the agent continued after the last event.
 */
export class Diverged extends Error {
  override name = "Diverged";

  constructor(
    readonly sequence: number | undefined,
    readonly what: string,
    readonly recorded: unknown,
    readonly now: unknown,
  ) {
    const where = sequence === undefined ? "after the last event" : `event ${sequence}`;
    super(`${where}: ${what}\n${firstDifference(recorded, now)}`);
  }
}

/** Thrown during a rerun or a resumed run in place of a model's or a tool's recorded error, with the same name and message. */
export class RecordedError extends Error {
  /** The value that the tool threw, if it was not an `Error`. */
  thrown: Json | undefined;
  /** The text that the model then got as the tool's result. */
  seen: string | undefined;
}

/** Returns the error of an event. Frameworks show an error's name and message to the model, so both are restored. */
export function recordedError(log: Log, event: RunEvent | undefined): RecordedError {
  const text = event?.payload.error ?? "RecordedError: the recording ends during this call";
  const [name = "", ...message] = text.split(": ");
  return Object.assign(new RecordedError(message.join(": ")), {
    name,
    thrown: event?.payload.thrown,
    seen: event && log.resultAfter(event),
  });
}

function nativeOf({ payload, sequence }: RunEvent): Json {
  if (isPlaceholder(payload.native)) {
    throw new Error(`event ${sequence} cannot be rerun, because its response is ${payload.native}`);
  }
  return structuredClone(payload.native ?? null);
}

/** An event in a recording. */
export interface RecordedEvent {
  readonly sequence: number;
  readonly type: string;
  readonly time: string;
  readonly payload: Payload;
}

/** The user's side of a recording. */
export interface RerunInput {
  /** A unique id for the agent's in-memory thread or session. */
  readonly id: string;
  /** The user's input to each run. Send each to the agent in one invocation. */
  readonly turns: readonly Turn[];
  /** The user's messages to the outermost agent, with all their parts. */
  readonly messages: readonly Message[];
  /** The text of each of `messages`. */
  readonly inputs: readonly string[];
}

/** The validated options of a rerun. */
export interface RerunMode {
  readonly isLive: boolean;
  readonly live: ReadonlySet<string>;
  readonly isCurrent: boolean;
  readonly ignore: Ignore;
  readonly allowance: Allowance;
  /** Further tools that must not run. */
  readonly guarded?: ReadonlySet<string>;
}

/** The options, and the parts of the recording other than its events. */
export interface RerunScope extends RerunMode {
  /** The values of a recording from a file, by event key. */
  readonly seeds: Readonly<Record<string, readonly RecordedValue[]>> | undefined;
  readonly runs: Readonly<Record<string, RunOptions>>;
  readonly costUsd: number | undefined;
}

/** A tool call with masked arguments. */
export interface PlannedCall {
  readonly call_id: string;
  readonly name: string;
  readonly arguments: Json;
}

/** The key of a call and its recorded outcome, which is undefined if the tool runs live. */
export interface RecordedOutcome {
  readonly key: string;
  readonly recorded?: { substitute: ToolResult } | { pause: Pause } | Error;
}

/** A thrown value, which may itself be undefined. */
export interface Failure {
  readonly error: unknown;
}

function statusOf(error: unknown): RerunStatus {
  if (error instanceof Diverged || error instanceof SpendingLimitReached) {
    return error instanceof Diverged ? "different" : "skipped";
  }
  // Jest's assertion errors have no name of their own.
  return Object(error).name === "AssertionError" || "matcherResult" in Object(error) ? "failed" : "error";
}

export const currentRerun = new AsyncLocalStorage<Rerun>();

/** For bindings: returns whether the calling code runs against a recording, and so must not touch stored conversations. */
export function isRerun(): boolean {
  return currentRerun.getStore() !== undefined;
}

/** One rerun of a recording. */
export class Rerun {
  readonly log = new Log();
  /** Whether version 0.2 wrote the recording. It has no calls outside the main loop, and no masking inside strings. */
  readonly isReleasedFormat: boolean;
  /** The requests outside the main loop that have not been repeated. */
  private readonly asides: Set<RunEvent>;
  /** By the digest of a tool call, the latest returned response that planned it. */
  private readonly plans = new Map<string, string>();
  private readonly times: ReadonlyMap<string, string>;
  private readonly requests: readonly RunEvent[];
  /** The responses that a later attempt left behind. A rerun follows the path that each run finally took. */
  private readonly discarded: ReadonlySet<string>;
  /** By the key of each request, the response with which its run continued. */
  private readonly responses: ReadonlyMap<string, RunEvent>;
  private readonly pending: Set<RunEvent>;
  /** The live tool calls, whose subagents must repeat their requests too. */
  private readonly entered = new Set<string | undefined>([undefined]);
  protected readonly forks = new Forks();
  protected difference: Diverged | undefined;
  /** The tools that never run. One that was guarded then has effects, even if today's agent has no guard for it. */
  readonly guarded: Set<string>;
  protected readonly baseline: Baseline;
  protected fault: Failure | undefined;
  private masked: Masker | undefined;
  private isClosed = false;

  constructor(
    private readonly sessionId: string,
    events: readonly RecordedEvent[],
    protected readonly scope: RerunScope,
  ) {
    this.times = new Map(events.map(({ payload, time }) => [payload.key, time]));
    for (const event of events) {
      this.log.add({ ...event });
    }
    const [gap] = this.ofType("gap");
    if (gap !== undefined) {
      throw new Error(`session ${sessionId} cannot be rerun: events were lost before event ${gap.sequence}`);
    }
    this.discarded = new Set(this.ofType("llm_response").flatMap((response) => this.discardedBy(response)));
    const requests = this.ofType("llm_request");
    this.isReleasedFormat = requests.every(({ payload }) => payload.run === undefined && !payload.aside);
    this.asides = new Set(requests.filter(({ payload }) => payload.aside));
    this.responses = new Map(
      this.ofType("llm_response")
        .filter(({ payload }) => !payload.duplicate && !this.discarded.has(payload.key))
        .map((one) => [stepOf(one.payload.key), one]),
    );
    const isFollowed = ({ key }: Payload): boolean => this.responses.has(key) || !this.discarded.has(`${key}/response`);
    this.requests = requests.filter(({ payload }) => !payload.aside && isFollowed(payload));
    this.pending = new Set(this.requests);
    if (requests.length === 0) {
      throw new Error(`session ${sessionId} has no recorded model call`);
    }
    this.guarded = new Set([...guardedTools(events), ...(scope.guarded ?? [])]);
    this.baseline = new Baseline(this.log, this.users, this.discarded, this.guarded);
  }

  /** The user's messages to the outermost agent. */
  private get users(): RunEvent[] {
    const lane = this.requests[0] && laneName(this.requests[0].payload);
    const sent = this.ofType("user_message").filter(({ payload }) => laneName(payload) === lane);
    const firsts = new Map(sent.toReversed().map(({ payload }) => [payload.run, stepOf(payload.key)]));
    // An attempt that replaces responses records their input again.
    const isRepeated = ({ key, run }: Payload): boolean =>
      this.log.events.get(`${stepOf(key)}/response`)?.payload.replaces?.every((one) => this.discarded.has(one)) === true &&
      firsts.get(run) !== stepOf(key);
    return sent.filter(({ payload }) => !isRepeated(payload));
  }

  private get input(): RerunInput {
    const messagesOf = (events: RunEvent[]): Message[] => events.flatMap(({ payload }) => payload.message ?? []);
    const turns = this.baseline.turns.map((events) => {
      const [messages, options = {}] = [messagesOf(events), this.scope.runs[events[0].payload.run ?? ""]];
      return structuredClone({ text: messages.map(textOf).join("\n"), messages, options });
    });
    const messages = messagesOf(this.users);
    return { id: `rerun-${newId()}`, turns, messages, inputs: messages.map(textOf) };
  }

  /** Runs a function against the recording, and returns the comparison with the function's own outcome. */
  async run<T>(task: (input: RerunInput) => PromiseLike<T> | T): Promise<{ result: RerunResult; value?: T; thrown?: Failure }> {
    hooks.fork = ({ options }) => (options.role === "recorder" ? undefined : currentRerun.getStore()?.timeline(options));
    let outcome: { value?: T; thrown?: Failure };
    try {
      outcome = { value: await currentRerun.run(this, task, this.input) };
    } catch (error) {
      outcome = { thrown: { error } };
    }
    this.isClosed = true;
    const result = this.conclude(outcome.thrown);
    await this.forks.close();
    return { ...outcome, result };
  }

  /** Notes a recorder that takes part. */
  join({ masked, guards }: Settings): void {
    this.masked ??= masked;
    for (const name of guards.keys()) {
      this.guarded.add(name);
    }
  }

  /** Throws an error that ends the rerun, even if a tool or a framework catches it. */
  abort(error: unknown): never {
    this.fault ??= { error };
    throw error;
  }

  resultAfter(failure: Failure | undefined): RerunResult {
    const recorded = { calls: [...this.baseline.calls.keys()], answers: this.baseline.answers(), costUsd: this.scope.costUsd };
    const isMasked = [...this.log.events.values()].some(({ payload }) => payload.masked);
    const result = new RerunResult(this.sessionId).with({
      inputs: this.input.turns.map(({ text }) => text),
      recorded,
      isMasked,
    });
    if (failure === undefined) {
      return result.with({ now: { ...recorded, costUsd: 0 } });
    }
    const detail = (this.masked ?? masker(maskSecrets))<string>(errorText(failure.error));
    return result.with({ ...failure, status: statusOf(failure.error), detail, isStopped: true });
  }

  protected conclude(thrown: Failure | undefined): RerunResult {
    const missed = [...this.pending].find((one) => this.entered.has(one.payload.parent) && this.response(one));
    const failure = this.fault ?? (thrown?.error instanceof RunPaused && !missed ? undefined : thrown);
    if (missed !== undefined && failure === undefined) {
      const last = this.log.request(missed).messages.at(-1);
      this.difference ??= new Diverged(missed.sequence, "the run ended before this model request", last, undefined);
    }
    // A framework may have turned the difference into a message to the model.
    return this.resultAfter(this.difference ? { error: this.difference } : failure);
  }

  /** Returns the native form of the recorded response to a request. */
  model(lane: Lane, request: { readonly messages: readonly unknown[] }): Json {
    this.requireNoDifference();
    const expected = [...this.pending].filter(({ payload }) => laneName(payload) === laneName(lane));
    const [next] = expected;
    if (next === undefined) {
      this.diverge(undefined, `${lane.agent} makes another model request`, undefined, request.messages.at(-1));
    }
    const now = this.scope.ignore.request(request);
    const text = canonical(now);
    // Parallel branches may ask in any order, but no request may skip a turn.
    const match = this.sameTurn(expected).find((one) => canonical(this.compared(one)) === text);
    if (match === undefined) {
      this.diverge(next.sequence, "the model request differs", this.compared(next), now);
    }
    this.pending.delete(match);
    const response = this.response(match);
    if (response === undefined) {
      throw this.recordedError(match.payload.key);
    }
    for (const call of callDigests(response)) {
      this.plans.set(call, response.payload.key);
    }
    return nativeOf(response);
  }

  /**
   * Returns the native form of the response to a request outside the main loop, or undefined if the call must proceed:
   * in a turn of version 0.2, or if it `mayHaveRecorder` and a subagent's request is expected here.
   */
  aside(lane: Lane, request: { readonly messages: readonly unknown[] }, mayHaveRecorder = false): Json | undefined {
    this.requireNoDifference();
    const expected = [...this.asides].filter(({ payload }) => payload.parent === lane.parent);
    const now = this.scope.ignore.request(request);
    const text = canonical(now);
    const equal = expected.filter((one) => canonical(this.compared(one)) === text);
    // A resumed run has made the call again, and continued with the later response.
    const ofRun = equal.filter(({ payload }) => payload.run === equal[0]?.payload.run);
    const [match] = ofRun.sort((one, other) => (other.payload.attempt ?? 1) - (one.payload.attempt ?? 1));
    if (match === undefined) {
      const [[next], pending] = [expected, [...this.pending]];
      const isOfSubagent = mayHaveRecorder && pending.some(({ payload }) => payload.parent === runningTool.getStore()?.key);
      if (isOfSubagent || this.isReleasedFormat || (pending[0] && pending[0].payload.run === undefined)) {
        return undefined;
      }
      this.diverge(next?.sequence, "a model request outside the main loop differs", next && this.compared(next), now);
    }
    this.asides.delete(match);
    const response = this.response(match);
    if (response === undefined) {
      throw this.recordedError(match.payload.key);
    }
    return nativeOf(response);
  }

  /** Decides a tool call. `_isCheck` is set if the binding only asks whether the call waits for an approval. */
  tool(digest: string, call: PlannedCall, isGuarded: boolean, _isCheck = false): RecordedOutcome {
    this.requireNoDifference();
    const key = this.log.callKey(digest, this.plans.get(digest));
    if (!this.log.events.has(`${key}/called`)) {
      const then = this.ofType("tool_called").find(({ payload }) => payload.call_id === call.call_id);
      const recorded = then && { call_id: call.call_id, name: then.payload.name, arguments: then.payload.arguments };
      this.diverge(then?.sequence, "the tool call differs", recorded, call);
    }
    if (this.scope.live.has(call.name) && !(isGuarded || this.guarded.has(call.name))) {
      this.entered.add(key);
      return { key };
    }
    const result = this.log.events.get(`${key}/result`);
    return { key, recorded: result ? { substitute: resultOf(result) } : (this.recordedPause(key) ?? this.recordedError(key)) };
  }

  protected recordedPause(step: string): { pause: Pause } | undefined {
    const wait = this.ofType(...WAITS).findLast((one) => stepOf(one.payload.key) === step);
    const call = this.log.events.get(`${step}/called`)?.payload;
    const kind = wait?.type === "approval_requested" ? "approval" : "outcome_unknown";
    const place = { session: this.sessionId, tool: String(call?.name), arguments: call?.arguments as Json };
    return wait && { pause: { kind, id: wait.payload.id ?? "", ...place } };
  }

  /** Checks the result of a live tool. */
  compare(key: string, name: string, content: Json): void {
    const event = this.log.events.get(`${key}/result`);
    const recorded = event ? resultOf(event).content : String(this.recordedError(key));
    if (event === undefined || !isSame(this.scope.ignore.texts(recorded), this.scope.ignore.texts(content))) {
      const sequence = (event ?? this.log.events.get(`${key}/called`))?.sequence;
      this.diverge(sequence, `the result of ${name} differs`, recorded, content);
    }
  }

  /** Returns the number of the timeline that replaces a client's own in the current step. */
  private async timeline(options: Options): Promise<number> {
    if (options.role === "history") {
      const remedy = "give the agent an in-memory checkpointer or session";
      throw new Unsupported(`a rerun must not change stored conversations; ${remedy}`, "UNSUPPORTED");
    }
    this.requireOpen();
    return this.fork(options);
  }

  protected fork(options: Options): Promise<number> {
    const tool = runningTool.getStore()?.key;
    const request = [...this.pending].find(({ payload }) => payload.parent === undefined) ?? this.requests.at(-1);
    const start = tool ? `${tool}/called` : (request?.payload.key ?? "");
    const key = tool ? `${tool}/${this.log.events.has(`${tool}/result`) ? "result" : "error/0"}` : start;
    const at = this.log.events.get(key)?.payload.as_of || this.timeOf(start);
    return this.scope.isCurrent
      ? this.forks.timeline(options, key)
      : this.forks.timeline(options, key, at, this.seedsOf([key], options));
  }

  protected timeOf(key: string): Date {
    return new Date(this.times.get(key) ?? "");
  }

  /** Returns the values that steps read. A test may use a namespace of its own, which then stands in for the recorded ones. */
  protected seedsOf(keys: readonly string[], { namespace }: Options): RecordedValue[] | undefined {
    const { seeds } = this.scope;
    const isRecorded = Object.values(seeds ?? {}).some((values) => values.some((one) => one.namespace === namespace));
    return seeds && keys.flatMap((key) => seeds[key] ?? []).map((one) => (isRecorded ? one : { ...one, namespace }));
  }

  private compared(request: RunEvent): unknown {
    return this.scope.ignore.request(this.log.request(request));
  }

  /** Returns the requests that were made before any of them got a final response. */
  private sameTurn(requests: readonly RunEvent[]): RunEvent[] {
    const turn: RunEvent[] = [];
    let end = Number.POSITIVE_INFINITY;
    for (const request of requests) {
      if (end < (request.sequence ?? 0)) {
        break;
      }
      turn.push(request);
      const response = this.response(request);
      end = response && callDigests(response).length === 0 ? Math.min(end, response.sequence ?? 0) : end;
    }
    return turn;
  }

  protected recordedError(step: string): RecordedError {
    return recordedError(this.log, this.log.events.get(`${step}/error/0`));
  }

  /** Returns the responses that one replaces, unless its request contains them. A late response discards only itself. */
  private discardedBy({ payload: { key, replaces = [] } }: RunEvent): string[] {
    if (this.log.late.has(key)) {
      return [key];
    }
    const request = replaces.length > 0 ? this.log.events.get(stepOf(key)) : undefined;
    const sent = request && { messages: this.log.request(request).messages as Message[], names: this.log.digests(stepOf(key)) };
    return replaces.filter((earlier) => {
      const response = this.log.events.get(earlier);
      return !(sent && response) || positionOf(this.log, response, sent) < 0;
    });
  }

  private response(request: RunEvent): RunEvent | undefined {
    return this.responses.get(request.payload.key);
  }

  protected ofType(...types: string[]): RunEvent[] {
    return [...this.log.events.values()].filter(({ type }) => types.includes(type));
  }

  protected requireNoDifference(): void {
    if (this.difference || this.fault) {
      throw this.difference ?? this.fault?.error;
    }
    this.requireOpen();
  }

  private requireOpen(): void {
    if (this.isClosed) {
      throw new Error(`the rerun of ${this.sessionId} has ended`);
    }
  }

  protected diverge(sequence: number | undefined, what: string, recorded: unknown, now?: unknown): never {
    this.difference ??= new Diverged(sequence, what, recorded, now);
    throw this.difference;
  }
}
