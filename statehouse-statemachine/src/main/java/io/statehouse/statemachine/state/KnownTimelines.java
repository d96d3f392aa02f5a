package io.statehouse.statemachine.state;

import io.statehouse.statemachine.TimelineId;

/** Checks whether the timelines that a transaction names exist. */
@FunctionalInterface
public interface KnownTimelines {
    /** Returns whether the namespace has the timeline. */
    boolean exists(TimelineId timeline, String namespace);
}
