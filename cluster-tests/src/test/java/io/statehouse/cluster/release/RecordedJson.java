package io.statehouse.cluster.release;

import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Compares JSON with what a release returned. Objects may gain members; everything else must be equal, including the order of
 * members and the digits of numbers.
 *
 * <p>A recorded string such as {@code "$time"} matches any value of that kind. One such as {@code "$id1"} is a variable, which is
 * bound by its first match.
 */
final class RecordedJson {
    private static final Pattern VARIABLE = Pattern.compile("\"\\$(id|position)\\d+\"");
    private static final Map<String, String> WILDCARDS = Map.of(
            "$time", "\"\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z\"",
            "$day", "\"\\d{4}-\\d\\d(-\\d\\d)?\"",
            "$elapsed", "\\d+",
            "$number", "\\d+",
            "$cursor", "\".+\"",
            "$millis", "\\d{13}",
            "$quotedMillis", "\"\\d{13}\"");

    private final Map<String, String> variables = new HashMap<>();

    /** Replaces the placeholders in a recorded request. */
    String fillIn(String request) {
        return VARIABLE.matcher(request)
                .replaceAll(name -> variables.getOrDefault(name.group(), "null"))
                .replace("\"$time\"", "\"2020-01-01T00:00:00Z\"");
    }

    List<String> differences(JsonNode recorded, JsonNode actual) {
        List<String> differences = new ArrayList<>();
        compare("response", recorded, actual, differences);
        return differences;
    }

    private void compare(String path, JsonNode recorded, JsonNode actual, List<String> differences) {
        if (recorded instanceof JsonObject(var expected) && actual instanceof JsonObject(var members)) {
            var order = members.keySet().stream().filter(expected::containsKey).toList();
            if (!order.equals(List.copyOf(expected.keySet()))) {
                differences.add(path + " had the members " + expected.keySet() + " and has " + members.keySet());
            }
            expected.forEach((name, value) -> {
                JsonNode member = members.get(name);
                if (member != null) {
                    compare(path + "." + name, value, member, differences);
                }
            });
        } else if (recorded instanceof JsonArray(var expected)
                && actual instanceof JsonArray(var items)
                && expected.size() == items.size()) {
            for (int i = 0; i < items.size(); i++) {
                compare(path + "[" + i + "]", expected.get(i), items.get(i), differences);
            }
        } else if (!matches(recorded, JsonWriter.text(actual))) {
            differences.add(path + " was " + JsonWriter.text(recorded) + " and is " + JsonWriter.text(actual));
        }
    }

    private boolean matches(JsonNode recorded, String actual) {
        String text = JsonWriter.text(recorded);
        if (VARIABLE.matcher(text).matches()) {
            return actual.startsWith("\"")
                    && variables.computeIfAbsent(text, name -> actual).equals(actual);
        }
        String pattern = recorded instanceof JsonString(var name) ? WILDCARDS.get(name) : null;
        return pattern == null ? text.equals(actual) : actual.matches(pattern);
    }
}
