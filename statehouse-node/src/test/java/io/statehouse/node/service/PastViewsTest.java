package io.statehouse.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.storage.TreeStore;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PastViewsTest {
    private final StateMachine machine = StateMachine.open(new TreeStore(), Limits.DEFAULT);
    private final ReplicatedLog log = SoloLog.open(
            new Member("n1", "127.0.0.1:1", "127.0.0.1:1"), machine, Clock.systemUTC(), new SplittableRandom(1));

    @BeforeEach
    void start() {
        log.start();
    }

    @AfterEach
    void close() {
        log.close();
    }

    private static Agent agent(String id) {
        return new Agent(Agent.DEFAULT_NAMESPACE, id);
    }

    private CommitTs put(TxnId id, Agent agent) {
        KeyOperation put =
                new KeyOperation.Put(agent.key("k"), JsonBytes.ofTrusted("1".getBytes(StandardCharsets.UTF_8)));
        Reply reply = log.propose(new CommitTransaction(id, List.of(put), List.of(), List.of(), CommitOrigin.NONE))
                .join();
        return ((Reply.Committed) reply).commitTs();
    }

    /** Else a repetition would find its commit, and nothing of what it wrote, and be told that another had used its id. */
    @Test
    void whatIsCommittedAfterTheLookHasBegunHasNoOutcomeInIt() {
        TxnId id = new TxnId("id");

        PastViews before = new PastViews(machine);
        put(id, agent("ada"));

        assertThat(before.fate(id)).isNull();
        assertThat(new PastViews(machine).fate(id)).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void anAgentIsUnchangedUntilItsOwnKeysAreWritten() {
        CommitTs first = put(new TxnId("1"), agent("ada"));
        assertThat(new PastViews(machine).isUnchanged(agent("ada"), first)).isTrue();

        CommitTs second = put(new TxnId("2"), agent("bob"));
        assertThat(new PastViews(machine).isUnchanged(agent("ada"), first)).isTrue();
        assertThat(new PastViews(machine).isUnchanged(agent("bob"), first)).isFalse();

        put(new TxnId("3"), agent("ada"));
        assertThat(new PastViews(machine).isUnchanged(agent("ada"), first)).isFalse();
        assertThat(new PastViews(machine).isUnchanged(agent("ada"), second)).isFalse();
    }
}
