package io.statehouse.node.connect;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.error.Refusals;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;

/** Reads the request of a call as it arrives, without a waiting thread, and passes it on when it is complete. */
final class RequestReader implements Runnable {
    /** Allowance for a body's overhead: the envelope, and gzip's expansion of incompressible data. */
    private static final int AROUND_BYTES_MAX = 1 << 10;

    /** Bytes to drain after a rejection, because a client that is still sending would otherwise miss the error. */
    private static final long DISCARDED_BYTES_MAX = 64L << 20;

    private static final Duration DISCARDING_MAX = Duration.ofSeconds(30);

    private final Exchange exchange;
    private final HttpCall<?, ?> call;
    private final Form form;
    private final ServerStreamTracer bytes;
    private final WaiterThreads waiters;
    private final String account;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private long discardedBytes;
    private long discardingSinceNanos;

    /**
     * The encoding of a request.
     *
     * @param reader parses the message, given its prototype
     * @param isEnveloped whether the message is in an envelope
     * @param bytesMax maximum message size
     */
    record Form(BiFunction<Message, byte[], Message> reader, boolean isEnveloped, boolean isCompressed, int bytesMax) {}

    /**
     * Creates the reader.
     *
     * @param waiters parse and dispatch the request, under a permit of the account
     */
    RequestReader(
            Exchange exchange,
            HttpCall<?, ?> call,
            Form form,
            ServerStreamTracer bytes,
            WaiterThreads waiters,
            String account) {
        this.exchange = exchange;
        this.call = call;
        this.form = form;
        this.bytes = bytes;
        this.waiters = waiters;
        this.account = account;
    }

    /** Dispatches a message that arrived in the URL. */
    void take(ByteString message) {
        exchange.readOver();
        if (!call.isClosed()) {
            bytes.inboundWireSize(message.size());
            handOver(message.toByteArray());
        }
    }

    /** Starts reading the body. Must be called on a waiter thread, which also dispatches a body that has already arrived. */
    void start() {
        long length = exchange.request().getLength();
        if (!call.isClosed() && length > form.bytesMax() + AROUND_BYTES_MAX) {
            call.refuse(tooLarge(length));
        }
        if (call.isClosed() && exchange.request().getHeaders().contains(HttpHeader.EXPECT)) {
            // The client is waiting for 100 Continue, so there is no body to drain.
            exchange.readOver();
            return;
        }
        read(task -> waiters.work(account, task));
    }

    /** Continues on one of Jetty's threads, when more of the body has arrived. */
    @Override
    public void run() {
        read(waiters.of(account));
    }

    /** Reads the available chunks, and registers to run again when more arrive. */
    private void read(Executor executor) {
        while (true) {
            Content.Chunk chunk = exchange.request().read();
            if (chunk == null) {
                exchange.request().demand(this);
                return;
            }
            if (Content.Chunk.isFailure(chunk)) {
                Throwable loss = Objects.requireNonNull(chunk.getFailure());
                exchange.readOver();
                if (call.lose(loss)) {
                    exchange.lose(loss);
                }
                return;
            }
            boolean isLast = chunk.isLast();
            take(chunk.getByteBuffer());
            chunk.release();
            if (isLast || isEnough()) {
                exchange.readOver();
                if (!call.isClosed()) {
                    executor.execute(() -> handOver(body.toByteArray()));
                }
                return;
            }
        }
    }

    private boolean isEnough() {
        return discardedBytes > DISCARDED_BYTES_MAX
                || (discardedBytes > 0 && System.nanoTime() - discardingSinceNanos > DISCARDING_MAX.toNanos());
    }

    private void take(ByteBuffer part) {
        int size = part.remaining();
        if (call.isClosed()) {
            discardingSinceNanos = discardedBytes == 0 ? System.nanoTime() : discardingSinceNanos;
            discardedBytes += size;
            body.reset();
            return;
        }
        byte[] copy = new byte[size];
        part.get(copy);
        body.writeBytes(copy);
        // Charging these bytes may close the call.
        bytes.inboundWireSize(size);
        if (body.size() > form.bytesMax() + AROUND_BYTES_MAX) {
            call.refuse(tooLarge(body.size()));
        }
    }

    private void handOver(byte[] received) {
        try {
            byte[] message = form.isEnveloped() ? opened(received) : expanded(received, form.isCompressed());
            if (message.length > form.bytesMax()) {
                throw tooLarge(message.length);
            }
            Message request = form.reader().apply(call.prototype(), message);
            bytes.inboundMessageRead(0, received.length, message.length);
            call.take(request);
        } catch (RuntimeException e) {
            call.refuse(e);
        }
    }

    /** Extracts the message from the single envelope of a streaming call's request. */
    private byte[] opened(byte[] received) {
        ByteBuffer rest = ByteBuffer.wrap(received);
        if (received.length == 0) {
            throw Status.UNIMPLEMENTED
                    .withDescription("this method takes one request, but none was sent")
                    .asRuntimeException();
        }
        if (received.length < Envelopes.PREFIX_BYTES) {
            throw Refusals.invalid("request", "the envelope is truncated");
        }
        int flags = rest.get();
        long length = Integer.toUnsignedLong(rest.getInt());
        if (length > form.bytesMax()) {
            throw tooLarge(length);
        }
        if (length > rest.remaining()) {
            throw Refusals.invalid(
                    "request",
                    "the envelope declares " + length + " bytes, but " + rest.remaining() + " were received");
        }
        if (length < rest.remaining()) {
            throw Status.UNIMPLEMENTED
                    .withDescription("this method takes one request, but several were sent")
                    .asRuntimeException();
        }
        boolean isCompressed = (flags & Envelopes.COMPRESSED) != 0;
        if (isCompressed && !form.isCompressed()) {
            throw Status.INTERNAL
                    .withDescription(
                            "the request is compressed, but Connect-Content-Encoding does not name the compression")
                    .asRuntimeException();
        }
        byte[] message = new byte[rest.remaining()];
        rest.get(message);
        return expanded(message, isCompressed);
    }

    private byte[] expanded(byte[] message, boolean isCompressed) {
        if (!isCompressed || message.length == 0) {
            return message;
        }
        try {
            byte[] expanded = Gzip.expand(message, form.bytesMax() + 1);
            bytes.inboundWireSize(Math.max(0, expanded.length - message.length));
            return expanded;
        } catch (IOException e) {
            throw Refusals.invalid("request", "not gzip: " + e.getMessage());
        }
    }

    /** Returns the error for an oversized request: our limit message, but gRPC's status code and no details. */
    private StatusRuntimeException tooLarge(long actual) {
        return Status.RESOURCE_EXHAUSTED
                .withCause(new RequestTooLarge())
                .withDescription(Refusals.limitExceeded("requestBytesMax", form.bytesMax(), actual)
                        .text())
                .asRuntimeException();
    }
}
