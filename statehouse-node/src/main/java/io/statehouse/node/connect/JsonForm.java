package io.statehouse.node.connect;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.text.TextInput;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Reads and writes messages using protobuf's JSON mapping.
 *
 * <p>Generated clients need the standard mapping, in which JSON values are base64-encoded because their fields have
 * type bytes. The plain form, for people and scripts, inlines those values and includes fields that are 0 or false.
 *
 * @param isPlain whether to use the plain form
 * @param jsonDepthMax maximum nesting depth of a value
 * @param types the types that a google.protobuf.Any may hold
 */
record JsonForm(boolean isPlain, int jsonDepthMax, JsonFormat.TypeRegistry types) implements MessageForm {
    /** Names of the bytes fields that hold JSON text. */
    private static final Set<String> JSON_FIELDS =
            Set.of("json", "append", "add", "merge_patch", "json_patch", "params", "result");

    /** Name of the bytes field that holds a prefix of JSON text. */
    private static final String START_FIELD = "start";

    /** Maximum number of objects and arrays around a value: request, scans, scan, list, where, condition. */
    private static final int LEVELS_AROUND = 6;

    @Override
    public String name() {
        return "json";
    }

    @Override
    public Message read(Message prototype, byte[] body) {
        // Treat an empty body, as in a handwritten request, as a message without fields.
        byte[] text = body.length == 0 ? "{}".getBytes(StandardCharsets.UTF_8) : TextInput.utf8(body);
        JsonNode node;
        try {
            node = JsonParser.parse(text, jsonDepthMax + LEVELS_AROUND);
        } catch (JsonSyntaxException e) {
            throw Refusals.invalid("request", "not JSON at " + place(text, e.offset()) + ": " + e.reason());
        }
        return new JsonToMessage(this).read(prototype, node);
    }

    private static String place(byte[] text, int offset) {
        int line = 1;
        int column = 1;
        for (int i = 0; i < offset && i < text.length; i++) {
            boolean isEnd = text[i] == '\n';
            // UTF-8 continuation bytes do not advance the column.
            column = isEnd ? 1 : (text[i] & 0xC0) == 0x80 ? column : column + 1;
            line += isEnd ? 1 : 0;
        }
        return "line " + line + ", column " + column;
    }

    @Override
    public byte[] write(Message message) {
        String text = new MessageToJson(this).text(message);
        // The trailing newline puts a terminal's prompt on its own line.
        return (isPlain ? text + "\n" : text).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns whether the field is written as inline JSON instead of base64. */
    boolean isInline(FieldDescriptor field) {
        return isPlain && holdsJson(field);
    }

    /** Returns whether the field is written as a string, because a prefix of a value is not valid JSON. */
    boolean isText(FieldDescriptor field) {
        return isPlain
                && field.getType() == FieldDescriptor.Type.BYTES
                && field.getName().equals(START_FIELD);
    }

    static boolean holdsJson(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.BYTES && JSON_FIELDS.contains(field.getName());
    }

    static boolean isStruct(Descriptor type) {
        return type.getFullName().equals(Struct.getDescriptor().getFullName());
    }

    /** Returns whether the type is a well-known type, whose special JSON form the protobuf library handles. */
    static boolean isWellKnown(Descriptor type) {
        return type.getFile().getPackage().equals("google.protobuf");
    }
}
