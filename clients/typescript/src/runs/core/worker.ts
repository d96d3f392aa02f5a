/** The lease under which this process owns runs. */

import { hostname } from "node:os";
import type { Calls } from "../../calls.js";
import { newId } from "../../ids.js";

const HEARTBEATS_PER_LEASE = 3;

/** By the nodes that all views of a client share, and then by namespace and lease length. */
const workers = new WeakMap<object, Map<string, Worker>>();

/** Renews one lease for all the runs that a client owns in a namespace, and only while it owns any. */
export class Worker {
  readonly id = `${hostname()}:${process.pid}:${newId().slice(-12)}`;
  private runs = 0;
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

  /** Counts a run that this worker has started or acquired. That commit has written the lease. */
  add(): void {
    if (this.runs++ === 0) {
      const stopped = new AbortController();
      const timer = setInterval(() => this.heartbeat(stopped.signal), this.leaseMs / HEARTBEATS_PER_LEASE).unref();
      this.stop = () => {
        clearInterval(timer);
        stopped.abort();
      };
    }
  }

  remove(): void {
    if (--this.runs === 0) {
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
