package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;

/** Stores what the members have reported about their disk cleanup. The leader logs it; it never reopens a closed receipt. */
public record RecordCleanup(CleanupProgress progress) implements SystemCommand {
    @Override
    public int featureLevel() {
        return FeatureLevel.ERASURE;
    }
}
