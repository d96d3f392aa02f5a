package io.statehouse.node.agent.scope;

import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonPatchException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A path in a document, such as {@code $.plan.steps[0]['a b']}; the {@code $} may be left out. */
record JsonPath(List<String> segments) {
    private static final int SEGMENTS_MAX = 100;
    private static final Pattern SEGMENT =
            Pattern.compile("\\.?([^.\\[\\]'\"]+)|\\[([0-9]{1,9})]|\\['([^']*)']|\\[\"([^\"]*)\"]");

    JsonPath {
        segments = List.copyOf(segments);
    }

    /** Computes the new value at a path. A missing value is passed as an empty object. */
    interface Change {
        JsonNode of(JsonNode before) throws JsonPatchException;
    }

    static JsonPath parse(String field, @Nullable String text) {
        String left = text == null ? "" : text.startsWith("$") ? text.substring(1) : text;
        List<String> segments = new ArrayList<>();
        Matcher matcher = SEGMENT.matcher(left);
        while (matcher.regionStart() < left.length()) {
            if (!matcher.lookingAt()) {
                throw Refusals.invalid(field, "not a path of names and indices, such as $.plan.steps[0]");
            }
            for (int group = 1; group <= matcher.groupCount(); group++) {
                if (matcher.group(group) != null) {
                    segments.add(matcher.group(group));
                }
            }
            matcher.region(matcher.end(), left.length());
        }
        if (segments.size() > SEGMENTS_MAX) {
            throw Refusals.limitExceeded("pathSegmentsMax", SEGMENTS_MAX, segments.size());
        }
        return new JsonPath(segments);
    }

    /** Returns the value at this path as an object. A scalar or array is wrapped under the path's last name. */
    JsonObject find(JsonNode document) {
        JsonNode found = document;
        for (String segment : segments) {
            found = found == null ? null : child(found, segment);
        }
        if (found == null) {
            return JsonObject.EMPTY;
        }
        return found instanceof JsonObject object
                ? object
                : new JsonObject(Map.of(segments.get(segments.size() - 1), found));
    }

    private static @Nullable JsonNode child(JsonNode node, String segment) {
        if (node instanceof JsonObject object) {
            return object.members().get(segment);
        }
        int index = node instanceof JsonArray ? index(segment) : -1;
        return node instanceof JsonArray array
                        && index >= 0
                        && index < array.items().size()
                ? array.items().get(index)
                : null;
    }

    private static int index(String segment) {
        return segment.matches("[0-9]{1,9}") ? Integer.parseInt(segment) : -1;
    }

    /** Returns the document with the value at this path changed, creating missing parent objects. */
    JsonNode change(JsonNode document, Change change) throws JsonPatchException {
        return change(document, 0, change);
    }

    private JsonNode change(@Nullable JsonNode node, int depth, Change change) throws JsonPatchException {
        if (depth == segments.size()) {
            return change.of(node == null ? JsonObject.EMPTY : node);
        }
        String segment = segments.get(depth);
        if (node instanceof JsonArray array) {
            int index = index(segment);
            if (index < 0 || index > array.items().size()) {
                throw new JsonPatchException("a list of " + array.items().size() + " items has no index " + segment);
            }
            List<JsonNode> items = new ArrayList<>(array.items());
            JsonNode before = index < items.size() ? items.get(index) : null;
            JsonNode after = change(before, depth + 1, change);
            if (before == null) {
                items.add(after);
            } else {
                items.set(index, after);
            }
            return new JsonArray(items);
        }
        if (node != null && !(node instanceof JsonObject)) {
            throw new JsonPatchException("the path has no object or list to contain " + segment);
        }
        Map<String, JsonNode> members =
                node instanceof JsonObject object ? new LinkedHashMap<>(object.members()) : new LinkedHashMap<>();
        members.put(segment, change(members.get(segment), depth + 1, change));
        return new JsonObject(members);
    }
}
