package io.statehouse.node.connect;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request and its response. The exchange completes only when both writing and reading have finished, because
 * Jetty requires that neither is in progress then.
 */
final class Exchange {
    private static final int SIDES = 2;

    private final Request request;
    private final Response response;
    private final Callback callback;
    private final AtomicInteger openSides = new AtomicInteger(SIDES);
    private volatile boolean isRead;
    private volatile @Nullable Throwable loss;

    Exchange(Request request, Response response, Callback callback) {
        this.request = request;
        this.response = response;
        this.callback = callback;
        // A call may outlast the connection's idle timeout. Pending reads and writes still time out.
        request.addIdleTimeoutListener(late -> false);
    }

    Request request() {
        return request;
    }

    void head(int status, String contentType, Map<String, List<String>> headers) {
        response.setStatus(status);
        headers.forEach(
                (name, values) -> values.forEach(value -> response.getHeaders().add(name, value)));
        header(HttpHeader.CONTENT_TYPE.asString(), contentType);
        header(HttpHeader.CACHE_CONTROL.asString(), "no-store");
        response.getHeaders().put("X-Content-Type-Options", "nosniff");
        if (status == HttpStatus.UNAUTHORIZED_401) {
            header(HttpHeader.WWW_AUTHENTICATE.asString(), "Bearer");
        }
        if (!isRead) {
            // The unread rest of the request makes the connection unusable for another request.
            header(HttpHeader.CONNECTION.asString(), "close");
        }
    }

    void header(String name, String value) {
        response.getHeaders().put(name, value);
    }

    void refuse(HttpRefusal refusal) {
        head(refusal.status(), "application/json", Map.of());
        readOver();
        write(true, refusal.error().line(), lost -> {});
    }

    /**
     * Writes part of the response. Must not be called until the previous write has completed.
     *
     * @param taken receives null when the write completes, or the failure
     */
    void write(boolean isLast, byte[] part, Consumer<@Nullable Throwable> taken) {
        response.write(
                isLast,
                ByteBuffer.wrap(part),
                Callback.from(
                        () -> {
                            if (isLast) {
                                leave();
                            }
                            taken.accept(null);
                        },
                        failure -> {
                            lose(failure);
                            taken.accept(failure);
                        }));
    }

    /** Marks the response side as failed. */
    void lose(Throwable failure) {
        loss = failure;
        leave();
    }

    /** Marks the request side as finished. */
    void readOver() {
        isRead = true;
        leave();
    }

    private void leave() {
        if (openSides.decrementAndGet() > 0) {
            return;
        }
        Throwable failure = loss;
        if (failure == null) {
            callback.succeeded();
        } else {
            callback.failed(failure);
        }
    }
}
