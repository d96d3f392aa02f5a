package io.statehouse.client;

import io.grpc.CallOptions;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStateResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to a node that can answer them: the leader, the member a hint names, the next endpoint.
 *
 * <p>What must hold: a call ends within its timeout; every try of a write carries the same transaction id; a write is
 * reported as not applied only if every one of its tries either was refused by the server in so many words or never
 * left this process.
 */
final class Failover implements AutoCloseable {
    private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    private final Connections connections;
    private final CallbackThreads callbackThreads;
    private final boolean isLocal;
    private final boolean mayCompleteInline;
    private final MultiplexedStreams<CommitRequest, CommitResponse, ?, ?> commits;
    private final MultiplexedStreams<GetStateRequest, GetStateResponse, ?, ?> reads;
    private final LeaderTracker leader;
    private final RetryPolicy retry;
    private final Duration connectTimeout;
    private final @Nullable MemberDiscovery members;
    private final CallObserver observer;
    private final ScheduledThreadPoolExecutor timer;
    private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    Failover(ClientOptions options, @Nullable Executor callbacks) {
        this.callbackThreads = new CallbackThreads(callbacks);
        // gRPC would leave a call without an end that the caller's threads refuse.
        this.connections = new Connections(options, callbacks == null ? null : callbackThreads);
        this.isLocal = options.transport() == Transport.IN_PROCESS;
        this.mayCompleteInline = callbacks == null;
        this.commits = new MultiplexedStreams<>(StreamKind.COMMITS, this, callbackThreads);
        this.reads = new MultiplexedStreams<>(StreamKind.READS, this, callbackThreads);
        this.leader = new LeaderTracker(options.parsedEndpoints(), System::nanoTime);
        this.retry = options.retry();
        this.observer = options.observer();
        Duration whileUnconnected = options.connectTimeout();
        this.connectTimeout = whileUnconnected == null ? FOREVER : whileUnconnected;
        // A token goes in clear text to no address that the caller did not name.
        boolean isTokenInClear =
                options.access().token() != null && options.access().tls() == null;
        this.members = options.memberDiscovery() && !isLocal && !isTokenInClear ? new MemberDiscovery(this) : null;
        this.timer = new ScheduledThreadPoolExecutor(1, task -> {
            var thread = new Thread(task, "statehouse-client-timer");
            thread.setDaemon(true);
            return thread;
        });
        timer.setRemoveOnCancelPolicy(true);
    }

    /** Starts a call; the future ends with the answer or with a {@link StatehouseException}. Cancelling it ends it. */
    <Q, R> CompletableFuture<R> start(UnaryCall<Q, R> call, Duration timeout, Duration tryTimeout) {
        requireOpen();
        var running = new RunningCall<>(this, call, timeout, tryTimeout);
        running.start();
        return running.result();
    }

    Connections connections() {
        return connections;
    }

    /**
     * Says which thread handles the answer of a try. A node in this JVM may answer before the try has been sent: then it is the thread that makes
     * the call, if this is its first try and callbacks have no threads of the caller's choice.
     */
    CallOptions withListener(CallOptions options, boolean isFirstAttempt) {
        if (!isLocal) {
            return options;
        }
        return options.withExecutor(
                isFirstAttempt && mayCompleteInline
                        ? callbackThreads.besides(Thread.currentThread())
                        : callbackThreads);
    }

    MultiplexedStreams<CommitRequest, CommitResponse, ?, ?> commits() {
        return commits;
    }

    MultiplexedStreams<GetStateRequest, GetStateResponse, ?, ?> reads() {
        return reads;
    }

    LeaderTracker leader() {
        return leader;
    }

    RetryPolicy retry() {
        return retry;
    }

    /** How long a call goes on while no node accepts a connection. */
    Duration connectTimeout() {
        return connectTimeout;
    }

    /** A call was answered by this endpoint. */
    void onResponse(NodeAddress endpoint) {
        leader.onResponse(endpoint);
        if (members != null) {
            members.onResponse(endpoint);
        }
    }

    boolean isClosed() {
        return closed;
    }

    Duration delay(int round) {
        return retry.delay(round, ThreadLocalRandom.current());
    }

    /** Runs {@code next} after {@code wait}, or when the client is closed: it must look which. */
    void after(Duration wait, Runnable next) {
        var once = new Waiting(next);
        waiting.add(once);
        try {
            var unused = timer.schedule(() -> reportingFailures(() -> end(once)), wait.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            end(once);
        }
    }

    /** As {@link #after}, on the threads for callbacks: {@code next} may end a call, and what hangs on that may block. */
    void retryAfter(Duration wait, Runnable next) {
        after(wait, () -> callbackThreads.execute(next));
    }

    private void end(Waiting once) {
        if (waiting.remove(once)) {
            once.next.run();
        }
    }

    /** Something that waits, compared by identity. */
    private static final class Waiting {
        private final Runnable next;

        private Waiting(Runnable next) {
            this.next = next;
        }
    }

    boolean isObserved() {
        return !CallObserver.NONE.equals(observer);
    }

    /** Notifies the observer; the event is built only if there is one. */
    void report(Consumer<CallObserver> what) {
        if (isObserved()) {
            reportingFailures(() -> what.accept(observer));
        }
    }

    // A metrics hook that fails must be heard of, and must not decide how a commit ends.
    private static void reportingFailures(Runnable hook) {
        try {
            hook.run();
        } catch (RuntimeException e) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }

    void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the client is closed");
        }
    }

    /** Ends every running call and lets every thread and connection go. */
    @Override
    public void close() {
        closed = true;
        timer.shutdownNow();
        connections.close();
        // Who waited for another try hears now that there will be none.
        List.copyOf(waiting).forEach(this::end);
        callbackThreads.close();
    }
}
