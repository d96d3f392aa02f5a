package io.statehouse.cluster.bench.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.MethodDescriptor;
import io.statehouse.cluster.Io;
import java.io.InputStream;
import java.util.List;

/**
 * Builds and reads etcd messages by the field numbers in its {@code rpc.proto}, which avoids an etcd client dependency.
 */
final class EtcdMessage {
    private EtcdMessage() {}

    /** Builds a message from pairs of a field number and a string, number or message. */
    static UnknownFieldSet of(Object... numbersAndValues) {
        var message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < numbersAndValues.length; i += 2) {
            var field = Field.newBuilder();
            switch (numbersAndValues[i + 1]) {
                case String text -> field.addLengthDelimited(ByteString.copyFromUtf8(text));
                case Number number -> field.addVarint(number.longValue());
                case UnknownFieldSet nested -> field.addLengthDelimited(nested.toByteString());
                default -> throw new IllegalArgumentException("a field of " + numbersAndValues[i + 1].getClass());
            }
            message.mergeField((Integer) numbersAndValues[i], field.build());
        }
        return message.build();
    }

    /** Returns a numeric field, or 0 if it is absent. */
    static long number(UnknownFieldSet message, int field) {
        List<Long> numbers = message.getField(field).getVarintList();
        return numbers.isEmpty() ? 0 : numbers.getFirst();
    }

    /** Counts the values of a repeated field. */
    static int count(UnknownFieldSet message, int field) {
        return message.getField(field).getLengthDelimitedList().size();
    }

    /** Returns the messages at a path of fields, the last of which is repeated. */
    static List<UnknownFieldSet> messages(UnknownFieldSet message, int... path) {
        List<UnknownFieldSet> found = List.of(message);
        for (int field : path) {
            found = found.stream()
                    .flatMap(parent -> parent.getField(field).getLengthDelimitedList().stream())
                    .map(EtcdMessage::parse)
                    .toList();
        }
        return found;
    }

    private static UnknownFieldSet parse(ByteString bytes) {
        try {
            return UnknownFieldSet.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("etcd sent what is no message", e);
        }
    }

    /** Serializes the messages for gRPC. */
    static final class OnTheWire implements MethodDescriptor.Marshaller<UnknownFieldSet> {
        @Override
        public InputStream stream(UnknownFieldSet message) {
            return message.toByteString().newInput();
        }

        @Override
        public UnknownFieldSet parse(InputStream stream) {
            return Io.read(() -> UnknownFieldSet.parseFrom(stream));
        }
    }
}
