package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Map;

/** Frames each message as one line of JSON, for people and scripts; a failed call ends with an error line. */
record Lines(MessageForm form) implements Framing {
    private static final byte[] NOTHING = new byte[0];

    @Override
    public String contentType() {
        return "application/x-ndjson";
    }

    /** Disables proxy buffering, which would delay lines. */
    @Override
    public Map<String, String> headers() {
        return Map.of("X-Accel-Buffering", "no");
    }

    @Override
    public int httpStatus(Status end) {
        return ConnectError.of(end, new Metadata()).httpStatus();
    }

    /**
     * Replaces line breaks with spaces, because a value is returned as it was written and may span lines. This is safe
     * because JSON strings cannot contain raw line breaks.
     */
    @Override
    public byte[] message(Message message) {
        byte[] line = form.write(message);
        for (int i = 0; i < line.length - 1; i++) {
            if (line[i] == '\n' || line[i] == '\r') {
                line[i] = ' ';
            }
        }
        return line;
    }

    @Override
    public byte[] end(Status status, Metadata trailers) {
        return status.isOk() ? NOTHING : ConnectError.of(status, trailers).line();
    }
}
