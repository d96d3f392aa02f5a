package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;

/** Deletes a timeline immediately. Its values are removed later, in small batches. */
public record DeleteTimeline(TxnId txnId, String namespace, TimelineId timeline, CommitOrigin origin)
        implements SettingCommand {
    @Override
    public int featureLevel() {
        return FeatureLevel.TIMELINES;
    }

    @Override
    public void check(FieldRules rules) {
        rules.id("namespace", namespace);
        rules.require(!timeline.equals(TimelineId.MAIN), "timeline", "is main, which every namespace has");
        rules.origin(origin);
    }

    @Override
    public long bytes() {
        return Sizes.of(namespace) + Sizes.logged(origin);
    }
}
