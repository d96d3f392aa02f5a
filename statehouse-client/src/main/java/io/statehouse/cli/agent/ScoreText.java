package io.statehouse.cli.agent;

import io.statehouse.cli.input.UsageError;
import io.statehouse.proto.agent.ReviewContract.ScoreFilter;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** Parses scores and score filters as users type them. */
final class ScoreText {
    private ScoreText() {}

    static BigDecimal value(String text) {
        try {
            return new BigDecimal(text.strip());
        } catch (NumberFormatException e) {
            throw new UsageError("the score is '" + text + "'; use a number, such as 1 for good and 0 for bad", e);
        }
    }

    static ScoreFilter filter(String text) {
        if (text.contains("<") || text.contains(">")) {
            throw new UsageError("--score is '" + text + "'; write a range as NAME=MIN..MAX, NAME=MIN.. or NAME=..MAX");
        }
        int equals = text.lastIndexOf('=');
        if (equals < 0) {
            return new ScoreFilter(text, null, null);
        }
        String[] bounds = text.substring(equals + 1).split("\\.\\.", 2);
        return new ScoreFilter(text.substring(0, equals).strip(), bound(bounds[0]), bound(bounds[bounds.length - 1]));
    }

    private static @Nullable BigDecimal bound(String text) {
        return text.isBlank() ? null : value(text);
    }
}
