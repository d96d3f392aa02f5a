package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;

/** A commit's sequence number and its wall time in milliseconds since the epoch. */
public record CommitPoint(CommitTs commitTs, long wallMillis) {}
