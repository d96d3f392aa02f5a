package io.statehouse.raft.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.LogRetention;
import io.statehouse.raft.disk.LogSegments;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PurgeRuleTest {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long NOBODY = Long.MAX_VALUE;
    private static final long RESERVE = 10 * GIB;
    private static final PurgeRule.Room AMPLE = new PurgeRule.Room(1_000 * GIB, 4 * GIB, 100 * GIB);

    private final PurgeRule rule = new PurgeRule(new LogRetention(64 << 20, 256 * MIB, 100_000, 1_000, RESERVE));

    @Test
    void aPurgeIsDueByEntriesByBytesOrOnANearlyFullDisk() {
        assertThat(rule.isDue(log(3, 33_333), AMPLE.freeBytes())).isFalse();
        assertThat(rule.isDue(log(2, 50_000), AMPLE.freeBytes())).isTrue();
        assertThat(rule.isDue(log(4, 10), AMPLE.freeBytes())).isTrue();
        assertThat(rule.isDue(log(2, 10), RESERVE + MIB)).isTrue();
    }

    @Test
    void smallEntriesAreKeptByCount() {
        var log = new LogSegments(
                LongStream.range(0, 10)
                        .mapToObj(i -> new LogSegments.Segment(i * 400, i * 400 + 399, MIB))
                        .toList(),
                3_999);

        assertThat(rule.purgeIndex(log, 3_999, NOBODY, AMPLE)).isEqualTo(2_799);
    }

    @Test
    void largeEntriesAreKeptBySize() {
        assertThat(rule.purgeIndex(log(4, 60), 239, NOBODY, AMPLE)).isEqualTo(179);
    }

    @Test
    void entriesThatAreNotInTheFlushedStateAndTheLastSegmentStay() {
        assertThat(rule.purgeIndex(log(4, 60), 118, NOBODY, AMPLE)).isEqualTo(59);
        assertThat(rule.purgeIndex(log(1, 60), 59, NOBODY, AMPLE)).isEqualTo(PurgeRule.NOTHING);
    }

    /** The leader needs the term of the follower's last entry to append after it. */
    @Test
    void theLogIsHeldFromTheLastEntryOfTheSlowestFollower() {
        var log = log(1_000, 1_000);

        assertThat(rule.purgeIndex(log, log.lastIndex(), -1, AMPLE)).isEqualTo(PurgeRule.NOTHING);
        assertThat(rule.purgeIndex(log, log.lastIndex(), 1_999, AMPLE)).isEqualTo(999);
        assertThat(rule.purgeIndex(log, log.lastIndex(), 2_000, AMPLE)).isEqualTo(1_999);
    }

    @Test
    void theHoldEndsBeforeItFillsTheDiskOrTheHeapOrOutgrowsTheState() {
        var log = log(1_000, 1_000);
        var disk = new PurgeRule.Room(RESERVE + log.bytes() - 1, AMPLE.heapBytes(), AMPLE.stateBytes());
        var heap = new PurgeRule.Room(AMPLE.freeBytes(), GIB, AMPLE.stateBytes());
        var state = new PurgeRule.Room(AMPLE.freeBytes(), AMPLE.heapBytes(), log.bytes() / 3);

        assertThat(rule.purgeIndex(log, log.lastIndex(), -1, disk)).isEqualTo(998_999);
        assertThat(rule.purgeIndex(log, log.lastIndex(), -1, heap)).isEqualTo(998_999);
        assertThat(rule.purgeIndex(log, log.lastIndex(), -1, state)).isEqualTo(998_999);
    }

    @Test
    void aLogThatIsTooLargeDropsTheArchivesEntriesBeforeAFollowers() {
        var log = log(1_000, 1_000);
        var heap = new PurgeRule.Room(AMPLE.freeBytes(), GIB, AMPLE.stateBytes());

        assertThat(rule.purgeIndex(log, log.lastIndex(), 5_000, 2_000, AMPLE)).isEqualTo(1_999);
        assertThat(rule.purgeIndex(log, log.lastIndex(), 5_000, 2_000, heap)).isEqualTo(4_999);
        assertThat(rule.purgeIndex(log, log.lastIndex(), 500, 0, heap)).isEqualTo(998_999);
    }

    /** Returns a log of full 64 MiB segments. */
    private static LogSegments log(int segments, long entriesEach) {
        return new LogSegments(
                LongStream.range(0, segments)
                        .mapToObj(i -> new LogSegments.Segment(i * entriesEach, (i + 1) * entriesEach - 1, 64 * MIB))
                        .toList(),
                segments * entriesEach - 1);
    }
}
