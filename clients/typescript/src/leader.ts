/**
 * Finds the leader among the configured addresses, which saves each call the hop through a follower.
 *
 * The search runs in the background and moves the client only to an address that has just responded as the leader. Followers
 * keep forwarding, so calls are unaffected if the leader is unreachable, unlisted or behind a load balancer.
 */

import type { Nodes } from "./attempts.js";

/** Asks an address whether it is the leader with this id. */
export type Probe = (address: string, leaderId: string, signal: AbortSignal) => Promise<boolean>;

/** A client that makes fewer calls than this would gain less than the search costs. */
const FOLLOWER_RESPONSES_MIN = 3;
/** The minimum time between two searches. */
const INTERVAL_MS = 1000;
/** The time until a leader that was not found is sought again. */
const RETRY_INTERVAL_MS = 30_000;

/** The search state that all views of a client share. */
export class LeaderSearch {
  private followerResponses = 0;
  private began = Number.NEGATIVE_INFINITY;
  /** The leader that the last search has not found. */
  private missing: string | undefined;

  constructor(private readonly nodes: Nodes) {}

  /** Handles a response in which a follower named the leader, and starts a search if one is due. Never rejects. */
  async onFollower(follower: string, leaderId: string, now: number, probe: Probe): Promise<void> {
    this.nodes.unpin(follower);
    const intervalMs = leaderId === this.missing ? RETRY_INTERVAL_MS : INTERVAL_MS;
    if (this.nodes.isPinned || ++this.followerResponses < FOLLOWER_RESPONSES_MIN || now - this.began < intervalMs) {
      return;
    }
    this.began = now;
    this.missing = leaderId;
    const aborter = new AbortController();
    const ask = async (address: string): Promise<void> => {
      if (await probe(address, leaderId, aborter.signal)) {
        this.nodes.pin(address);
        this.missing = undefined;
        aborter.abort();
      }
    };
    const others = this.nodes.inOrder().filter((address) => address !== follower);
    await Promise.allSettled(others.map(ask));
  }
}
