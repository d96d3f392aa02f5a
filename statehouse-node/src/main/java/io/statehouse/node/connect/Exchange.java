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
 * A request and its answer. It is over when the last of the answer is written and nothing is read of the request any more:
 * Jetty wants neither to be under way then.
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
        // A call may take longer than a connection may idle; what it reads or writes meanwhile fails all the same.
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
            // What is left of the request is in the way of the next one.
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
     * Writes more of the answer; not before what was written last is taken.
     *
     * @param taken hears null when the connection has taken it, or why it is lost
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

    /** Nothing more can be written. */
    void lose(Throwable failure) {
        loss = failure;
        leave();
    }

    /** Nothing more is read. */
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
