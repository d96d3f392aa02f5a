package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.Rpc;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader decides without a read barrier. The barrier here reveals a limit that a later leader has set. */
class UnconfirmedDecisionTest {
    private final MeddlingLog log = new MeddlingLog(SoloLog.open(
            new Member("n1", "127.0.0.1:1", "127.0.0.1:1"),
            StateMachine.open(new TreeStore(), Limits.DEFAULT),
            Clock.systemUTC(),
            new SplittableRandom(1)));
    private final TestNode node = TestNode.start(Map.of(), log);
    private final Rpc rpc = new Rpc(node.httpPort());

    @BeforeEach
    void setBudget() {
        rpc.call("budget.set", "{\"budget\":\"namespace\",\"money\":10}");
        rpc.call("budget.reserve", "{\"money\":0}");
    }

    @AfterEach
    void stop() {
        rpc.close();
        node.close();
    }

    @Test
    void aCommitInTheTermNeedsNoBarrier() {
        log.leadWith(log::propose);
        revealLimit(0);

        assertThat(reserve(1)).contains("\"status\":\"reserved\"");
    }

    @Test
    void aRefusalIsDecidedAgainAfterABarrier() {
        log.leadWith(log::propose);
        revealLimit(20);

        assertThat(reserve(15)).contains("\"status\":\"reserved\"");
    }

    @Test
    void aDeposedLeaderDecidesAgain() {
        log.leadWith(command -> CompletableFuture.failedFuture(new LogException.NotLeader(null)));
        revealLimit(0);

        assertThat(reserve(1)).contains("has 0 of 0 money left");
    }

    @Test
    void aCommitWhoseReplyWasLostIsFoundAndNotRepeated() {
        log.leadWith(command -> log.propose(command).thenCompose(reply -> unknown()));

        assertThat(reserve(4)).contains("\"status\":\"reserved\"");
        assertThat(reserve(7)).contains("has 6 of 10 money left");
    }

    @Test
    void aRefusalDoesNotHideAnUnknownOutcome() {
        log.leadWith(command -> unknown());
        revealLimit(0);

        assertThat(reserve(1)).contains("to learn the outcome");
    }

    private static CompletableFuture<Reply> unknown() {
        return CompletableFuture.failedFuture(new LogException.OutcomeUnknown("no acknowledgment", null));
    }

    private void revealLimit(int money) {
        var put = new KeyOperation.Put(
                new Agent(rpc.namespace(), "@budgets").key("namespace/total"),
                DocumentBuilder.empty()
                        .with("limits", DocumentBuilder.empty().with("money", money))
                        .toJson());
        log.commitDuringTheNextWait(
                new CommitTransaction(new TxnId("limit"), List.of(put), List.of(), List.of(), CommitOrigin.NONE));
    }

    private String reserve(int money) {
        return JsonWriter.text(rpc.answer("budget.reserve", "{\"money\":" + money + "}"));
    }
}
