package io.statehouse.statemachine.json;

import java.util.regex.Pattern;

/**
 * Finds unpaired surrogates, which arise when UTF-16 text is cut in the middle of a character such as an emoji. JSON
 * can escape them, but UTF-8 cannot encode them.
 */
public final class LoneSurrogates {
    private static final Pattern LONE = Pattern.compile("\\p{Cs}");

    private LoneSurrogates() {}

    /** Returns whether the text contains a lone surrogate. */
    public static boolean areIn(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isAt(text, i)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether any string or member name in the value contains a lone surrogate. */
    public static boolean areIn(JsonNode value) {
        return switch (value) {
            case JsonNode.JsonString string -> areIn(string.value());
            case JsonNode.JsonArray array -> array.items().stream().anyMatch(LoneSurrogates::areIn);
            case JsonNode.JsonObject object ->
                object.members().entrySet().stream()
                        .anyMatch(member -> areIn(member.getKey()) || areIn(member.getValue()));
            case JsonNode.JsonNumber number -> false;
            case JsonNode.JsonBoolean bool -> false;
            case JsonNode.JsonNull nothing -> false;
        };
    }

    /** Returns the text with each lone surrogate replaced by U+FFFD. */
    public static String replaced(String text) {
        return areIn(text) ? LONE.matcher(text).replaceAll("\uFFFD") : text;
    }

    static boolean isAt(String text, int index) {
        char c = text.charAt(index);
        if (!Character.isSurrogate(c)) {
            return false;
        }
        return Character.isHighSurrogate(c)
                ? index + 1 == text.length() || !Character.isLowSurrogate(text.charAt(index + 1))
                : index == 0 || !Character.isHighSurrogate(text.charAt(index - 1));
    }
}
