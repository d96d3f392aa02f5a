package io.statehouse.node.grpc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import io.statehouse.node.CountedLog;
import io.statehouse.node.HandClock;
import io.statehouse.node.caller.EventAccess;
import io.statehouse.node.grpc.mapping.EventMapper;
import io.statehouse.node.grpc.mapping.ValueForm;
import io.statehouse.node.history.HistoryFilter;
import io.statehouse.node.history.WatchCursor;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.proto.v1.ValueFormat;
import io.statehouse.proto.v1.WatchResponse;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.storage.TreeStore;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WatchStreamTest {
    private static final long COMMITS = 1_500;
    private static final long OF_OTHERS = 100;
    private static final Agent ADA = new Agent(Agent.DEFAULT_NAMESPACE, "ada");
    private static final Agent BOB = new Agent(Agent.DEFAULT_NAMESPACE, "bob");

    /** Else a reader that loses its node has the next one search from the start, and may never get to the end. */
    @Test
    void aSearchThroughTheHistorySaysHowFarItIs() {
        var state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        try (var log = SoloLog.open(new Member("n1", "", ""), state, Clock.systemUTC(), new Random(1))) {
            log.start();
            for (int commit = 1; commit <= COMMITS; commit++) {
                commit(log, "id-" + commit, ADA);
            }
            var rare = new HistoryFilter("rare", HistoryFilter.Kind.ANY, List.of(), "", Long.MIN_VALUE, Long.MAX_VALUE);
            var range = new WatchCursor.Range(new JournalQuery.Scope.OfAgent(ADA), rare, EventAccess.OF_ALL);
            var reader = new Patient();
            var isForgotten = new AtomicBoolean();
            var bounds = new WatchStream.Bounds(Duration.ofNanos(1), Duration.ofMinutes(1), Duration.ofMinutes(1));

            new WatchStream(reader, events(log), Runnable::run, bounds)
                    .start(
                            CompletableFuture.completedFuture(new WatchCursor(log, range, new CommitTs(1))),
                            () -> isForgotten.set(true));

            reader.end.join();
            assertThat(reader.marks).hasSizeGreaterThan(2).isSorted().endsWith(COMMITS);
            assertThat(isForgotten).isTrue();
        }
    }

    private static EventMapper events(ReplicatedLog log) {
        ValueForm form = ValueForm.of(ValueFormat.VALUE_FORMAT_JSON, new ValueStarts(log));
        return new EventMapper(true, form, Integer.MAX_VALUE);
    }

    private static void commit(ReplicatedLog log, String id, Agent agent) {
        var put = new KeyOperation.Put(agent.key("often"), JsonBytes.ofTrusted("1".getBytes(StandardCharsets.UTF_8)));
        var _ = log.propose(new CommitTransaction(new TxnId(id), List.of(put), List.of(), List.of(), CommitOrigin.NONE))
                .join();
    }

    /** Else every commit costs as much as there are watches, whatever they watch. */
    @Test
    void aWatchDoesNotLookAfterCommitsOfOthers() {
        var state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        var counted = CountedLog.of(SoloLog.open(new Member("n1", "", ""), state, Clock.systemUTC(), new Random(1)));
        try (var log = counted.log()) {
            log.start();
            var range =
                    new WatchCursor.Range(new JournalQuery.Scope.OfAgent(ADA), HistoryFilter.ALL, EventAccess.OF_ALL);
            var reader = new Patient();
            var bounds = new WatchStream.Bounds(Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofMinutes(1));
            new WatchStream(reader, events(log), Runnable::run, bounds)
                    .start(CompletableFuture.completedFuture(new WatchCursor(log, range, new CommitTs(1))), () -> {});
            long before = counted.calls("query");

            for (int commit = 1; commit <= OF_OTHERS; commit++) {
                commit(log, "id-" + commit, BOB);
            }
            commit(log, "last", ADA);
            reader.leave.run();

            assertThat(counted.calls("query") - before).isOne();
            assertThat(reader.commits).containsExactly(OF_OTHERS + 1);
        }
    }

    /** Retention has taken nothing that such a watch had still to read. */
    @Test
    void aWatchThatWaitsIsNotOvertakenByRetentionOfWhatOthersWrote() {
        var state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        var clock = new HandClock();
        try (var log = SoloLog.open(new Member("n1", "", ""), state, clock, new Random(1))) {
            log.start();
            var range =
                    new WatchCursor.Range(new JournalQuery.Scope.OfAgent(ADA), HistoryFilter.ALL, EventAccess.OF_ALL);
            var idle = new WatchCursor(log, range, new CommitTs(1));
            var woken = new WatchCursor(log, range, new CommitTs(1));
            List<CommitTs> seen = new ArrayList<>();
            idle.advance(commit -> seen.add(commit.commitTs()));
            woken.advance(commit -> seen.add(commit.commitTs()));
            var keepOne = new RetentionLimits(0, 0, 1);
            var _ = log.propose(new SetRetention(new TxnId("keep"), Agent.DEFAULT_NAMESPACE, keepOne))
                    .join();
            commit(log, "first", BOB);
            commit(log, "second", BOB);
            clock.pass(Duration.ofMinutes(1));
            commit(log, "third", BOB);
            CommitTs floor = log.query(machine ->
                    machine.retention(TimelineId.MAIN, Agent.DEFAULT_NAMESPACE).floor());
            assertThat(floor).isEqualTo(new CommitTs(2));

            idle.advance(commit -> seen.add(commit.commitTs()));
            assertThat(idle.next()).isEqualTo(new CommitTs(4));
            assertThat(seen).isEmpty();

            commit(log, "own", ADA);
            woken.advance(commit -> seen.add(commit.commitTs()));
            assertThat(seen).containsExactly(new CommitTs(4));
        }
    }

    /** Takes everything, and leaves at the end of the history. */
    private static final class Patient extends ServerCallStreamObserver<WatchResponse> {
        private final List<Long> marks = new CopyOnWriteArrayList<>();
        private final List<Long> commits = new CopyOnWriteArrayList<>();
        private final CompletableFuture<Void> end = new CompletableFuture<>();
        private Runnable leave = () -> {};

        @Override
        public void onNext(WatchResponse response) {
            if (response.hasEvent()) {
                commits.add(response.getEvent().getCommitTs());
                return;
            }
            marks.add(response.getProgressTs());
            if (response.getProgressTs() == COMMITS) {
                leave.run();
                end.complete(null);
            }
        }

        @Override
        public void onError(Throwable failure) {
            end.completeExceptionally(failure);
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void onCompleted() {}

        @Override
        public void setOnCancelHandler(Runnable handler) {
            leave = handler;
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean isEnabled) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}
    }
}
