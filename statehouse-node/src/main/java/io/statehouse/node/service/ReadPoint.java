package io.statehouse.node.service;

import io.statehouse.statemachine.CommitTs;

/** Which state a read wants: how fresh the node must be, and which moment it looks at. */
public record ReadPoint(Freshness freshness, Moment moment) {
    /** The present, with every commit that was acknowledged before the call. */
    public static final ReadPoint NOW = present(new Freshness.Linearizable());

    /** Whatever this node knows; it asks the leader only for a timeline that it does not know. */
    public static final ReadPoint ANY = present(new Freshness.AtLeast(CommitTs.ZERO));

    /** The present as this node knows it, without asking the leader. */
    public static final ReadPoint HERE = present(new Freshness.Local());

    /** The present of a node that is so fresh. */
    public static ReadPoint present(Freshness freshness) {
        return new ReadPoint(freshness, new Moment.Present());
    }

    /** How much a node must have applied before it may answer. */
    public sealed interface Freshness {
        /** Every commit that was acknowledged anywhere before the call. */
        record Linearizable() implements Freshness {}

        record AtLeast(CommitTs commitTs) implements Freshness {}

        /** Whatever is there. */
        record Local() implements Freshness {}
    }

    /** The moment a read looks at. */
    public sealed interface Moment {
        record Present() implements Moment {}

        record AtCommit(CommitTs commitTs) implements Moment {}

        record AtWall(long wallMillis) implements Moment {}
    }
}
