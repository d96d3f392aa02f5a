package io.statehouse.statemachine;

/** The number of a timeline, which is a branch of history. Until a fork, all commits are on {@link #MAIN}. */
public record TimelineId(int id) implements Comparable<TimelineId> {
    public static final TimelineId MAIN = new TimelineId(0);

    public TimelineId {
        if (id < 0) {
            throw new IllegalArgumentException("timeline id is negative: " + id);
        }
    }

    @Override
    public int compareTo(TimelineId other) {
        return Integer.compare(id, other.id);
    }
}
