package io.statehouse.raft.cleanup;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.disk.CleanMark;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CleanupScopeTest {
    private static final CleanMark CLEANED = new CleanMark(new CommitTs(1), 1);

    private final StateMachine state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
    private long index;

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.ERASURE, FeatureLevel.EXACT_ERASURE})
    void coversWhatARunningErasureRewroteBeforeAFinishedOneReachedIt(int level) {
        execute(new RaiseFeatureLevel(level));
        execute(LogCommands.put("secret", "secret", "1"));
        CommitTs written = state.progress().commitTs();
        for (int number = 0; number < 40; number++) {
            execute(LogCommands.put("fill" + number, "fill" + number, "\"" + "x".repeat(500_000) + "\""));
        }
        erase(ErasureTarget.agent("ada"), true);
        erase(ErasureTarget.key("ada", "secret"), false);
        assertThat(state.erasures().finishedAfter(CommitTs.ZERO, 2))
                .singleElement()
                .matches(receipt -> receipt.tally().commits() == 0);

        assertThat(isCovered(written.value(), CLEANED)).isTrue();
        assertThat(CleanupScope.after(CommitTs.ZERO, CLEANED, state.erasures())).containsOnlyKeys(Table.values());
    }

    @Test
    void journalIsLimitedToTheRewrittenCommitsOnceTheDatabaseWasCleaned() {
        putSecretAtCommit3(FeatureLevel.EXACT_ERASURE);
        erase(ErasureTarget.key("ada", "secret"), true);

        // Commit 6 is the erasure's delete, which loses its name too.
        assertThat(LongStream.rangeClosed(1, 6).filter(commit -> isCovered(commit, CLEANED)))
                .containsExactly(3L, 6L);
        assertThat(LongStream.rangeClosed(1, 9)).allMatch(commit -> isCovered(commit, new CleanMark(CommitTs.ZERO, 0)));
    }

    @Test
    void receiptWithoutRangesCoversTheJournalFromItsFirstCommit() {
        putSecretAtCommit3(FeatureLevel.ERASURE);
        erase(ErasureTarget.key("ada", "secret"), true);

        assertThat(LongStream.rangeClosed(1, 6).filter(commit -> isCovered(commit, CLEANED)))
                .containsExactly(3L, 4L, 5L, 6L);
    }

    private void putSecretAtCommit3(int level) {
        execute(new RaiseFeatureLevel(level));
        List.of("a", "b", "secret", "c", "d").forEach(key -> execute(LogCommands.put(key, key, "1")));
    }

    private boolean isCovered(long commit, CleanMark mark) {
        var tables = CleanupScope.after(CommitTs.ZERO, mark, state.erasures());
        return tables.getOrDefault(Table.JOURNAL, List.of()).stream()
                .anyMatch(range -> range.holds(KeyCodec.ofNumber(commit)));
    }

    private void erase(ErasureTarget target, boolean withNames) {
        var scope = new ErasureScope("default", List.of(target), withNames);
        execute(new Erase(new TxnId("erase" + index), scope, "test", "tester"));
    }

    private void execute(Command command) {
        var batch = new LoggedBatch(new Stamp(1_000, new byte[] {(byte) index}), 1, index, List.of(command));
        var _ = state.execute(new LogPosition(1, index++), batch);
    }
}
