package io.statehouse.node.agent.review;

import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.ReviewContract.RunOrder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a search.
 *
 * @param rank the last run that was examined
 * @param event the next event of that run to search for text; 0 if the run is done
 */
record SearchCursor(RunOrder order, long scanned, long event, String rank) {
    /** Sorts after every rank. */
    static final String TOP = "~";

    private static final Pattern FORMAT = Pattern.compile("([a-z]+):(\\d{1,18}):(\\d{1,18}):([0-9a-f/-]{1,100})");

    static SearchCursor parse(@Nullable String text, RunOrder order) {
        if (text == null || text.isEmpty()) {
            return new SearchCursor(order, 0, 0, TOP);
        }
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches() || !parts.group(1).equals(order.word())) {
            throw Refusals.invalid(
                    "cursor", "not from a runs.find sorted by " + order.word() + "; omit it to start again");
        }
        return new SearchCursor(order, Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3)), parts.group(4));
    }

    String toText() {
        return order.word() + ":" + scanned + ":" + event + ":" + rank;
    }
}
