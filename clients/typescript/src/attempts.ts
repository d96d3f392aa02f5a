/**
 * One call on its way through its tries: a state machine without input, output or clock.
 *
 * What must hold: a call ends within its time, and a write is reported as not applied only if the server said so of every try or
 * there was no connection for it. `clients/failover-cases.json` holds the cases that the clients of all languages pass.
 */

import { OutcomeUnknown, type StatehouseError, Unavailable } from "./errors.js";
import { refusal, retryAfterMs, type Verdict } from "./verdict.js";

/** Retry policy. All durations are in milliseconds. */
export interface Retry {
  /** Timeout of one attempt until the response starts, extended by a second per MB of the request. Default: 2,000. */
  tryTimeoutMs: number;
  /** Maximum backoff after the first round of attempts on all nodes. Doubles each round. Default: 10. */
  firstWaitMs: number;
  /** Upper limit of the backoff. Default: 250. */
  longestWaitMs: number;
  /** Timeout for the client's first successful connection to any node. Default: 3,000. */
  connectTimeoutMs: number;
}

const DEFAULT_ADDRESS = /^http:\/\/(localhost|127\.0\.0\.1):3030$/;

/** The nodes of a cluster as the calls of one client have found them; the last to answer is asked first. */
export class Nodes {
  private first = 0;
  hasReachedOne = false;

  constructor(private readonly addresses: readonly string[]) {}

  /** All of them, the one to ask first at the front. */
  inOrder(): string[] {
    return [...this.addresses.slice(this.first), ...this.addresses.slice(0, this.first)];
  }

  /** A node was there, whatever it said. */
  onResponse(address: string): void {
    this.hasReachedOne = true;
    this.first = this.addresses.indexOf(address);
  }

  /** A node could not help; the next one is asked first from now on, also by other calls. */
  failed(address: string): void {
    if (this.addresses[this.first] === address) {
      this.first = (this.first + 1) % this.addresses.length;
    }
  }
}

/** What to do next: send the call somewhere and wait so long for the answer, wait, or end the call. */
export type Step =
  { readonly send: string; readonly timeoutMs: number } | { readonly waitMs: number } | { readonly error: StatehouseError };

/** What is called. All tries together have `timeoutMs`, one of them has `tryTimeoutMs`. */
export interface Call {
  readonly name: string;
  readonly timeoutMs: number;
  readonly tryTimeoutMs: number;
  /** The transaction id by which the server knows a write again; empty = the call changes nothing. */
  readonly id: string;
}

/** The tries of one call, one after another. */
export class Attempts {
  private round: string[] = [];
  private rounds = 0;
  private waitMs = 0;
  private attempts = 0;
  private last = "";
  private isInFlight = false;
  /** Whether an earlier try may have been applied. */
  isInDoubt = false;
  private end: StatehouseError | undefined;

  constructor(
    private readonly nodes: Nodes,
    private readonly call: Call,
    private readonly retry: Retry,
    private start: number,
    private readonly draw: () => number = Math.random,
  ) {}

  /** How much of the call's time is left. */
  leftMs(now: number): number {
    return this.call.timeoutMs - (now - this.start);
  }

  /** What to do at this moment. */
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
    if (this.waitMs > 0) {
      const waitMs = Math.min(this.waitMs, left);
      this.waitMs = 0;
      return { waitMs };
    }
    if (this.round.length === 0) {
      this.round = this.nodes.inOrder();
    }
    this.isInFlight = true;
    return { send: this.round[0] as string, timeoutMs: Math.min(this.call.tryTimeoutMs, left) };
  }

  /** A try at this address was answered. */
  onResponse(address: string): void {
    this.nodes.onResponse(address);
  }

  /** A try at this address was not answered, or with an error. */
  failed(address: string, verdict: Verdict): void {
    this.attempts++;
    this.isInFlight = false;
    if (!(verdict.isSilence && this.last !== "")) {
      // A try that the end of the call cut short says less than the one before.
      this.last = `${address}: ${verdict.message}`;
      if (DEFAULT_ADDRESS.test(address) && verdict.message.startsWith("connection refused")) {
        this.last += " Start one with: statehoused dev";
      }
    }
    if (verdict.kind !== "unsent" || verdict.isSilence) {
      // A node that says nothing in time may be busy, so it is waited for like one that was heard.
      this.nodes.hasReachedOne = true;
    }
    if (verdict.kind === "decided" || (verdict.kind === "refused" && !this.isInDoubt)) {
      this.end = refusal(verdict);
    } else if (verdict.kind === "refused") {
      // This try was refused, and an earlier one may have been applied all the same.
      this.end = this.giveUp("refused on a retry", refusal(verdict));
    } else {
      this.isInDoubt ||= verdict.kind === "doubt" && this.call.id !== "";
      this.proceed(address, retryAfterMs(verdict));
    }
  }

  /** The missing parts were sent after a refusal: the timeout restarts, and an in-doubt write stays in doubt. */
  renew(now: number): void {
    this.start = now;
    this.end = undefined;
    this.rounds = 0;
    this.waitMs = 0;
    this.round = [];
  }

  /** Every node is asked once in a round without waiting; then the wait grows. */
  private proceed(failed: string, retryAfter: number): void {
    const round = this.round.length === 0 ? this.nodes.inOrder() : this.round;
    this.round = round.filter((address) => address !== failed);
    this.nodes.failed(failed);
    if (this.round.length > 0 && retryAfter === 0) {
      return;
    }
    const longest = Math.min(this.retry.firstWaitMs * 2 ** this.rounds, this.retry.longestWaitMs);
    // What a server asks for is the same for all; the drawn part keeps callers from coming back together.
    this.waitMs = retryAfter + longest * (1 - this.draw() / 2);
    this.rounds++;
    this.round = [];
  }

  /** What a call has to say that its caller ends: the reason, unless a write was sent. */
  interrupted(reason: unknown, why = "interrupted"): unknown {
    this.isInDoubt ||= this.isInFlight && this.call.id !== "";
    return this.isInDoubt ? this.giveUp(why, reason) : reason;
  }

  /** What a call that ends here, for this reason, has to say. */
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
