package io.statehouse.node.connect;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import io.statehouse.node.error.Refusals;
import java.io.IOException;

/** Reads and writes messages in protobuf's binary encoding. */
record BinaryForm(int messagesDeepMax) implements MessageForm {
    @Override
    public String name() {
        return "proto";
    }

    @Override
    public Message read(Message prototype, byte[] body) {
        try {
            CodedInputStream input = CodedInputStream.newInstance(body);
            input.setRecursionLimit(messagesDeepMax);
            Message message = prototype.getParserForType().parseFrom(input);
            input.checkLastTagWas(0);
            return message;
        } catch (IOException e) {
            throw Refusals.invalid("request", "not a readable message: " + e.getMessage());
        }
    }

    @Override
    public byte[] write(Message message) {
        return message.toByteArray();
    }
}
