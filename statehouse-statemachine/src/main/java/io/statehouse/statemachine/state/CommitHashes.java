package io.statehouse.statemachine.state;

import io.statehouse.statemachine.StateDigest;

/** The hash chain over the events and the digest over the rows, as of one commit. */
@SuppressWarnings("ArrayRecordComponent") // never compared; the 32 bytes are never modified
public record CommitHashes(byte[] chain, StateDigest digest) {}
