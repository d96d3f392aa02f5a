package io.statehouse.node.decision;

import io.statehouse.statemachine.CommitTs;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The consistency of a read and the point in time that it reads. */
public record ReadPoint(Freshness freshness, Moment moment) {
    /** A linearizable read, which sees every commit acknowledged before the call. */
    public static final ReadPoint NOW = present(new Freshness.Linearizable());

    /** Reads this node's state, and contacts the leader only if the timeline is unknown here. */
    public static final ReadPoint ANY = present(new Freshness.AtLeast(CommitTs.ZERO));

    /** Reads this node's state without contacting the leader. */
    public static final ReadPoint HERE = present(new Freshness.Local());

    /** Returns a read of the current state with the given freshness. */
    public static ReadPoint present(Freshness freshness) {
        return new ReadPoint(freshness, new Moment.Present());
    }

    /** The commits that a node must have applied before it serves the read. */
    public sealed interface Freshness {
        /** Every commit that was acknowledged anywhere before the call. */
        record Linearizable() implements Freshness {}

        record AtLeast(CommitTs commitTs) implements Freshness {}

        /**
         * Every commit that the leader of a term knows. The reader must confirm the term before it reveals the result.
         *
         * @param applied returns a future that completes when this node has applied those commits
         */
        record Unconfirmed(Supplier<CompletableFuture<Void>> applied) implements Freshness {}

        /** No requirement; the read may be stale. */
        record Local() implements Freshness {}
    }

    /** The point in time that a read observes. */
    public sealed interface Moment {
        record Present() implements Moment {}

        record AtCommit(CommitTs commitTs) implements Moment {}

        record AtWall(long wallMillis) implements Moment {}
    }
}
