/**
 * The retry and failover logic of one call, as a state machine without I/O or a clock.
 *
 * Invariants: a call ends within its timeout, and a write is reported as not applied only if every attempt was either
 * reported as not applied by the server or never sent. `clients/failover-cases.json` holds the test cases that the
 * clients of all languages share.
 */

import { OutcomeUnknown, type StatehouseError, Unavailable } from "./errors.js";
import { Pace, Timeouts } from "./pace.js";
import { isBusy, isShed, refusal, retryAfterMs, type Verdict } from "./verdict.js";

/** Retry policy. All durations are in milliseconds. */
export interface Retry {
  /** Timeout of the first attempt until the response starts, plus a second per MB sent. It grows while nodes are slow. Default: 2,000. */
  tryTimeoutMs: number;
  /** Maximum backoff after the first round of attempts on all nodes. Doubles each round. Default: 10. */
  firstWaitMs: number;
  /** Upper limit of the backoff. Default: 250. */
  longestWaitMs: number;
  /** Timeout for the client's first successful connection to any node. Default: 3,000. */
  connectTimeoutMs: number;
}

const DEFAULT_ADDRESS = /^http:\/\/(localhost|127\.0\.0\.1):3030$/;

/** The node addresses that a client's calls share. A pinned node is tried first, or else the one that responded last. */
export class Nodes {
  private first = 0;
  hasReachedOne = false;
  /** Whether the preferred node stays preferred when others respond, for example to a watch. */
  isPinned = false;
  readonly pace = new Pace();

  constructor(private readonly addresses: readonly string[]) {}

  /** Returns all addresses, starting with the preferred one. */
  inOrder(): string[] {
    return [...this.addresses.slice(this.first), ...this.addresses.slice(0, this.first)];
  }

  /** Records that a node responded, and makes it the preferred one unless another is pinned. */
  onResponse(address: string): void {
    this.hasReachedOne = true;
    if (!this.isPinned) {
      this.first = this.addresses.indexOf(address);
    }
  }

  /** Prefers a node until it fails or is unpinned. */
  pin(address: string): void {
    this.first = this.addresses.indexOf(address);
    this.isPinned = true;
  }

  /** Unpins the node if it is the pinned one. */
  unpin(address: string): void {
    this.isPinned &&= this.addresses[this.first] !== address;
  }

  /** Moves the preference to the next node, for all calls, if the preferred node failed. */
  failed(address: string): void {
    this.unpin(address);
    if (this.addresses[this.first] === address) {
      this.first = (this.first + 1) % this.addresses.length;
    }
  }
}

/** The next step of a call: send the request with a timeout, back off, or fail. */
export type Step =
  { readonly send: string; readonly timeoutMs: number } | { readonly waitMs: number } | { readonly error: StatehouseError };

/** A call's name and timeouts: `timeoutMs` covers all attempts, and `tryTimeoutMs` the first. */
export interface Call {
  readonly name: string;
  readonly timeoutMs: number;
  readonly tryTimeoutMs: number;
  /** The transaction id by which the server deduplicates a write; empty for a read. */
  readonly id: string;
}

/** Tracks the sequential attempts of one call. */
export class Attempts {
  private round: string[] = [];
  private rounds = 0;
  private waitMs = 0;
  private attempts = 0;
  private last = "";
  private isInFlight = false;
  /** Whether an earlier attempt may have been applied. */
  isInDoubt = false;
  private end: StatehouseError | undefined;
  private readonly timeouts: Timeouts;
  /** Whether the last attempt was shed as new work, so that the next one is charged to the retry budget. */
  private wasShed = false;

  constructor(
    private readonly nodes: Nodes,
    private readonly call: Call,
    private readonly retry: Retry,
    private start: number,
    private readonly draw: () => number = Math.random,
  ) {
    const allowanceMs = Number.isFinite(retry.tryTimeoutMs) ? call.tryTimeoutMs - retry.tryTimeoutMs : 0;
    this.timeouts = new Timeouts(nodes.pace, retry.tryTimeoutMs, allowanceMs);
    nodes.pace.noteCall();
  }

  /** Returns the time that remains until the call's deadline. */
  leftMs(now: number): number {
    return this.call.timeoutMs - (now - this.start);
  }

  /** Returns the next step of the call. */
  next(now: number): Step {
    const left = this.leftMs(now);
    if (this.end === undefined && left <= 0) {
      this.end = this.giveUp(`no response within ${this.call.timeoutMs / 1000} s`);
    }
    const isLost = this.rounds > 0 && !this.nodes.hasReachedOne && now - this.start >= this.retry.connectTimeoutMs;
    if (this.end === undefined && isLost) {
      this.end = this.giveUp("no node can be reached");
    }
    if (this.end !== undefined) {
      return { error: this.end };
    }
    if (this.wasShed && this.waitMs === 0 && !this.nodes.pace.takeRetry(now)) {
      if (left < now - this.start && !this.isInDoubt) {
        // Calls that wait longer would keep the cluster overloaded after the load has fallen.
        this.end = this.giveUp("the cluster is overloaded");
        return { error: this.end };
      }
      this.waitMs = this.jittered(this.retry.longestWaitMs);
    }
    if (this.waitMs > 0) {
      const waitMs = Math.min(this.waitMs, left);
      this.waitMs = 0;
      return { waitMs };
    }
    if (this.round.length === 0) {
      this.round = this.nodes.inOrder();
    }
    this.isInFlight = true;
    const send = this.round[0] as string;
    return { send, timeoutMs: this.timeouts.begin(send, now, left) };
  }

  /** Records a successful attempt. A stream gives no time, because its messages say nothing about latency. */
  onResponse(address: string, now?: number): void {
    this.nodes.onResponse(address);
    if (now !== undefined) {
      this.timeouts.answered(now);
    }
    if (this.wasShed) {
      this.nodes.pace.refundRetry();
      this.wasShed = false;
    }
  }

  /** Records an attempt that got an error or no response. */
  failed(address: string, verdict: Verdict, now?: number): void {
    this.attempts++;
    this.updatePace(verdict, now);
    this.isInFlight = false;
    if (!(verdict.isSilence && this.last !== "")) {
      // A timeout, such as an attempt cut short by the deadline, must not hide an earlier cause.
      this.last = `${address}: ${verdict.message}`;
      if (DEFAULT_ADDRESS.test(address) && verdict.message.startsWith("connection refused")) {
        this.last += " Start one with: statehoused dev";
      }
    }
    if (verdict.kind !== "unsent" || verdict.isSilence) {
      // A node that times out may just be busy, so it counts as reachable.
      this.nodes.hasReachedOne = true;
    }
    if (verdict.kind === "decided" || (verdict.kind === "refused" && !this.isInDoubt)) {
      this.end = refusal(verdict);
    } else if (verdict.kind === "refused") {
      // This attempt was refused, but an earlier one may have been applied.
      this.end = this.giveUp("refused on a retry", refusal(verdict));
    } else {
      this.isInDoubt ||= verdict.kind === "doubt" && this.call.id !== "";
      this.proceed(address, verdict);
    }
  }

  /** Restarts the timeout after missing parts were uploaded. An in-doubt write stays in doubt. */
  renew(now: number): void {
    this.start = now;
    this.end = undefined;
    this.rounds = 0;
    this.waitMs = 0;
    this.round = [];
  }

  private updatePace(verdict: Verdict, now: number | undefined): void {
    if (this.wasShed && (verdict.kind === "decided" || verdict.kind === "refused")) {
      this.nodes.pace.refundRetry();
    }
    this.wasShed = isShed(verdict);
    if (now !== undefined && verdict.kind === "not applied") {
      this.timeouts.declined(now);
    } else if (now !== undefined && verdict.kind === "doubt") {
      this.timeouts.lost(now);
    }
  }

  /** Fails over to the next node. Backs off exponentially after a full round, or if the node asked for it. */
  private proceed(failed: string, verdict: Verdict): void {
    const retryAfter = retryAfterMs(verdict);
    const round = this.round.length === 0 ? this.nodes.inOrder() : this.round;
    this.round = round.filter((address) => address !== failed);
    if (!isBusy(verdict)) {
      // Another node would only forward the request to the same queue.
      this.nodes.failed(failed);
    }
    if (this.round.length > 0 && retryAfter === 0) {
      return;
    }
    const longest = Math.min(this.retry.firstWaitMs * 2 ** this.rounds, this.retry.longestWaitMs);
    // The server gives all callers the same delay; jitter keeps them from retrying at the same time.
    this.waitMs = retryAfter + this.jittered(longest);
    this.rounds++;
    this.round = [];
  }

  private jittered(millis: number): number {
    return millis * (1 - this.draw() / 2);
  }

  /** Returns the error of an interrupted call: `OutcomeUnknown` if a write may have been applied, else `reason`. */
  interrupted(reason: unknown, why = "interrupted"): unknown {
    this.isInDoubt ||= this.isInFlight && this.call.id !== "";
    return this.isInDoubt ? this.giveUp(why, reason) : reason;
  }

  /** Returns the error that ends the call: `OutcomeUnknown` for an in-doubt write, else `Unavailable`. */
  giveUp(why: string, cause?: unknown): StatehouseError {
    const options = cause === undefined ? undefined : { cause };
    const last = this.last === "" ? "" : `, last attempt at ${this.last}`;
    const message = `${this.call.name}: ${why} (${this.attempts} ${this.attempts === 1 ? "attempt" : "attempts"}${last})`;
    if (!this.isInDoubt) {
      return new Unavailable(message, options);
    }
    const { name, id } = this.call;
    const remedy = name === "Execute" ? `the same call with the id '${id}'` : `resolve('${id}')`;
    return new OutcomeUnknown(`${message}; ${remedy} returns its outcome`, id, options);
  }
}
