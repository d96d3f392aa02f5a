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
 * The messages of one node, taken one after another. What the node speaks of is its own, so the call goes nowhere else, and
 * the node is no faster than the one who takes. Close it.
 */
final class NodeStream<Q, R> implements AutoCloseable {
    private final CallSender caller;
    private final String name;
    private final NodeAddress endpoint;
    private final ClientCall<Q, R> call;
    private final int ahead;

    /** Never holds more than was asked for, and the end. */
    private final BlockingQueue<Signal<R>> arrived = new LinkedBlockingQueue<>();

    private boolean isBegun;

    /** @param ahead how many messages may be on their way */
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
     * @throws StatehouseException if the node refuses, stops, or says nothing for too long
     */
    R take() {
        return take(() -> {
            throw new StatehouseException.Unavailable(
                    name + ": " + endpoint + " sent nothing for " + timeout().toMillis() + " ms", null);
        });
    }

    /**
     * The same of a node that may have long to do first.
     *
     * @param onSilence runs each time nothing has come for so long; it throws unless the node is to be waited for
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
            return new StatehouseException.Unavailable(
                    name + ": " + endpoint + " closed the stream before the response was complete", null);
        }
        AttemptFailure verdict = AttemptFailure.of(signal.status(), signal.trailers(), true);
        return switch (verdict.kind()) {
            case DECIDED, REFUSED -> verdict.refusal();
            case NOT_LEADER, NOT_READY, OVERLOADED, NOT_SENT, MISCONNECTED, IN_DOUBT ->
                new StatehouseException.Unavailable(name + ": " + endpoint + ": " + verdict.message(), null);
        };
    }

    @Override
    public void close() {
        call.cancel("the caller closed the stream", null);
    }

    /** Hands on what comes to the thread that waits. */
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
