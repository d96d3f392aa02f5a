package io.statehouse.client;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.statehouse.proto.text.Printable;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value, kept as the text it was written with: numbers of any size and the order of fields survive unchanged.
 *
 * <p>Two values are equal when their texts are: {@code 1} and {@code 1.0} differ. The server keeps and returns the text
 * byte for byte. Its default limits: 64 MiB of UTF-8 text, 200 levels of nesting.
 *
 * <p>One of more than 1 MiB that a server has is fetched when it is first looked at. That call waits, and may fail with a {@link
 * StatehouseException}.
 */
public final class Json {
    /** JSON's {@code null}; a stored value like any other, not the absence of one. */
    public static final Json NULL = new Json("null");

    /** The empty object. */
    public static final Json EMPTY_OBJECT = new Json("{}");

    private static final String DATA = "\"data:";
    private static final String BASE64 = ";base64,";

    private volatile @Nullable String text;
    private final @Nullable Supplier<String> source;
    private final long sourceBytes;

    private Json(String text) {
        this(text, null, 0);
    }

    private Json(@Nullable String text, @Nullable Supplier<String> source, long sourceBytes) {
        this.text = text;
        this.source = source;
        this.sourceBytes = sourceBytes;
    }

    /**
     * Takes text that is one JSON value (RFC 8259), as it is.
     *
     * @throws IllegalArgumentException if it is not; the message names the place, never the contents
     */
    public static Json parse(String text) {
        try (var reader = strictReader(text)) {
            walk(reader);
        } catch (IOException | IllegalStateException e) {
            if (String.valueOf(e.getMessage()).startsWith("Nesting limit")) {
                throw new IllegalArgumentException("nested deeper than " + JsonWriting.DEPTH_MAX + " levels", e);
            }
            throw new IllegalArgumentException("not one JSON value: " + placeIn(e) + strangerIn(text), e);
        }
        return new Json(JsonWriting.escapeLoneSurrogates(text));
    }

    /**
     * Writes a value built of maps with string keys, lists (or other iterables), strings, booleans, numbers, nulls and
     * {@code Json}. Integers and decimals keep every digit.
     *
     * @throws IllegalArgumentException if it holds anything else, such as NaN, or nests deeper than 255 levels
     */
    public static Json of(@Nullable Object value) {
        if (value instanceof Json json) {
            return json;
        }
        return new Json(JsonWriting.write(value));
    }

    /**
     * Bytes of a type such as {@code image/png}: the JSON string that is their data URL (RFC 2397), {@code
     * "data:image/png;base64,iVBO…"}.
     *
     * @throws IllegalArgumentException if the type has characters that a media type has not
     */
    public static Json ofBytes(String contentType, byte[] content) {
        if (!contentType.matches("[\\w.+!#$&^-]+/[\\w.+!#$&^=; :/-]+")) {
            throw new IllegalArgumentException("contentType is '" + contentType + "'; write one such as image/png");
        }
        return new Json(DATA + contentType + BASE64 + Base64.getEncoder().encodeToString(content) + '"');
    }

    /** The type of bytes that this stands for, as {@link #ofBytes} made it; null if it is any other value. */
    public @Nullable String contentType() {
        return bytes() == null ? null : text().substring(DATA.length(), text().indexOf(BASE64));
    }

    /**
     * The bytes that this stands for.
     *
     * @throws IllegalStateException if {@link #contentType} is null
     */
    public byte[] toBytes() {
        byte[] bytes = bytes();
        if (bytes == null) {
            throw new IllegalStateException("this JSON value does not stand for bytes");
        }
        return bytes;
    }

    private byte @Nullable [] bytes() {
        String data = text();
        int end = data.startsWith(DATA) ? data.indexOf(BASE64) : -1;
        try {
            return end < 0
                    ? null
                    : Base64.getDecoder().decode(data.substring(end + BASE64.length(), data.length() - 1));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** A text of so many bytes that is fetched when it is asked for. */
    static Json later(long bytes, Supplier<String> text) {
        return new Json(null, text, bytes);
    }

    /** Wraps text that a server sent, which has checked it. */
    static Json ofTrusted(String text) {
        return new Json(text);
    }

    /** The text, exactly as it was written. */
    public String text() {
        String known = text;
        if (known == null) {
            known = Objects.requireNonNull(source).get();
            text = known;
        }
        return known;
    }

    /** How long the text is in UTF-8: what the server's limit on values counts. */
    public int utf8Length() {
        return source == null ? text().getBytes(StandardCharsets.UTF_8).length : Math.toIntExact(sourceBytes);
    }

    /**
     * The value as plain Java: {@code Map<String, Object>} in the order of the text, {@code List<Object>},
     * {@code String}, {@code Boolean}, {@code null}; whole numbers as {@code Long} or, beyond 64 bits,
     * {@code BigInteger}; numbers with a fraction or an exponent as {@code BigDecimal}.
     *
     * @throws IllegalStateException if the text nests deeper than 255 levels
     */
    public @Nullable Object toJava() {
        try (var reader = strictReader(text())) {
            JsonElement element = JsonWriting.ELEMENTS.read(reader);
            return JsonWriting.toJava(element);
        } catch (IOException | JsonParseException e) {
            throw new IllegalStateException("this JSON value cannot be taken apart: " + placeIn(e), e);
        }
    }

    /**
     * The fields of an object, as {@link #toJava()} gives them.
     *
     * @throws IllegalStateException if this is not an object
     */
    @SuppressWarnings("unchecked") // toJava makes maps with string keys only
    public Map<String, @Nullable Object> toMap() {
        if (toJava() instanceof Map<?, ?> map) {
            return (Map<String, @Nullable Object>) map;
        }
        throw new IllegalStateException("this JSON value is not an object");
    }

    /**
     * The elements of an array, as {@link #toJava()} gives them.
     *
     * @throws IllegalStateException if this is not an array
     */
    @SuppressWarnings("unchecked") // an unchecked view of a list that toJava made
    public List<@Nullable Object> toList() {
        if (toJava() instanceof List<?> list) {
            return (List<@Nullable Object>) list;
        }
        throw new IllegalStateException("this JSON value is not an array");
    }

    /**
     * The number this is.
     *
     * @throws IllegalStateException if this is not a whole number of 64 bits
     */
    public long longValue() {
        if (toJava() instanceof Long number) {
            return number;
        }
        throw new IllegalStateException("this JSON value is not a whole number of 64 bits");
    }

    /**
     * The string this is, without its quotes and escapes.
     *
     * @throws IllegalStateException if this is not a string
     */
    public String stringValue() {
        if (toJava() instanceof String string) {
            return string;
        }
        throw new IllegalStateException("this JSON value is not a string");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Json json && json.text().equals(text());
    }

    @Override
    public int hashCode() {
        return text().hashCode();
    }

    /** The text. */
    @Override
    public String toString() {
        return text();
    }

    private static JsonReader strictReader(String text) {
        var reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        return reader;
    }

    // Skipping a value would let control characters inside strings pass; reading it does not.
    private static void walk(JsonReader reader) throws IOException {
        for (JsonToken token = reader.peek(); token != JsonToken.END_DOCUMENT; token = reader.peek()) {
            switch (token) {
                case BEGIN_ARRAY -> reader.beginArray();
                case END_ARRAY -> reader.endArray();
                case BEGIN_OBJECT -> reader.beginObject();
                case END_OBJECT -> reader.endObject();
                case NAME -> {
                    String unusedName = reader.nextName();
                }
                case STRING, NUMBER -> {
                    String unusedText = reader.nextString();
                }
                case BOOLEAN -> {
                    boolean unusedTruth = reader.nextBoolean();
                }
                case NULL -> reader.nextNull();
                case END_DOCUMENT -> throw new AssertionError("the loop ends there");
            }
        }
    }

    // The parser's messages end in " at line 1 column 2 path $.a"; what stands before may quote the value.
    private static String placeIn(Exception e) {
        String message = String.valueOf(e.getMessage());
        int place = message.indexOf("line ");
        return place < 0
                ? "the text ends early"
                : message.substring(place).lines().findFirst().orElse("");
    }

    /** Names a character that JSON has within strings only: editors and web pages make them of quotes, dashes and blanks. */
    private static String strangerIn(String text) {
        boolean isInString = false;
        boolean isEscaped = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!isInString && c > '~') {
                return "; the character '" + Printable.of(text.substring(i, text.offsetByCodePoints(i, 1)))
                        + "' has no meaning outside of a string in plain quotes (\")";
            }
            isInString = isInString != (c == '"' && !isEscaped);
            isEscaped = c == '\\' && !isEscaped;
        }
        return "";
    }
}
