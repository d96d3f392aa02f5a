package io.statehouse.cli.agent;

import io.statehouse.cli.output.JsonText;
import io.statehouse.cli.output.Plural;
import io.statehouse.cli.output.ValueSummary;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.EventContract.MetadataInfo;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders the events of a recorded run as the turns of a conversation.
 *
 * <p>Clients define these payloads, and anyone can append an event, so every member is treated as optional.
 */
final class Conversation {
    private static final String FORMAT_VERSION = "1";

    private Conversation() {}

    /** One event: who or what it is about, and its text line by line. */
    record Turn(String speaker, List<String> lines) {}

    /** Returns the turn for an event, or null if it is not an event of a recorded run. */
    static @Nullable Turn turn(EventInfo event, MetadataInfo metadata) {
        String payload = event.payload().text();
        if (!JsonText.field(payload, "v").equals(FORMAT_VERSION)
                || JsonText.text(payload, "key").isEmpty()) {
            return null;
        }
        String tool = Objects.requireNonNullElse(metadata.toolName(), "");
        Turn turn = switch (event.type()) {
            case "user_message" -> new Turn("user", message(payload));
            case "llm_request" -> line("model call", Objects.requireNonNullElse(metadata.model(), ""));
            case "llm_response" ->
                new Turn(
                        "assistant",
                        Stream.concat(message(payload).stream(), usage(metadata).stream())
                                .toList());
            case "tool_called" -> line("tool call", call(payload));
            case "approval_requested" -> line("approval", tool + " waits for approval " + JsonText.text(payload, "id"));
            case "approval_decided" ->
                line(
                        "approval",
                        tool + " " + JsonText.text(payload, "status") + optional(" by ", payload, "by")
                                + optional(": ", payload, "reason"));
            case "tool_outcome_unknown" ->
                line("unknown", tool + optional(" under key ", payload, "id") + optional(": ", payload, "error"));
            case "tool_result" ->
                line("tool result", tool + status(payload) + ": " + String.join(" ", message(payload)));
            case "error" ->
                new Turn(
                        JsonText.field(payload, "stopped").equals("true") ? "stopped" : "error",
                        Stream.concat(JsonText.text(payload, "error").lines(), usage(metadata).stream())
                                .toList());
            case "state_read" ->
                line(
                        "state read",
                        Plural.of(items(JsonText.field(payload, "reads")).size(), "key"));
            case "score" ->
                line(
                        "score",
                        JsonText.text(payload, "name") + "=" + JsonText.field(payload, "value")
                                + optional(" by ", payload, "author") + optional(": ", payload, "comment"));
            case "interrupt_raised" ->
                line("question", JsonText.field(payload, "value") + optional(" in ", payload, "node"));
            case "interrupt_answered" -> line("answer", JsonText.field(payload, "value"));
            case "run_result" -> new Turn("result", message(payload));
            case "gap" -> line("gap", "events not recorded: " + JsonText.field(payload, "dropped"));
            default -> null;
        };
        if (turn == null || JsonText.text(payload, "parent").isEmpty()) {
            return turn;
        }
        String subagent = "[" + JsonText.text(payload, "agent") + "] ";
        return new Turn(
                turn.speaker(),
                turn.lines().stream().map(text -> subagent + text).toList());
    }

    private static Turn line(String speaker, String text) {
        return new Turn(speaker, List.of(text));
    }

    private static List<String> message(String payload) {
        return parts(JsonText.field(payload, "message"));
    }

    /** Returns the lines of one message. */
    static List<String> parts(String message) {
        return items(JsonText.field(message, "parts")).stream()
                .flatMap(Conversation::part)
                .toList();
    }

    private static Stream<String> part(String part) {
        String type = JsonText.text(part, "type");
        return switch (type) {
            case "text" -> JsonText.text(part, "content").lines();
            case "reasoning" -> Stream.of("(reasoning) " + ValueSummary.of(JsonText.field(part, "content")));
            case "tool_call" -> Stream.of("→ " + call(part));
            case "tool_call_response" -> Stream.of(ValueSummary.of(JsonText.field(part, "response")));
            case "uri", "blob" -> Stream.of("(" + JsonText.text(part, "modality") + ")");
            default -> Stream.of("(" + type + ")");
        };
    }

    private static String call(String json) {
        return JsonText.text(json, "name") + " " + ValueSummary.of(JsonText.field(json, "arguments"));
    }

    private static String status(String payload) {
        String status = JsonText.text(payload, "status");
        return status.isEmpty() || status.equals("ok") ? "" : " (" + status + ")";
    }

    private static Optional<String> usage(MetadataInfo metadata) {
        long tokens = EventTimeline.tokens(metadata);
        Cost charged = Cost.of(metadata);
        String cost = charged.equals(Cost.NONE) ? "" : ", " + charged.text();
        return tokens == 0 && cost.isEmpty()
                ? Optional.empty()
                : Optional.of("(" + Plural.of(tokens, "token") + cost + ")");
    }

    private static String optional(String prefix, String json, String name) {
        String text = JsonText.text(json, name);
        return text.isEmpty() ? "" : prefix + text;
    }

    private static List<String> items(String json) {
        return json.startsWith("[") ? JsonText.elements(json) : List.of();
    }
}
