package io.statehouse.cli.data;

import io.statehouse.cli.input.UsageError;
import io.statehouse.client.FieldCondition;
import io.statehouse.client.FieldCondition.Comparison;
import io.statehouse.client.Json;
import io.statehouse.client.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The ordering, limit and filter options of {@code keys} and {@code scan}. */
final class ListingOptions {
    private static final Pattern CONDITION = Pattern.compile("([^=!<>]+)(!=|<=|>=|=|<|>)(.*)", Pattern.DOTALL);
    private static final Map<String, Comparison> COMPARISONS = Map.of(
            "=", Comparison.EQUAL,
            "!=", Comparison.NOT_EQUAL,
            "<", Comparison.LESS,
            "<=", Comparison.LESS_OR_EQUAL,
            ">", Comparison.GREATER,
            ">=", Comparison.GREATER_OR_EQUAL);

    @Option(names = "--newest", description = "Most recently written keys first.")
    boolean isNewestFirst;

    @Option(names = "--last", description = "Reverse key order.")
    boolean isLastFirst;

    @Option(names = "--limit", paramLabel = "N", description = "At most N keys.")
    long limit;

    @Option(
            names = "--where",
            paramLabel = "FIELD=JSON",
            description =
                    "Only JSON objects whose FIELD has this value; also !=, <, <=, > and >=; may be given several times.")
    List<String> conditions = new ArrayList<>();

    Range choose(Range all) {
        if (isNewestFirst && isLastFirst) {
            throw new UsageError("--newest and --last cannot be combined");
        }
        if (limit < 0) {
            throw new UsageError("--limit is " + limit + "; it must be 1 or more");
        }
        Range.Order order =
                isNewestFirst ? Range.Order.NEWEST : isLastFirst ? Range.Order.LAST_KEY : Range.Order.FIRST_KEY;
        Range range = all.order(order).limit(limit);
        for (String condition : conditions) {
            range = range.where(condition(condition));
        }
        return range;
    }

    /** Parses a condition. A value that is not valid JSON is taken as a string, which avoids nested quotes. */
    private static FieldCondition condition(String text) {
        Matcher parts = CONDITION.matcher(text);
        if (!parts.matches()) {
            throw new UsageError("--where is '" + text + "'; use FIELD=JSON, as in status=done or 'step>=2'");
        }
        Json value;
        try {
            value = Json.parse(parts.group(3));
        } catch (IllegalArgumentException e) {
            value = Json.of(parts.group(3));
        }
        return new FieldCondition(parts.group(1), COMPARISONS.getOrDefault(parts.group(2), Comparison.EQUAL), value);
    }
}
