package io.statehouse.statemachine.command;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Creates a timeline that starts with the state of its parent at a commit.
 *
 * @param ttlMillis the time to live, counted from log time; 0 = until it is deleted
 * @param isWithoutEffects whether the agent layer denies tool side effects on the timeline and its descendants
 */
public record CreateTimeline(
        TxnId txnId,
        String namespace,
        String name,
        Fork from,
        long ttlMillis,
        boolean isWithoutEffects,
        CommitOrigin origin)
        implements SettingCommand {
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,62}");
    /** The name of the timeline that every namespace has. */
    public static final String MAIN = "main";

    /**
     * The point at which a timeline branches from its parent.
     *
     * @param at the last inherited commit; null = the latest commit when the command is applied
     */
    public record Fork(TimelineId parent, @Nullable CommitTs at) {}

    @Override
    public int featureLevel() {
        return FeatureLevel.TIMELINES;
    }

    @Override
    public void check(FieldRules rules) {
        rules.id("namespace", namespace);
        rules.require(
                NAME.matcher(name).matches() && !name.equals(MAIN),
                "name",
                "is not 1 to 63 of a-z 0-9 . _ - beginning with a letter or digit, or reserved");
        rules.notNegative("ttl_ms", ttlMillis);
        rules.atMost("ttlMax", Limits.TTL_MAX.toMillis(), ttlMillis);
        rules.origin(origin);
    }

    @Override
    public long bytes() {
        return Sizes.of(namespace) + Sizes.of(name) + Sizes.logged(origin);
    }
}
