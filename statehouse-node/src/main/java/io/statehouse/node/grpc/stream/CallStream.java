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
 * One call with many requests: takes them only as far ahead of its answers as its bound allows, and sends answers as they
 * come, as many at once as there are.
 */
public final class CallStream<Q, A extends MessageLite> implements StreamObserver<Q> {
    /** Requests taken and not answered; the caller's further ones wait in its own memory. */
    static final int IN_FLIGHT_MAX = 4_096;

    /** No less than the memory that a request takes until it is answered, without its texts: however small, so many are held. */
    public static final int REQUEST_BYTES = 1 << 10;

    /** Requests are asked for ahead, so many at once: to ask for each wakes the thread of the connection. */
    private static final int REQUEST_BATCH = IN_FLIGHT_MAX / 4;

    /** Answers that a thread sends before it leaves the rest to the executor: the thread that applies entries may be the one. */
    static final int SENT_AT_ONCE_MAX = 256;

    private final ServerCallStreamObserver<A> observer;
    private final Handler<Q, A> handler;
    private final Executor executor;
    private final ConcurrentLinkedQueue<A> responses = new ConcurrentLinkedQueue<>();
    private final AtomicLong responseBytes = new AtomicLong();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final @Nullable CallBytes bytes = CallBytes.current();

    /** Above zero while answers are sent or waited to be; so that one thread sends, and no answer is left behind. */
    private final AtomicInteger wakeUps = new AtomicInteger();

    /** Since requests were asked for; only the thread that sends has it. */
    private int responded;

    private volatile Runnable onOver = () -> {};
    private volatile boolean isEnding;
    private volatile boolean isOver;

    /** Does what requests ask for. */
    public interface Handler<Q, A extends MessageLite> {
        /** Takes a request, and answers it once; must not throw. */
        void take(Q request, CallStream<Q, A> stream);

        /** All answers so far are sent. */
        default void sent(CallStream<Q, A> stream) {}

        /** The caller no longer waits for answers. */
        default void over() {}
    }

    public CallStream(StreamObserver<A> observer, Handler<Q, A> handler, Executor executor) {
        this.observer = (ServerCallStreamObserver<A>) observer;
        this.handler = handler;
        this.executor = executor;
    }

    /** Must be called before the call's handler returns; the action runs when the caller no longer waits for answers. */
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

    public void respond(A response) {
        respond(List.of(response));
    }

    void respond(Collection<A> ready) {
        add(ready);
        wake();
    }

    /** The same, sent by this thread if no other is at it. */
    public void respondInline(Collection<A> ready) {
        add(ready);
        if (wakeUps.getAndIncrement() == 0) {
            send();
        }
    }

    /**
     * Whether the thread that brings an answer may send it, which spares waking another: few answers are awaited, and the
     * caller is not in this JVM, where callbacks could run in that thread.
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

    /** Refuses a caller who does not take its answers, on this stream or on others. */
    void requireRoom() throws ServiceException {
        if (bytes != null) {
            bytes.requireRoom();
        }
    }

    /** How much was answered that the caller has not taken yet. */
    long responseBytes() {
        return responseBytes.get();
    }

    /** Why nothing new is begun; asked by handlers before they begin. */
    public void requireNotEnding() throws ServiceException {
        if (isEnding) {
            throw Refusals.notReady("this node is stopping");
        }
    }

    /** The caller sends no more. */
    @Override
    public void onCompleted() {
        stop();
    }

    @Override
    public void onError(Throwable failure) {
        forget();
    }

    /** The caller has gone, and with it the reason to keep anything. */
    private void forget() {
        isOver = true;
        responses.clear();
        handler.over();
        onOver.run();
    }

    /** Takes nothing new, and ends when everything taken is answered. */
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
            sendWhatIsThere();
        } catch (IllegalStateException e) {
            // The reader of the call's messages has closed it, so these answers are no longer needed.
            forget();
        }
    }

    private void sendWhatIsThere() {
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
            responded += sent;
            if (responded >= REQUEST_BATCH) {
                observer.request(responded);
                responded = 0;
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

    /** Called only by the thread that sends. */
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
