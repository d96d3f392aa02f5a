package io.statehouse.raft.cleanup;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.cleanup.CleanupStatus.Phase;
import io.statehouse.raft.disk.CleanMark;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.command.CleanupProgress;
import io.statehouse.statemachine.command.MemberCleanup;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CleanupRoundTest {
    private static final CommitTs LAST = new CommitTs(20);
    private static final long NOW = 1_800_000_000_000L;
    private static final Duration INTERVAL = Duration.ofHours(3);
    private static final Set<String> MEMBERS = Set.of("n1", "n2");
    private static final CleanupStatus CLEAN = status(20, NOW, Phase.IDLE);
    private static final CleanupStatus DIRTY = status(0, 0, Phase.IDLE);

    private static CleanupStatus status(long through, long millis, Phase phase) {
        return CleanupStatus.decode(new CleanupStatus(new CleanMark(new CommitTs(through), millis), phase).encode());
    }

    private static CleanupRound round(CleanupStatus n1, CleanupStatus n2) {
        return new CleanupRound(MEMBERS, new TreeMap<>(Map.of("n1", n1, "n2", n2)), false);
    }

    private static long closed(CleanupRound first, CleanupRound second) {
        return second.progress(first, CleanupProgress.NONE, LAST)
                .closedThrough()
                .value();
    }

    @Test
    void receiptsCloseAtTheLowestMarkOfTwoEqualRounds() {
        var both = round(CLEAN, status(15, NOW, Phase.IDLE));

        assertThat(closed(both, both)).isEqualTo(15);
        assertThat(closed(CleanupRound.NONE, both)).isZero();
    }

    @Test
    void aMemberThatWasDirtyBetweenTwoRoundsDelaysTheReceipt() {
        assertThat(closed(round(CLEAN, CLEAN), round(CLEAN, status(20, NOW + 1, Phase.IDLE))))
                .isZero();
    }

    @Test
    void aJoiningNodeKeepsTheReceiptOpen() {
        var joining = new CleanupRound(MEMBERS, round(CLEAN, CLEAN).responses(), true);

        assertThat(closed(joining, joining)).isZero();
    }

    @Test
    void aSilentMemberKeepsTheReceiptOpenEvenIfItWasClean() {
        CleanupProgress stored = round(CLEAN, CLEAN).progress(CleanupRound.NONE, CleanupProgress.NONE, LAST);
        var silent = new CleanupRound(MEMBERS, new TreeMap<>(Map.of("n1", CLEAN)), false);

        CleanupProgress progress = silent.progress(silent, stored, LAST);

        assertThat(progress.isClosed(LAST)).isFalse();
        assertThat(progress.members().getLast())
                .isEqualTo(new MemberCleanup("n2", LAST, NOW, false, CleanupRound.NO_RESPONSE));
    }

    @Test
    void aRemovedMemberIsListedAsNotCleanAndDoesNotKeepTheReceiptOpen() {
        CleanupProgress stored = round(CLEAN, DIRTY).progress(CleanupRound.NONE, CleanupProgress.NONE, LAST);
        var alone = new CleanupRound(Set.of("n1"), new TreeMap<>(Map.of("n1", CLEAN)), false);

        CleanupProgress progress = alone.progress(alone, stored, LAST);

        assertThat(progress.isClosed(LAST)).isTrue();
        assertThat(progress.members().getLast()).isEqualTo(new MemberCleanup("n2", CommitTs.ZERO, 0, true, ""));
    }

    @Test
    void membersTakeTurnsUnlessTheErasureIsUrgent() {
        assertThat(round(DIRTY, DIRTY).due(LAST, CommitTs.ZERO, INTERVAL, NOW, 0))
                .containsExactly("n1");
        assertThat(round(DIRTY, DIRTY).due(LAST, CommitTs.ZERO, INTERVAL, NOW, 1))
                .containsExactly("n2");
        assertThat(round(status(0, 0, Phase.COMPACTION), DIRTY).due(LAST, CommitTs.ZERO, INTERVAL, NOW, 0))
                .isEmpty();
        assertThat(round(status(0, 0, Phase.COPIES), DIRTY).due(LAST, CommitTs.ZERO, INTERVAL, NOW, 0))
                .containsExactly("n2");
        assertThat(round(DIRTY, DIRTY).due(LAST, LAST, INTERVAL, NOW, 0)).containsExactly("n1", "n2");
    }

    @Test
    void aMemberCleansOncePerIntervalUnlessTheErasureIsUrgent() {
        var recent = round(CLEAN, status(10, NOW, Phase.IDLE));
        long later = NOW + INTERVAL.toMillis();

        assertThat(recent.due(LAST, CommitTs.ZERO, INTERVAL, later - 1, 0)).isEmpty();
        assertThat(recent.due(LAST, CommitTs.ZERO, INTERVAL, later, 0)).containsExactly("n2");
        assertThat(recent.due(LAST, LAST, INTERVAL, NOW, 0)).containsExactly("n2");
    }

    @Test
    void largerStoresCleanLessOftenButWithinADay() {
        assertThat(CleanupRound.interval(0)).hasHours(1);
        assertThat(CleanupRound.interval(320L << 20)).hasHours(10);
        assertThat(CleanupRound.interval(1L << 40)).hasHours(18);
    }
}
