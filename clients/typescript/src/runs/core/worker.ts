/** The lease under which this process owns runs. */

import { hostname } from "node:os";
import type { Calls } from "../../calls.js";
import { newId } from "../../ids.js";
import { watchStops } from "./stop-watch.js";

const HEARTBEATS_PER_LEASE = 3;

/** By the nodes that all views of a client share, and then by namespace and lease length. */
const workers = new WeakMap<object, Map<string, Worker>>();

/** Renews one lease and watches for stops, for as long as a client owns or awaits runs in a namespace. */
export class Worker {
  readonly id = `${hostname()}:${process.pid}:${newId().slice(-12)}`;
  /** By invocation, the function that applies its stop. */
  private readonly attempts = new Map<string, () => void>();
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

  /** Counts a run that this worker has started, acquired or queued. That commit has written the lease. */
  add(invocation: string, onStop: () => void): void {
    if (this.attempts.size === 0) {
      const stopped = new AbortController();
      const timer = setInterval(() => this.heartbeat(stopped.signal), this.leaseMs / HEARTBEATS_PER_LEASE).unref();
      watchStops(this.calls, this.id, stopped.signal, (one) => this.attempts.get(one)?.());
      this.stop = () => {
        clearInterval(timer);
        stopped.abort();
      };
    }
    this.attempts.set(invocation, onStop);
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

  private async heartbeat(signal: AbortSignal): Promise<void> {
    // A missed heartbeat loses nothing unless another worker acquires a run, and the fence reports that.
    await this.calls.write("runs.heartbeat", { worker: this.id, lease_ms: this.leaseMs }, { signal }).catch(() => undefined);
  }
}
