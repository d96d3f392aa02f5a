package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.command.CleanupProgress;
import io.statehouse.statemachine.command.MemberCleanup;
import io.statehouse.statemachine.erasure.Cleanups;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.List;
import org.junit.jupiter.api.Test;

class CleanupsTest {
    private static final MemberCleanup REMOVED = new MemberCleanup("n2@old", CommitTs.ZERO, 0, true, "");

    private final TreeStore store = new TreeStore();
    private final Cleanups cleanups = new Cleanups(store);

    private static MemberCleanup clean(long through) {
        return new MemberCleanup("n1", new CommitTs(through), 1_000 + through, false, "");
    }

    private void record(long closedThrough, MemberCleanup... members) {
        try (var unit = new WriteUnit(store)) {
            Cleanups.record(new CleanupProgress(new CommitTs(closedThrough), List.of(members)), unit);
            store.write(unit);
        }
    }

    @Test
    void aClosedReceiptKeepsTheMembersAndTimesThatClosedIt() {
        record(10, clean(10), REMOVED);
        assertThat(cleanups.latest().members()).containsExactly(clean(10));
        record(20, clean(20));

        assertThat(cleanups.of(new CommitTs(10)).members()).containsExactly(clean(10), REMOVED);
        assertThat(cleanups.of(new CommitTs(11)).members()).containsExactly(clean(20));
        assertThat(cleanups.of(new CommitTs(20)).isClosed(new CommitTs(20))).isTrue();
        assertThat(cleanups.of(new CommitTs(21)).isClosed(new CommitTs(21))).isFalse();
    }

    @Test
    void staleProgressDoesNotReopenAReceipt() {
        record(10, clean(10));
        record(0, clean(0));

        assertThat(cleanups.latest().isClosed(new CommitTs(10))).isTrue();
        assertThat(cleanups.of(new CommitTs(10)).members()).containsExactly(clean(10));
    }

    @Test
    void aRestoreReopensAllReceipts() {
        record(10, clean(10));

        Cleanups.reopenAll(store);

        assertThat(cleanups.of(new CommitTs(10))).isEqualTo(CleanupProgress.NONE);
    }
}
