package io.statehouse.statemachine.command;

/** The expiry rule of a written value. */
public sealed interface Lifetime {
    /** Never expires. */
    record Unbounded() implements Lifetime {}

    /** Expires this many milliseconds after the commit's wall time. */
    record Lasting(long millis) implements Lifetime {}

    /** Expires at this log time, in epoch milliseconds. If that time has passed, the put deletes the key instead. */
    record Until(long wallMillis) implements Lifetime {}
}
