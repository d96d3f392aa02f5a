package io.statehouse.statemachine.state;

import io.statehouse.statemachine.StateDigest;

/** Where both hashes stand with a commit: the chain over the events and the digest over the rows. */
@SuppressWarnings("ArrayRecordComponent") // never compared; the 32 bytes are never modified
public record CommitHashes(byte[] chain, StateDigest digest) {}
