/** Sends compound requests, whose items share one commit, and remembers the clusters that lack them. */

import type { Calls } from "../../calls.js";
import { InvalidRequest, Refused, Unsupported } from "../../errors.js";
import type { Options } from "../../options.js";
import { MAIN } from "../../placing.js";
import type { Ask, CompoundItem } from "../../wire.js";

/** How long a client sends no compound request after a node did not understand one. */
const UNSUPPORTED_MS = 60_000;

/** The results of the items that were committed, which are the first ones of the request. */
export interface Committed {
  readonly commit_ts: number;
  readonly results: readonly unknown[];
}

/** By the nodes that all views of a client share. */
const unsupportedUntil = new WeakMap<object, number>();

/** Returns false for a while after a node has refused a compound request as unknown. */
export function hasCompound({ options }: Calls): boolean {
  return performance.now() >= (unsupportedUntil.get(options.nodes) ?? 0);
}

/** Commits as many of the items as can share a commit. Returns undefined if nothing was applied. */
export async function sendCompound(calls: Calls, id: string, items: Ask<CompoundItem>[]): Promise<Committed | undefined> {
  const { namespace, nodes } = calls.options;
  try {
    const request = { namespace, method: "compound", items, txnId: id };
    return (await calls.send("AgentService/Execute", request, {}, { id })).result as Committed;
  } catch (error) {
    if (error instanceof InvalidRequest || error instanceof Unsupported) {
      unsupportedUntil.set(nodes, performance.now() + UNSUPPORTED_MS);
    }
    return error instanceof Refused ? undefined : Promise.reject(error);
  }
}

/** Returns whether a compound request of `sender` can stand in for a commit of `other`: same cluster, identity and timeline. */
export function canShare(sender: Options, other: Options): boolean {
  const addresses = ({ nodes }: Options): string => nodes.inOrder().sort().join();
  const { authorization } = sender.headers();
  return (
    sender.timeline === MAIN &&
    other.timeline === MAIN &&
    sender.timeoutMs >= other.timeoutMs &&
    sender.fetch === other.fetch &&
    addresses(sender) === addresses(other) &&
    authorization === other.headers().authorization &&
    // With tokens, a shared commit names its caller.
    !(authorization && other.actor)
  );
}
