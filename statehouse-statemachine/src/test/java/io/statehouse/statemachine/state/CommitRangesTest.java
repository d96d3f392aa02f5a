package io.statehouse.statemachine.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.RandomSeed;
import io.statehouse.statemachine.state.CommitRanges.Range;
import org.junit.jupiter.api.Test;

class CommitRangesTest {
    private static CommitRanges of(long... commits) {
        CommitRanges ranges = CommitRanges.NONE;
        for (long commit : commits) {
            ranges = ranges.plus(new CommitTs(commit));
        }
        return ranges;
    }

    @Test
    void adjacentCommitsFormOneRange() {
        assertThat(of(9, 3, 5, 4, 4).ranges()).containsExactly(new Range(3, 5), new Range(9, 9));
    }

    @Test
    void manyCommitsStayCoveredAndTheWidestGapStaysOpen() {
        long[] commits = RandomSeed.random(CommitRangesTest.class)
                .longs(500, 1, 10_000)
                .map(commit -> commit % 2 == 0 ? commit : commit + 1_000_000)
                .toArray();

        var ranges = of(commits).ranges();

        assertThat(ranges).hasSize(CommitRanges.RANGES_MAX).allMatch(range -> range.last() - range.first() < 10_000);
        for (long commit : commits) {
            assertThat(ranges).anyMatch(range -> range.first() <= commit && commit <= range.last());
        }
    }
}
