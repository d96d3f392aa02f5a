package io.statehouse.cluster.check.history;

import io.statehouse.statemachine.CommitTs;

/** The state that a read requests. */
public sealed interface RequestedPoint {
    RequestedPoint LATEST = new Latest();
    RequestedPoint LOCAL = new Local();

    /** A linearizable read, which sees everything acknowledged before it began. */
    record Latest() implements RequestedPoint {}

    /** At least this commit. */
    record AtLeast(CommitTs commitTs) implements RequestedPoint {}

    /** Whatever the node has applied. */
    record Local() implements RequestedPoint {}

    /** The state as of this commit. */
    record AtCommit(CommitTs commitTs) implements RequestedPoint {}
}
