package io.statehouse.statemachine.state;

import io.statehouse.statemachine.command.Reply;

/**
 * The ledger's record for a transaction id.
 *
 * @param fingerprint the request's fingerprint; empty if the id was aborted before any request used it
 * @param keptWallMillis the log time at which the reply was stored
 * @param isForGood whether the reply is kept forever
 */
public record KeptReply(Fingerprint fingerprint, long keptWallMillis, Reply reply, boolean isForGood) {}
