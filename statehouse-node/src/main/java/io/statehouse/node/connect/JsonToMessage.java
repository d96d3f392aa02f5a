package io.statehouse.node.connect;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.grpc.mapping.StructJson;
import io.statehouse.proto.text.Spelling;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.ValueFormat;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.json.LoneSurrogates;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HashSet;
import java.util.Set;

/** Converts JSON to a message; a value that does not fit or an unknown field is refused with its path. */
record JsonToMessage(JsonForm form) {
    /** No 64-bit integer has more digits. With an exponent, a short literal can expand to a billion digits. */
    private static final int INTEGER_DIGITS_MAX = 20;

    private static final int FRACTION_DIGITS_MAX = 100;

    /** A conversion error and its JSON path, which is extended as the exception propagates. */
    private static final class FieldMismatch extends Exception {
        private static final long serialVersionUID = 1L;

        private final String place;
        private final String reason;

        private FieldMismatch(String place, String reason) {
            super(reason, null, false, false);
            this.place = place;
            this.reason = reason;
        }

        private FieldMismatch within(String outer) {
            return new FieldMismatch(
                    place.isEmpty() || place.startsWith("[") ? outer + place : outer + "." + place, reason);
        }
    }

    Message read(Message prototype, JsonNode node) {
        try {
            Message message = message(prototype.newBuilderForType(), node);
            return form.isPlain() ? withOptions(message) : message;
        } catch (FieldMismatch e) {
            throw Refusals.invalid(e.place.isEmpty() ? "request" : e.place, e.reason);
        }
    }

    private Message message(Message.Builder builder, JsonNode node) throws FieldMismatch {
        Descriptor type = builder.getDescriptorForType();
        if (JsonForm.isStruct(type)) {
            return StructJson.toStruct(JsonWriter.write(object(node)));
        }
        if (JsonForm.isWellKnown(type)) {
            return wellKnown(builder, node);
        }
        Set<FieldDescriptor> given = new HashSet<>();
        for (var member : object(node).members().entrySet()) {
            FieldDescriptor field = field(type, member.getKey());
            try {
                if (!given.add(field)) {
                    throw new FieldMismatch(
                            "", "given twice, as " + field.getName() + " and as " + field.getJsonName());
                }
                set(builder, field, member.getValue());
            } catch (FieldMismatch e) {
                throw e.within(member.getKey());
            }
        }
        if (form.isPlain()) {
            preferJson(builder, given);
        }
        return builder.build();
    }

    private Message wellKnown(Message.Builder builder, JsonNode node) throws FieldMismatch {
        try {
            JsonFormat.parser().usingTypeRegistry(form.types()).merge(JsonWriter.text(node), builder);
            return builder.build();
        } catch (InvalidProtocolBufferException e) {
            throw new FieldMismatch("", String.valueOf(e.getMessage()));
        }
    }

    private static FieldDescriptor field(Descriptor type, String name) throws FieldMismatch {
        for (FieldDescriptor field : type.getFields()) {
            if (name.equals(field.getJsonName()) || name.equals(field.getName())) {
                return field;
            }
        }
        String known = type.getFields().isEmpty()
                ? "it has no fields"
                : "did you mean "
                        + Spelling.nearest(name, type.getFields().stream().map(FieldDescriptor::getJsonName)) + "?";
        throw new FieldMismatch(name, type.getName() + " has no such field; " + known);
    }

    /**
     * Defaults the value format to JSON, so that values are read under the field name and with the digits that were
     * used to write them. For the published clients the default is a Struct, whose numbers are doubles.
     */
    private static void preferJson(Message.Builder builder, Set<FieldDescriptor> given) {
        for (FieldDescriptor field : builder.getDescriptorForType().getFields()) {
            if (!given.contains(field)
                    && field.getJavaType() == FieldDescriptor.JavaType.ENUM
                    && field.getEnumType().equals(ValueFormat.getDescriptor())) {
                builder.setField(field, ValueFormat.VALUE_FORMAT_JSON.getValueDescriptor());
            }
        }
    }

    /**
     * Defaults the value format to JSON for a request without options. Nested requests are left alone, because options
     * may be rejected there.
     */
    private static Message withOptions(Message request) {
        Message.Builder builder = request.toBuilder();
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && field.getMessageType().equals(ReadOptions.getDescriptor())
                    && !request.hasField(field)) {
                builder.setField(
                        field,
                        ReadOptions.newBuilder()
                                .setFormat(ValueFormat.VALUE_FORMAT_JSON)
                                .build());
            }
        }
        return builder.build();
    }

    private void set(Message.Builder builder, FieldDescriptor field, JsonNode node) throws FieldMismatch {
        if (node instanceof JsonNull && !form.isInline(field)) {
            return;
        }
        OneofDescriptor choice = field.getRealContainingOneof();
        if (choice != null && builder.hasOneof(choice)) {
            FieldDescriptor other = builder.getOneofFieldDescriptor(choice);
            throw new FieldMismatch("", "cannot be combined with " + other.getJsonName());
        }
        if (field.isMapField()) {
            entries(builder, field, object(node));
        } else if (field.isRepeated()) {
            items(builder, field, node);
        } else {
            builder.setField(field, value(builder, field, node));
        }
    }

    private void items(Message.Builder builder, FieldDescriptor field, JsonNode node) throws FieldMismatch {
        if (!(node instanceof JsonArray array)) {
            throw expected("an array", node);
        }
        int index = 0;
        for (JsonNode item : array.items()) {
            try {
                builder.addRepeatedField(field, value(builder, field, item));
            } catch (FieldMismatch e) {
                throw e.within("[" + index + "]");
            }
            index++;
        }
    }

    private void entries(Message.Builder builder, FieldDescriptor field, JsonObject members) throws FieldMismatch {
        for (var member : members.members().entrySet()) {
            Message.Builder entry = builder.newBuilderForField(field);
            FieldDescriptor key = entry.getDescriptorForType().findFieldByName("key");
            FieldDescriptor value = entry.getDescriptorForType().findFieldByName("value");
            try {
                entry.setField(key, value(entry, key, new JsonString(member.getKey())));
                entry.setField(value, value(entry, value, member.getValue()));
            } catch (FieldMismatch e) {
                throw e.within(member.getKey());
            }
            builder.addRepeatedField(field, entry.build());
        }
    }

    private Object value(Message.Builder builder, FieldDescriptor field, JsonNode node) throws FieldMismatch {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> (int) integer(node, Integer.SIZE, true);
            case UINT32, FIXED32 -> (int) integer(node, Integer.SIZE, false);
            case INT64, SINT64, SFIXED64 -> integer(node, Long.SIZE, true);
            case UINT64, FIXED64 -> integer(node, Long.SIZE, false);
            case FLOAT -> (float) decimal(node);
            case DOUBLE -> decimal(node);
            case BOOL -> {
                if (!(node instanceof JsonBoolean bool)) {
                    throw expected("true or false", node);
                }
                yield bool.value();
            }
            case STRING -> string(node);
            case BYTES -> bytes(field, node);
            case ENUM -> constant(field.getEnumType(), node);
            case MESSAGE, GROUP -> message(builder.newBuilderForField(field), node);
        };
    }

    private static long integer(JsonNode node, int bits, boolean isSigned) throws FieldMismatch {
        String text = digits(node);
        try {
            BigDecimal number = new BigDecimal(text);
            if ((long) number.precision() - number.scale() <= INTEGER_DIGITS_MAX
                    && number.scale() <= FRACTION_DIGITS_MAX) {
                BigInteger exact = number.toBigIntegerExact();
                if (isSigned ? exact.bitLength() < bits : exact.signum() >= 0 && exact.bitLength() <= bits) {
                    return exact.longValue();
                }
            }
        } catch (ArithmeticException | NumberFormatException e) {
            // Reported below, like a number that is too large.
        }
        throw new FieldMismatch("", "an integer of " + bits + " bits" + (isSigned ? "" : " from 0") + " expected");
    }

    private static double decimal(JsonNode node) throws FieldMismatch {
        try {
            return Double.parseDouble(digits(node));
        } catch (NumberFormatException e) {
            throw expected("a number", node);
        }
    }

    /**
     * Returns the text of a number, limiting its length. The JSON parser does not limit a quoted number, and millions
     * of digits take minutes to convert.
     */
    private static String digits(JsonNode node) throws FieldMismatch {
        String text = node instanceof JsonNumber number ? number.text() : string(node);
        if (text.length() > JsonParser.NUMBER_CHARS_MAX) {
            throw new FieldMismatch("", "a number of more than " + JsonParser.NUMBER_CHARS_MAX + " characters");
        }
        return text;
    }

    private ByteString bytes(FieldDescriptor field, JsonNode node) throws FieldMismatch {
        if (form.isInline(field)) {
            return ByteString.copyFromUtf8(JsonWriter.text(node));
        }
        if (!(node instanceof JsonString string)) {
            throw expected(
                    JsonForm.holdsJson(field)
                            ? "base64 of JSON text (or omit Connect-Protocol-Version and send plain JSON)"
                            : "base64",
                    node);
        }
        try {
            String standard = string.value().replace('-', '+').replace('_', '/');
            return ByteString.copyFrom(Base64.getDecoder().decode(standard));
        } catch (IllegalArgumentException e) {
            throw new FieldMismatch("", "base64 expected: " + e.getMessage());
        }
    }

    private static EnumValueDescriptor constant(EnumDescriptor type, JsonNode node) throws FieldMismatch {
        if (node instanceof JsonNumber) {
            return type.findValueByNumberCreatingIfUnknown((int) integer(node, Integer.SIZE, true));
        }
        String name = string(node);
        EnumValueDescriptor constant = type.findValueByName(name);
        if (constant == null) {
            var known = type.getValues().stream().map(EnumValueDescriptor::getName);
            throw new FieldMismatch("", "unknown: " + name + "; did you mean " + Spelling.nearest(name, known) + "?");
        }
        return constant;
    }

    private static String string(JsonNode node) throws FieldMismatch {
        if (!(node instanceof JsonString string)) {
            throw expected("a string", node);
        }
        if (LoneSurrogates.areIn(string.value())) {
            throw new FieldMismatch("", "contains a lone surrogate, which is allowed only in JSON values");
        }
        return string.value();
    }

    private static JsonObject object(JsonNode node) throws FieldMismatch {
        if (!(node instanceof JsonObject object)) {
            throw expected("an object", node);
        }
        return object;
    }

    private static FieldMismatch expected(String what, JsonNode node) {
        String is = switch (node) {
            case JsonNull ignored -> "null";
            case JsonBoolean bool -> Boolean.toString(bool.value());
            case JsonNumber ignored -> "a number";
            case JsonString ignored -> "a string";
            case JsonArray ignored -> "an array";
            case JsonObject ignored -> "an object";
        };
        return new FieldMismatch("", what + " expected, not " + is);
    }
}
