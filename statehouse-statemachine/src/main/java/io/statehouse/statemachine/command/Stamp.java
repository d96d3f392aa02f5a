package io.statehouse.statemachine.command;

/**
 * The time and randomness that the leader fixes before replication, so that apply is deterministic.
 *
 * @param proposedWallMillis the leader's clock in epoch milliseconds; apply uses the later of this and the current log
 *     time
 * @param salt 16 random bytes that seed the salts of value commitments
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and read by one codec only
public record Stamp(long proposedWallMillis, byte[] salt) {}
