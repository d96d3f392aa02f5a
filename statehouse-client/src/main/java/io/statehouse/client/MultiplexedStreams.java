package io.statehouse.client;

import com.google.protobuf.MessageLite;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends concurrent or closely spaced requests of one kind over one stream per endpoint, which is cheaper for both
 * client and server than a call per request.
 *
 * <p>An isolated request uses a unary call, because no other request would share the stream.
 */
final class MultiplexedStreams<Q extends MessageLite, R, S, A> implements UnaryCall.Shortcut<Q, R> {
    /** Number of in-flight requests from which the stream is used. */
    static final int IN_FLIGHT_THRESHOLD = 4;

    /** A request that starts within this time after the previous one also uses the stream. */
    static final Duration SOON = Duration.ofMillis(100);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final StreamKind<Q, R, S, A> kind;
    private final Failover failover;
    private final Executor callbacks;
    private final ConcurrentHashMap<NodeAddress, MultiplexedStream<Q, R, S, A>> streams = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<NodeAddress, Long> unsupportedUntilNanos = new ConcurrentHashMap<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicBoolean isPolling = new AtomicBoolean();
    private final AtomicLong begunNanos = new AtomicLong(System.nanoTime() - SOON.toNanos());

    /** Whether the last request started soon after the previous one. Retries do not count as new requests. */
    private volatile boolean isSoon;

    MultiplexedStreams(StreamKind<Q, R, S, A> kind, Failover failover, Executor callbacks) {
        this.kind = kind;
        this.failover = failover;
        this.callbacks = callbacks;
    }

    @Override
    public void began() {
        inFlight.incrementAndGet();
        long now = System.nanoTime();
        isSoon = now - begunNanos.getAndSet(now) < SOON.toNanos();
    }

    @Override
    public void ended() {
        inFlight.decrementAndGet();
    }

    @Override
    public boolean take(NodeAddress endpoint, Q request, Duration time, UnaryCall.ResponseListener<R> listener) {
        if ((!isSoon && inFlight.get() < IN_FLIGHT_THRESHOLD) || isUnsupported(endpoint)) {
            return false;
        }
        boolean isTaken = to(endpoint).take(request, time, listener);
        if (isTaken && isPolling.compareAndSet(false, true)) {
            failover.after(POLL_INTERVAL, this::poll);
        }
        return isTaken;
    }

    private MultiplexedStream<Q, R, S, A> to(NodeAddress endpoint) {
        MultiplexedStream<Q, R, S, A> present = streams.get(endpoint);
        return present != null && !present.isBroken()
                ? present
                : streams.compute(endpoint, (at, stream) -> stream == null || stream.isBroken() ? open(at) : stream);
    }

    private MultiplexedStream<Q, R, S, A> open(NodeAddress endpoint) {
        return new MultiplexedStream<>(
                kind,
                failover.connections().to(endpoint),
                callbacks,
                time -> unsupportedUntilNanos.put(endpoint, System.nanoTime() + time.toNanos()));
    }

    private boolean isUnsupported(NodeAddress endpoint) {
        Long until = unsupportedUntilNanos.get(endpoint);
        return until != null && until - System.nanoTime() > 0;
    }

    private void poll() {
        isPolling.set(false);
        long now = System.nanoTime();
        streams.values().forEach(stream -> stream.expire(now));
        streams.values().removeIf(stream -> stream.endIfIdle(now));
        if (!streams.isEmpty() && !failover.isClosed() && isPolling.compareAndSet(false, true)) {
            failover.after(POLL_INTERVAL, this::poll);
        }
    }
}
