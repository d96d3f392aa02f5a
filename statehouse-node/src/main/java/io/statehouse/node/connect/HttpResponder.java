package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Writes the messages of a call and its end into the response. */
abstract class HttpResponder {
    final Exchange exchange;
    Listener listener = new Listener() {};

    HttpResponder(Exchange exchange) {
        this.exchange = exchange;
    }

    /** Hears what becomes of an answer. */
    interface Listener {
        /** What had filled the connection is taken. */
        default void ready() {}

        /** The answer is over; heard once. */
        default void over(@Nullable Throwable loss) {}
    }

    /** Said before anything else. */
    void notifyListener(Listener to) {
        listener = to;
    }

    /** Takes the headers of the call, for clients that read more than its messages. */
    void head(Metadata headers) {}

    abstract void message(Message message);

    abstract void end(Status status, Metadata trailers);

    /** Whether a message that is sent now goes to the connection, and does not wait here. */
    boolean isReady() {
        return true;
    }
}
