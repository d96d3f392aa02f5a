package io.statehouse.node.grpc.stream;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.CallBytes;
import io.statehouse.node.grpc.call.Calls;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes requests over one bidirectional call, bounding the requests in flight and sending responses in batches as
 * they become ready.
 */
public final class CallStream<Q, A extends MessageLite> implements StreamObserver<Q> {
    /** Maximum number of unanswered requests. Further requests stay buffered in the client. */
    static final int IN_FLIGHT_MAX = 4_096;

    /**
     * Upper bound on the memory that a request holds until it is answered, excluding its payload. Even the smallest
     * request is charged this much.
     */
    public static final int REQUEST_BYTES = 1 << 10;

    /** Flow-control credit is granted in batches of this size, because each grant wakes the connection's thread. */
    private static final int REQUEST_BATCH = IN_FLIGHT_MAX / 4;

    /**
     * Maximum number of responses that a thread sends before it hands over to the executor. The sender may be the
     * thread that applies log entries.
     */
    static final int SENT_AT_ONCE_MAX = 256;

    private final ServerCallStreamObserver<A> observer;
    private final Handler<Q, A> handler;
    private final Executor executor;
    private final ConcurrentLinkedQueue<A> responses = new ConcurrentLinkedQueue<>();
    private final AtomicLong responseBytes = new AtomicLong();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final @Nullable CallBytes bytes = CallBytes.current();

    /** Positive while a send is running or scheduled, so that only one thread sends and no wake-up is lost. */
    private final AtomicInteger wakeUps = new AtomicInteger();

    /** Responses sent since credit was last granted, less those beyond one per message. */
    private final AtomicInteger credit = new AtomicInteger();

    private volatile Runnable onOver = () -> {};
    private volatile boolean isEnding;
    private volatile boolean isOver;

    /** Executes the requests of a stream. */
    public interface Handler<Q, A extends MessageLite> {
        /** Accepts a request, to which it must respond exactly once. Must not throw. */
        void take(Q request, CallStream<Q, A> stream);

        /** Called when all queued responses have been sent. */
        default void sent(CallStream<Q, A> stream) {}

        /** Called when the caller no longer waits for responses. */
        default void over() {}
    }

    public CallStream(StreamObserver<A> observer, Handler<Q, A> handler, Executor executor) {
        this.observer = (ServerCallStreamObserver<A>) observer;
        this.handler = handler;
        this.executor = executor;
    }

    /** Starts the stream. Must be called before the call's handler returns; the action runs when the stream ends. */
    void start(Runnable onOver) {
        this.onOver = onOver;
        observer.disableAutoRequest();
        observer.setOnReadyHandler(this::wake);
        observer.setOnCancelHandler(this::forget);
        observer.request(IN_FLIGHT_MAX);
    }

    @Override
    public void onNext(Q request) {
        inFlight.incrementAndGet();
        handler.take(request, this);
    }

    /** Announces that the message being taken gets further responses. Must be called before its first response. */
    public void expectMoreResponses(int count) {
        inFlight.addAndGet(count);
        credit.addAndGet(-count);
    }

    public void respond(A response) {
        respond(List.of(response));
    }

    void respond(Collection<A> ready) {
        add(ready);
        wake();
    }

    /** Queues the responses and sends them on this thread, unless another thread is already sending. */
    public void respondInline(Collection<A> ready) {
        add(ready);
        if (wakeUps.getAndIncrement() == 0) {
            send();
        }
    }

    /**
     * Returns whether the thread that produces a response may also send it, which saves a wake-up. This requires that
     * few requests are in flight and that the caller is not in this JVM, where its callbacks could run on that thread.
     */
    public boolean isQuiet() {
        return bytes != null && inFlight.get() <= Calls.FEW;
    }

    private void add(Collection<A> ready) {
        ready.forEach(response -> count(response.getSerializedSize()));
        responses.addAll(ready);
    }

    private void count(long change) {
        responseBytes.addAndGet(change);
        if (bytes != null) {
            bytes.waiting(change);
        }
    }

    /** Throws if the caller has too many unconsumed responses, on this stream or on others. */
    public void requireRoom() throws ServiceException {
        if (bytes != null) {
            bytes.requireRoom();
        }
    }

    /** Returns the size of the responses that are queued but not yet sent. */
    long responseBytes() {
        return responseBytes.get();
    }

    /** Throws if the stream is ending. Handlers call this before they start new work. */
    public void requireNotEnding() throws ServiceException {
        if (isEnding) {
            throw Refusals.notReady("this node is stopping");
        }
    }

    @Override
    public void onCompleted() {
        stop();
    }

    @Override
    public void onError(Throwable failure) {
        forget();
    }

    /** Discards all state after the caller has disconnected. */
    private void forget() {
        isOver = true;
        responses.clear();
        handler.over();
        onOver.run();
    }

    /** Rejects new requests, and ends the stream once all accepted requests are answered. */
    void stop() {
        isEnding = true;
        wake();
    }

    boolean isOver() {
        return isOver;
    }

    private void wake() {
        if (wakeUps.getAndIncrement() == 0) {
            sendLater();
        }
    }

    private void sendLater() {
        try {
            executor.execute(this::send);
        } catch (RejectedExecutionException e) {
            end(Status.UNAVAILABLE.withDescription("this node has stopped"));
        }
    }

    private void send() {
        try {
            sendPending();
        } catch (IllegalStateException e) {
            // The call was closed while a request was being read, so these responses are no longer needed.
            forget();
        }
    }

    private void sendPending() {
        int left = SENT_AT_ONCE_MAX;
        int seen;
        do {
            seen = wakeUps.get();
            int sent = 0;
            while (sent < left && !isOver && observer.isReady()) {
                A next = responses.poll();
                if (next == null) {
                    break;
                }
                count(-next.getSerializedSize());
                observer.onNext(next);
                sent++;
            }
            int earned = credit.addAndGet(sent);
            if (earned >= REQUEST_BATCH) {
                credit.addAndGet(-earned);
                observer.request(earned);
            }
            if (responses.isEmpty()) {
                handler.sent(this);
            }
            if (inFlight.addAndGet(-sent) == 0 && isEnding) {
                end(Status.OK);
            }
            left -= Math.max(1, sent);
            if (left <= 0) {
                // No other thread sends meanwhile: wakeUps stays above 0 until the executor has run.
                sendLater();
                return;
            }
        } while (wakeUps.addAndGet(-seen) != 0);
    }

    /** Ends the call. Must be called only by the sending thread. */
    private void end(Status status) {
        if (isOver) {
            return;
        }
        isOver = true;
        onOver.run();
        if (status.isOk()) {
            observer.onCompleted();
        } else {
            observer.onError(status.asRuntimeException());
        }
    }
}
