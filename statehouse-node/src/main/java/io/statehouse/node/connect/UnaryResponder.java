package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.jspecify.annotations.Nullable;

/** Writes a unary response: one message, or an error with the matching HTTP status. */
final class UnaryResponder extends HttpResponder {
    private final MessageForm form;
    private final boolean isGzipTaken;
    private Metadata headers = new Metadata();
    private byte @Nullable [] body;

    UnaryResponder(Exchange exchange, MessageForm form, boolean isGzipTaken) {
        super(exchange);
        this.form = form;
        this.isGzipTaken = isGzipTaken;
    }

    @Override
    void head(Metadata sent) {
        headers = sent;
    }

    @Override
    void message(Message message) {
        body = form.write(message);
    }

    @Override
    void end(Status status, Metadata trailers) {
        Map<String, List<String>> all = new LinkedHashMap<>(Headers.of(headers));
        Headers.of(trailers).forEach((name, values) -> all.put("trailer-" + name, values));
        byte[] response = body;
        if (status.isOk() && response != null) {
            exchange.head(HttpStatus.OK_200, "application/" + form.name(), all);
            if (isGzipTaken && response.length >= Gzip.BYTES_MIN) {
                exchange.header(HttpHeader.CONTENT_ENCODING.asString(), Gzip.NAME);
                response = Gzip.compress(response);
            }
        } else {
            ConnectError error =
                    ConnectError.of(status.isOk() ? Status.INTERNAL.withDescription("no response") : status, trailers);
            exchange.head(error.httpStatus(), "application/json", all);
            response = error.line();
        }
        exchange.write(true, response, listener::over);
    }
}
