package io.statehouse.client;

import com.google.gson.JsonSyntaxException;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.io.StringReader;

/**
 * Reads a valid JSON value, or a part of one, so that errors name their path in the whole value. It is not strict,
 * because Gson would then refuse lone surrogates.
 */
final class PathReader extends JsonReader {
    static final String ROOT = "$";

    private final String start;

    PathReader(String json, String start) {
        super(new StringReader(json));
        this.start = start;
    }

    <T> T read(TypeAdapter<T> adapter) throws IOException {
        try {
            return adapter.read(this);
        } catch (JsonSyntaxException | NumberFormatException e) {
            if (String.valueOf(e.getMessage()).contains(" " + start)) {
                throw e;
            }
            // Gson omits the path if a string is not a number.
            throw new JsonSyntaxException(e.getMessage() + " at " + getPath(), e);
        }
    }

    @Override
    public String getPath() {
        return start + super.getPath().substring(ROOT.length());
    }

    @Override
    public String getPreviousPath() {
        return start + super.getPreviousPath().substring(ROOT.length());
    }
}
