package io.statehouse.statemachine.command;

/**
 * Raises the active {@link io.statehouse.statemachine.FeatureLevel}, which allows that level's commands in the log. A
 * level below the current one is ignored. The leader logs this command itself when all members support the level.
 */
public record RaiseFeatureLevel(int level) implements SystemCommand {
    @Override
    public int featureLevel() {
        return level;
    }
}
