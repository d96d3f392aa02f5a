package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.text.AmbiguousAmountException;
import io.statehouse.proto.text.AmbiguousTimeException;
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

/** Parses tool arguments leniently: some clients send everything as strings, and models fill in optional arguments. */
final class ToolParams {
    /** The agent used when a call names none. */
    private static final String SHARED = "shared";

    /** A commit number, optionally followed by a slash and the number of its changes already returned. */
    private static final Pattern COMMIT = Pattern.compile("(\\d{1,18})(?:/(\\d{1,9}))?");

    /** An integer as written by clients that have only floating-point numbers, such as 3.0. */
    private static final Pattern WHOLE = Pattern.compile("(-?\\d+)\\.0+");

    /** The result of {@link #changesReturned} when all changes of the commit were already returned. */
    static final int ALL = -1;

    private ToolParams() {}

    /**
     * Coerces arguments to the types in the tool's schema.
     *
     * @param schemas the argument schemas by name
     * @param depthMax maximum nesting depth of JSON parsed from a string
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

    /** Converts 3.0 to 3, and leaves non-integers unchanged. */
    private static JsonNumber whole(JsonNumber number) {
        Matcher whole = WHOLE.matcher(number.text());
        return whole.matches() ? new JsonNumber(whole.group(1)) : number;
    }

    /** Returns a string argument, or null if it is absent or empty. */
    static @Nullable String text(Params params, String name) {
        String text = params.optionalText(name);
        return text == null || text.isEmpty() ? null : text;
    }

    /** Returns the agent that the call names, or the shared agent. */
    static Agent agent(MethodCall call, Params params) {
        String agent = text(params, "agent");
        return call.agent(agent == null ? SHARED : agent);
    }

    /** Returns the read point for a time or commit number argument, or the present if it is absent. */
    static ReadPoint point(MethodCall call, Params params, String name) {
        String text = text(params, name);
        return text == null
                ? ReadPoint.NOW
                : new ReadPoint(
                        ReadPoint.NOW.freshness(), moment(name, text, Instant.ofEpochMilli(call.clockMillis())));
    }

    /** Returns how many changes of the named commit were already returned. */
    static int changesReturned(Params params, String name) {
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
        } catch (AmbiguousAmountException | AmbiguousTimeException e) {
            throw Refusals.invalid(name, String.valueOf(e.getMessage()));
        } catch (DateTimeException | ArithmeticException e) {
            throw Refusals.invalid(
                    name, "neither a time, such as 2026-11-21T10:15Z or 2026-11-21, nor a commit number");
        }
    }
}
