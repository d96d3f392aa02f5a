/** Leases on any number of resources at once: all or none, first come first served, over when their holder dies. */

import { unlessAborted } from "./aborts.js";
import type { Calls, RepeatableOptions } from "./calls.js";
import { StatehouseError } from "./errors.js";
import { waitTime } from "./options.js";
import type { Lease } from "./values.js";

/** How long a lease lasts unless it is renewed. */
export interface LeaseOptions extends RepeatableOptions {
  /** 30,000 unless said. */
  ttlMs?: number | undefined;
}

/** A lease as calls of the agent layer name it. */
export interface Fence {
  readonly resource: string;
  readonly token: number;
}

const TTL_MS = 30_000;

/**
 * Takes leases in a holder's name.
 *
 * A lease can expire between the holder's check of the clock and its write. So name the lease with the write,
 * `commit([…], { fence: lease })`: it is refused with `Fenced` when another has taken it or its time is over.
 */
export class Leases {
  constructor(
    private readonly calls: Calls,
    private readonly holder: string,
  ) {}

  /**
   * Takes all resources, waiting for them in their queues for `waitMs`, a day at most; undefined when that was not enough.
   *
   * A caller that aborts this gets the signal's reason at once, and what is granted after that is given back.
   */
  acquire(
    resources: string | readonly string[],
    o: LeaseOptions & { waitMs?: number | undefined } = {},
  ): Promise<Lease | undefined> {
    return this.ask(resources, o, waitTime(o.waitMs ?? 0), false);
  }

  /** Takes resources from their holders, who are fenced from now on. */
  async takeOver(resources: string | readonly string[], o: LeaseOptions = {}): Promise<Lease> {
    const lease = await this.ask(resources, o, 0, true);
    if (lease === undefined) {
      throw new StatehouseError(`the node did not hand over ${resources}`);
    }
    return lease;
  }

  private async ask(
    resources: string | readonly string[],
    { signal, ...o }: LeaseOptions,
    waitMs: number,
    isTaken: boolean,
  ): Promise<Lease | undefined> {
    signal?.throwIfAborted();
    const params = {
      resources: [resources].flat(),
      holder: this.holder,
      ttl_ms: Math.ceil(o.ttlMs ?? TTL_MS),
      wait_ms: waitMs,
      take_over: isTaken,
    };
    // Without the signal: a node may grant what is not waited for any more, and then nobody would hold it.
    const granted = this.calls
      .execute<{ granted: boolean; leases: Fence[] }>("lease.acquire", params, o, { patienceMs: waitMs, left: signal })
      .then((told) => (told.granted ? leaseOf(this.holder, told.leases) : undefined));
    return unlessAborted(signal, granted, (lease) => lease && this.release(lease));
  }

  /** Makes a lease last anew; throws `Fenced` when it is not held any more. */
  async renew(lease: Lease, o: LeaseOptions = {}): Promise<void> {
    const params = { fences: fences(lease), holder: lease.holder, ttl_ms: Math.ceil(o.ttlMs ?? TTL_MS) };
    await this.calls.execute("lease.renew", params, o);
  }

  /** Gives a lease back; throws `Fenced` when it is not held any more. */
  async release(lease: Lease, o: RepeatableOptions = {}): Promise<void> {
    await this.calls.execute("lease.release", { fences: fences(lease) }, o);
  }
}

/** A lease that was granted. */
export function leaseOf(holder: string, granted: readonly Fence[]): Lease {
  return { holder, tokens: Object.fromEntries(granted.map(({ resource, token }) => [resource, token])) };
}

/** What a call names a lease with. */
export function fences(lease: Lease | undefined): Fence[] | undefined {
  return lease && Object.entries(lease.tokens).map(([resource, token]) => ({ resource, token }));
}
