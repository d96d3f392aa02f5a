package io.statehouse.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.limit.DiskGauge;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.limit.WaitDeadlines;
import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.view.StateView;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which thread answers a short read of the past, and what is told to who comes late. */
class StateServiceTest {
    private static final ReadPoint PAST =
            new ReadPoint(new ReadPoint.Freshness.Linearizable(), new ReadPoint.Moment.AtCommit(CommitTs.ZERO));

    private final Queue<Runnable> handedOver = new ConcurrentLinkedQueue<>();
    private final CallContext caller = new CallContext(
            new Authority("", "", "", new AccessPolicy.Arrival("GetState", null, "", Trace.NONE)),
            CallContext.Hop.FREE,
            Long.MAX_VALUE,
            handedOver::add);
    private final WaitDeadlines deadlines = new WaitDeadlines(new SplittableRandom(1));
    private final NodeMetrics metrics = new NodeMetrics();
    private final ReplicatedLog log = SoloLog.open(
            new Member("n1", "127.0.0.1:1", "127.0.0.1:1"),
            StateMachine.open(new TreeStore(), Limits.DEFAULT),
            Clock.systemUTC(),
            new SplittableRandom(1));
    private final StateService state = new StateService(
            new StateService.Node(log, AccessPolicy.OPEN, new LimitGuard(Limits.DEFAULT), DiskGauge.of(null, 0)),
            new NoPeers(),
            metrics,
            deadlines);

    @BeforeEach
    void start() {
        log.start();
    }

    @AfterEach
    void close() {
        log.close();
        deadlines.close();
        metrics.close();
    }

    @Test
    void aCommitThatIsHereIsReadByTheThreadOfTheCall() {
        assertThat(read()).isCompletedWithValue(CommitTs.ZERO);
        assertThat(handedOver).isEmpty();
    }

    @Test
    void aVirtualThreadHandsTheReadOver() throws InterruptedException {
        List<CompletableFuture<CommitTs>> answers = new CopyOnWriteArrayList<>();
        Thread.startVirtualThread(() -> answers.add(read())).join();

        assertThat(answers.getFirst()).isNotDone();
        handedOver.remove().run();
        assertThat(answers.getFirst()).isCompletedWithValue(CommitTs.ZERO);
    }

    @Test
    void theOutcomeOfAnIdIsToldWhenTheTimeOfTheCallIsOver() {
        var late = new CallContext(caller.authority(), CallContext.Hop.FREE, System.nanoTime());

        assertThat(late.isLate()).isTrue();
        assertThat(state.fate(late, new TxnId("t"))).isCompletedWithValue(new TransactionOutcome.Unknown());
    }

    @Test
    void transientRefusalOfAResolveIsAnErrorAndNotTheOutcomeOfTheTransaction() {
        Reply postponed = new Reply.LimitExceeded(Limits.ENTRY_READS, 1, 2);

        assertThatThrownBy(() -> TransactionOutcome.of(new TxnId("t"), postponed))
                .isInstanceOfSatisfying(
                        ServiceException.class,
                        error -> assertThat(error.kind()).isEqualTo(ErrorKind.OVERLOADED));
    }

    @Test
    void onlySmallResponsesAreSentFromTheApplyThread() {
        Agent agent = new Agent(Agent.DEFAULT_NAMESPACE, "ada");
        List<KeyOperation> deletes = IntStream.range(0, 257)
                .<KeyOperation>mapToObj(number -> new KeyOperation.Delete(agent.key("k" + number)))
                .toList();

        assertThat(proposalOf(deletes.subList(0, 256))).isEqualTo("proposeInline");
        assertThat(proposalOf(deletes)).isEqualTo("propose");
        assertThat(proposalOf(List.of(new KeyOperation.DeletePrefix(agent, "k"))))
                .isEqualTo("propose");
    }

    /** Returns the method of the log that commitInline proposes the operations with. */
    private String proposalOf(List<KeyOperation> operations) {
        List<String> called = new ArrayList<>();
        var observed = (ReplicatedLog) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicatedLog.class}, (proxy, method, arguments) -> {
                    called.add(method.getName());
                    return method.invoke(log, arguments);
                });
        var node = new StateService.Node(
                observed, AccessPolicy.OPEN, new LimitGuard(Limits.DEFAULT), DiskGauge.of(null, 0));
        var transaction = new CommitTransaction(
                new TxnId("t" + operations.size()), operations, List.of(), List.of(), CommitOrigin.NONE);
        var _ = new StateService(node, new NoPeers(), metrics, deadlines).commitInline(caller, transaction);
        return called.stream()
                .filter(name -> name.startsWith("propose"))
                .findFirst()
                .orElseThrow();
    }

    private CompletableFuture<CommitTs> read() {
        return state.readAtOnce(caller, Agent.DEFAULT_NAMESPACE, PAST, StateView::at);
    }

    private static final class NoPeers implements PeerCalls {
        @Override
        public CompletableFuture<Reply.Committed> commit(
                Member leader, CommitTransaction transaction, CallContext caller, OptionalLong forwardingKey) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<TransactionOutcome> resolve(Member leader, TxnId id, CallContext caller) {
            throw new UnsupportedOperationException();
        }
    }
}
