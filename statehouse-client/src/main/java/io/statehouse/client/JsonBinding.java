package io.statehouse.client;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonSyntaxException;
import com.google.gson.Strictness;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Maps records and the values that they commonly hold to JSON and back, with Gson. */
final class JsonBinding {
    /** The types that are written as their ISO 8601 text. */
    private static final Map<Class<?>, Function<String, ?>> TIMES = Map.ofEntries(
            Map.entry(Instant.class, Instant::parse),
            Map.entry(Duration.class, Duration::parse),
            Map.entry(Period.class, Period::parse),
            Map.entry(LocalDate.class, LocalDate::parse),
            Map.entry(LocalTime.class, LocalTime::parse),
            Map.entry(LocalDateTime.class, LocalDateTime::parse),
            Map.entry(OffsetTime.class, OffsetTime::parse),
            Map.entry(OffsetDateTime.class, OffsetDateTime::parse),
            Map.entry(ZonedDateTime.class, ZonedDateTime::parse),
            Map.entry(Year.class, text -> Year.of(Integer.parseInt(text))),
            Map.entry(YearMonth.class, YearMonth::parse),
            Map.entry(MonthDay.class, MonthDay::parse),
            Map.entry(ZoneOffset.class, ZoneOffset::of),
            Map.entry(ZoneId.class, ZoneId::of));

    private static final Gson GSON = new GsonBuilder()
            .serializeNulls()
            .disableHtmlEscaping()
            .enableComplexMapKeySerialization()
            .setStrictness(Strictness.STRICT)
            .setObjectToNumberStrategy(JsonBinding::exactNumber)
            .setNumberToNumberStrategy(JsonBinding::exactNumber)
            .registerTypeAdapterFactory(new Adapters())
            .registerTypeAdapterFactory(new OptionalComponents())
            .create();

    private JsonBinding() {}

    /** Returns whether {@link #write} is meant for a value. Other classes have no defined JSON form. */
    static boolean supports(Object value) {
        return value instanceof Record
                || value instanceof Enum
                || value instanceof Optional
                || value instanceof UUID
                || value instanceof ZoneId
                || value.getClass().isArray()
                || TIMES.containsKey(value.getClass());
    }

    static String write(Object value) {
        try {
            return JsonWriting.escapeLoneSurrogates(GSON.toJson(value));
        } catch (JsonParseException e) {
            throw new IllegalArgumentException(
                    "cannot write " + value.getClass().getName() + " as JSON: " + reason(e), e);
        }
    }

    static <T> T read(String json, TypeToken<T> type) {
        T value;
        try {
            value = new PathReader(json, PathReader.ROOT).read(GSON.getAdapter(type));
        } catch (IOException | JsonParseException | IllegalStateException e) {
            throw new IllegalStateException("cannot read this JSON value as " + type + ": " + reason(e), e);
        }
        if (value == null) {
            throw new IllegalStateException("cannot read JSON null as " + type);
        }
        return value;
    }

    private static String reason(Exception e) {
        Throwable cause = e.getCause() instanceof IllegalStateException ? e.getCause() : e;
        return String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
    }

    private static Number exactNumber(JsonReader in) throws IOException {
        return JsonWriting.number(in.nextString());
    }

    /** Supplies the adapters that Gson lacks, and replaces those of its own that lose information. */
    private static final class Adapters implements TypeAdapterFactory {
        @Override
        @SuppressWarnings("unchecked") // each adapter is chosen by the raw type of T
        public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> token) {
            return (TypeAdapter<T>) adapter(gson, token);
        }

        @SuppressWarnings("JavaUtilDate") // Gson's own format for it depends on the locale and drops milliseconds
        private @Nullable TypeAdapter<?> adapter(Gson gson, TypeToken<?> token) {
            Class<?> type = token.getRawType();
            Function<String, ?> time =
                    TIMES.getOrDefault(type, ZoneId.class.isAssignableFrom(type) ? ZoneId::of : null);
            if (time != null) {
                return new Text<Object>(Object::toString, time).nullSafe();
            }
            if (type == Date.class) {
                return new Text<Date>(
                                date -> Instant.ofEpochMilli(date.getTime()).toString(),
                                text -> Date.from(Instant.parse(text)))
                        .nullSafe();
            }
            if (type == byte[].class) {
                return new Text<byte[]>(Base64.getEncoder()::encodeToString, Base64.getDecoder()::decode).nullSafe();
            }
            if (type.isEnum()) {
                return new Text<Enum<?>>(Enum::name, name -> constant(type, name)).nullSafe();
            }
            if (type == Optional.class) {
                Type item = token.getType() instanceof ParameterizedType generic
                        ? generic.getActualTypeArguments()[0]
                        : Object.class;
                return new Maybe(gson, item);
            }
            return type == Json.class ? new Embedded() : null;
        }

        /** Gson would read an unknown name as null. */
        private static Enum<?> constant(Class<?> type, String name) {
            return Arrays.stream(type.getEnumConstants())
                    .map(constant -> (Enum<?>) constant)
                    .filter(constant -> constant.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(type.getSimpleName() + " has no constant " + name));
        }
    }

    private static final class Text<T> extends TypeAdapter<T> {
        private final Function<T, String> format;
        private final Function<String, ? extends T> parse;

        Text(Function<T, String> format, Function<String, ? extends T> parse) {
            this.format = format;
            this.parse = parse;
        }

        @Override
        public void write(JsonWriter out, T value) throws IOException {
            out.value(format.apply(value));
        }

        @Override
        public T read(JsonReader in) throws IOException {
            try {
                return parse.apply(in.nextString());
            } catch (DateTimeException | IllegalArgumentException e) {
                throw new JsonSyntaxException(e.getMessage() + " at " + in.getPreviousPath(), e);
            }
        }
    }

    private static final class Maybe extends TypeAdapter<@Nullable Optional<?>> {
        private final Gson gson;
        private final Type item;

        Maybe(Gson gson, Type item) {
            this.gson = gson;
            this.item = item;
        }

        @Override
        @SuppressWarnings("NullableOptional") // a caller may have put null in the component
        public void write(JsonWriter out, @Nullable Optional<?> value) throws IOException {
            gson.getAdapter(Object.class).write(out, value == null ? null : value.orElse(null));
        }

        @Override
        public Optional<?> read(JsonReader in) throws IOException {
            if (in.peek() == JsonToken.NULL) {
                in.nextNull();
                return Optional.empty();
            }
            return Optional.of(gson.getAdapter(TypeToken.get(item)).read(in));
        }
    }

    private static final class Embedded extends TypeAdapter<@Nullable Json> {
        @Override
        public void write(JsonWriter out, @Nullable Json value) throws IOException {
            JsonWriting.ELEMENTS.write(
                    out, JsonParser.parseString(Json.of(value).text()));
        }

        @Override
        public Json read(JsonReader in) throws IOException {
            return Json.ofTrusted(JsonWriting.text(JsonWriting.ELEMENTS.read(in)));
        }
    }
}
