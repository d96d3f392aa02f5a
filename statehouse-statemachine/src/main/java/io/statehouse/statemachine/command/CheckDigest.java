package io.statehouse.statemachine.command;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.StateDigest;

/** Carries the leader's state digest at a commit. A replica whose digest differs must stop. Changes no state. */
public record CheckDigest(CommitTs commitTs, StateDigest digest) implements SystemCommand {}
