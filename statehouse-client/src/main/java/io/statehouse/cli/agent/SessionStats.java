package io.statehouse.cli.agent;

import io.statehouse.cli.output.Columns;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.JsonText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What a session took, in all. */
final class SessionStats {
    private static final int CENTS_DIGITS = 4;
    private static final int MILLIS_PER_CENTISECOND = 10;

    private final String session;
    private final String totals;
    private final String tokens;
    private final Map<String, String> types = new TreeMap<>();

    /**
     * @param session as the server tells of it
     * @param totals its sums; without a field where there was nothing to add
     */
    SessionStats(String session, String totals) {
        this.session = session;
        this.totals = totals;
        this.tokens = JsonText.field(totals, "tokens");
        JsonText.fields(JsonText.field(totals, "types")).forEach(field -> types.put(field.name(), field.json()));
    }

    private long tokens(String which) {
        return JsonText.number(tokens, which);
    }

    /** What an event, or all of them, cost by its metadata. */
    static BigDecimal cost(String metadata) {
        String cost = JsonText.field(metadata, "cost_usd");
        return cost.equals("null") ? BigDecimal.ZERO : new BigDecimal(cost);
    }

    /** From when the session began to its last event. */
    private Duration duration() {
        return Duration.between(
                Instant.parse(JsonText.text(session, "created_at")),
                Instant.parse(JsonText.text(session, "updated_at")));
    }

    List<String> lines() {
        String name = JsonText.text(session, "name");
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("Session:", JsonText.text(session, "id")));
        rows.add(List.of("Name:", name.isEmpty() ? "(unnamed)" : name));
        rows.add(List.of("Created:", JsonText.text(session, "created_at")));
        rows.add(List.of("Duration:", seconds(duration())));
        if (!labels().isEmpty()) {
            rows.add(List.of("Labels:", labels()));
        }
        rows.add(List.of("Events:", "" + JsonText.number(totals, "events")));
        rows.add(List.of("Tool calls:", "" + JsonText.number(totals, "tool_calls")));
        rows.add(List.of("Errors:", "" + JsonText.number(totals, "errors")));
        rows.add(List.of("Tokens in:", "" + tokens("in")));
        rows.add(List.of("Tokens out:", "" + tokens("out")));
        rows.add(List.of("Tokens total:", "" + (tokens("in") + tokens("out"))));
        rows.add(List.of("Cost (USD):", dollars(cost(tokens), CENTS_DIGITS)));
        types.forEach((type, count) -> rows.add(List.of("  " + type, count)));
        return Columns.of(rows);
    }

    private String labels() {
        return JsonText.fields(JsonText.field(session, "labels")).stream()
                .map(label -> label.name() + "=" + JsonText.string(label.json()))
                .collect(Collectors.joining(", "));
    }

    JsonLine json() {
        var byType = new JsonLine();
        types.forEach(byType::json);
        String labels = JsonText.field(session, "labels");
        return new JsonLine()
                .text("id", JsonText.text(session, "id"))
                .text("name", JsonText.text(session, "name"))
                .text("created_at", JsonText.text(session, "created_at"))
                .number("duration_ms", duration().toMillis())
                .json("labels", labels.equals("null") ? "{}" : labels)
                .number("events", JsonText.number(totals, "events"))
                .number("tool_calls", JsonText.number(totals, "tool_calls"))
                .number("errors", JsonText.number(totals, "errors"))
                .number("tokens_in", tokens("in"))
                .number("tokens_out", tokens("out"))
                .json("cost_usd", plain(cost(tokens), 0))
                .json("types", byType);
    }

    static String seconds(Duration time) {
        return BigDecimal.valueOf(time.toMillis() / MILLIS_PER_CENTISECOND, 2) + "s";
    }

    /** An amount with every digit that it has, and at least so many behind the point. */
    static String dollars(BigDecimal amount, int digitsMin) {
        return "$" + plain(amount, digitsMin);
    }

    private static String plain(BigDecimal amount, int digitsMin) {
        BigDecimal shortest = amount.stripTrailingZeros();
        return shortest.setScale(Math.max(digitsMin, shortest.scale()), RoundingMode.UNNECESSARY)
                .toPlainString();
    }
}
