package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Key;

/** A key and the version of it that the caller read before committing. Version 0 means that it was never written. */
public record RecordedRead(Key key, long version) {}
