package io.statehouse.node.connect;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import io.statehouse.node.grpc.mapping.StructJson;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.Base64;
import java.util.List;

/** Writes a message as JSON. */
final class MessageToJson {
    private final JsonForm form;
    private final StringBuilder out = new StringBuilder();

    MessageToJson(JsonForm form) {
        this.form = form;
    }

    String text(Message message) {
        append(message);
        return out.toString();
    }

    private void append(Message message) {
        if (message instanceof Struct struct) {
            // No depth limit applies to a value that is already stored.
            out.append(new StructJson(Integer.MAX_VALUE).toJson(struct));
            return;
        }
        if (JsonForm.isWellKnown(message.getDescriptorForType())) {
            out.append(wellKnown(message));
            return;
        }
        String separator = "{";
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!isShown(message, field)) {
                continue;
            }
            out.append(separator).append('"').append(field.getJsonName()).append("\":");
            append(field, message.getField(field));
            separator = ",";
        }
        out.append(separator.equals("{") ? "{}" : "}");
    }

    private boolean isShown(Message message, FieldDescriptor field) {
        boolean isSet = field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
        return isSet || (form.isPlain() && !field.hasPresence());
    }

    private String wellKnown(Message message) {
        try {
            return JsonFormat.printer()
                    .usingTypeRegistry(form.types())
                    .omittingInsignificantWhitespace()
                    .print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the message cannot be represented in JSON", e);
        }
    }

    private void append(FieldDescriptor field, Object value) {
        if (field.isMapField()) {
            appendEntries((List<?>) value);
        } else if (field.isRepeated()) {
            out.append('[');
            String separator = "";
            for (Object item : (List<?>) value) {
                out.append(separator);
                appendOne(field, item);
                separator = ",";
            }
            out.append(']');
        } else {
            appendOne(field, value);
        }
    }

    private void appendEntries(List<?> entries) {
        out.append('{');
        String separator = "";
        for (Object item : entries) {
            Message entry = (Message) item;
            FieldDescriptor key = entry.getDescriptorForType().findFieldByName("key");
            FieldDescriptor value = entry.getDescriptorForType().findFieldByName("value");
            out.append(separator).append(quoted(entry.getField(key).toString())).append(':');
            appendOne(value, entry.getField(value));
            separator = ",";
        }
        out.append('}');
    }

    private void appendOne(FieldDescriptor field, Object value) {
        switch (field.getType()) {
            case INT32, SINT32, SFIXED32, BOOL -> out.append(value);
            case UINT32, FIXED32 -> out.append(Integer.toUnsignedString((Integer) value));
            case INT64, SINT64, SFIXED64 -> out.append('"').append(value).append('"');
            case UINT64, FIXED64 ->
                out.append('"').append(Long.toUnsignedString((Long) value)).append('"');
            case FLOAT, DOUBLE -> appendDecimal(((Number) value).doubleValue(), value);
            case STRING -> out.append(quoted((String) value));
            case BYTES -> appendBytes(field, (ByteString) value);
            case ENUM -> appendConstant((EnumValueDescriptor) value);
            case MESSAGE, GROUP -> append((Message) value);
        }
    }

    private void appendDecimal(double number, Object value) {
        out.append(Double.isFinite(number) ? value.toString() : quoted(value.toString()));
    }

    private void appendBytes(FieldDescriptor field, ByteString bytes) {
        if (form.isInline(field)) {
            out.append(bytes.isEmpty() ? "null" : bytes.toStringUtf8());
        } else if (form.isText(field)) {
            out.append(quoted(wholeCharacters(bytes)));
        } else {
            out.append('"')
                    .append(Base64.getEncoder().encodeToString(bytes.toByteArray()))
                    .append('"');
        }
    }

    /** Decodes UTF-8, dropping a truncated final character. */
    private static String wholeCharacters(ByteString bytes) {
        int end = bytes.size();
        while (end > 0 && (bytes.byteAt(end - 1) & 0xC0) == 0x80) {
            end--;
        }
        boolean isCut = end > 0 && !bytes.substring(end - 1).isValidUtf8();
        return (isCut ? bytes.substring(0, end - 1) : bytes).toStringUtf8();
    }

    /** Writes the constant's name, or its number if this version does not know it. */
    private void appendConstant(EnumValueDescriptor constant) {
        boolean isKnown = constant.getType().findValueByNumber(constant.getNumber()) != null;
        out.append(isKnown ? quoted(constant.getName()) : Integer.toString(constant.getNumber()));
    }

    static String quoted(String text) {
        return JsonWriter.text(new JsonString(text));
    }
}
