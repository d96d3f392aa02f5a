package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.proto.text.AmbiguousAmountException;
import io.statehouse.proto.text.TypedTime;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the arguments of tools as models write them: some clients send everything as text, and models fill what they could leave out. */
final class ToolParams {
    /** The agent that holds what no agent is named for. */
    private static final String SHARED = "shared";

    /** The number of a commit, and behind a slash how many of its changes were told before. */
    private static final Pattern COMMIT = Pattern.compile("(\\d{1,18})(?:/(\\d{1,9}))?");

    /** A whole number as clients write it that know floating-point numbers alone. */
    private static final Pattern WHOLE = Pattern.compile("(-?\\d+)\\.0+");

    /** What {@link #told} says of a commit that is told whole. */
    static final int ALL = -1;

    private ToolParams() {}

    /**
     * Arguments of the types that a tool asks for.
     *
     * @param schemas of the arguments by name
     * @param depthMax deepest nesting of what is read from text
     */
    static JsonObject typed(JsonObject given, Map<String, JsonNode> schemas, int depthMax) {
        Map<String, JsonNode> typed = new LinkedHashMap<>();
        given.members().forEach((name, value) -> {
            JsonNode schema = schemas.get(name);
            typed.put(name, schema instanceof JsonObject known ? typed(value, types(known), depthMax) : value);
        });
        return new JsonObject(typed);
    }

    private static List<JsonNode> types(JsonObject schema) {
        JsonNode type = schema.members().get("type");
        return type instanceof JsonArray several ? several.items() : type == null ? List.of() : List.of(type);
    }

    private static JsonNode typed(JsonNode value, List<JsonNode> types, int depthMax) {
        boolean mayBeText = types.contains(new JsonString("string"));
        if (value instanceof JsonNumber number && types.size() == 1) {
            return mayBeText ? new JsonString(number.text()) : whole(number);
        }
        if (!(value instanceof JsonString text) || (mayBeText && types.size() == 1)) {
            return value;
        }
        JsonNode meant;
        try {
            meant = JsonParser.parse(text.value().getBytes(StandardCharsets.UTF_8), depthMax);
        } catch (JsonSyntaxException e) {
            return value;
        }
        if (meant instanceof JsonNumber number && !mayBeText) {
            return whole(number);
        }
        boolean isStructure = meant instanceof JsonObject || meant instanceof JsonArray;
        return isStructure || !mayBeText ? meant : value;
    }

    /** 3 for 3.0; any other number as it is. */
    private static JsonNumber whole(JsonNumber number) {
        Matcher whole = WHOLE.matcher(number.text());
        return whole.matches() ? new JsonNumber(whole.group(1)) : number;
    }

    /** A text; null when it is left out or empty. */
    static @Nullable String text(Params params, String name) {
        String text = params.optionalText(name);
        return text == null || text.isEmpty() ? null : text;
    }

    /** Whose memory is meant. */
    static Agent agent(MethodCall call, Params params) {
        String agent = text(params, "agent");
        return call.agent(agent == null ? SHARED : agent);
    }

    /** The moment that a time or a commit number names; the present when it is left out. */
    static ReadPoint point(MethodCall call, Params params, String name) {
        String text = text(params, name);
        return text == null
                ? ReadPoint.NOW
                : new ReadPoint(
                        ReadPoint.NOW.freshness(), moment(name, text, Instant.ofEpochMilli(call.clockMillis())));
    }

    /** How many changes of the commit that is named were told before. */
    static int told(Params params, String name) {
        Matcher commit = COMMIT.matcher(String.valueOf(text(params, name)));
        return commit.matches() && commit.group(2) != null ? Integer.parseInt(commit.group(2)) : ALL;
    }

    private static ReadPoint.Moment moment(String name, String text, Instant now) {
        Matcher commit = COMMIT.matcher(text);
        if (commit.matches()) {
            return new ReadPoint.Moment.AtCommit(new CommitTs(Long.parseLong(commit.group(1))));
        }
        try {
            return new ReadPoint.Moment.AtWall(TypedTime.parse(text, now).toEpochMilli());
        } catch (AmbiguousAmountException e) {
            throw Refusals.invalid(name, String.valueOf(e.getMessage()));
        } catch (DateTimeException | ArithmeticException e) {
            throw Refusals.invalid(
                    name, "neither a time, such as 2026-11-21T10:15Z or 2026-11-21, nor a commit number");
        }
    }
}
