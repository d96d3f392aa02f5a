package io.statehouse.client;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads a record's {@code Optional} component as empty if the JSON has no member for it. Gson would leave it null. */
final class OptionalComponents implements TypeAdapterFactory {
    @Override
    public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> token) {
        if (!token.getRawType().isRecord()) {
            return null;
        }
        List<String> names = Arrays.stream(token.getRawType().getRecordComponents())
                .filter(component -> component.getType() == Optional.class)
                .map(RecordComponent::getName)
                .toList();
        return names.isEmpty() ? null : new Adapter<>(gson.getDelegateAdapter(this, token), names);
    }

    private static final class Adapter<T> extends TypeAdapter<T> {
        private final TypeAdapter<T> delegate;
        private final List<String> names;

        Adapter(TypeAdapter<T> delegate, List<String> names) {
            this.delegate = delegate;
            this.names = names;
        }

        @Override
        public void write(JsonWriter out, T value) throws IOException {
            delegate.write(out, value);
        }

        @Override
        public T read(JsonReader in) throws IOException {
            String path = in.getPath();
            JsonElement value = JsonWriting.ELEMENTS.read(in);
            if (value instanceof JsonObject members) {
                names.stream().filter(name -> !members.has(name)).forEach(name -> members.add(name, JsonNull.INSTANCE));
            }
            // Read as text, because Gson's tree reader truncates a decimal that is read as an integer.
            return new PathReader(JsonWriting.text(value), path).read(delegate);
        }
    }
}
