package io.statehouse.node.grpc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.grpc.mapping.StateReads;
import io.statehouse.node.limit.DiskGauge;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.limit.WaitDeadlines;
import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.node.service.PeerCalls;
import io.statehouse.node.service.StateService;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.node.staging.TransactionService;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.StreamedRead;
import io.statehouse.proto.v1.StreamedReadAnswer;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Groups of reads, with a leader that is confirmed when the test says so. */
class GatheredReadsTest {
    private static final long HELD_MAX = 64L << 20;
    private static final int MANY = 20;
    private static final int VALUE_BYTES = 1_000_000;

    private final List<CompletableFuture<Void>> questions = new ArrayList<>();
    private final List<Throwable> failed = new ArrayList<>();
    private final WaitDeadlines deadlines = new WaitDeadlines(new SplittableRandom(1));
    private final NodeMetrics metrics = new NodeMetrics();
    private final Taker taker = new Taker();
    private final FairShareLimiter held = new FairShareLimiter("requestBytesUnderWayMax", HELD_MAX);
    private final ReplicatedLog solo = SoloLog.open(
            new Member("n1", "", ""),
            StateMachine.open(proxy(Store.class, new TreeStore(), this::onStore), Limits.DEFAULT),
            Clock.systemUTC(),
            new Random(1));
    private final CallStream<StreamedRead, StreamedReadAnswer> stream = stream();
    private boolean isDiskBroken;
    private int valuesRead;

    @BeforeEach
    void write() {
        solo.start();
        var key = new Agent("default", "ada").key("k");
        var value = JsonBytes.ofTrusted(("\"" + "x".repeat(VALUE_BYTES) + "\"").getBytes(StandardCharsets.UTF_8));
        solo.propose(new CommitTransaction(
                        new TxnId("t"),
                        List.of(new KeyOperation.Put(key, value)),
                        List.of(),
                        List.of(),
                        CommitOrigin.NONE))
                .join();
        stream.start(() -> {});
    }

    @AfterEach
    void close() {
        solo.close();
        deadlines.close();
        metrics.close();
    }

    @Test
    void whatComesWhileOneIsAskedForNeedsALaterQuestion() {
        read(1);
        read(2);
        read(3);
        assertThat(questions).hasSize(1);

        questions.get(0).complete(null);

        assertThat(taker.numbers()).containsExactly(1L);
        assertThat(questions).hasSize(2);
        questions.get(1).complete(null);
        assertThat(taker.numbers()).containsExactly(1L, 2L, 3L);
        assertThat(metrics.scrape()).contains("statehouse_rpc_ended_total{rpc=\"GetState\",status=\"OK\"} 3.0");
    }

    @Test
    void aStoreThatCannotBeReadIsNoAnswer() {
        isDiskBroken = true;

        read(1);
        questions.get(0).complete(null);

        assertThat(failed).hasSize(1).first().isInstanceOf(StoreFailedException.class);
        assertThat(taker.taken).hasSize(1);
        assertThat(taker.taken.get(0).getError().getCode()).isEqualTo(ErrorCode.STORAGE_ERROR);
        assertThat(metrics.scrape()).contains("statehouse_rpc_ended_total{rpc=\"GetState\",status=\"INTERNAL\"} 1.0");
    }

    @Test
    void whoDoesNotTakeAnswersIsReadForNoFurtherAndInOrder() {
        read(0);
        for (int number = 1; number <= MANY; number++) {
            read(number);
        }
        taker.isReady = false;
        questions.get(0).complete(null);
        questions.get(1).complete(null);

        assertThat(valuesRead).isLessThanOrEqualTo((int) (GatheredReads.RESPONSE_BYTES_MAX / VALUE_BYTES) + 1);
        assertThat(questions).hasSize(2);

        read(MANY + 1);
        taker.becomeReady();
        for (int next = 2; next < questions.size(); next++) {
            questions.get(next).complete(null);
        }
        assertThat(taker.numbers())
                .containsExactly(LongStream.rangeClosed(0, MANY + 1).boxed().toArray(Long[]::new));
    }

    @Test
    void whatIsKeptOfRequestsIsChargedUntilTheyAreAnswered() {
        read(1);
        read(2);
        assertThat(held.taken()).isGreaterThan(2 * CallStream.REQUEST_BYTES);

        questions.get(0).complete(null);
        questions.get(1).complete(null);

        assertThat(held.taken()).isZero();
    }

    @Test
    void whoseRequestsTakeTooMuchIsRefusedFurtherOnes() {
        held.add("connection ", HELD_MAX);

        read(1);

        assertThat(questions).isEmpty();
        assertThat(taker.taken.get(0).getError().getCode()).isEqualTo(ErrorCode.OVERLOADED);
    }

    @Test
    void forWhomIsGoneNothingIsAsked() {
        read(1);
        read(2);

        taker.onCancel.run();
        questions.get(0).complete(null);

        assertThat(questions).hasSize(1);
        assertThat(taker.taken).isEmpty();
        assertThat(held.taken()).isZero();
    }

    /** It may be the one that applies entries, and all commits wait for that. */
    @Test
    void aThreadThatSendsIsNotKeptByAnswersThatComeFasterThanItSends() {
        int all = 2 * CallStream.SENT_AT_ONCE_MAX;
        var others = new ArrayDeque<Runnable>();
        var busy = new CallStream<StreamedRead, StreamedReadAnswer>(taker, (read, call) -> {}, others::add);
        taker.onTaken = () -> {
            if (taker.taken.size() < all) {
                busy.respond(StreamedReadAnswer.getDefaultInstance());
            }
        };

        busy.respondInline(List.of(StreamedReadAnswer.getDefaultInstance()));

        assertThat(taker.taken).hasSize(CallStream.SENT_AT_ONCE_MAX);
        while (!others.isEmpty()) {
            others.remove().run();
        }
        assertThat(taker.taken).hasSize(all);
    }

    private void read(long number) {
        stream.onNext(StreamedRead.newBuilder()
                .setNumber(number)
                .setGet(GetStateRequest.newBuilder().setAgentId("ada").setKey("k"))
                .build());
    }

    private CallStream<StreamedRead, StreamedReadAnswer> stream() {
        var log = proxy(ReplicatedLog.class, solo, this::onLog);
        var limits = NodeLimits.DEFAULT;
        var guard = new LimitGuard(Limits.DEFAULT);
        var node = new StateService.Node(log, AccessPolicy.OPEN, guard, DiskGauge.of(null, 0));
        var peers = proxy(PeerCalls.class, this, (method, arguments, real) -> null);
        var state = new StateService(node, peers, metrics, deadlines);
        var home = new TransactionService.Home("n1", Clock.systemUTC(), System::nanoTime, new Random(1));
        var transactions = new TransactionService(state, node, limits, metrics, home);
        var nobody = new Authority("", "", "", new AccessPolicy.Arrival("ReadStream", null, "", Trace.NONE));
        var reader = new CallContext(nobody, CallContext.Hop.FREE, Long.MAX_VALUE);
        var reads = new StateReads(state, transactions, guard, limits, new ValueStarts(log));
        return new CallStream<>(
                taker, new GatheredReads(state, reads, new OpenStreams(limits, held, metrics), reader), Runnable::run);
    }

    private @Nullable Object onStore(Method method, @Nullable Object[] arguments, Real real) throws Throwable {
        if (method.getName().equals("get") && arguments[0] == Table.JOURNAL) {
            valuesRead++;
            if (isDiskBroken) {
                throw new StoreFailedException("broken");
            }
        }
        return real.call();
    }

    private @Nullable Object onLog(Method method, @Nullable Object[] arguments, Real real) throws Throwable {
        if (method.getName().equals("awaitReadable")) {
            var question = new CompletableFuture<Void>();
            questions.add(question);
            Object answer = question;
            return answer;
        }
        try {
            return real.call();
        } catch (StoreFailedException e) {
            failed.add(e);
            throw e;
        }
    }

    /** What the object behind a proxy does. */
    private interface Real {
        @Nullable
        Object call() throws Throwable;
    }

    private interface Observer {
        @Nullable
        Object call(Method method, @Nullable Object[] arguments, Real real) throws Throwable;
    }

    private static <T> T proxy(Class<T> type, Object behind, Observer observer) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, given) -> {
            var arguments = given == null ? new Object[0] : given;
            return observer.call(method, arguments, () -> {
                try {
                    return method.invoke(behind, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getTargetException();
                }
            });
        }));
    }

    /** Takes answers when it is ready. */
    private static final class Taker extends ServerCallStreamObserver<StreamedReadAnswer> {
        private final List<StreamedReadAnswer> taken = new ArrayList<>();
        private boolean isReady = true;
        private Runnable onReady = () -> {};
        private Runnable onCancel = () -> {};
        private Runnable onTaken = () -> {};

        List<Long> numbers() {
            return taken.stream().map(StreamedReadAnswer::getNumber).toList();
        }

        void becomeReady() {
            isReady = true;
            onReady.run();
        }

        @Override
        public void onNext(StreamedReadAnswer answer) {
            taken.add(answer);
            onTaken.run();
        }

        @Override
        public void onError(Throwable failure) {
            throw new AssertionError(failure);
        }

        @Override
        public void onCompleted() {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {
            onCancel = handler;
        }

        @Override
        public void setCompression(String compression) {}

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {
            onReady = handler;
        }

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean isOn) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void disableAutoRequest() {}
    }
}
