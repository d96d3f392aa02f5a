package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;

/**
 * Resets log time to the timestamp of this command's entry, after clocks were ahead for a long time. Each command
 * renews the time to live of a bounded number of keys, so it is repeated until none remain.
 */
public record ResetLogTime() implements SystemCommand {
    @Override
    public int featureLevel() {
        return FeatureLevel.LOG_TIME_RESETS;
    }
}
