package io.statehouse.raft.cleanup;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.LogCommands;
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
import java.util.Map;
import org.junit.jupiter.api.Test;

class CleanupScopeTest {
    private final StateMachine state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
    private long index;

    @Test
    void coversWhatARunningErasureRewroteBeforeAFinishedOneReachedIt() {
        execute(new RaiseFeatureLevel(FeatureLevel.ERASURE));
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

        Map<Table, byte[]> tables = CleanupScope.after(CommitTs.ZERO, state.erasures());

        assertThat(tables.get(Table.JOURNAL)).isEqualTo(KeyCodec.ofNumber(written.value()));
        assertThat(tables).containsOnlyKeys(Table.values());
    }

    private void erase(ErasureTarget target, boolean withNames) {
        var scope = new ErasureScope("default", List.of(target), withNames);
        execute(new Erase(new TxnId("erase" + index), scope, "test", "tester"));
    }

    private void execute(Command command) {
        var batch = new LoggedBatch(new Stamp(1_000, new byte[] {(byte) index}), 1, index, List.of(command));
        var unused = state.execute(new LogPosition(1, index++), batch);
    }
}
