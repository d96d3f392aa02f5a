package io.statehouse.statemachine.event;

import io.statehouse.statemachine.CommitTs;

/** A later commit's statement that an erasure rewrote the event of a commit, with a hash of the result. */
@SuppressWarnings("ArrayRecordComponent") // never compared as a record; the hash is never modified
public record Voucher(CommitTs commitTs, byte[] hash) {}
