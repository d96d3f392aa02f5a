package io.statehouse.statemachine.event;

import io.statehouse.statemachine.Key;

/** A key version that a commit created. */
public record CreatedVersion(Key key, long version) {}
