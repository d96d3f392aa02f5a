package io.statehouse.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A blocking, flow-controlled stream of messages from one node. The data is specific to that node, so the call never
 * fails over. Must be closed.
 */
final class NodeStream<Q, R> implements AutoCloseable {
    private final CallSender caller;
    private final String name;
    private final NodeAddress endpoint;
    private final ClientCall<Q, R> call;
    private final int ahead;

    /** Bounded by flow control: holds only the requested messages and the final status. */
    private final BlockingQueue<Signal<R>> arrived = new LinkedBlockingQueue<>();

    private boolean isBegun;

    /** Prepares a call that has at most {@code ahead} messages in flight. */
    NodeStream(CallSender caller, NodeAddress endpoint, MethodDescriptor<Q, R> method, int ahead) {
        caller.failover().requireOpen();
        this.caller = caller;
        this.name = String.valueOf(method.getBareMethodName());
        this.endpoint = endpoint;
        this.ahead = ahead;
        this.call = caller.failover().connections().to(endpoint).newCall(method, CallOptions.DEFAULT);
    }

    private record Signal<R>(@Nullable R message, Status status, Metadata trailers) {}

    void start(Q request) {
        Q placed = caller.placed(request);
        call.start(new Listener(), new Metadata());
        call.sendMessage(placed);
        call.halfClose();
        call.request(ahead);
    }

    /**
     * Waits for the next message.
     *
     * @throws StatehouseException if the node refuses the call, ends the stream, or exceeds the idle timeout
     */
    R take() {
        return take(() -> {
            throw new StatehouseException.Unavailable(
                    name + ": " + endpoint + " sent nothing for " + timeout().toMillis() + " ms", null);
        });
    }

    /**
     * Waits for the next message from a node that may need longer than the idle timeout to produce it.
     *
     * @param onSilence runs each time the idle timeout elapses; throws to stop waiting
     */
    R take(Runnable onSilence) {
        if (isBegun) {
            call.request(1);
        }
        isBegun = true;
        try {
            Signal<R> signal = arrived.poll(timeout().toNanos(), TimeUnit.NANOSECONDS);
            while (signal == null) {
                onSilence.run();
                signal = arrived.poll(timeout().toNanos(), TimeUnit.NANOSECONDS);
            }
            if (signal.message() == null) {
                throw failure(signal);
            }
            return signal.message();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StatehouseException.Unavailable("interrupted while waiting for a response", e);
        }
    }

    private Duration timeout() {
        return caller.options().streamIdleTimeout();
    }

    private StatehouseException failure(Signal<R> signal) {
        if (signal.status().isOk()) {
            return StatehouseException.Unavailable.afterResponse(
                    name + ": " + endpoint + " closed the stream before the response was complete");
        }
        AttemptFailure verdict = AttemptFailure.of(signal.status(), signal.trailers(), true);
        return switch (verdict.kind()) {
            case DECIDED, REFUSED -> verdict.refusal();
            case NOT_LEADER, NOT_READY, OVERLOADED, NOT_SENT, MISCONNECTED, IN_DOUBT ->
                new StatehouseException.Unavailable(
                        name + ": " + endpoint + ": " + verdict.message(), false, verdict.isFromNode());
        };
    }

    @Override
    public void close() {
        call.cancel("the caller closed the stream", null);
    }

    /** Queues incoming messages for the reader thread. */
    private final class Listener extends ClientCall.Listener<R> {
        @Override
        public void onMessage(R message) {
            arrived.add(new Signal<>(message, Status.OK, new Metadata()));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            arrived.add(new Signal<>(null, status, trailers));
        }
    }
}
