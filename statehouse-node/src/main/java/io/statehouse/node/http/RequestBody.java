package io.statehouse.node.http;

import io.statehouse.node.limit.FairShareLimiter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/** A request body whose memory is charged to the caller from its arrival until it is closed. */
final class RequestBody implements AutoCloseable {
    private static final int PART_BYTES = 64 << 10;

    private final FairShareLimiter shares;
    private final String caller;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    RequestBody(FairShareLimiter shares, String caller) {
        this.shares = shares;
        this.caller = caller;
    }

    /**
     * Reads the whole body, and returns false if it is too large. The call's deadline applies, so a client cannot keep
     * the request open by trickling bytes.
     */
    boolean read(Request request, long deadlineNanos) throws IOException {
        byte[] part = new byte[PART_BYTES];
        try (InputStream input = Content.Source.asInputStream(request)) {
            for (int count = input.read(part); count >= 0; count = input.read(part)) {
                shares.take(caller, count);
                body.write(part, 0, count);
                if (body.size() > RpcPage.BODY_BYTES_MAX) {
                    return false;
                }
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new SocketTimeoutException(
                            "the body did not arrive within the call timeout (call.timeout.ms)");
                }
            }
        }
        return true;
    }

    byte[] bytes() {
        return body.toByteArray();
    }

    @Override
    public void close() {
        shares.release(caller, body.size());
    }
}
