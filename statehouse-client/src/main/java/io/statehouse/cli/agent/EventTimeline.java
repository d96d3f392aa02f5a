package io.statehouse.cli.agent;

import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.EventLines;
import io.statehouse.cli.output.JsonText;
import io.statehouse.cli.output.Output;
import io.statehouse.cli.output.ValueSummary;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The events of a session as a person reads them: when each was, what it was, and what all of them took. */
final class EventTimeline implements EventPage {
    private static final int ID_SHOWN = 8;
    private static final int TYPE_PADDED_TO = 14;

    /** What tells most of an event of a type; of others all is shown. */
    private static final Map<String, List<String>> TELLING = Map.of(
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
    private BigDecimal cost = BigDecimal.ZERO;
    private @Nullable Instant first;
    private @Nullable Instant last;

    EventTimeline(Output output, String id, String name) {
        this.output = output;
        String shown = EventLines.length(id) > ID_SHOWN ? EventLines.first(id, ID_SHOWN) + "…" : id;
        output.line("╭─ Session " + shown + (name.isEmpty() ? "" : " · " + name));
    }

    @Override
    public void add(String event) {
        String type = JsonText.text(event, "type");
        Instant at = time(event);
        first = first == null ? at : first;
        last = at;
        events++;
        String metadata = JsonText.field(event, "metadata");
        if (type.equals("llm_request") || type.equals("llm_response")) {
            tokens += JsonText.number(metadata, "tokens_in") + JsonText.number(metadata, "tokens_out");
            cost = cost.add(SessionStats.cost(metadata));
        }
        if (type.equals("tool_called")) {
            toolCalls++;
        }
        output.line("│ " + clock(Duration.between(first, at)) + "  " + EventLines.padded(type, TYPE_PADDED_TO) + "  "
                + summary(type, JsonText.field(event, "payload")));
    }

    private static Instant time(String event) {
        try {
            return Instant.parse(JsonText.text(event, "timestamp"));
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
        String telling = TELLING.getOrDefault(type, List.of()).stream()
                .map(name -> JsonText.field(payload, name))
                .filter(value -> !value.equals("null"))
                .map(ValueSummary::of)
                .collect(Collectors.joining(" "));
        return telling.isEmpty() ? ValueSummary.of(payload) : telling;
    }

    @Override
    public void end() {
        Duration time = first == null || last == null ? Duration.ZERO : Duration.between(first, last);
        output.line("╰─ Total: " + events + " events | " + tokens + " tokens | " + SessionStats.dollars(cost, 0) + " | "
                + toolCalls + " tool calls | " + SessionStats.seconds(time));
    }
}
