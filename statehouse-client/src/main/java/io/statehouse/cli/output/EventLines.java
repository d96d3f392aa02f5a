package io.statehouse.cli.output;

import io.statehouse.client.Event;
import io.statehouse.client.Operation;
import io.statehouse.proto.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Formats events as brief text, verbose text or JSON.
 *
 * <p>The format is part of the published contract (the Python SDK prints the same lines), so it must not change.
 * Lengths are in code points. The lines may contain any character that is valid in an id; {@link Output} escapes the
 * unprintable ones.
 */
public final class EventLines {
    private static final int AGENT_MAX = 20;
    private static final int KEY_MAX = 48;
    private static final int KEY_PADDED_TO = 20;
    private static final int OP_PADDED_TO = 5;
    private static final int TXN_SHOWN = 12;
    private static final int PATH_PARTS_MIN = 3;
    private static final String CUT = "...";
    private static final int SECONDS_PER_MINUTE = 60;
    private static final int SECONDS_PER_HOUR = 3_600;
    private static final int SECONDS_PER_DAY = 86_400;

    private EventLines() {}

    /** One line per operation. */
    public static List<String> brief(Event event) {
        return event.operations().stream()
                .map(operation -> brief(event, operation))
                .toList();
    }

    private static String brief(Event event, Operation operation) {
        String key = padded(shortKey(Printable.name(operation.key().key())), KEY_PADDED_TO);
        String line = head(event, operation, mappedOp(operation), key);
        var value = operation.value();
        return value == null ? line : line + "  " + ValueSummary.of(value.text());
    }

    /** Returns, for each operation, a line with the transaction id and event index, followed by the full value. */
    public static List<String> verbose(Event event, long index) {
        List<String> lines = new ArrayList<>();
        for (Operation operation : event.operations()) {
            String head = head(
                    event,
                    operation,
                    plainOp(operation),
                    shortKey(Printable.name(operation.key().key())));
            lines.add(head + "  txn=" + first(event.transactionId(), TXN_SHOWN) + "  event=" + index);
            var value = operation.value();
            String payload = value == null ? "null" : JsonText.pretty(value.text());
            lines.addAll(("  payload: " + payload).lines().toList());
        }
        return List.copyOf(lines);
    }

    /** The event as one JSON object. */
    public static String json(Event event) {
        return jsonLine(event).toString();
    }

    /** The event as one JSON object, with the time, the origin and the read set. */
    public static String jsonInFull(Event event) {
        var origin = event.origin();
        return jsonLine(event)
                .text("committed_at", event.committedAt().toString())
                .text("actor", origin.actor())
                .text("trace_id", origin.traceId())
                .texts("labels", origin.labels())
                .array("read_set", readSet(event))
                .toString();
    }

    public static List<JsonLine> readSet(Event event) {
        return event.readSet().stream()
                .map(read -> new JsonLine().key(read.key()).number("version", read.version()))
                .toList();
    }

    private static JsonLine jsonLine(Event event) {
        var operations = event.operations().stream()
                .map(operation -> jsonLine(event, operation))
                .toList();
        return new JsonLine()
                .text("txn_id", event.transactionId())
                .number("commit_ts", event.commitTs())
                .text("namespace", event.namespace())
                .text("agent_id", event.agentId())
                .array("operations", operations);
    }

    private static JsonLine jsonLine(Event event, Operation operation) {
        var line = new JsonLine();
        if (event.agentId().isEmpty()) {
            line.text("agent_id", operation.key().agentId());
        }
        return line.text("key", operation.key().key())
                .json("value", JsonText.of(operation.value()))
                .number("version", operation.version())
                .truthIf("erased", operation.erased());
    }

    private static String head(Event event, Operation operation, String op, String key) {
        String namespace = event.namespace();
        boolean isDefault = namespace.isEmpty() || namespace.equals("default");
        return time(event)
                + (isDefault ? "" : "  ns=" + namespace)
                + "  agent=" + shortened(agentOf(event, operation), AGENT_MAX)
                + "  " + padded(op, OP_PADDED_TO)
                + "  key=" + key
                + "  v=" + operation.version();
    }

    private static String agentOf(Event event, Operation operation) {
        return event.agentId().isEmpty() ? operation.key().agentId() : event.agentId();
    }

    // A server that implements only the original contract sends no time, so its commit_ts is formatted as seconds, as
    // it always was.
    private static String time(Event event) {
        long seconds = event.committedAt().getEpochSecond();
        long shown = Math.floorMod(seconds == 0 ? event.commitTs() : seconds, SECONDS_PER_DAY);
        return String.format(
                Locale.ROOT,
                "%02d:%02d:%02dZ",
                shown / SECONDS_PER_HOUR,
                shown % SECONDS_PER_HOUR / SECONDS_PER_MINUTE,
                shown % SECONDS_PER_MINUTE);
    }

    private static String mappedOp(Operation operation) {
        String key = operation.key().key();
        if (key.startsWith("tool/")) {
            return "TOOL";
        }
        if (key.startsWith("note/") || key.startsWith("annotation/")) {
            return "NOTE";
        }
        if (key.startsWith("final/") || key.startsWith("answer/")) {
            return "FINAL";
        }
        return plainOp(operation);
    }

    private static String plainOp(Operation operation) {
        return operation.isDelete() ? "DEL" : "WRITE";
    }

    private static String shortKey(String key) {
        if (length(key) <= KEY_MAX) {
            return key;
        }
        String[] parts = key.split("/", -1);
        if (parts.length >= PATH_PARTS_MIN) {
            String ends = parts[0] + "/" + CUT + "/" + parts[parts.length - 1];
            if (length(ends) <= KEY_MAX) {
                return ends;
            }
        }
        return shortened(key, KEY_MAX);
    }

    /** Truncates text to at most {@code max} characters, including a trailing ellipsis. */
    static String shortened(String text, int max) {
        return length(text) <= max ? text : first(text, max - CUT.length()) + CUT;
    }

    public static int length(String text) {
        return text.codePointCount(0, text.length());
    }

    public static String first(String text, int characters) {
        return length(text) <= characters ? text : text.substring(0, text.offsetByCodePoints(0, characters));
    }

    public static String padded(String text, int to) {
        return text + " ".repeat(Math.max(to - length(text), 0));
    }
}
