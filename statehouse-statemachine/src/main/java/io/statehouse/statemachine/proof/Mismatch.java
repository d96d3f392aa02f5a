package io.statehouse.statemachine.proof;

import io.statehouse.statemachine.CommitTs;

/** An inconsistency and the commit at which it was found. */
record Mismatch(CommitTs at, String reason) {}
