/** The lease under which this process owns runs. */

import { hostname } from "node:os";
import type { Calls } from "../../calls.js";
import { newId } from "../../ids.js";
import { LINGER_MS } from "../events/backlog.js";
import { watchStops } from "./stop-watch.js";

const HEARTBEATS_PER_LEASE = 3;

/** An invocation that owns or awaits a run. */
interface Attempt {
  readonly onStop: () => void;
  /** The time until which the lease is known to last, without a gap since the attempt began. */
  validUntil: number;
}

/** By the nodes that all views of a client share, and then by namespace and lease length. */
const workers = new WeakMap<object, Map<string, Worker>>();

/** Renews one lease and watches for stops, for as long as a client owns or awaits runs in a namespace. */
export class Worker {
  readonly id = `${hostname()}:${process.pid}:${newId().slice(-12)}`;
  /** By invocation. */
  private readonly attempts = new Map<string, Attempt>();
  private isRetired = false;
  private stop: (() => void) | undefined;

  private constructor(
    private readonly calls: Calls,
    readonly leaseMs: number,
  ) {}

  /** Returns the worker that new runs of a client belong to. */
  static of(calls: Calls, leaseMs: number): Worker {
    const { nodes, namespace } = calls.options;
    const ofClient = workers.get(nodes) ?? new Map<string, Worker>();
    const name = JSON.stringify([namespace, leaseMs]);
    const known = ofClient.get(name);
    const worker = known === undefined || known.isRetired ? new Worker(calls, leaseMs) : known;
    workers.set(nodes, ofClient.set(name, worker));
    return worker;
  }

  /** Counts a run that this worker has started, acquired or queued. That commit, requested at `sentAt`, has ensured the lease. */
  add(invocation: string, onStop: () => void, sentAt = Number.NEGATIVE_INFINITY): void {
    if (this.attempts.size === 0) {
      const stopped = new AbortController();
      const timer = setInterval(() => this.heartbeat(stopped.signal), this.periodMs).unref();
      watchStops(this.calls, this.id, stopped.signal, (one) => this.attempts.get(one)?.onStop());
      this.stop = () => {
        clearInterval(timer);
        stopped.abort();
      };
    }
    // The server leaves a lease as it is if it outlasts two heartbeats.
    this.attempts.set(invocation, { onStop, validUntil: sentAt + 2 * this.periodMs });
  }

  /** Returns whether the lease has certainly been valid since the invocation began, and is not about to expire. */
  isCertain(invocation: string): boolean {
    const attempt = this.attempts.get(invocation);
    return attempt !== undefined && performance.now() + Math.max(this.periodMs / 2, 2 * LINGER_MS) < attempt.validUntil;
  }

  remove(invocation: string): void {
    if (this.attempts.delete(invocation) && this.attempts.size === 0) {
      this.stop?.();
    }
  }

  /** Takes no new runs, so that the lease expires for a run that a request with an unknown outcome may have acquired. */
  retire(): void {
    this.isRetired = true;
  }

  private get periodMs(): number {
    return this.leaseMs / HEARTBEATS_PER_LEASE;
  }

  private async heartbeat(signal: AbortSignal): Promise<void> {
    const sentAt = performance.now();
    try {
      await this.calls.write("runs.heartbeat", { worker: this.id, lease_ms: this.leaseMs }, { signal });
    } catch {
      // A missed heartbeat loses nothing unless another worker acquires a run, and the fence reports that.
      return;
    }
    for (const attempt of this.attempts.values()) {
      if (performance.now() < attempt.validUntil) {
        attempt.validUntil = Math.max(attempt.validUntil, sentAt + this.leaseMs);
      }
    }
  }
}
