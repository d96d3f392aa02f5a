package io.statehouse.cli.transfer;

import io.statehouse.cli.output.EventLines;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.Event;
import io.statehouse.client.Json;
import io.statehouse.client.Operation;
import io.statehouse.proto.file.Checksums;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * Formats an export: a header, one line per commit, and an end marker with the commit count and a checksum, so that
 * truncation is detected.
 */
public final class ExportLines {
    static final String HEADER = "statehouse_export";
    static final String END = "end";
    static final int FORMAT = 1;

    private final MessageDigest sha256 = Checksums.sha256();
    private long commits;

    /**
     * Returns the header line.
     *
     * @param scope the namespace, or empty for all namespaces
     * @param untilCommitTs the commit_ts of the last exported commit
     */
    public String header(String clusterId, String scope, long untilCommitTs, Instant untilTime) {
        return counted(new JsonLine()
                .number(HEADER, FORMAT)
                .text("cluster_id", clusterId)
                .text("namespace", scope)
                .number("until_commit_ts", untilCommitTs)
                .text("until_time", untilTime.toString())
                .toString());
    }

    /** Returns the line for a commit, which a replay may have sent in several parts. */
    public String commit(List<Event> parts) {
        commits++;
        Event first = parts.get(0);
        List<Operation> operations =
                parts.stream().flatMap(part -> part.operations().stream()).toList();
        var line = new JsonLine()
                .number("commit_ts", first.commitTs())
                .text("committed_at", first.committedAt().toString())
                .json("transaction", transaction(first, operations))
                .array("versions", operations.stream().map(Operation::version).toList());
        if (operations.stream().anyMatch(operation -> operation.expiresAt() != null)) {
            line.array(
                    "expires_at", operations.stream().map(ExportLines::expiry).toList());
        }
        if (operations.stream().anyMatch(Operation::isExpiry)) {
            line.truth("expired", true);
        }
        return counted(line.toString());
    }

    private static String transaction(Event event, List<Operation> operations) {
        return new JsonLine()
                .text("txn_id", event.transactionId())
                .array(
                        "operations",
                        operations.stream().map(ExportLines::operation).toList())
                .array("read_set", EventLines.readSet(event))
                .text("actor", event.origin().actor())
                .text("trace_id", event.origin().traceId())
                .texts("labels", event.origin().labels())
                .toString();
    }

    private static JsonLine operation(Operation operation) {
        JsonLine line = new JsonLine().key(operation.key());
        Json value = operation.value();
        if (value == null) {
            return line.truth("delete", true);
        }
        // A value that compact formatting would change is written as a string, to preserve its exact bytes.
        return JsonText.compact(value.text()).equals(value.text())
                ? line.json("value", value.text())
                : line.text("text", value.text());
    }

    private static String expiry(Operation operation) {
        Instant expiresAt = operation.expiresAt();
        return expiresAt == null ? "null" : JsonText.quote(expiresAt.toString());
    }

    /** Returns the end marker. */
    public String end() {
        return new JsonLine()
                .truth(END, true)
                .number("commits", commits)
                .text("sha256", sum())
                .toString();
    }

    /** Adds a line to the checksum and returns it. */
    String counted(String line) {
        sha256.update(line.getBytes(StandardCharsets.UTF_8));
        sha256.update((byte) '\n');
        return line;
    }

    long commits() {
        return commits;
    }

    /** SHA-256 in hex over all lines so far, each with its line break. */
    String sum() {
        try {
            return HexFormat.of().formatHex(((MessageDigest) sha256.clone()).digest());
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the JDK's SHA-256 is not cloneable", e);
        }
    }
}
