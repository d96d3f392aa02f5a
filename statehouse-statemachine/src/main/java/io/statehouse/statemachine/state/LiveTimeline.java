package io.statehouse.statemachine.state;

import io.statehouse.statemachine.TimelineId;
import java.util.ArrayList;
import java.util.List;

/**
 * A timeline that was created and has not been deleted.
 *
 * @param ancestors the timelines that it inherits keys from, parent first, each up to the last inherited commit
 * @param created the commit that created it
 * @param endsMillis the log time at which it expires and is deleted; 0 = never
 * @param isWithoutEffects whether the agent layer refuses tool side effects on it
 */
public record LiveTimeline(
        TimelineId timeline,
        String namespace,
        String name,
        List<Lineage.Span> ancestors,
        CommitPoint created,
        long endsMillis,
        boolean isWithoutEffects) {
    public LiveTimeline {
        ancestors = List.copyOf(ancestors);
    }

    /** Returns the parent timeline, up to the fork point. */
    public Lineage.Span parent() {
        return ancestors.getFirst();
    }

    public Lineage lineage() {
        List<Lineage.Span> spans = new ArrayList<>(ancestors.size() + 1);
        spans.add(Lineage.Span.whole(timeline));
        spans.addAll(ancestors);
        return new Lineage(spans);
    }
}
