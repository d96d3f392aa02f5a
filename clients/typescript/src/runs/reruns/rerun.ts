/** Runs an agent against a recording, and stops at the first difference. */

import { hooks } from "../../calls.js";
import { Unsupported } from "../../errors.js";
import { newId } from "../../ids.js";
import type { Json } from "../../json.js";
import type { Options } from "../../options.js";
import { canonical, isSame } from "../common/digest.js";
import { type Masker, masker } from "../common/masker.js";
import { maskSecrets } from "../common/masking.js";
import { errorText, type Message, textOf } from "../common/messages.js";
import { isPlaceholder } from "../common/placeholders.js";
import { type RunOptions, RunStopped } from "../common/run-info.js";
import {
  type ActiveRerun,
  currentRerun,
  type PlannedCall,
  RERUN_ID_PREFIX,
  type RecordedOutcome,
  rerunsInProgress,
} from "../core/active-rerun.js";
import { startingTools } from "../core/frames.js";
import type { Settings } from "../core/settings.js";
import { callDigests, type Lane, laneName, type RunEvent, resultOf, stepOf } from "../events/events.js";
import { type Question, RAISED, type Reply } from "../events/interrupts.js";
import type { Log } from "../events/log.js";
import type { RecordedEvent } from "../events/stored.js";
import { GuardError, RunPaused } from "../guards/guard.js";
import { type Allowance, SpendingLimitReached } from "./allowance.js";
import { Baseline, guardedTools, type Turn } from "./baseline.js";
import { Diverged } from "./errors.js";
import { Forks, type RecordedValue } from "./forks.js";
import type { Ignore } from "./ignore.js";
import { RecordedInterrupts } from "./interrupts.js";
import { RecordedSession } from "./recorded-session.js";
import { RerunResult, type RerunStatus } from "./report.js";
import { RecordedStops } from "./stops.js";

function nativeOf({ payload, sequence }: RunEvent): Json {
  if (isPlaceholder(payload.native)) {
    throw new Error(`event ${sequence} cannot be rerun, because its response is ${payload.native}`);
  }
  return structuredClone(payload.native ?? null);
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
  readonly stoppedRuns: readonly string[];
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

/** One rerun of a recording. */
export class Rerun implements ActiveRerun {
  readonly log: Log;
  protected readonly recorded: RecordedSession;
  readonly isReleasedFormat: boolean;
  /** The requests outside the main loop that have not been repeated. */
  private readonly asides: Set<RunEvent>;
  /** By the digest of a tool call, the latest returned response that planned it. */
  private readonly plans = new Map<string, string>();
  readonly pending: Set<RunEvent>;
  /** The live tool calls, whose subagents must repeat their requests too. */
  private readonly entered = new Set<string | undefined>([undefined]);
  protected readonly forks = new Forks();
  protected difference: Diverged | undefined;
  readonly guarded: Set<string>;
  /** The tools in `live` that the agent has reached. */
  readonly permitted = new Set<string>();
  readonly executing = new Map<object, number>();
  /** The recorded calls of guarded functions that the agent has made again. */
  private readonly functionCalls = new Set<string>();
  protected readonly baseline: Baseline;
  protected fault: Failure | undefined;
  private masked: Masker | undefined;
  readonly hasQuestions: boolean;
  private readonly interrupts: RecordedInterrupts;
  readonly stops: RecordedStops;
  readonly deferred = new Map<string, () => Promise<void>>();
  private isClosed = false;

  constructor(
    private readonly sessionId: string,
    events: readonly RecordedEvent[],
    protected readonly scope: RerunScope,
  ) {
    this.recorded = new RecordedSession(sessionId, events);
    this.log = this.recorded.log;
    const requests = this.recorded.ofType("llm_request");
    this.isReleasedFormat = requests.every(({ payload }) => payload.run === undefined && !payload.aside);
    this.asides = new Set(requests.filter(({ payload }) => payload.aside));
    this.interrupts = new RecordedInterrupts(this.log);
    this.stops = new RecordedStops(sessionId, this.log, scope.stoppedRuns);
    this.hasQuestions = !scope.ignore.hasInterrupts && this.recorded.ofType(RAISED).length > 0;
    this.pending = new Set(this.recorded.requests);
    this.guarded = new Set([...guardedTools(events), ...(scope.guarded ?? [])]);
    this.baseline = new Baseline(this.log, this.recorded.userMessages, this.recorded.discarded, this.guarded);
  }

  private get input(): RerunInput {
    const messagesOf = (events: RunEvent[]): Message[] => events.flatMap(({ payload }) => payload.message ?? []);
    const turns = this.baseline.turns.map((events) => {
      const [messages, options = {}] = [messagesOf(events), this.scope.runs[events[0].payload.run ?? ""]];
      return structuredClone({ text: messages.map(textOf).join("\n"), messages, options });
    });
    const messages = messagesOf(this.recorded.userMessages);
    return { id: `${RERUN_ID_PREFIX}${newId()}`, turns, messages, inputs: messages.map(textOf) };
  }

  /** Runs a function against the recording, and returns the comparison with the function's own outcome. */
  async run<T>(task: (input: RerunInput) => PromiseLike<T> | T): Promise<{ result: RerunResult; value?: T; thrown?: Failure }> {
    hooks.fork = ({ options }) => (options.role === "recorder" ? undefined : currentRerun.getStore()?.timeline(options));
    let outcome: { value?: T; thrown?: Failure };
    rerunsInProgress.set(this, performance.now());
    try {
      outcome = { value: await currentRerun.run(this, task, this.input) };
      await this.giveReplies();
    } catch (error) {
      outcome = error instanceof RunStopped && !this.scope.isLive ? this.afterStop(error) : { thrown: { error } };
    }
    this.isClosed = true;
    rerunsInProgress.delete(this);
    const result = this.conclude(outcome.thrown);
    await this.forks.close();
    return { ...outcome, result };
  }

  async giveReplies(session?: string): Promise<void> {
    // A continuation that asks again adds an entry, which this loop then visits.
    for (const [id, reply] of this.deferred) {
      if (id === (session ?? id)) {
        this.deferred.delete(id);
        await reply();
      }
    }
  }

  continueTurn(session: string, _invocation: object): void {
    this.deferred.delete(session);
  }

  join({ masked, withheld }: Settings): void {
    this.masked ??= masked;
    for (const name of withheld) {
      this.guarded.add(name);
    }
  }

  requireLive(tool: string): void {
    if (!this.permitTool(tool)) {
      this.abort(new GuardError(`${tool} would really run during a rerun; give the agent its recorder, or name it in live`));
    }
  }

  permitTool(tool: string): boolean {
    if (!this.scope.live.has(tool) || this.guarded.has(tool)) {
      return false;
    }
    this.permitted.add(tool);
    return true;
  }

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
    const [missed] = this.missed;
    const failure = this.fault ?? (thrown?.error instanceof RunPaused && !missed ? undefined : thrown);
    if (missed !== undefined && failure === undefined) {
      const last = this.log.request(missed).messages.at(-1);
      this.difference ??= new Diverged(missed.sequence, "the run ended before this model request", last, undefined);
    }
    // A framework may have turned the difference into a message to the model.
    return this.resultAfter(this.difference ? { error: this.difference } : failure);
  }

  model(lane: Lane, request: { readonly messages: readonly unknown[] }): Json {
    this.requireNoDifference();
    const expected = [...this.pending].filter(({ payload }) => laneName(payload) === laneName(lane));
    const [next] = expected;
    const now = this.scope.ignore.request(this.stops.withoutPartialText(request));
    const text = canonical(now);
    // Parallel branches may send their requests in any order, but none may skip a turn.
    const match = this.recorded.sameTurn(expected).find((one) => canonical(this.compared(one)) === text);
    if (match === undefined) {
      this.stopBefore(expected);
      if (next === undefined) {
        this.diverge(undefined, `${lane.agent} makes another model request`, undefined, request.messages.at(-1));
      }
      this.diverge(next.sequence, "the model request differs", this.compared(next), now);
    }
    this.pending.delete(match);
    const response = this.replay(match);
    for (const call of callDigests(response)) {
      this.plans.set(call, response.payload.key);
    }
    return nativeOf(response);
  }

  aside(lane: Lane, request: { readonly messages: readonly unknown[] }, mayHaveRecorder = false): Json | undefined {
    this.requireNoDifference();
    const expected = [...this.asides].filter(({ payload }) => payload.parent === lane.parent);
    const now = this.scope.ignore.request(this.stops.withoutPartialText(request));
    const text = canonical(now);
    const equal = expected.filter((one) => canonical(this.compared(one)) === text);
    // A resumed run has made the call again, and continued with the later response.
    const ofRun = equal.filter(({ payload }) => payload.run === equal[0]?.payload.run);
    const [match] = ofRun.sort((one, other) => (other.payload.attempt ?? 1) - (one.payload.attempt ?? 1));
    if (match === undefined) {
      const [[next], pending] = [expected, [...this.pending]];
      const isOfSubagent = mayHaveRecorder && pending.some(({ payload }) => payload.parent === startingTools()[0]?.key);
      if (isOfSubagent || this.isReleasedFormat || (pending[0] && pending[0].payload.run === undefined)) {
        return undefined;
      }
      this.stopBefore(expected);
      this.diverge(next?.sequence, "a model request outside the main loop differs", next && this.compared(next), now);
    }
    this.asides.delete(match);
    return nativeOf(this.replay(match));
  }

  tool(digest: string, call: PlannedCall, isGuarded: boolean): RecordedOutcome {
    this.requireNoDifference();
    const key = this.callKey(digest);
    if (!this.log.events.has(`${key}/called`)) {
      const then = this.recorded.ofType("tool_called").find(({ payload }) => payload.call_id === call.call_id);
      const stop = then?.payload.run === this.stops.run ? undefined : this.stops.before(this.missed);
      if (stop !== undefined) {
        return { key, recorded: stop };
      }
      const recorded = then && { call_id: call.call_id, name: then.payload.name, arguments: then.payload.arguments };
      this.diverge(then?.sequence, "the tool call differs", recorded, call);
    }
    if (!isGuarded && this.permitTool(call.name)) {
      this.entered.add(key);
      return { key };
    }
    const result = this.log.events.get(`${key}/result`);
    return {
      key,
      recorded: result
        ? { substitute: resultOf(result) }
        : (this.recorded.pause(key) ?? this.stops.during(key) ?? this.recorded.error(key)),
    };
  }

  replies(questions: readonly Question[], _invocation: object | undefined): Map<string, Reply> {
    return this.interrupts.take(questions, this.masked ?? masker(maskSecrets), (one) => this.isDue(one));
  }

  /** Returns whether the rerun has reached the turn of a recorded question. */
  protected isDue({ sequence = 0, payload: { run } }: RunEvent): boolean {
    const earlier = [...this.pending].filter((one) => (one.sequence ?? 0) < sequence && one.payload.run !== run);
    return !earlier.some((one) => !one.payload.parent && this.recorded.response(one));
  }

  compare(key: string, name: string, content: Json): void {
    this.requireNoFault();
    const event = this.log.events.get(`${key}/result`);
    const recorded = event ? resultOf(event).content : String(this.recorded.error(key));
    if (event === undefined || !isSame(this.scope.ignore.texts(recorded), this.scope.ignore.texts(content))) {
      const sequence = (event ?? this.log.events.get(`${key}/called`))?.sequence;
      this.diverge(sequence, `the result of ${name} differs`, recorded, content);
    }
  }

  async timeline(options: Options): Promise<number> {
    if (options.role === "history") {
      const remedy = "give the agent an in-memory checkpointer or session";
      throw new Unsupported(`a rerun must not change stored conversations; ${remedy}`, "UNSUPPORTED");
    }
    this.requireOpen();
    return this.fork(options);
  }

  protected fork(options: Options): Promise<number> {
    const tool = startingTools()[0]?.key;
    const request = [...this.pending].find(({ payload }) => payload.parent === undefined) ?? this.recorded.requests.at(-1);
    const start = tool ? `${tool}/called` : (request?.payload.key ?? "");
    const key = tool ? `${tool}/${this.log.events.has(`${tool}/result`) ? "result" : "error/0"}` : start;
    const at = this.log.events.get(key)?.payload.as_of || this.recorded.timeOf(start);
    return this.scope.isCurrent
      ? this.forks.timeline(options, key)
      : this.forks.timeline(options, key, at, this.seedsOf([key], options));
  }

  /** Returns the values that steps read. A test may use a namespace of its own, which then replaces the recorded ones. */
  protected seedsOf(keys: readonly string[], { namespace }: Options): RecordedValue[] | undefined {
    const { seeds } = this.scope;
    const isRecorded = Object.values(seeds ?? {}).some((values) => values.some((one) => one.namespace === namespace));
    return seeds && keys.flatMap((key) => seeds[key] ?? []).map((one) => (isRecorded ? one : { ...one, namespace }));
  }

  /** No response plans the call of a guarded function, and its number depends on its run. */
  private callKey(digest: string): string {
    const planned = this.log.callKey(digest, this.plans.get(digest));
    const steps = this.recorded.ofType("tool_called").map(({ payload }) => stepOf(payload.key));
    const equal = this.plans.has(digest) ? [] : steps.filter((step) => step.startsWith(`tool/${digest}/`));
    const step = equal.find((one) => !this.functionCalls.has(one)) ?? equal.at(-1) ?? planned;
    this.functionCalls.add(step);
    return step;
  }

  private get missed(): RunEvent[] {
    return [...this.pending].filter((one) => this.entered.has(one.payload.parent) && this.recorded.response(one));
  }

  private replay(request: RunEvent): RunEvent {
    const [{ key, run }, response] = [request.payload, this.recorded.response(request)];
    this.stops.run = run;
    if (response === undefined) {
      throw this.stops.during(key) ?? this.recorded.error(key);
    }
    return response;
  }

  private stopBefore(expected: readonly RunEvent[]): void {
    const stop = this.stops.before([...expected, ...this.missed]);
    if (stop !== undefined) {
      throw stop;
    }
  }

  /** Only the stop of the last turn may end the task. */
  private afterStop(cause: RunStopped): { thrown?: Failure } {
    const error = new Error(`${cause.message}; catch RunStopped, and send the next turn`, { cause });
    return this.missed.length > 0 ? { thrown: { error } } : {};
  }

  private compared(request: RunEvent): unknown {
    return this.scope.ignore.request(this.stops.withoutPartialText(this.log.request(request)));
  }

  protected requireNoDifference(): void {
    if (this.difference || this.fault) {
      throw this.difference ?? this.fault?.error;
    }
    this.requireOpen();
  }

  /** A tool may have turned the error that ended the rerun into its result. */
  private requireNoFault(): void {
    if (this.fault) {
      throw this.fault.error;
    }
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
