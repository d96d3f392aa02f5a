package io.statehouse.client;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.statehouse.proto.agent.RawJson;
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
 * An immutable JSON value that preserves its original text, including field order and numbers of any precision.
 *
 * <p>Equality compares the text, so {@code 1} and {@code 1.0} differ. The server stores and returns the text byte for
 * byte. By default, it allows 64 MiB of UTF-8 and 200 levels of nesting.
 *
 * <p>A stored value larger than 1 MiB is fetched lazily. The first method that needs its text blocks and may throw
 * {@link StatehouseException}.
 */
public final class Json {
    /** The JSON literal {@code null}. It is stored like any other value and does not mean that a key is absent. */
    public static final Json NULL = new Json("null");

    /** The empty JSON object. */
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
     * Validates JSON text (RFC 8259) and wraps it without reformatting.
     *
     * @param text the text of exactly one JSON value
     * @return the value
     * @throws IllegalArgumentException if the text is invalid or nested deeper than 255 levels; the message gives the
     *     position, not the text
     */
    public static Json parse(String text) {
        GsonVersion.require();
        try {
            validate(text);
        } catch (IOException | IllegalStateException e) {
            if (String.valueOf(e.getMessage()).startsWith("Nesting limit")) {
                throw new IllegalArgumentException("nested deeper than " + JsonWriting.DEPTH_MAX + " levels", e);
            }
            throw new IllegalArgumentException("not one JSON value: " + placeIn(e) + invalidCharacterIn(text), e);
        }
        return new Json(JsonWriting.escapeLoneSurrogates(text));
    }

    /**
     * Serializes a Java value. Integers and decimals keep their full precision.
     *
     * <p>A record becomes an object with a member for each component. Enums are written by name, {@code java.time} values
     * as ISO 8601 strings, {@code byte[]} as base64, and an empty {@code Optional} as null. {@link #as} reverses this.
     *
     * @param value a string, boolean, number, null, {@code Json}, record, enum, {@code java.time} value, UUID, or an
     *     iterable, array, {@code Optional} or string-keyed map of these
     * @return the JSON value
     * @throws IllegalArgumentException if the value contains anything else, such as NaN, or is nested deeper than 255
     *     levels
     */
    public static Json of(@Nullable Object value) {
        if (value instanceof Json json) {
            return json;
        }
        GsonVersion.require();
        return new Json(JsonWriting.write(value));
    }

    /**
     * Encodes binary data as a JSON string that contains a data URL (RFC 2397), such as
     * {@code "data:image/png;base64,iVBO…"}.
     *
     * @param contentType the media type, such as {@code image/png}
     * @param content the data
     * @return the JSON string
     * @throws IllegalArgumentException if the media type is malformed
     */
    public static Json ofBytes(String contentType, byte[] content) {
        if (!contentType.matches("[\\w.+!#$&^-]+/[\\w.+!#$&^=; :/-]+")) {
            throw new IllegalArgumentException(
                    "contentType is '" + contentType + "'; use a media type such as image/png");
        }
        return new Json(DATA + contentType + BASE64 + Base64.getEncoder().encodeToString(content) + '"');
    }

    /** {@return the media type of a value encoded by {@link #ofBytes}, or null for any other value} */
    public @Nullable String contentType() {
        return bytes() == null ? null : text().substring(DATA.length(), text().indexOf(BASE64));
    }

    /**
     * {@return the binary data of a value encoded by {@link #ofBytes}}
     *
     * @throws IllegalStateException if this value is not a base64 data URL
     */
    public byte[] toBytes() {
        byte[] bytes = bytes();
        if (bytes == null) {
            throw new IllegalStateException("this JSON value does not represent bytes");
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

    /** Returns a value of a known size whose text is fetched on first use. */
    static Json later(long bytes, Supplier<String> text) {
        return new Json(null, text, bytes);
    }

    /** Wraps text that the server has already validated. */
    static Json ofTrusted(String text) {
        return new Json(text);
    }

    /** Wraps a value from a result of the agent layer, with strings escaped as {@link #of} escapes them. */
    static Json ofResult(RawJson value) {
        return new Json(JsonWriting.text(JsonParser.parseString(value.text())));
    }

    RawJson raw() {
        return this::text;
    }

    /**
     * Converts this value to a record or another type that {@link #of} accepts. Members that the record does not have are
     * ignored. Components that have no member are null, zero, false or an empty {@code Optional}.
     *
     * @param <T> the type of the result
     * @param type the class of the result
     * @return the converted value
     * @throws IllegalStateException if this value is null or does not fit the type; the message gives the path
     */
    public <T> T as(Class<T> type) {
        return JsonBinding.read(text(), TypeToken.get(type));
    }

    /**
     * Converts each element of this array as {@link #as} does.
     *
     * @param <T> the type of the elements
     * @param type the class of the elements
     * @return the converted elements
     * @throws IllegalStateException if this value is not an array of that type
     */
    @SuppressWarnings("unchecked") // the token is that of List<T>
    public <T> List<T> asListOf(Class<T> type) {
        return (List<T>) JsonBinding.read(text(), TypeToken.getParameterized(List.class, type));
    }

    /** {@return the JSON text exactly as it was written} */
    public String text() {
        String known = text;
        if (known == null) {
            known = Objects.requireNonNull(source).get();
            text = known;
        }
        return known;
    }

    /** {@return the size of the text in UTF-8 bytes, which is what the server's value limit measures} */
    public int utf8Length() {
        return source == null ? text().getBytes(StandardCharsets.UTF_8).length : Math.toIntExact(sourceBytes);
    }

    /**
     * Converts this value to plain Java objects. Objects become {@code Map<String, Object>} in document order, and
     * arrays become {@code List<Object>}. Integers become {@code Long}, or {@code BigInteger} beyond 64 bits. Numbers
     * with a fraction or an exponent become {@code BigDecimal}.
     *
     * @return a map, list, number, string, boolean or null
     * @throws IllegalStateException if the value is nested deeper than 255 levels
     */
    public @Nullable Object toJava() {
        try (var reader = new PathReader(text(), PathReader.ROOT)) {
            JsonElement element = JsonWriting.ELEMENTS.read(reader);
            return JsonWriting.toJava(element);
        } catch (IOException | JsonParseException e) {
            throw new IllegalStateException("this JSON value cannot be parsed: " + placeIn(e), e);
        }
    }

    /**
     * {@return the fields of this object, converted as by {@link #toJava()}}
     *
     * @throws IllegalStateException if this value is not an object
     */
    @SuppressWarnings("unchecked") // toJava makes maps with string keys only
    public Map<String, @Nullable Object> toMap() {
        if (toJava() instanceof Map<?, ?> map) {
            return (Map<String, @Nullable Object>) map;
        }
        throw new IllegalStateException("this JSON value is not an object");
    }

    /**
     * {@return the elements of this array, converted as by {@link #toJava()}}
     *
     * @throws IllegalStateException if this value is not an array
     */
    @SuppressWarnings("unchecked") // an unchecked view of a list that toJava made
    public List<@Nullable Object> toList() {
        if (toJava() instanceof List<?> list) {
            return (List<@Nullable Object>) list;
        }
        throw new IllegalStateException("this JSON value is not an array");
    }

    /**
     * {@return this number as a {@code long}}
     *
     * @throws IllegalStateException if this value is not an integer that fits in 64 bits
     */
    public long longValue() {
        if (toJava() instanceof Long number) {
            return number;
        }
        throw new IllegalStateException("this JSON value is not a 64-bit integer");
    }

    /**
     * {@return the contents of this string, unquoted and unescaped}
     *
     * @throws IllegalStateException if this value is not a string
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

    /** {@return the JSON text, as {@link #text()} does} */
    @Override
    public String toString() {
        return text();
    }

    // Jackson 2 and 3 would otherwise write every value as {}. Neither is needed at run time.
    @JsonValue
    @SuppressWarnings("UnusedMethod") // Jackson calls it.
    private @Nullable Object toJackson() {
        return toJava();
    }

    @JsonCreator
    @SuppressWarnings("UnusedMethod") // Jackson calls it.
    private static Json fromJackson(Object value) {
        return of(value);
    }

    private static void validate(String text) throws IOException {
        try {
            walk(strictReader(text));
        } catch (MalformedJsonException _) {
            // RFC 8259 allows lone surrogates, but Gson 2.15 refuses them. Their replacements keep every position.
            walk(strictReader(text.replaceAll("\\p{Cs}", "?").replaceAll("\\\\u[dD]", "\\\\u0")));
        }
    }

    private static JsonReader strictReader(String text) {
        var reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        return reader;
    }

    // Reads every value, because skipValue would accept control characters inside strings.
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
                case END_DOCUMENT -> throw new AssertionError("unreachable");
            }
        }
    }

    // The parser's messages end in " at line 1 column 2 path $.a". The text before that may quote the value.
    private static String placeIn(Exception e) {
        String message = String.valueOf(e.getMessage());
        int place = message.indexOf("line ");
        return place < 0
                ? "unexpected end of input"
                : message.substring(place).lines().findFirst().orElse("");
    }

    /**
     * Returns a hint about the first non-ASCII character outside a string, such as a typographic quote, dash or space
     * pasted from an editor or a web page.
     */
    private static String invalidCharacterIn(String text) {
        boolean isInString = false;
        boolean isEscaped = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!isInString && c > '~') {
                return "; the character '" + Printable.of(text.substring(i, text.offsetByCodePoints(i, 1)))
                        + "' is valid only inside a string in straight quotes (\")";
            }
            isInString = isInString != (c == '"' && !isEscaped);
            isEscaped = c == '\\' && !isEscaped;
        }
        return "";
    }
}
