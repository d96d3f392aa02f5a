package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.node.agent.StoredKinds;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.restore.RecordKind;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.storage.TreeStore;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A kind of record cannot be added without deciding whether a restore carries it. */
class RecordKindTest {
    @Test
    void everyReservedAgentHasAKind() {
        assertThat(Stream.concat(ReservedKeys.SHARED_AGENTS.stream(), ReservedKeys.TIMELINE_AGENTS.stream()))
                .allSatisfy(agent -> assertThat(RecordKind.values()).anyMatch(kind -> kind.isIn(agent)));
    }

    @ParameterizedTest
    @CsvSource({"@tools,vetoed/1", "@approvals,vetoed/1", "@events:s,run/vetoed", "@events:s,call/vetoed/1", "@vetoes,1"
    })
    void keyOfANewKindFailsTheTestsThatStoreIt(String agent, String name) {
        try (StateMachine state = StateMachine.open(new TreeStore(), Limits.DEFAULT)) {
            var commit = new CommitTransaction(
                    new TxnId("t"),
                    List.of(new KeyOperation.Put(
                            new Agent("n", agent).key(name),
                            DocumentBuilder.empty().toJson())),
                    List.of(),
                    List.of(),
                    new CommitOrigin("", "", List.of(new CommitOrigin.Label("statehouse.method", "runs.veto"))));
            var _ = state.execute(
                    new LogPosition(1, 0), new LoggedBatch(new Stamp(1, new byte[32]), 1, 1, List.of(commit)));

            assertThatThrownBy(() -> StoredKinds.assertListed(state)).hasMessageContaining(agent + " " + name);
        }
    }
}
