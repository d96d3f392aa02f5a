package io.statehouse.cli.agent;

import static java.util.Objects.requireNonNullElse;

import io.statehouse.cli.output.Columns;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.proto.agent.EventContract.EventTotals;
import io.statehouse.proto.agent.EventContract.TokenTotals;
import io.statehouse.proto.agent.SessionContract.SessionInfo;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Formats the totals of a session. */
final class SessionStats {
    private static final int MILLIS_PER_CENTISECOND = 10;

    private final SessionInfo session;
    private final TokenTotals tokens;
    private final long events;
    private final long toolCalls;
    private final long errors;
    private final Map<String, Long> types;
    private final Map<String, String> labels;

    SessionStats(SessionInfo session, EventTotals totals) {
        this.session = session;
        this.tokens = requireNonNullElse(totals.tokens(), TokenTotals.ZERO);
        this.events = requireNonNullElse(totals.events(), 0L);
        this.toolCalls = requireNonNullElse(totals.toolCalls(), 0L);
        this.errors = requireNonNullElse(totals.errors(), 0L);
        this.types = new TreeMap<>(requireNonNullElse(totals.types(), Map.of()));
        this.labels = requireNonNullElse(session.labels(), Map.of());
    }

    /** Returns the time from the session's creation to its last event. */
    private Duration duration() {
        return Duration.between(Instant.parse(session.createdAt()), Instant.parse(session.updatedAt()));
    }

    List<String> lines() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("Session:", session.id()));
        rows.add(List.of("Name:", requireNonNullElse(session.name(), "(unnamed)")));
        rows.add(List.of("Created:", session.createdAt()));
        rows.add(List.of("Duration:", seconds(duration())));
        if (!labels.isEmpty()) {
            rows.add(List.of(
                    "Labels:",
                    labels.entrySet().stream()
                            .map(label -> label.getKey() + "=" + label.getValue())
                            .collect(Collectors.joining(", "))));
        }
        rows.add(List.of("Events:", "" + events));
        rows.add(List.of("Tool calls:", "" + toolCalls));
        rows.add(List.of("Errors:", "" + errors));
        rows.add(List.of("Tokens in:", "" + tokens.in()));
        rows.add(List.of("Tokens out:", "" + tokens.out()));
        rows.add(List.of("Tokens total:", "" + tokens.in().add(tokens.out())));
        rows.add(List.of("Cost (USD):", Cost.of(tokens).text()));
        types.forEach((type, count) -> rows.add(List.of("  " + type, "" + count)));
        return Columns.of(rows);
    }

    JsonLine json() {
        var byType = new JsonLine();
        types.forEach(byType::json);
        JsonLine line = new JsonLine()
                .text("id", session.id())
                .text("name", requireNonNullElse(session.name(), ""))
                .text("created_at", session.createdAt())
                .number("duration_ms", duration().toMillis())
                .texts("labels", labels)
                .number("events", events)
                .number("tool_calls", toolCalls)
                .number("errors", errors)
                .json("tokens_in", tokens.in())
                .json("tokens_out", tokens.out())
                .json("cost_usd", tokens.costUsd().stripTrailingZeros().toPlainString())
                .json("types", byType);
        Cost cost = Cost.of(tokens);
        return cost.estimatedCalls() + cost.unpricedCalls() == 0
                ? line
                : line.number("estimated_calls", cost.estimatedCalls())
                        .number("unpriced_calls", cost.unpricedCalls())
                        .json(
                                "estimated_usd",
                                cost.estimatedUsd().stripTrailingZeros().toPlainString());
    }

    static String seconds(Duration time) {
        return BigDecimal.valueOf(time.toMillis() / MILLIS_PER_CENTISECOND, 2) + "s";
    }
}
