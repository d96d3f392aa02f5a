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
 * JSON, by protobuf's mapping.
 *
 * <p>Generated clients need the mapping as it is, with JSON values in base64, because their fields are bytes. People and scripts
 * need the values themselves, and fields that are there when they are 0 or false.
 *
 * @param isPlain for people and scripts
 * @param jsonDepthMax deepest nesting of a value
 * @param types what a google.protobuf.Any may hold
 */
record JsonForm(boolean isPlain, int jsonDepthMax, JsonFormat.TypeRegistry types) implements MessageForm {
    /** Bytes that are the text of a JSON value. */
    private static final Set<String> JSON_FIELDS =
            Set.of("json", "append", "add", "merge_patch", "json_patch", "params", "result");

    /** Bytes that are how such a text begins. */
    private static final String START_FIELD = "start";

    /** Objects and arrays around a value at most: request, scans, scan, list, where, condition. */
    private static final int LEVELS_AROUND = 6;

    @Override
    public String name() {
        return "json";
    }

    @Override
    public Message read(Message prototype, byte[] body) {
        // A request without fields, sent by hand.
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
            // Bytes that continue a character are no columns.
            column = isEnd ? 1 : (text[i] & 0xC0) == 0x80 ? column : column + 1;
            line += isEnd ? 1 : 0;
        }
        return "line " + line + ", column " + column;
    }

    @Override
    public byte[] write(Message message) {
        String text = new MessageToJson(this).text(message);
        // A terminal goes on in the next line.
        return (isPlain ? text + "\n" : text).getBytes(StandardCharsets.UTF_8);
    }

    /** Whether the value of a field is written as itself, and not as base64 of its text. */
    boolean isInline(FieldDescriptor field) {
        return isPlain && holdsJson(field);
    }

    /** Whether bytes are written as text: how a value begins is no value. */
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

    /** Whether the mapping has a form of its own for a type, which protobuf's library knows. */
    static boolean isWellKnown(Descriptor type) {
        return type.getFile().getPackage().equals("google.protobuf");
    }
}
