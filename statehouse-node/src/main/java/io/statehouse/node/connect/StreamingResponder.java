package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.http.HttpStatus;
import org.jspecify.annotations.Nullable;

/** Writes a streaming response. Output is buffered until the connection accepts it, so senders must check isReady. */
final class StreamingResponder extends HttpResponder {
    /** Matches gRPC's ready threshold. */
    private static final int READY_BYTES = 32 << 10;

    private final Framing framing;

    // This field and all below are guarded by this.
    private final ByteArrayOutputStream waiting = new ByteArrayOutputStream();
    private boolean hasBegun;
    private boolean hasPendingEvent;
    private boolean isEnding;
    private boolean isWriting;
    private int untaken;

    StreamingResponder(Exchange exchange, Framing framing) {
        super(exchange);
        this.framing = framing;
    }

    @Override
    void head(Metadata headers) {
        begin(HttpStatus.OK_200, Headers.of(headers));
        write();
    }

    private synchronized void begin(int httpStatus, Map<String, List<String>> headers) {
        if (hasBegun) {
            return;
        }
        hasBegun = true;
        hasPendingEvent = true;
        exchange.head(httpStatus, framing.contentType(), headers);
        framing.headers().forEach(exchange::header);
    }

    @Override
    void message(Message message) {
        add(framing.message(message), false);
        write();
    }

    @Override
    void end(Status status, Metadata trailers) {
        begin(framing.httpStatus(status), Map.of());
        add(framing.end(status, trailers), true);
        write();
    }

    private synchronized void add(byte[] part, boolean isLast) {
        if (isEnding || (part.length == 0 && !isLast)) {
            return;
        }
        waiting.writeBytes(part);
        untaken += part.length;
        hasPendingEvent = true;
        isEnding = isLast;
    }

    /** Writes all buffered output, unless a write is in flight, whose completion will do so. */
    private void write() {
        byte[] part;
        boolean isLast;
        synchronized (this) {
            if (isWriting || !hasPendingEvent) {
                return;
            }
            isWriting = true;
            hasPendingEvent = false;
            isLast = isEnding;
            part = waiting.toByteArray();
            waiting.reset();
        }
        exchange.write(isLast, part, loss -> taken(part.length, isLast, loss));
    }

    private void taken(int bytes, boolean isLast, @Nullable Throwable loss) {
        if (isLast || loss != null) {
            // isWriting stays set after a failure, which prevents further writes.
            listener.over(loss);
            return;
        }
        boolean isReadyAgain;
        synchronized (this) {
            isWriting = false;
            isReadyAgain = untaken >= READY_BYTES && untaken - bytes < READY_BYTES;
            untaken -= bytes;
        }
        write();
        if (isReadyAgain) {
            listener.ready();
        }
    }

    @Override
    synchronized boolean isReady() {
        return untaken < READY_BYTES;
    }
}
