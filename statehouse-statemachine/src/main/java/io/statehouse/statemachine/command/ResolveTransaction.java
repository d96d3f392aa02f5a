package io.statehouse.statemachine.command;

import io.statehouse.statemachine.TxnId;

/** Resolves an in-doubt transaction: returns its outcome, or aborts it permanently if it has none yet. */
public record ResolveTransaction(TxnId txnId) implements ClientCommand {}
