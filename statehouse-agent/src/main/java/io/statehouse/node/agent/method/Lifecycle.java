package io.statehouse.node.agent.method;

import java.util.List;
import java.util.stream.Stream;

/**
 * The statuses of an object and the transitions between them.
 *
 * <p>The server sets the start and completion times. In strict mode a status never moves backward.
 */
public record Lifecycle(List<String> beginnings, List<String> middles, List<String> ends) {
    public static final Lifecycle SESSION =
            new Lifecycle(List.of(), List.of("active", "paused"), List.of("completed", "failed", "abandoned"));
    public static final Lifecycle GOAL =
            new Lifecycle(List.of("pending"), List.of("in_progress"), List.of("completed", "failed", "cancelled"));
    public static final Lifecycle EXECUTION =
            new Lifecycle(List.of("pending"), List.of("running"), List.of("completed", "failed", "cancelled"));

    public Lifecycle {
        beginnings = List.copyOf(beginnings);
        middles = List.copyOf(middles);
        ends = List.copyOf(ends);
    }

    public List<String> words() {
        return Stream.of(beginnings, middles, ends).flatMap(List::stream).toList();
    }

    private int rank(String status) {
        return beginnings.contains(status) ? 0 : middles.contains(status) ? 1 : 2;
    }

    /** Rejects a backward transition in strict mode, and sets the document's timestamps. */
    public Records.Settle settle(boolean isStrict) {
        return (before, after, now) -> {
            check(before, after, isStrict);
            stamp(after, now);
        };
    }

    /** Rejects a backward transition in strict mode. */
    public void check(DocumentBuilder before, DocumentBuilder after, boolean isStrict) {
        String from = before.text("status");
        String to = after.text("status");
        boolean isBack = rank(to) < rank(from) || (rank(from) == 2 && !to.equals(from));
        if (isStrict && isBack) {
            throw MethodCall.ruleBroken("Illegal transition: status " + from + " cannot become " + to);
        }
    }

    /** Sets started_at and completed_at according to the new status. */
    private void stamp(DocumentBuilder doc, String now) {
        int rank = rank(doc.text("status"));
        if (rank == 1 && !doc.has("started_at")) {
            doc.with("started_at", now);
        }
        if (rank == 2 && !doc.has("completed_at")) {
            doc.with("completed_at", now);
        }
        if (rank < 2) {
            doc.with("completed_at", DocumentBuilder.NULL);
        }
    }
}
