package io.statehouse.raft;

/** A membership change. The request is idempotent and can be retried until the change completes. */
public sealed interface MembershipChange {
    /** Replaces a voter with a joining node in one step, so that there is no moment with both or neither. */
    record Replace(String memberId, Member successor) implements MembershipChange {}

    /** Adds a joining node as a voter. */
    record Add(Member newcomer) implements MembershipChange {}

    /** Removes a voter. Its process stops if it is still running. */
    record Remove(String memberId) implements MembershipChange {}
}
