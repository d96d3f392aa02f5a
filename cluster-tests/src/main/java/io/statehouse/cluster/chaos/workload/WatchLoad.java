package io.statehouse.cluster.chaos.workload;

import io.grpc.StatusRuntimeException;
import io.statehouse.cluster.check.history.HistoryLine.WatchDelivered;
import io.statehouse.cluster.check.history.HistoryLine.WatchEnded;
import io.statehouse.cluster.check.history.HistoryLine.WatchOpened;
import io.statehouse.cluster.check.history.HistoryLine.WatchProgressed;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.WatchScope;
import io.statehouse.proto.v1.EventFilter;
import io.statehouse.proto.v1.Label;
import io.statehouse.proto.v1.ValueFormat;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WatchResponse;
import io.statehouse.proto.v1.WatchServiceGrpc;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * W8: watchers follow the other workloads' commits, disconnect at random or on failure, and resume on another node.
 * Together, a watcher's streams must contain every commit once. One watcher uses the Java client.
 */
public final class WatchLoad extends Workload {
    private static final Duration STAY_MIN = Duration.ofMillis(500);
    private static final Duration STAY_MAX = Duration.ofSeconds(3);
    private static final Duration FINISH_MAX = Duration.ofSeconds(30);
    private static final int PROGRESS_MILLIS = 300;
    private static final String NONE = "";
    private static final Label REGISTER_LABEL = Label.newBuilder()
            .setName(Words.LOAD_LABEL)
            .setValue(Load.REGISTER.name())
            .build();

    private static final WatchScope ALL = new WatchScope(Agent.DEFAULT_NAMESPACE, NONE, NONE);
    private static final WatchScope REGISTERS = new WatchScope(Agent.DEFAULT_NAMESPACE, "register", NONE);
    private static final WatchScope ELEMENTS = new WatchScope(Agent.DEFAULT_NAMESPACE, NONE, "element-");

    /** A watcher's filter. A watch by label covers all agents, and uses the label in place of the agent's name. */
    private record Wish(WatchScope scope, boolean isByLabel) {}

    private static final List<Wish> WISHES = List.of(
            new Wish(ALL, false), new Wish(REGISTERS, false), new Wish(ELEMENTS, false), new Wish(REGISTERS, true));

    private final AtomicInteger hired = new AtomicInteger();

    public WatchLoad() {
        super(Load.WATCH, "watch", WISHES.size() + 1);
    }

    @Override
    Actor hire(Desk desk) {
        int turn = hired.getAndIncrement() % processes;
        return turn < WISHES.size()
                ? new Watcher(desk, WISHES.get(turn))
                : new ClientWatcher(desk, ALL, Traffic.CALL_MAX);
    }

    private static final class Watcher implements Actor {
        private final Desk desk;
        private final WatchScope scope;
        private final EventFilter filter;
        private final String agent;

        /** All matching commits up to here were delivered. */
        private long seen;

        Watcher(Desk desk, Wish wish) {
            this.desk = desk;
            this.scope = wish.scope();
            this.agent = wish.isByLabel() ? NONE : scope.agent();
            this.filter = wish.isByLabel()
                    ? EventFilter.newBuilder().addLabels(REGISTER_LABEL).build()
                    : EventFilter.newBuilder().setKeyPrefix(scope.keyPrefix()).build();
        }

        @Override
        public void act() {
            long stay = desk.random().nextLong(STAY_MIN.toMillis(), STAY_MAX.toMillis());
            var _ = watch(Duration.ofMillis(stay), null);
        }

        @Override
        public void finish(CommitTs last) {
            long deadline = System.nanoTime() + FINISH_MAX.toNanos();
            boolean isThere = seen >= last.value();
            while (!isThere && System.nanoTime() < deadline) {
                isThere = watch(FINISH_MAX, last);
            }
            if (!isThere) {
                // Record an empty stream that claims completeness, so that missing commits show as a gap.
                long stream = open("nobody");
                desk.write(new WatchEnded(stream, desk.now(), "not there in time", last));
            }
        }

        /** Follows one stream until the time elapses or it reaches {@code until}, and returns whether it reached it. */
        private boolean watch(Duration time, @Nullable CommitTs until) {
            int node = desk.random().nextInt(desk.channels().size());
            long stream = open(desk.addresses().get(node));
            String reason = "left";
            try {
                Iterator<WatchResponse> messages = WatchServiceGrpc.newBlockingStub(
                                desk.channels().get(node))
                        .withDeadlineAfter(time.toMillis(), TimeUnit.MILLISECONDS)
                        .watch(request());
                while (isWatching(until) && messages.hasNext()) {
                    follow(stream, messages.next());
                }
            } catch (StatusRuntimeException e) {
                reason = String.valueOf(e.getMessage());
            }
            if (until == null || seen < until.value()) {
                desk.write(new WatchEnded(stream, desk.now(), reason, CommitTs.ZERO));
                return false;
            }
            desk.write(new WatchEnded(stream, desk.now(), reason, until));
            return true;
        }

        /**
         * Continues until the position is reached, or while there is traffic. Frequent progress messages make it stop
         * promptly.
         */
        private boolean isWatching(@Nullable CommitTs until) {
            return until == null ? !desk.isOver().getAsBoolean() : seen < until.value();
        }

        private long open(String node) {
            long stream = desk.nextId();
            var start = new CommitTs(seen + 1);
            desk.write(new WatchOpened(stream, "watcher-" + desk.process(), node, desk.now(), scope, start));
            return stream;
        }

        private void follow(long stream, WatchResponse message) {
            switch (message.getWhatCase()) {
                case EVENT -> {
                    var commit = Words.commit(message.getEvent());
                    desk.write(new WatchDelivered(stream, desk.now(), commit));
                    seen = Math.max(seen, commit.commitTs().value());
                }
                case PROGRESS_TS -> {
                    desk.write(new WatchProgressed(stream, desk.now(), new CommitTs(message.getProgressTs())));
                    seen = Math.max(seen, message.getProgressTs());
                }
                case WHAT_NOT_SET -> throw new IllegalStateException("a watch said nothing");
            }
        }

        private WatchRequest request() {
            return WatchRequest.newBuilder()
                    .setNamespace(scope.namespace())
                    .setAgentId(agent)
                    .setStartTs(seen + 1)
                    .setFormat(ValueFormat.VALUE_FORMAT_JSON)
                    .setProgressIntervalMs(PROGRESS_MILLIS)
                    .setFilter(filter)
                    .build();
        }
    }
}
