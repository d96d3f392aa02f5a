package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the metadata of an event to its stored form. Unknown members are kept as text in {@code extra}. */
final class EventMetadata {
    /**
     * The feature level from which unknown members are kept. Below it they are dropped, because a retry that reaches a
     * member of an earlier release must produce the same bytes.
     */
    static final int KEPT_WHOLE = 7;

    private static final String TOKENS_IN = "tokens_in";
    private static final String TOKENS_OUT = "tokens_out";
    private static final String EXTRA = "extra";
    private static final List<String> TEXTS = List.of("worker_id", "model", "tool_name");
    private static final List<String> COUNTS = List.of(TOKENS_IN, TOKENS_OUT, "duration_ms");

    /** The members that are stored under their own names. */
    private static final Set<String> OWN = Stream.of(TEXTS, COUNTS, List.of("cost_usd", EXTRA))
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableSet());

    /** Maps the {@link #plain} names that providers and OpenTelemetry use for token counts to ours. */
    private static final Map<String, String> ALIASES = Map.of(
            "tokensin", TOKENS_IN,
            "prompttokens", TOKENS_IN,
            "inputtokens", TOKENS_IN,
            "prompttokencount", TOKENS_IN,
            "genai.usage.inputtokens", TOKENS_IN,
            "tokensout", TOKENS_OUT,
            "completiontokens", TOKENS_OUT,
            "outputtokens", TOKENS_OUT,
            "candidatestokencount", TOKENS_OUT,
            "genai.usage.outputtokens", TOKENS_OUT);

    private static final Set<String> TOTALS = Set.of("totaltokens", "totaltokencount");

    private final Params given;
    private final DocumentBuilder kept = DocumentBuilder.empty();
    private final Map<String, JsonNode> extra = new LinkedHashMap<>();

    private EventMetadata(Params given) {
        this.given = given;
    }

    static DocumentBuilder of(Params given, int featureLevel) {
        return new EventMetadata(given).keep(featureLevel >= KEPT_WHOLE);
    }

    private DocumentBuilder keep(boolean isAll) {
        for (String name : TEXTS) {
            String text = given.optionalText(name);
            if (text != null && !text.isEmpty()) {
                kept.with(name, text);
            }
        }
        Map<String, Long> counts = new LinkedHashMap<>();
        for (String name : COUNTS) {
            counts.put(name, given.whole(name, 0, Long.MAX_VALUE));
        }
        JsonObject more = given.optionalObject(EXTRA);
        if (more != null) {
            if (!more.members().values().stream().allMatch(JsonString.class::isInstance)) {
                throw Refusals.invalid(EXTRA, "not an object of strings");
            }
            extra.putAll(more.members());
        }
        if (isAll) {
            given.toNode().members().forEach((name, value) -> take(name, value, counts));
            given.toNode().members().forEach((name, value) -> {
                if (!OWN.contains(name) && TOTALS.contains(plain(name)) && isWhole(value)) {
                    complete(Long.parseLong(((JsonNumber) value).text()), counts);
                }
            });
        }
        counts.forEach((name, count) -> {
            if (count != 0) {
                kept.with(name, count);
            }
        });
        cost();
        if (more != null || !extra.isEmpty()) {
            kept.with(EXTRA, new JsonObject(extra));
        }
        return kept;
    }

    /** Stores an unknown member as a token count or in {@code extra}. */
    private void take(String name, JsonNode value, Map<String, Long> counts) {
        if (OWN.contains(name) || !given.has(name)) {
            return;
        }
        String meant = ALIASES.get(plain(name));
        if (meant != null && isWhole(value) && counts.getOrDefault(meant, 0L) == 0) {
            counts.put(meant, Long.parseLong(((JsonNumber) value).text()));
            return;
        }
        JsonString text = value instanceof JsonString string
                ? string
                : new JsonString(JsonWriter.write(value).toString());
        JsonNode other = extra.putIfAbsent(name, text);
        if (other != null && !other.equals(text)) {
            throw Refusals.invalid("metadata." + name, "also given in extra, with a different value");
        }
    }

    /** Normalizes a name, so that prompt_tokens equals promptTokens. */
    private static String plain(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    /** Derives the missing token count from a total and the other count. */
    private static void complete(long total, Map<String, Long> counts) {
        long in = counts.getOrDefault(TOKENS_IN, 0L);
        long out = counts.getOrDefault(TOKENS_OUT, 0L);
        long rest = total - in - out;
        if (rest > 0 && (in == 0) != (out == 0)) {
            counts.put(in == 0 ? TOKENS_IN : TOKENS_OUT, rest);
        }
    }

    private static boolean isWhole(JsonNode value) {
        return value instanceof JsonNumber number && number.isWhole();
    }

    private void cost() {
        JsonNumber cost = given.optionalNumber("cost_usd");
        if (cost == null) {
            return;
        }
        try {
            if (new BigDecimal(cost.text()).signum() != 0) {
                kept.with("cost_usd", cost);
            }
        } catch (NumberFormatException e) {
            throw Refusals.invalid("cost_usd", "not a number that can be added");
        }
    }
}
