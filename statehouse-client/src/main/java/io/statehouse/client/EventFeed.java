package io.statehouse.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Streams the events of one replay or watch with flow control, and fails over between nodes.
 *
 * <p>A broken stream is resumed from the last commit_ts seen, skipping the events of that commit that were already
 * delivered, so there are no gaps or duplicates. The sink is called by one thread at a time, because the next stream is
 * opened only after the previous one has ended.
 */
final class EventFeed<Q, R> {
    /** Maximum number of events in flight, which bounds the memory of a replay or watch. */
    static final int WINDOW = 256;

    private static final int CHECKS_PER_TIMEOUT = 4;

    /** Receives the events of a stream, followed by at most one call to {@code end} or {@code fail}. */
    interface Sink {
        void event(Event event);

        /** Reports that all matching events up to this commit have been delivered. */
        default void passed(long commitTs) {}

        void end();

        void fail(StatehouseException failure);
    }

    private final CallSender caller;
    private final Failover failover;
    private final Sink sink;
    private final long startNanos = System.nanoTime();

    // All guarded by this.
    private final FeedPosition<Q, R> position;
    private @Nullable ClientCall<Q, R> stream;
    private @Nullable SendTracker sending;
    private long wanted;
    private int inFlight;
    private int attempts;
    private int rounds;
    private int hopsInRound;
    private long progressNanos = System.nanoTime();
    private @Nullable Long failingSinceNanos;
    private boolean hasReachedANode;
    private boolean isParked;
    private boolean ended;

    EventFeed(CallSender caller, FeedPosition<Q, R> position, Sink sink) {
        this.caller = caller;
        this.failover = caller.failover();
        this.sink = sink;
        this.position = position;
    }

    void start() {
        failover.requireOpen();
        open();
        check();
    }

    /** Requests more events. */
    synchronized void request(long events) {
        wanted = wanted + events < 0 ? Long.MAX_VALUE : wanted + events;
        if (isParked) {
            isParked = false;
            failover.after(Duration.ZERO, this::open);
        }
        pull();
    }

    /** Stops the feed. The sink receives nothing more, except an event whose delivery has already started. */
    synchronized void cancel() {
        end(CallObserver.Outcome.OK, () -> {});
        if (stream != null) {
            stream.cancel("the caller stopped reading", null);
        }
    }

    private synchronized void open() {
        if (ended) {
            return;
        }
        attempts++;
        inFlight = 0;
        progressNanos = System.nanoTime();
        NodeAddress endpoint = failover.leader().anyone();
        var listener = new Listener(endpoint, attempts);
        sending = listener.sending;
        try {
            var next = failover.connections()
                    .to(endpoint)
                    .newCall(position.method(), CallOptions.DEFAULT.withStreamTracerFactory(listener.sending));
            stream = next;
            next.start(listener, new Metadata());
            next.sendMessage(position.next());
            next.halfClose();
            pull();
        } catch (IllegalStateException e) {
            stream = null;
            Status closed = Status.UNAVAILABLE.withDescription(e.getMessage());
            failover.retryAfter(Duration.ZERO, () -> listener.onClose(closed, new Metadata()));
        }
    }

    private synchronized void pull() {
        long more = Math.min(wanted - inFlight, WINDOW - inFlight);
        if (stream != null && !ended && more > 0) {
            // The idle timeout starts when events are requested, not while there is no demand.
            progressNanos = inFlight == 0 ? System.nanoTime() : progressNanos;
            inFlight += (int) more;
            stream.request((int) more);
        }
    }

    private synchronized FeedPosition.Step accept(R message) {
        inFlight--;
        progressNanos = System.nanoTime();
        if (ended) {
            return FeedPosition.Step.REPEATED;
        }
        FeedPosition.Step step = position.take(message);
        if (step instanceof FeedPosition.Step.Repeated) {
            return step;
        }
        failingSinceNanos = null;
        hasReachedANode = true;
        rounds = 0;
        if (step instanceof FeedPosition.Step.Deliver) {
            wanted--;
            hopsInRound = 0;
        }
        return step;
    }

    private void closed(NodeAddress endpoint, AttemptFailure verdict) {
        if (hasEnded()) {
            // The caller canceled the stream, so do not count this as a failure of the node.
            return;
        }
        switch (verdict.kind()) {
            case DECIDED, REFUSED -> end(CallObserver.Outcome.REFUSED, () -> sink.fail(verdict.refusal()));
            case NOT_LEADER, NOT_READY, OVERLOADED -> resume(endpoint, verdict);
            case NOT_SENT, MISCONNECTED, IN_DOUBT -> {
                failover.leader().failed(endpoint);
                resume(endpoint, verdict);
            }
        }
    }

    private synchronized boolean hasEnded() {
        return ended;
    }

    private void resume(NodeAddress endpoint, AttemptFailure verdict) {
        if (isParkedNow()) {
            return;
        }
        Duration wait = nextWait(verdict);
        if (wait.isNegative()) {
            String why = name() + ": " + (isUnconnected() ? "no node accepted a connection" : noMoreEvents())
                    + ", last attempt at " + endpoint.describe(verdict);
            end(
                    CallObserver.Outcome.UNAVAILABLE,
                    () -> sink.fail(new StatehouseException.Unavailable(why, false, verdict.isFromNode())));
        } else if (wait.isZero()) {
            open();
        } else {
            failover.after(wait, this::open);
        }
    }

    // Without demand, wait for the next request before reconnecting. Otherwise a slow reader would keep opening
    // streams.
    private synchronized boolean isParkedNow() {
        isParked = wanted <= 0 && !failover.isClosed();
        return isParked;
    }

    private String name() {
        return String.valueOf(position.method().getBareMethodName());
    }

    // Tries each endpoint once without delay, then backs off, like unary calls. A negative result means give up.
    private synchronized Duration nextWait(AttemptFailure verdict) {
        Duration requested = verdict.retryAfter();
        hasReachedANode |= verdict.hasReachedANode();
        if (failingSinceNanos == null) {
            failingSinceNanos = System.nanoTime();
        }
        boolean isTimeUp = since(failingSinceNanos).compareTo(caller.options().callTimeout()) >= 0;
        if (failover.isClosed()
                || isTimeUp
                || isUnconnected()
                || rounds >= failover.retry().triesMax()) {
            return Duration.ofNanos(-1);
        }
        hopsInRound++;
        if (hopsInRound < failover.leader().size() && requested.isZero()) {
            return Duration.ZERO;
        }
        hopsInRound = 0;
        return requested.plus(failover.delay(rounds++));
    }

    private synchronized boolean isUnconnected() {
        return !hasReachedANode
                && attempts >= failover.leader().size()
                && since(startNanos).compareTo(failover.connectTimeout()) >= 0;
    }

    private String noMoreEvents() {
        return "no more events within " + caller.options().callTimeout().toMillis() + " ms";
    }

    private void end(CallObserver.Outcome outcome, Runnable last) {
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
        }
        failover.report(observer -> observer.callEnded(name(), attempts, since(startNanos), outcome));
        last.run();
    }

    // Periodically cancels a stream that has been idle for too long; its onClose then opens the next one.
    private synchronized void check() {
        if (ended || failover.isClosed()) {
            return;
        }
        boolean isSent = sending != null && sending.isSent();
        Duration timeout =
                isSent ? caller.options().streamIdleTimeout() : caller.options().tryTimeout();
        if (stream != null && inFlight > 0 && since(progressNanos).compareTo(timeout) >= 0) {
            progressNanos = System.nanoTime();
            stream.cancel("silent for " + timeout.toMillis() + " ms", null);
        }
        failover.after(timeout.dividedBy(CHECKS_PER_TIMEOUT), this::check);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** Handles the messages and the end of one stream. */
    private final class Listener extends ClientCall.Listener<R> {
        private final NodeAddress endpoint;
        private final SendTracker sending = new SendTracker();
        private final int attempt;
        private final long sinceNanos = System.nanoTime();

        private Listener(NodeAddress endpoint, int attempt) {
            this.endpoint = endpoint;
            this.attempt = attempt;
        }

        @Override
        public void onMessage(R message) {
            failover.onResponse(endpoint);
            FeedPosition.Step step = accept(message);
            if (step instanceof FeedPosition.Step.Deliver deliver) {
                sink.event(ResponseMapper.event(deliver.event(), new LargeValues(caller)));
            } else if (step instanceof FeedPosition.Step.Passed passed) {
                sink.passed(passed.commitTs());
            }
            pull();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.isOk() && position.mayEnd()) {
                report(CallObserver.Outcome.OK, status);
                failover.onResponse(endpoint);
                end(CallObserver.Outcome.OK, sink::end);
                return;
            }
            Status why = status.isOk() ? Status.UNAVAILABLE.withDescription("the stream ended") : status;
            AttemptFailure verdict = AttemptFailure.of(why, trailers, sending.isSent());
            report(verdict.outcome(), why);
            closed(endpoint, verdict);
        }

        private void report(CallObserver.Outcome outcome, Status status) {
            failover.report(observer -> observer.tryEnded(new CallObserver.Try(
                    name(),
                    endpoint.toString(),
                    attempt,
                    since(sinceNanos),
                    outcome,
                    status.getCode().toString())));
        }
    }
}
