package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Writes a call's messages and final status to the HTTP response. */
abstract class HttpResponder {
    final Exchange exchange;
    Listener listener = new Listener() {};

    HttpResponder(Exchange exchange) {
        this.exchange = exchange;
    }

    /** Receives the events of a response. */
    interface Listener {
        /** Called when buffered output has drained. */
        default void ready() {}

        /** Called once, when the response has completed or failed. */
        default void over(@Nullable Throwable loss) {}
    }

    /** Sets the listener. Must be called before any other method. */
    void notifyListener(Listener to) {
        listener = to;
    }

    /** Accepts the call's response headers, for protocols that expose them. */
    void head(Metadata headers) {}

    abstract void message(Message message);

    abstract void end(Status status, Metadata trailers);

    /** Returns whether a message sent now would be written to the connection instead of being buffered. */
    boolean isReady() {
        return true;
    }
}
