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
 * Represents bytes and their media type as a JSON string that holds a data URL.
 *
 * <p>Binary data is therefore not a separate kind of value, and a string that a caller writes in this form is
 * equivalent.
 */
final class DataUrl {
    private static final String BEGIN = "\"data:";
    private static final String BASE64 = ";base64,";
    private static final String ANY_BYTES = "application/octet-stream";

    /** Maximum length of a media type that is accepted or recognized in a value. */
    private static final int TYPE_CHARS_MAX = 255;

    /** Matches a media type with parameters, using only characters that JSON does not escape. */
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

    /** Decodes the value, or returns null if it is not a data URL. */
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
            // The string has a data URL's prefix but is not valid base64.
            return null;
        }
    }
}
