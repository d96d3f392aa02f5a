package io.statehouse.node.grpc.mapping;

import com.google.protobuf.ByteString;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.v1.Data;
import io.statehouse.statemachine.JsonBytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Bytes with their type as a JSON value: the string that is their data URL.
 *
 * <p>So bytes are no kind of value beside JSON, and a string that a caller wrote in this form means the same.
 */
final class DataUrl {
    private static final String BEGIN = "\"data:";
    private static final String BASE64 = ";base64,";
    private static final String ANY_BYTES = "application/octet-stream";

    /** The longest that is looked for in a value. */
    private static final int TYPE_CHARS_MAX = 255;

    /** A media type with parameters, of characters that JSON does not escape. */
    private static final Pattern TYPE =
            Pattern.compile("[\\w.+!#$&^-]+/[\\w.+!#$&^-]+( ?; ?[\\w.+!#$&^-]+=[\\w.+!#$&^:/-]+)*");

    private DataUrl() {}

    static JsonBytes toJson(Data data) {
        String type = data.getContentType().isEmpty() ? ANY_BYTES : data.getContentType();
        if (type.length() > TYPE_CHARS_MAX || !TYPE.matcher(type).matches()) {
            throw Refusals.invalid("content_type", "not a media type such as image/png");
        }
        byte[] head = (BEGIN + type + BASE64).getBytes(StandardCharsets.US_ASCII);
        byte[] content = Base64.getEncoder().encode(data.getContent().toByteArray());
        return JsonBytes.ofTrusted(ByteBuffer.allocate(head.length + content.length + 1)
                .put(head)
                .put(content)
                .put((byte) '"')
                .array());
    }

    /** The bytes that a value stands for; null when it is another value. */
    static @Nullable Data toData(JsonBytes value) {
        byte[] json = value.utf8();
        int headMax = Math.min(json.length, BEGIN.length() + TYPE_CHARS_MAX + BASE64.length());
        String head = new String(json, 0, headMax, StandardCharsets.ISO_8859_1);
        int typeEnd = head.indexOf(BASE64);
        if (!head.startsWith(BEGIN)
                || typeEnd < 0
                || !TYPE.matcher(head.substring(BEGIN.length(), typeEnd)).matches()) {
            return null;
        }
        int from = typeEnd + BASE64.length();
        try {
            byte[] content = Base64.getDecoder().decode(Arrays.copyOfRange(json, from, json.length - 1));
            return Data.newBuilder()
                    .setContentType(head.substring(BEGIN.length(), typeEnd))
                    .setContent(ByteString.copyFrom(content))
                    .build();
        } catch (IllegalArgumentException e) {
            // A string that only begins like one.
            return null;
        }
    }
}
