/** Leases on sets of resources. They are granted atomically, in FIFO order, and expire unless renewed. */

import { unlessAborted } from "./aborts.js";
import type { Calls, RepeatableOptions } from "./calls.js";
import type * as contract from "./contract.js";
import { StatehouseError } from "./errors.js";
import { waitTime } from "./options.js";
import type { Lease } from "./values.js";

/** Options for acquiring or renewing a lease. */
export interface LeaseOptions extends RepeatableOptions {
  /** The time until the lease expires unless it is renewed. Default: 30,000. */
  ttlMs?: number | undefined;
}

const TTL_MS = 30_000;

/**
 * Acquires, renews and releases leases on behalf of one holder.
 *
 * A lease can expire between a check and a write, so pass it with the write: `commit([…], { fence: lease })` throws
 * `Fenced` if the lease has expired or was taken over.
 *
 * @example
 * ```ts
 * import { put } from "statehouse-client";
 *
 * const lease = await db.leases("worker-1").acquire("report", { ttlMs: 30_000 });
 * if (lease) {
 *   await db.commit([put("ada", "report", "done")], { fence: lease });
 *   await db.leases("worker-1").release(lease);
 * }
 * ```
 */
export class Leases {
  constructor(
    private readonly calls: Calls,
    private readonly holder: string,
  ) {}

  /**
   * Acquires all resources atomically, or returns undefined after waiting `waitMs` (one day at most).
   *
   * Aborting rejects immediately with the signal's reason. A lease granted after that is released automatically.
   */
  acquire(
    resources: string | readonly string[],
    o: LeaseOptions & { waitMs?: number | undefined } = {},
  ): Promise<Lease | undefined> {
    return this.send(resources, o, waitTime(o.waitMs ?? 0), false);
  }

  /** Acquires the resources even if they are held. Writes under the previous leases then fail with `Fenced`. */
  async takeOver(resources: string | readonly string[], o: LeaseOptions = {}): Promise<Lease> {
    const lease = await this.send(resources, o, 0, true);
    if (lease === undefined) {
      throw new StatehouseError(`the node did not hand over ${resources}`);
    }
    return lease;
  }

  private async send(
    resources: string | readonly string[],
    { signal, ...o }: LeaseOptions,
    waitMs: number,
    isTaken: boolean,
  ): Promise<Lease | undefined> {
    signal?.throwIfAborted();
    const params: contract.AcquireLease = {
      resources: [resources].flat(),
      holder: this.holder,
      ttl_ms: Math.ceil(o.ttlMs ?? TTL_MS),
      wait_ms: waitMs,
      take_over: isTaken,
    };
    // Sent without the signal: a node may grant the lease after an abort, and it must then be released.
    const granted = this.calls
      .write("lease.acquire", params, o, { serverWaitMs: waitMs, left: signal })
      .then((result) => (result.granted ? leaseOf(this.holder, result.leases) : undefined));
    return unlessAborted(signal, granted, (lease) => lease && this.release(lease));
  }

  /** Extends a lease to `ttlMs` from now. Throws `Fenced` if it is no longer held. */
  async renew(lease: Lease, o: LeaseOptions = {}): Promise<void> {
    const params: contract.RenewLease = { fences: fences(lease), holder: lease.holder, ttl_ms: Math.ceil(o.ttlMs ?? TTL_MS) };
    await this.calls.write("lease.renew", params, o);
  }

  /** Releases a lease. Throws `Fenced` if it is no longer held. */
  async release(lease: Lease, o: RepeatableOptions = {}): Promise<void> {
    await this.calls.write("lease.release", { fences: fences(lease) }, o);
  }
}

/** Builds a `Lease` from the granted fences. */
export function leaseOf(holder: string, granted: readonly contract.Fence[]): Lease {
  return { holder, tokens: Object.fromEntries(granted.map(({ resource, token }) => [resource, token])) };
}

/** Converts a lease to the `fences` parameter of the agent layer. */
export function fences(lease: Lease): contract.Fence[] {
  return Object.entries(lease.tokens).map(([resource, token]) => ({ resource, token }));
}
