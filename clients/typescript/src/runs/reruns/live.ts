/** Runs an agent with its real model against a recording, and compares its tool calls. */

import type { Json } from "../../json.js";
import type { Options } from "../../options.js";
import { digest, isSame } from "../common/digest.js";
import { callsIn, type Message, type ModelRequest, type Part } from "../common/messages.js";
import type { PlannedCall, RecordedOutcome } from "../core/active-rerun.js";
import { startingTools } from "../core/frames.js";
import type { Settings } from "../core/settings.js";
import { type RunEvent, resultOf, stepOf } from "../events/events.js";
import type { Question, Reply } from "../events/interrupts.js";
import { GuardError, RunPaused } from "../guards/guard.js";
import { answerOf } from "./baseline.js";
import { hostedServers } from "./hosted.js";
import { mapMembers } from "./ignore.js";
import { type LiveCallOwner, LiveModelCall } from "./live-call.js";
import { Matcher } from "./matching.js";
import { type Action, addUsd, type RerunResult } from "./report.js";
import { type Failure, Rerun } from "./rerun.js";

const MODEL_CALLS_MIN = 50;
/** A rerun may make this many times the recorded number of model calls. */
const MODEL_CALLS_FACTOR = 5;

/** One rerun with a live model. */
export class LiveRerun extends Rerun implements LiveCallOwner {
  readonly matches = new Map<string, RunEvent | undefined>();
  private readonly matcher = new Matcher([...this.baseline.calls.keys()], this.scope.ignore);
  /** The outermost agent's last response in each turn. */
  private readonly lastResponses = new Map<number, Message>();
  /** The calls that the framework may repeat: after an approval check, a pause or an error. */
  private readonly open = new Map<string, RecordedOutcome>();
  /** The results of the guarded calls. A recording has no second step for a repetition. */
  private readonly answered = new Map<string, { readonly turn: number; readonly outcome: RecordedOutcome }>();
  /** The calls that really run, by key. */
  private readonly running = new Map<string, { result?: unknown }>();
  /** The requests without a response; undefined while one is in flight. */
  private readonly failures = new Map<string, Failure | undefined>();
  /** The calls that the model has planned and the framework has not made, by digest. */
  private planned = new Map<string, Part>();
  /** The latest recorded result that a guarded call of this turn has received. */
  private lastEffect: RunEvent | undefined;
  private invocation: object | undefined;
  private turn = -1;
  private interruptedTurn: number | undefined;
  private isBetweenTurns = true;
  private modelCalls = 0;
  private unpricedCalls = 0;
  private costUsd = 0;

  liveCall(settings: Settings, request: ModelRequest, invocation: object | undefined): LiveModelCall {
    return new LiveModelCall(this, settings, request, invocation);
  }

  checkHosted(request: ModelRequest): void {
    const name = hostedServers(request).find((one) => !this.permitTool(one));
    if (name !== undefined) {
      const remedy = "remove it from the agent, or name it in live";
      this.abort(new GuardError(`the provider would really call the hosted MCP server '${name}' during a rerun; ${remedy}`));
    }
  }

  /** Throws unless the provider may be called. */
  permit(): void {
    this.requireNoDifference();
    const [recorded, { refusal }] = [this.recorded.ofType("llm_request").length, this.scope.allowance];
    if (refusal !== undefined || this.modelCalls >= Math.max(MODEL_CALLS_MIN, MODEL_CALLS_FACTOR * recorded)) {
      this.abort(refusal ?? new Error(`stopped after ${this.modelCalls} model calls; the recording has ${recorded}`));
    }
    this.modelCalls++;
  }

  /** Tracks a request of the outermost agent. `invocation` is given if it ends with a user message. */
  beginRequest(request: string, invocation?: object): void {
    this.enterTurn(invocation);
    this.failures.set(request, this.failures.get(request));
  }

  override replies(questions: readonly Question[], invocation: object | undefined): Map<string, Reply> {
    this.enterTurn(invocation);
    const replies = super.replies(questions, invocation);
    [this.interruptedTurn, this.isBetweenTurns] = [this.turn, replies.size === 0];
    return replies;
  }

  override continueTurn(session: string, invocation: object): void {
    super.continueTurn(session, invocation);
    if (this.turn === this.interruptedTurn) {
      this.invocation = invocation;
    }
  }

  protected override isDue(question: RunEvent): boolean {
    return this.baseline.turnOf(question) === Math.min(this.turn, Math.max(this.baseline.turns.length - 1, 0));
  }

  private enterTurn(invocation = this.invocation): void {
    const hasOutput = this.lastResponses.has(this.turn) || this.turn === this.interruptedTurn;
    if (this.turn < 0 || (invocation !== this.invocation && hasOutput)) {
      this.turn++;
      this.lastEffect = undefined;
    }
    this.invocation = invocation;
    this.isBetweenTurns = false;
  }

  respond(request: string, message: Message, isOuter: boolean): void {
    const calls = new Map(callsIn(message).map((call) => [digest([call.id, call.name, call.arguments]), call]));
    this.failures.delete(request);
    // Some providers reuse call ids.
    for (const name of calls.keys()) {
      this.open.delete(name);
      this.answered.delete(name);
    }
    if (isOuter) {
      this.lastResponses.set(this.turn, message);
      this.planned = calls;
      this.isBetweenTurns = true;
    }
  }

  fail(request: string, error: unknown): void {
    // A difference makes the framework cancel the other calls.
    if (this.difference === undefined) {
      this.failures.set(request, { error });
    }
  }

  charge(model: string, cost: number | undefined, isAnswered: boolean): void {
    this.costUsd = addUsd(this.costUsd, cost);
    this.unpricedCalls += Number(cost === undefined);
    if (isAnswered || cost !== undefined) {
      this.scope.allowance.charge(model, cost);
    }
  }

  override tool(name: string, call: PlannedCall, isGuarded: boolean, isCheck = false): RecordedOutcome {
    if (isCheck && !this.guarded.has(call.name)) {
      return { key: "" };
    }
    this.requireNoDifference();
    if (isGuarded) {
      this.guarded.add(call.name);
    }
    // A plain loop's guarded function does not know the id of the planned call.
    const [equal = name] =
      [...this.planned].find(([, one]) => one.name === call.name && isSame(one.arguments, call.arguments)) ?? [];
    this.planned.delete(this.planned.has(name) || this.open.has(name) ? name : equal);
    const outcome = this.open.get(name) ?? this.repeated(name, call) ?? this.resolve(call);
    this.open.delete(name);
    if (isCheck || (outcome.recorded && !("substitute" in outcome.recorded))) {
      this.open.set(name, outcome);
    } else if (isGuarded && outcome.recorded) {
      this.answered.set(name, { turn: this.turn, outcome });
    }
    this.isBetweenTurns = "pause" in (outcome.recorded ?? {});
    return outcome;
  }

  override compare(key: string, _name: string, result: Json): void {
    // A tool inside which the rerun stopped has no result of its own.
    if (this.difference === undefined) {
      Object.assign(this.running.get(key) ?? {}, { result });
    }
  }

  toolFailed(key: string, name: string): void {
    this.compare(key, name, null);
  }

  protected override conclude(thrown: Failure | undefined): RerunResult {
    const { matcher, difference, costUsd, unpricedCalls } = this;
    const failure = this.failure(thrown);
    const tools = [...[...matcher.recorded, ...matcher.now].map(({ tool }) => tool), ...this.guarded];
    const base = this.resultAfter(failure);
    const answers = base.recorded.answers.map((_, turn) => answerOf(this.lastResponses.get(turn), tools));
    const result = base.with({ now: { calls: [...matcher.now], answers, costUsd }, unpricedCalls });
    const differences = failure ? [] : matcher.differences(difference !== undefined);
    if (failure === undefined && difference !== undefined) {
      return result.with({ status: "different", differences, isStopped: true, detail: difference.what });
    }
    const status = differences.some(({ isGuarded }) => isGuarded) ? "different" : "minor";
    return differences.length > 0 ? result.with({ status, differences }) : result;
  }

  protected override fork(options: Options): Promise<number> {
    const forked = this.scope.isCurrent ? this.forks.timeline(options, "current") : this.forkAsRecorded(options);
    return forked.catch((error: unknown) => this.abort(error));
  }

  /** Steps share a timeline until the turn ends or a guarded call returns, whose writes only the recording has. */
  private forkAsRecorded(options: Options): Promise<number> {
    const isNext = this.isBetweenTurns && startingTools().length === 0;
    const { turns } = this.baseline;
    const [first] = turns[Math.max(this.turn + Number(isNext), 0)] ?? turns.at(-1) ?? this.recorded.ofType("llm_request");
    const effect = !isNext && (this.lastEffect?.sequence ?? 0) > (first?.sequence ?? 0) ? this.lastEffect : undefined;
    const key = effect?.payload.key ?? stepOf(first?.payload.key ?? "");
    const at = (effect ? undefined : this.log.events.get(key)?.payload.as_of) || this.recorded.timeOf(key);
    // A file has only the values that were read. The next read of a key is the best evidence, and then the last one.
    const keys = [...this.log.events.keys()];
    const split = keys.indexOf(key) + (effect ? 1 : 0);
    return this.forks.timeline(
      options,
      key,
      at,
      this.seedsOf([...keys.slice(split), ...keys.slice(0, split).reverse()], options),
    );
  }

  /** Returns the error that prevents a comparison. A framework may have turned it into a message. */
  private failure(thrown: Failure | undefined): Failure | undefined {
    const failure = this.fault ?? [...this.failures.values()].find(Boolean);
    if (failure || this.difference || (thrown?.error instanceof RunPaused && this.turn + 1 >= this.baseline.turns.length)) {
      return failure;
    }
    if (thrown === undefined && (this.failures.size > 0 || this.modelCalls === 0)) {
      const remedy = "run an agent that has a recorder, and read its stream to the end";
      return { error: new Error(`the rerun ended without a model's response; ${remedy}`) };
    }
    return thrown;
  }

  private repeated(name: string, call: PlannedCall): RecordedOutcome | undefined {
    const earlier = this.answered.get(name);
    const action = { tool: call.name, arguments: call.arguments, turn: Math.max(this.turn, 0), isGuarded: true };
    return earlier?.turn === this.turn && this.matcher.find(action)?.turn !== action.turn ? earlier.outcome : undefined;
  }

  private resolve(call: PlannedCall): RecordedOutcome {
    const { baseline, matcher } = this;
    const key = `live/${matcher.now.length}`;
    const [action, match] = this.add(call.name, call.arguments);
    const called = match && baseline.calls.get(match);
    this.matches.set(call.call_id, called);
    if (this.permitTool(action.tool)) {
      this.running.set(key, action);
      return { key };
    }
    if (match === undefined) {
      return this.stop(action);
    }
    // A subagent's recorded result covers its nested calls.
    const inner = baseline.inside(match);
    for (const nested of inner) {
      matcher.add({ ...nested, turn: action.turn }, nested);
    }
    const result = this.log.events.get(`${baseline.stepOf(match)}/result`);
    if (result === undefined) {
      const pause = [match, ...inner].map((one) => this.recorded.pause(baseline.stepOf(one))).find(Boolean);
      return { key, recorded: pause ?? this.recorded.error(baseline.stepOf(match)) };
    }
    if (action.isGuarded && (result.sequence ?? 0) > (this.lastEffect?.sequence ?? 0)) {
      this.lastEffect = result;
    }
    // A framework's result object may name the call that it answers.
    const renamed = (value: unknown, name?: string | number): unknown =>
      name === "tool_call_id" && value === called?.payload.call_id ? call.call_id : mapMembers(value, renamed);
    return { key, recorded: { substitute: { ...resultOf(result), native: renamed(result.payload.native) } } };
  }

  private add(tool: string, args: unknown): [Action, Action | undefined] {
    const call = { tool, arguments: args, turn: Math.max(this.turn, 0), isGuarded: this.guarded.has(tool) };
    const match = this.matcher.find(call);
    const action = { ...call, result: match?.result };
    this.matcher.add(action, match);
    return [action, match];
  }

  private stop(action: Action): never {
    // The result must not depend on which of several parallel calls came first.
    for (const sibling of this.planned.values()) {
      this.add(String(sibling.name), sibling.arguments);
    }
    const remedy = action.isGuarded ? "" : "; name the tool in live to run it";
    this.diverge(
      undefined,
      `the recording has no result for this call to ${action.tool}${remedy}`,
      undefined,
      action.arguments,
    );
  }
}
