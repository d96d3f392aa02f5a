package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Applies a function to the JSON and the Base64 text inside a value's strings. Unchanged strings keep their spelling. */
record EmbeddedValues(UnaryOperator<JsonElement> function) {
    private static final Pattern JSON_START = Pattern.compile("\\{\\s*+\"|\\[\\s*+[\\[{\"]");
    private static final Pattern DATA_URL = Pattern.compile("data:[^,\\s]{0,200};base64,");
    private static final Set<String> BASE64_MEMBERS = Set.of("bytes", "@bytes", "blob");

    JsonElement rewrite(JsonElement value) {
        if (value instanceof JsonObject object) {
            boolean isBlob = Trees.of("blob").equals(object.get("type"));
            var rewritten = new JsonObject();
            object.asMap().forEach((name, member) -> {
                boolean isEncoded = BASE64_MEMBERS.contains(name) || (isBlob && name.equals("content"));
                rewritten.add(
                        name,
                        rewrite(isEncoded && Trees.isText(member) ? Trees.of(inBase64(member.getAsString())) : member));
            });
            return rewritten;
        }
        if (value instanceof JsonArray array) {
            return Trees.of(array.asList().stream().map(this::rewrite).toList());
        }
        return Trees.isText(value) ? Trees.of(inText(value.getAsString())) : value;
    }

    private String inText(String text) {
        Matcher url = DATA_URL.matcher(text);
        if (url.lookingAt()) {
            return url.group() + inBase64(text.substring(url.end()));
        }
        String literal = text.startsWith("\"") ? inJson(text) : null;
        if (literal != null) {
            return literal;
        }
        var rewritten = new StringBuilder();
        Matcher start = JSON_START.matcher(text);
        int copied = 0;
        for (int from = 0; start.find(from); from = Math.max(copied, start.start() + 1)) {
            int end = endOfJson(text, start.start());
            String json = end < 0 ? null : inJson(text.substring(start.start(), end));
            if (json != null) {
                rewritten.append(text, copied, start.start()).append(json);
                copied = end;
            }
        }
        return copied == 0
                ? text
                : rewritten.append(text, copied, text.length()).toString();
    }

    /** Returns null if the text is not JSON. */
    private @Nullable String inJson(String text) {
        JsonElement value;
        try {
            value = Trees.of(Json.parse(text));
        } catch (IllegalArgumentException notJson) {
            return null;
        }
        JsonElement result = function.apply(value);
        return result.equals(value) ? text : result.toString();
    }

    private String inBase64(String encoded) {
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(Base64.getDecoder().decode(encoded)))
                    .toString();
        } catch (IllegalArgumentException | CharacterCodingException notText) {
            return encoded;
        }
        String result = function.apply(Trees.of(text)).getAsString();
        return result.equals(text)
                ? encoded
                : Base64.getEncoder().encodeToString(result.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the position after the matching bracket, or -1. The depth limit bounds the rescans of unclosed brackets. */
    private static int endOfJson(String text, int start) {
        int depth = 0;
        boolean isInString = false;
        boolean isEscaped = false;
        for (int index = start; index < text.length() && depth <= Masker.DEPTH_MAX; index++) {
            char next = text.charAt(index);
            if (next == '"' && !isEscaped) {
                isInString = !isInString;
            } else if (!isInString && (next == '{' || next == '[')) {
                depth++;
            } else if (!isInString && (next == '}' || next == ']') && --depth == 0) {
                return index + 1;
            }
            isEscaped = next == '\\' && !isEscaped;
        }
        return -1;
    }
}
