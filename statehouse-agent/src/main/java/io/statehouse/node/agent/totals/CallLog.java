package io.statehouse.node.agent.totals;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.time.LocalDate;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls of one day: a list with an item for each commit that recorded any. */
public record CallLog(Agent review, LocalDate day) {
    static final String PREFIX = "calls/";

    /**
     * The calls of one commit.
     *
     * @param eventsBefore the session's length at the decision; a concurrent commit may have added to it
     */
    public record Item(String sessionId, long millis, long eventsBefore, List<CountedCall> calls) {
        public static Item parse(DocumentBuilder stored) {
            return new Item(
                    stored.text("session"),
                    stored.number("at"),
                    stored.number("after"),
                    stored.items("calls").stream()
                            .map(DocumentBuilder::of)
                            .map(CountedCall::parse)
                            .toList());
        }

        KeyOperation append(Agent review) {
            DocumentBuilder stored = DocumentBuilder.empty()
                    .with("session", sessionId)
                    .with("at", millis)
                    .with("after", eventsBefore)
                    .with("calls", DocumentBuilder.list(calls.stream().map(CountedCall::toDocument)));
            return new KeyOperation.Append(new CallLog(review, ReviewKeys.day(millis)).list(), stored.toJson());
        }
    }

    /** Returns the key of the item that was committed with an event, or null. */
    public static @Nullable Key itemOf(StateView view, Agent review, StoredEntry event) {
        // The day was chosen before the commit, and by another clock.
        return Stream.of(0, -1, 1)
                .map(days -> new CallLog(
                                review, ReviewKeys.day(event.wallMillis()).plusDays(days))
                        .search(view, event.commitTs()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** A binary search over the items that still exist, which are in commit order. */
    private @Nullable Key search(StateView view, CommitTs commit) {
        long low = 1;
        long high = Keys.version(view, list());
        while (low <= high) {
            long middle = (low + high) >>> 1;
            List<NamedEntry> next = from(view, middle, 1).items();
            if (next.isEmpty() || next.getFirst().entry().commitTs().isAfter(commit)) {
                high = middle - 1;
            } else if (commit.isAfter(next.getFirst().entry().commitTs())) {
                low = number(next.getFirst().name()) + 1;
            } else {
                return review.key(next.getFirst().name());
            }
        }
        return null;
    }

    /** Returns a page of the items from a number on. */
    public ListPage<NamedEntry> from(StateView view, long number, int itemsMax) {
        String after = KeyOperation.Append.item(list(), number - 1).name();
        return view.scan(review, new PageRequest(list().name() + "/", after, itemsMax, Limits.DEFAULT.valueBytesMax()));
    }

    /** Returns the number of a list item, given the name of its key. */
    public static long number(String name) {
        return Long.parseLong(name.substring(name.lastIndexOf('/') + 1));
    }

    private Key list() {
        return review.key(PREFIX + day);
    }
}
