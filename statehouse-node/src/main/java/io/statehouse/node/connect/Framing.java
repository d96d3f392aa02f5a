package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Map;
import org.eclipse.jetty.http.HttpStatus;

/** Encodes a call's messages and final status in the body of a streaming response. */
interface Framing {
    String contentType();

    /** Returns the response headers to send in addition to the call's own. */
    Map<String, String> headers();

    /** Returns the HTTP status for a call that ended before its first message. */
    default int httpStatus(Status end) {
        return HttpStatus.OK_200;
    }

    /** Encodes a message. An empty result means that nothing is sent. */
    byte[] message(Message message);

    byte[] end(Status status, Metadata trailers);
}
