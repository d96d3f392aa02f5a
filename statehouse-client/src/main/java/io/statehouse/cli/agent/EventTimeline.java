package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.EventLines;
import io.statehouse.cli.output.JsonText;
import io.statehouse.cli.output.Output;
import io.statehouse.cli.output.ValueSummary;
import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.EventContract.MetadataInfo;
import io.statehouse.proto.agent.RunContract;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints a session's events with their times, followed by the totals. A recorded run reads as a conversation. */
final class EventTimeline implements EventPage {
    private static final int ID_SHOWN = 8;
    private static final int TYPE_PADDED_TO = 14;

    /** The members that summarize an event of each type. Other types show their whole payload. */
    private static final Map<String, List<String>> SUMMARY_MEMBERS = Map.of(
            "user_message", List.of("content"),
            "plan_created", List.of("goal", "steps"),
            "tool_called", List.of("tool", "args"),
            "tool_result", List.of("result", "error"),
            "llm_request", List.of("prompt"),
            "llm_response", List.of("content"),
            "error", List.of("error", "code"));

    private final Output output;
    private long events;
    private long tokens;
    private long toolCalls;
    private Cost cost = Cost.NONE;
    private @Nullable Instant first;
    private @Nullable Instant last;

    EventTimeline(Output output, String id, String name) {
        this.output = output;
        String shown = EventLines.length(id) > ID_SHOWN ? EventLines.first(id, ID_SHOWN) + "…" : id;
        output.line("╭─ Session " + shown + (name.isEmpty() ? "" : " · " + name));
    }

    @Override
    public void add(Response<EventInfo> response) {
        EventInfo event = response.value();
        String type = event.type();
        Instant at = time(event);
        first = first == null ? at : first;
        last = at;
        events++;
        MetadataInfo metadata =
                AgentJson.parse(MetadataInfo.class, event.metadata().text());
        boolean isFailedModelCall = type.equals("error")
                && JsonText.text(event.payload().text(), "key").startsWith(RunContract.MODEL_CALL_PREFIX);
        if (type.equals("llm_request") || type.equals("llm_response") || isFailedModelCall) {
            tokens += tokens(metadata);
            cost = cost.plus(Cost.of(metadata));
        }
        if (type.equals("tool_called")) {
            toolCalls++;
        }
        Conversation.Turn turn = Conversation.turn(event, metadata);
        print(
                clock(Duration.between(first, at)),
                turn == null
                        ? new Conversation.Turn(
                                type, List.of(summary(type, event.payload().text())))
                        : turn);
    }

    static long tokens(MetadataInfo metadata) {
        return Objects.requireNonNullElse(metadata.tokensIn(), 0L)
                + Objects.requireNonNullElse(metadata.tokensOut(), 0L);
    }

    private void print(String clock, Conversation.Turn turn) {
        String head = clock + "  " + EventLines.padded(turn.speaker(), TYPE_PADDED_TO) + "  ";
        for (String line : turn.lines().isEmpty() ? List.of("") : turn.lines()) {
            output.line("│ " + head + line);
            head = " ".repeat(EventLines.length(head));
        }
    }

    private static Instant time(EventInfo event) {
        try {
            return Instant.parse(event.timestamp());
        } catch (DateTimeParseException e) {
            throw new UsageError("the server sent an event without a time", e);
        }
    }

    private static String clock(Duration since) {
        Duration shown = since.isNegative() ? Duration.ZERO : since;
        return String.format(
                Locale.ROOT, "%02d:%02d.%03d", shown.toMinutes(), shown.toSecondsPart(), shown.toMillisPart());
    }

    private static String summary(String type, String payload) {
        String summary = SUMMARY_MEMBERS.getOrDefault(type, List.of()).stream()
                .map(name -> JsonText.field(payload, name))
                .filter(value -> !value.equals("null"))
                .map(ValueSummary::of)
                .collect(Collectors.joining(" "));
        return summary.isEmpty() ? ValueSummary.of(payload) : summary;
    }

    @Override
    public void end() {
        Duration time = first == null || last == null ? Duration.ZERO : Duration.between(first, last);
        output.line("╰─ Total: " + events + " events | " + tokens + " tokens | " + cost.text() + " | " + toolCalls
                + " tool calls | " + SessionStats.seconds(time));
    }
}
