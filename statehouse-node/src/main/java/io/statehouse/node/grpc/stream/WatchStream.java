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
 * Sends a watch: what has happened as fast as its reader takes it, then each commit when it is applied here.
 *
 * <p>While its reader is busy or nothing happens it holds a cursor and one wait. A reader that takes nothing for too long is
 * told where to resume and closed, so that it cannot hold on to this node for ever.
 */
public final class WatchStream {
    private final ServerCallStreamObserver<WatchResponse> observer;
    private final EventMapper mapper;
    private final SerialTasks<WatchCursor> steps;
    private final Bounds bounds;

    private volatile Runnable onEnd = () -> {};

    /** Set, and the stream ended, under the observer's monitor: this node may stop while a step sends. */
    private volatile boolean isOver;

    /** What is waited for; only a step replaces it. */
    private volatile CompletableFuture<Void> wait = CompletableFuture.completedFuture(null);

    // Only for steps.
    private long lastSentNanos = System.nanoTime();
    private long tookNanos = System.nanoTime();
    private long inTouchNanos = System.nanoTime();
    private boolean hasGreeted;

    /**
     * The timing limits of a watch.
     *
     * @param progress a mark at least this often while nothing matches
     * @param stallMax how long a reader may take nothing
     * @param leaderlessMax how long this node may know no leader before its readers are sent elsewhere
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
     * Must be called before the call's handler returns.
     *
     * @param onEnd run when it is over, maybe more than once
     */
    public void start(CompletableFuture<WatchCursor> opened, Runnable onEnd) {
        this.onEnd = onEnd;
        observer.setOnCancelHandler(this::leave);
        steps.start(observer, opened);
    }

    /** Ends it because this node stops; the reader goes on elsewhere. */
    public void stop() {
        fail(Refusals.notReady("this node is stopping"));
    }

    private void leave() {
        isOver = true;
        wait.cancel(false);
        onEnd.run();
    }

    /** Sends up to a page; answers whether there is more to do at once. */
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
            // The next step finds out whether the reader has room, and waits for it if not.
            return !isOver;
        }
        if (!events.isAtEnd()) {
            // A reader takes silence for the death of this node, and would have another one search from the start.
            markIfDue(events);
            return true;
        }
        requireLeader(events);
        if (!hasGreeted) {
            mark(events);
            hasGreeted = true;
        }
        markIfDue(events);
        awaitAtMost(events.awaitNext(), untilNextPoll());
        return false;
    }

    /** How long it may wait for a commit: until a mark is due, or until it must check that there is a leader. */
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

    /** Wakes this stream when the future completes, and at the latest after the time. */
    private void awaitAtMost(CompletableFuture<Void> next, Duration time) {
        wait.cancel(false);
        wait = next;
        if (isOver) {
            next.cancel(false);
            return;
        }
        var unused = next.copy()
                .completeOnTimeout(null, time.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((ignored, failure) -> {
                    // Cancelled by the next step: that one has a wait of its own.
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
        if (events.isInTouch()) {
            inTouchNanos = System.nanoTime();
        } else if (isOlder(inTouchNanos, bounds.leaderlessMax)) {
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
