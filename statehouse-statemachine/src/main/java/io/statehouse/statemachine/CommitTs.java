package io.statehouse.statemachine;

/**
 * The store-wide sequence number of a commit. Commits are numbered from 1 without gaps; 0 precedes the first.
 *
 * <p>It identifies the commit in a reply, and serves as the read-your-writes token, the resume token of a watch, the
 * position of a historical read and the cursor of a replay.
 */
public record CommitTs(long value) implements Comparable<CommitTs> {
    public static final CommitTs ZERO = new CommitTs(0);

    public CommitTs {
        if (value < 0) {
            throw new IllegalArgumentException("commit_ts is negative: " + value);
        }
    }

    public CommitTs next() {
        return new CommitTs(value + 1);
    }

    public boolean isAfter(CommitTs other) {
        return value > other.value;
    }

    @Override
    public int compareTo(CommitTs other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
