package io.statehouse.statemachine.view;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.KeyHeads;
import io.statehouse.statemachine.state.StoredEntry;
import org.jspecify.annotations.Nullable;

/** Presents the single keys of a view on the main timeline to the decider. */
record ViewHeads(StateView view) implements KeyHeads {
    @Override
    public int featureLevel() {
        return FeatureLevel.LATEST;
    }

    @Override
    public KeyHead headOf(Key key) {
        StoredEntry entry = view.find(key);
        return entry == null
                ? KeyHead.NEVER
                : new KeyHead(entry.version(), entry.commitTs(), !entry.isTombstone(), entry.expiresMillis());
    }

    @Override
    public @Nullable JsonBytes valueOf(Key key) {
        StoredEntry entry = view.find(key);
        return entry == null ? null : entry.value();
    }

    @Override
    public boolean exists(TimelineId timeline, String namespace) {
        return timeline.equals(TimelineId.MAIN);
    }

    @Override
    public Found keysOf(Agent agent, String prefix, int probesMax) {
        throw new DraftException("a delete by prefix cannot be drafted");
    }

    @Override
    public Change firstChangeAfter(CommitTs commitTs, Agent agent) {
        throw new DraftException("a condition on a whole agent cannot be drafted");
    }
}
