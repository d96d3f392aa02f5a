package io.statehouse.node.grpc.stream;

import io.grpc.stub.ServerCallStreamObserver;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.mapping.EventMapper;
import io.statehouse.node.history.WatchCursor;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.proto.v1.WatchResponse;
import io.statehouse.statemachine.event.CommittedTransaction;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Streams a watch: first past commits as fast as the client reads them, then each commit as this node applies it.
 *
 * <p>An idle or blocked watch holds only a cursor and one pending future. If the client stalls for too long, it is told
 * where to resume and the stream is closed, so that it cannot hold this node's resources forever.
 */
public final class WatchStream {
    private final ServerCallStreamObserver<WatchResponse> observer;
    private final EventMapper mapper;
    private final SerialTasks<WatchCursor> steps;
    private final Bounds bounds;

    private volatile Runnable onEnd = () -> {};

    /**
     * Set under the observer's monitor when the stream is failed, because the node may stop while a step is sending.
     */
    private volatile boolean isOver;

    /** The future that the stream is waiting for. Only a step replaces it. */
    private volatile CompletableFuture<Void> wait = CompletableFuture.completedFuture(null);

    // Accessed only by steps.
    private long lastSentNanos = System.nanoTime();
    private long tookNanos = System.nanoTime();
    private long leaderKnownNanos = System.nanoTime();
    private boolean hasSentFirstMessage;

    /**
     * The timing limits of a watch.
     *
     * @param progress maximum interval between progress markers while nothing matches
     * @param stallMax how long a client may go without reading
     * @param leaderlessMax how long this node may be without a leader before clients are made to fail over
     */
    public record Bounds(Duration progress, Duration stallMax, Duration leaderlessMax) {}

    public WatchStream(
            ServerCallStreamObserver<WatchResponse> observer, EventMapper mapper, Executor executor, Bounds bounds) {
        this.observer = observer;
        this.mapper = mapper;
        this.steps = new SerialTasks<>(executor, this::sendPage, this::fail);
        this.bounds = bounds;
    }

    /**
     * Starts the watch. Must be called before the call's handler returns.
     *
     * @param onEnd runs when the watch ends, possibly more than once
     */
    public void start(CompletableFuture<WatchCursor> opened, Runnable onEnd) {
        this.onEnd = onEnd;
        observer.setOnCancelHandler(this::leave);
        steps.start(observer, opened);
    }

    /** Ends the watch because this node is stopping; the client resumes on another node. */
    public void stop() {
        fail(Refusals.notReady("this node is stopping"));
    }

    private void leave() {
        isOver = true;
        wait.cancel(false);
        onEnd.run();
    }

    /** Sends at most one page, and returns whether another step should run immediately. */
    private boolean sendPage(WatchCursor events) {
        if (isOver) {
            return false;
        }
        if (!observer.isReady()) {
            requireReader(events);
            awaitAtMost(new CompletableFuture<>(), bounds.stallMax);
            return false;
        }
        tookNanos = System.nanoTime();
        events.advance(this::send);
        if (isOver || !observer.isReady()) {
            // The next step checks whether the client is ready, and waits if it is not.
            return !isOver;
        }
        if (!events.isAtEnd()) {
            // A client treats silence as node failure, and would restart the scan on another node.
            markIfDue(events);
            return true;
        }
        requireLeader(events);
        if (!hasSentFirstMessage) {
            mark(events);
            hasSentFirstMessage = true;
        }
        markIfDue(events);
        awaitAtMost(events.awaitNext(), untilNextPoll());
        return false;
    }

    /** Returns how long to wait for a commit: until the next progress marker or leader check is due. */
    private Duration untilNextPoll() {
        Duration untilMark = bounds.progress.minusNanos(System.nanoTime() - lastSentNanos);
        return untilMark.compareTo(bounds.leaderlessMax) < 0 ? untilMark : bounds.leaderlessMax;
    }

    private void markIfDue(WatchCursor events) {
        if (isOlder(lastSentNanos, bounds.progress)) {
            mark(events);
        }
    }

    private void mark(WatchCursor events) {
        emit(WatchResponse.newBuilder().setProgressTs(events.next().value() - 1).build());
    }

    /** Wakes this stream when the future completes or the timeout elapses. */
    private void awaitAtMost(CompletableFuture<Void> next, Duration time) {
        wait.cancel(false);
        wait = next;
        if (isOver) {
            next.cancel(false);
            return;
        }
        var _ = next.copy()
                .completeOnTimeout(null, time.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((ignored, failure) -> {
                    // A canceled future was replaced by a later step, which has its own wake-up.
                    boolean isReplaced = next.isCancelled();
                    next.cancel(false);
                    if (!isReplaced) {
                        steps.wake();
                    }
                });
    }

    private void requireReader(WatchCursor events) {
        if (isOlder(tookNanos, bounds.stallMax)) {
            throw Refusals.tooSlow(events.next(), bounds.stallMax.toMillis());
        }
    }

    private void requireLeader(WatchCursor events) {
        if (events.knowsLeader()) {
            leaderKnownNanos = System.nanoTime();
        } else if (isOlder(leaderKnownNanos, bounds.leaderlessMax)) {
            throw Refusals.notReady("this node knows no leader and may be partitioned");
        }
    }

    private void send(CommittedTransaction transaction) {
        for (ReplayEvent message : mapper.events(transaction)) {
            emit(WatchResponse.newBuilder().setEvent(message).build());
        }
    }

    private void emit(WatchResponse response) {
        lastSentNanos = System.nanoTime();
        synchronized (observer) {
            if (!isOver) {
                observer.onNext(response);
            }
        }
    }

    private static boolean isOlder(long nanos, Duration age) {
        return System.nanoTime() - nanos >= age.toNanos();
    }

    private void fail(Throwable failure) {
        synchronized (observer) {
            if (isOver) {
                return;
            }
            leave();
            observer.onError(StatusMapper.toStatus(failure));
        }
    }
}
