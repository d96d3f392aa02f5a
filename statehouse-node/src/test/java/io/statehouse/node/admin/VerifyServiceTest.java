package io.statehouse.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.limit.DiskGauge;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.StateService;
import io.statehouse.raft.LogException;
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
import io.statehouse.statemachine.storage.RocksStore;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.TreeStore;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerifyServiceTest {
    private static final int COMMITS = 3_000;
    private static final int CLOSED_TIMES = 5;
    private static final Agent ADA = new Agent(Agent.DEFAULT_NAMESPACE, "ada");
    private static final CallContext OPERATOR = new CallContext(
            new Authority("", "", "", new AccessPolicy.Arrival("Verify", null, "", Trace.NONE)),
            CallContext.Hop.FREE,
            Long.MAX_VALUE);

    @TempDir
    private Path directory;

    @Test
    void aStepIsAQuestionToTheLog() {
        var log = logOn(new TreeStore());
        log.start();
        try (var proof = service(log).begin(OPERATOR, CommitTs.ZERO)) {
            log.close();

            assertThatThrownBy(proof::step).isInstanceOf(LogException.Unavailable.class);
        }
    }

    /** As by a snapshot that is installed: the log goes on with another one. */
    @Test
    void whoseStoreWasReplacedIsToldToBeginAgain() {
        var replaced = RocksStore.open(directory);
        try (var proof = service(logOn(replaced)).begin(OPERATOR, CommitTs.ZERO)) {
            replaced.close();

            assertThat(refusal(proof)).isEqualTo(ErrorKind.NOT_READY);
        }
    }

    /** Where one is, the process ends here, and no assertion says so. */
    @Test
    void noDatabaseIsClosedDuringAStep() {
        try (var log = logOn(RocksStore.open(directory))) {
            log.start();
            commit(log);
        }
        for (int i = 0; i < CLOSED_TIMES; i++) {
            var log = logOn(RocksStore.open(directory));
            log.start();
            try (var proof = service(log).begin(OPERATOR, CommitTs.ZERO)) {
                var closing = CompletableFuture.runAsync(log::close);
                while (!closing.isDone()) {
                    var _ = catchThrowable(proof::step);
                }
                closing.join();

                assertThat(refusal(proof)).isEqualTo(ErrorKind.NOT_READY);
            }
        }
    }

    private static ErrorKind refusal(VerifyService.Run proof) {
        return Failures.of(catchThrowable(proof::step)).kind();
    }

    private static ReplicatedLog logOn(Store store) {
        var state = StateMachine.open(store, Limits.DEFAULT);
        return SoloLog.open(new Member("n1", "127.0.0.1:1", "127.0.0.1:1"), state, Clock.systemUTC(), new Random(1));
    }

    private static VerifyService service(ReplicatedLog log) {
        return new VerifyService(
                new StateService.Node(log, AccessPolicy.OPEN, new LimitGuard(Limits.DEFAULT), DiskGauge.of(null, 0)));
    }

    private static void commit(ReplicatedLog log) {
        var commits =
                IntStream.range(0, COMMITS).mapToObj(i -> log.propose(put(i))).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(commits).join();
    }

    private static CommitTransaction put(int i) {
        var put = new KeyOperation.Put(ADA.key("k" + i), JsonBytes.ofTrusted(new byte[] {'1'}));
        return new CommitTransaction(new TxnId("t" + i), List.of(put), List.of(), List.of(), CommitOrigin.NONE);
    }
}
