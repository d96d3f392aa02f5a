package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import java.util.ArrayList;
import java.util.List;

/**
 * A bounded superset of some commits. When there are too many ranges, the two closest are joined.
 *
 * @param ranges ascending, and neither overlapping nor adjacent
 */
public record CommitRanges(List<Range> ranges) {
    public static final CommitRanges NONE = new CommitRanges(List.of());

    /** Part of the stored format: replicas must join the same ranges. */
    static final int RANGES_MAX = 32;

    /** The commits from {@code first} through {@code last}. */
    public record Range(long first, long last) {}

    public CommitRanges {
        ranges = List.copyOf(ranges);
    }

    public CommitRanges plus(CommitTs commit) {
        return plus(commit.value());
    }

    CommitRanges plus(long at) {
        int next = 0;
        while (next < ranges.size() && ranges.get(next).last() < at) {
            next++;
        }
        if (next < ranges.size() && ranges.get(next).first() <= at) {
            return this;
        }
        List<Range> all = new ArrayList<>(ranges);
        all.add(next, new Range(at, at));
        while (all.size() > 1) {
            int closest = 1;
            for (int index = 2; index < all.size(); index++) {
                closest = gapBefore(index, all) < gapBefore(closest, all) ? index : closest;
            }
            if (all.size() <= RANGES_MAX && gapBefore(closest, all) > 0) {
                break;
            }
            long last = all.remove(closest).last();
            all.set(closest - 1, new Range(all.get(closest - 1).first(), last));
        }
        return new CommitRanges(all);
    }

    private static long gapBefore(int index, List<Range> ranges) {
        return ranges.get(index).first() - ranges.get(index - 1).last() - 1;
    }
}
