package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import io.statehouse.node.agent.method.DocumentBuilder;
import java.nio.ByteBuffer;
import java.util.Map;

/** Frames each message in a Connect envelope, followed by an end-of-stream envelope with the call's status. */
record Envelopes(MessageForm form, boolean isGzipTaken) implements Framing {
    /** Each message is prefixed by one byte of flags and a four-byte length. */
    static final int PREFIX_BYTES = 5;

    static final int COMPRESSED = 1;
    private static final int END = 2;

    @Override
    public String contentType() {
        return "application/connect+" + form.name();
    }

    @Override
    public Map<String, String> headers() {
        return isGzipTaken ? Map.of("Connect-Content-Encoding", Gzip.NAME) : Map.of();
    }

    @Override
    public byte[] message(Message message) {
        byte[] body = form.write(message);
        boolean isCompressed = isGzipTaken && body.length >= Gzip.BYTES_MIN;
        return envelope(isCompressed ? COMPRESSED : 0, isCompressed ? Gzip.compress(body) : body);
    }

    @Override
    public byte[] end(Status status, Metadata trailers) {
        DocumentBuilder end = DocumentBuilder.empty();
        if (!status.isOk()) {
            end.with("error", ConnectError.of(status, trailers).node());
        }
        DocumentBuilder metadata = DocumentBuilder.empty();
        Headers.of(trailers)
                .forEach((name, values) -> metadata.with(
                        name,
                        DocumentBuilder.list(
                                values.stream().map(DocumentBuilder::string).toList())));
        return envelope(END, end.with("metadata", metadata.toNode()).toJson().utf8());
    }

    private static byte[] envelope(int flags, byte[] body) {
        return ByteBuffer.allocate(PREFIX_BYTES + body.length)
                .put((byte) flags)
                .putInt(body.length)
                .put(body)
                .array();
    }
}
