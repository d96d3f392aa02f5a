package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import java.util.List;

/**
 * The timelines that store a timeline's keys: the timeline itself, then each ancestor up to its fork point.
 *
 * @param spans the timeline itself first, main last; their commits do not overlap
 */
public record Lineage(List<Span> spans) {
    /** The lineage of main, in every namespace. */
    public static final Lineage MAIN = new Lineage(List.of(Span.whole(TimelineId.MAIN)));

    /**
     * A timeline up to a commit.
     *
     * @param upTo the last commit included
     */
    public record Span(TimelineId timeline, CommitTs upTo) {
        /** An upper bound on all commits. */
        private static final CommitTs END = new CommitTs(Long.MAX_VALUE - 1);

        public static Span whole(TimelineId timeline) {
            return new Span(timeline, END);
        }

        /** Returns this span truncated at a commit. */
        public Span asOf(CommitTs at) {
            return upTo.isAfter(at) ? new Span(timeline, at) : this;
        }
    }

    public Lineage {
        spans = List.copyOf(spans);
    }

    public boolean isMain() {
        return spans.size() == 1;
    }

    /** Returns the timeline whose lineage this is. */
    public TimelineId timeline() {
        return spans.getFirst().timeline();
    }

    /** Returns the timeline on which a commit of this lineage was made. */
    public TimelineId madeOn(CommitTs commit) {
        int index = 0;
        while (index + 1 < spans.size() && !commit.isAfter(spans.get(index + 1).upTo())) {
            index++;
        }
        return spans.get(index).timeline();
    }
}
