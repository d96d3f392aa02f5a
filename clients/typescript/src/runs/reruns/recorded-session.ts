/** Looks up the requests, responses and outcomes in a recording's events. */

import type { Json } from "../../json.js";
import type { Message } from "../common/messages.js";
import { positionOf } from "../core/run-path.js";
import { callDigests, laneName, type Payload, type RunEvent, stepOf } from "../events/events.js";
import { RAISED } from "../events/interrupts.js";
import { Log } from "../events/log.js";
import { type RecordedError, recordedError } from "../events/recorded-error.js";
import type { RecordedEvent } from "../events/stored.js";
import type { Pause } from "../guards/guard.js";
import { WAITS } from "./baseline.js";
import { withEarlyInput } from "./interrupts.js";

/** A read-only index of a session's events. The constructor throws if they cannot be rerun. */
export class RecordedSession {
  readonly log = new Log();
  private readonly times: ReadonlyMap<string, string>;
  readonly requests: readonly RunEvent[];
  /** The responses that a later attempt replaced. A rerun follows the last attempt of each run. */
  readonly discarded: ReadonlySet<string>;
  /** By the key of each request, the response with which its run continued. */
  private readonly responses: ReadonlyMap<string, RunEvent>;

  constructor(
    private readonly sessionId: string,
    events: readonly RecordedEvent[],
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
    this.responses = new Map(
      this.ofType("llm_response")
        .filter(({ payload }) => !payload.duplicate && !this.discarded.has(payload.key))
        .map((one) => [stepOf(one.payload.key), one]),
    );
    const isFollowed = ({ key }: Payload): boolean => this.responses.has(key) || !this.discarded.has(`${key}/response`);
    this.requests = requests.filter(({ payload }) => !payload.aside && isFollowed(payload));
    if (requests.length === 0) {
      throw new Error(`session ${sessionId} has no recorded model call`);
    }
  }

  /** The user's messages to the outermost agent. */
  get userMessages(): RunEvent[] {
    const lane = this.requests[0] && laneName(this.requests[0].payload);
    const sent = this.ofType("user_message").filter(({ payload }) => laneName(payload) === lane);
    const firsts = new Map(sent.toReversed().map(({ payload }) => [payload.run, stepOf(payload.key)]));
    // An attempt that replaces responses records their input again.
    const isRepeated = ({ key, run }: Payload): boolean =>
      this.log.events.get(`${stepOf(key)}/response`)?.payload.replaces?.every((one) => this.discarded.has(one)) === true &&
      firsts.get(run) !== stepOf(key);
    return withEarlyInput(
      this.log,
      sent.filter(({ payload }) => !isRepeated(payload)),
    );
  }

  response(request: RunEvent): RunEvent | undefined {
    return this.responses.get(request.payload.key);
  }

  ofType(...types: string[]): RunEvent[] {
    return [...this.log.events.values()].filter(({ type }) => types.includes(type));
  }

  timeOf(key: string): Date {
    return new Date(this.times.get(key) ?? "");
  }

  /** Returns the pause of a call, or of a guarded function or a subagent's call that is unfinished inside it. */
  pause(step: string): { pause: Pause } | undefined {
    const wait = this.ofType(...WAITS).findLast((one) => stepOf(one.payload.key) === step);
    const call = this.log.events.get(`${step}/called`)?.payload;
    const kind = wait?.type === "approval_requested" ? "approval" : "outcome_unknown";
    const place = { session: this.sessionId, tool: String(call?.name), arguments: call?.arguments as Json };
    if (wait === undefined) {
      return (
        this.pauseInside(step) ?? (this.isInterrupted(step) ? { pause: { kind: "interrupt", id: "", ...place } } : undefined)
      );
    }
    return { pause: { kind, id: wait.payload.id ?? "", ...place } };
  }

  private pauseInside(step: string): { pause: Pause } | undefined {
    const { events } = this.log;
    const inner = this.ofType("tool_called").flatMap(({ payload }) => (payload.parent === step ? stepOf(payload.key) : []));
    const unfinished = events.has(`${step}/error/0`) ? [] : inner.filter((one) => !events.has(`${one}/result`));
    return unfinished.map((one) => this.pause(one)).find(Boolean);
  }

  /** Returns whether the application's own interrupt has left a tool without an outcome. */
  private isInterrupted(step: string): boolean {
    const call = this.log.events.get(`${step}/called`);
    const isLater = ({ sequence = 0, payload }: RunEvent): boolean =>
      payload.run === call?.payload.run && sequence > (call?.sequence ?? 0);
    return this.ofType(RAISED).some(isLater) && !["result", "error/0"].some((end) => this.log.events.has(`${step}/${end}`));
  }

  /** Returns the requests that were made before any of them got a final response. */
  sameTurn(requests: readonly RunEvent[]): RunEvent[] {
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

  error(step: string): RecordedError {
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
}
