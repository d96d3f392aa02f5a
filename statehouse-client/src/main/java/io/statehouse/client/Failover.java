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
 * Routes calls to a node that can serve them: the leader, a member named by a hint, or the next endpoint.
 *
 * <p>Invariants: a call ends within its timeout; all attempts of a write carry the same transaction id; and a write is
 * reported as not applied only if each attempt was explicitly refused by the server or never left this process.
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
    private final Outages outages = new Outages(System::nanoTime);
    private final Pace pace = new Pace();
    private final Duration usualTryTimeout;
    private final @Nullable MemberDiscovery members;
    private final CallObserver observer;
    private final ScheduledThreadPoolExecutor timer;
    private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    Failover(ClientOptions options, @Nullable Executor callbacks) {
        this.callbackThreads = new CallbackThreads(callbacks);
        // gRPC would never complete a call whose callback the application's executor rejects, so pass the wrapper.
        this.connections = new Connections(options, callbacks == null ? null : callbackThreads);
        this.isLocal = options.transport() == Transport.IN_PROCESS;
        this.mayCompleteInline = callbacks == null;
        this.commits = new MultiplexedStreams<>(StreamKind.COMMITS, this, callbackThreads);
        this.reads = new MultiplexedStreams<>(StreamKind.READS, this, callbackThreads);
        this.leader = new LeaderTracker(options.parsedEndpoints(), System::nanoTime);
        this.retry = options.retry();
        this.usualTryTimeout = options.tryTimeout();
        this.observer = options.observer();
        Duration whileUnconnected = options.connectTimeout();
        this.connectTimeout = whileUnconnected == null ? FOREVER : whileUnconnected;
        // Never send a plaintext token to an address that the caller did not configure.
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

    /**
     * Starts a call. The future completes with the response or a {@link StatehouseException}; canceling it cancels the
     * call.
     */
    <Q, R> CompletableFuture<R> start(UnaryCall<Q, R> call, Duration timeout, Duration tryTimeout) {
        requireOpen();
        var running = new RunningCall<>(this, call, timeout, tryTimeout);
        running.start();
        return running.result();
    }

    Outages outages() {
        return outages;
    }

    Pace pace() {
        return pace;
    }

    /** Returns the timeouts of a call. What its first attempt gets beyond the client's setting is for a wait on the server. */
    AttemptTimeouts timeouts(Duration first) {
        Duration initial = first.compareTo(usualTryTimeout) < 0 ? first : usualTryTimeout;
        return new AttemptTimeouts(pace, initial, first.minus(initial));
    }

    Connections connections() {
        return connections;
    }

    /**
     * Selects the executor that handles the response to an in-process attempt. The node may respond before the send
     * returns. In that case the calling thread handles the response, provided that this is the first attempt and the
     * application has not supplied an executor.
     */
    CallOptions withListener(CallOptions options, boolean isFirstAttempt) {
        if (!isLocal) {
            return options;
        }
        return options.withExecutor(
                isFirstAttempt && mayCompleteInline
                        ? callbackThreads.inlineFor(Thread.currentThread())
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

    /** Returns how long a call is retried while no node accepts a connection. */
    Duration connectTimeout() {
        return connectTimeout;
    }

    /** Records that an endpoint responded. */
    void onResponse(NodeAddress endpoint) {
        outages.onResponse(endpoint);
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

    /** Runs {@code next} after {@code wait}, or earlier if the client closes, which {@code next} must check. */
    void after(Duration wait, Runnable next) {
        var once = new Waiting(next);
        waiting.add(once);
        try {
            var _ = timer.schedule(() -> reportingFailures(() -> end(once)), wait.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            end(once);
        }
    }

    /**
     * Schedules like {@link #after}, but on the callback threads, because {@code next} may complete a call whose
     * callbacks block.
     */
    void retryAfter(Duration wait, Runnable next) {
        after(wait, () -> callbackThreads.execute(next));
    }

    private void end(Waiting once) {
        if (waiting.remove(once)) {
            once.next.run();
        }
    }

    /** A scheduled task, compared by identity. */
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

    // An exception from a metrics hook must be reported, but must not affect the outcome of a commit.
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

    /** Cancels all running calls and releases the threads and connections. */
    @Override
    public void close() {
        closed = true;
        timer.shutdownNow();
        if (members != null) {
            members.close();
        }
        connections.close();
        // Run pending retries now, so that they see that the client is closed and fail.
        List.copyOf(waiting).forEach(this::end);
        callbackThreads.close();
    }
}
