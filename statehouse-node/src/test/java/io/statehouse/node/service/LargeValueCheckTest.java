package io.statehouse.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.LargeValue;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LargeValueCheckTest {
    private static final int COMMITS = 10;

    private final ReplicatedLog log = SoloLog.open(
            new Member("n1", "127.0.0.1:1", "127.0.0.1:1"),
            StateMachine.open(new TreeStore(), Limits.DEFAULT),
            Clock.systemUTC(),
            new SplittableRandom(1));
    private final LargeValueCheck check = new LargeValueCheck(log, new LimitGuard(Limits.DEFAULT));
    private final CompletableFuture<Void> allCame = new CompletableFuture<>();

    /** Whose parts were looked for, one after the other. */
    private final List<String> looked = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() {
        log.start();
    }

    @AfterEach
    void close() {
        log.close();
    }

    /** One who is asked before each part whether he still waits. */
    private CallContext caller(String name) {
        return new CallContext(
                new Authority(name, "", "", new AccessPolicy.Arrival("Commit", null, "", Trace.NONE)),
                CallContext.Hop.FREE,
                System.nanoTime() + TimeUnit.MINUTES.toNanos(1),
                () -> {
                    allCame.join();
                    looked.add(name);
                    return false;
                },
                Runnable::run);
    }

    @Test
    void callersTakeTurns() {
        List<CompletableFuture<Void>> checks = new ArrayList<>();
        for (int commit = 0; commit < COMMITS; commit++) {
            checks.add(check.passed(caller("greedy"), commit()));
        }
        checks.add(check.passed(caller("modest"), commit()));

        allCame.complete(null);

        for (CompletableFuture<Void> each : checks) {
            assertThat(each.handle((passed, refusal) -> Failures.of(refusal).kind())
                            .join())
                    .isEqualTo(ErrorKind.PARTS_MISSING);
        }
        assertThat(looked.indexOf("modest")).isEqualTo(1);
    }

    private static CommitTransaction commit() {
        PartId part = PartId.of(new byte[] {1});
        JsonBytes value = JsonBytes.of(new LargeValue(Limits.DEFAULT.partBytes() + 1L, List.of(part, part)));
        KeyOperation put = new KeyOperation.Put(new Agent("ns", "ada").key("k"), value);
        return new CommitTransaction(new TxnId("t"), List.of(put), List.of(), List.of(), CommitOrigin.NONE);
    }
}
