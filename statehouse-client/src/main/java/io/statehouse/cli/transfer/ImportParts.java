package io.statehouse.cli.transfer;

import io.statehouse.cli.data.TransactionText;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.StateKey;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that import one exported commit. A commit must be split if a merge or prefix delete changed more
 * keys, or edits produced more bytes, than one transaction allows.
 *
 * @param leftOut the number of skipped changes
 */
record ImportParts(List<ExportedLine.Committed> transactions, int leftOut) {
    private static final String OPERATIONS = "operations";
    private static final String READ_SET = "read_set";
    private static final String OPERATION = "an operation";

    ImportParts {
        transactions = List.copyOf(transactions);
    }

    static ImportParts of(ExportedLine.Committed commit, boolean isOntoTimeline) {
        Map<String, String> transaction = TransactionText.fields(commit.transaction(), "the transaction");
        List<String> operations = JsonText.elements(transaction.getOrDefault(OPERATIONS, "[]"));
        List<List<Integer>> groups = new ArrayList<>();
        var room = new Room();
        int leftOut = 0;
        for (int position = 0; position < operations.size(); position++) {
            Map<String, String> fields = TransactionText.fields(operations.get(position), OPERATION);
            StateKey key = TransactionText.takeKey(fields, OPERATION);
            if (ForeignKeys.isLeftOut(key, isOntoTimeline)) {
                leftOut++;
                continue;
            }
            if (!room.takes(key, valueBytes(fields)) || groups.isEmpty()) {
                groups.add(new ArrayList<>());
            }
            groups.get(groups.size() - 1).add(position);
        }
        if (leftOut == 0 && groups.size() <= 1) {
            return new ImportParts(List.of(commit), 0);
        }
        List<String> reads = JsonText.elements(transaction.getOrDefault(READ_SET, "[]"));
        List<ExportedLine.Committed> parts = new ArrayList<>();
        for (List<Integer> group : groups) {
            transaction.put(
                    OPERATIONS,
                    JsonLine.arrayOf(group.stream().map(operations::get).toList()));
            // Reads are spread to keep the parts ordinary commits. The last takes the rest, as a bulk commit if
            // necessary.
            int firstRead = Math.min(parts.size() * Room.OPERATIONS_MAX, reads.size());
            int endOfReads = parts.size() == groups.size() - 1
                    ? reads.size()
                    : Math.min(firstRead + Room.OPERATIONS_MAX, reads.size());
            transaction.put(READ_SET, JsonLine.arrayOf(reads.subList(firstRead, endOfReads)));
            parts.add(part(commit, transaction, group));
        }
        return new ImportParts(parts, leftOut);
    }

    private static ExportedLine.Committed part(
            ExportedLine.Committed commit, Map<String, String> transaction, List<Integer> positions) {
        var text = new JsonLine();
        transaction.forEach(text::json);
        List<@Nullable Instant> expiresAt = new ArrayList<>();
        positions.forEach(position -> expiresAt.add(commit.endOf(position)));
        return new ExportedLine.Committed(
                commit.commitTs(), commit.committedAt(), text.toString(), expiresAt, List.of());
    }

    /** Returns the size of the value that an exported operation puts, or 0 for a delete. */
    private static long valueBytes(Map<String, String> operation) {
        String text = operation.get("text");
        return utf8Bytes(text == null ? operation.getOrDefault("value", "") : TransactionText.string(text, "text"));
    }

    private static long utf8Bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    /**
     * Tracks the remaining capacity of a transaction, counted as the server counts it.
     *
     * <p>These limits must never change: a resumed or repeated import must split each commit as the earlier run did.
     */
    private static final class Room {
        private static final int OPERATIONS_MAX = 1_000;
        private static final long BYTES_MAX = 4L << 20;

        /** A larger value is uploaded in parts of this size if it would make the transaction too large. */
        private static final long PART_BYTES = 256L << 10;

        private static final long BYTES_IN_PARTS_MAX = 256L << 20;

        /** A value in parts counts as a header plus one hash per part. */
        private static final long HEAD_BYTES = 9;

        private static final long HASH_BYTES = 32;

        private int operations;
        private long bytes;
        private long bytesInParts;

        /** Adds an operation, and returns false if it does not fit and starts the next transaction. */
        private boolean takes(StateKey key, long valueBytes) {
            boolean isInParts = valueBytes > PART_BYTES;
            long parts = (valueBytes + PART_BYTES - 1) / PART_BYTES;
            long added = utf8Bytes(key.namespace())
                    + utf8Bytes(key.agentId())
                    + utf8Bytes(key.key())
                    + (isInParts ? HEAD_BYTES + parts * HASH_BYTES : valueBytes);
            long addedInParts = isInParts ? valueBytes : 0;
            boolean hasRoom = operations < OPERATIONS_MAX
                    && bytes + added <= BYTES_MAX
                    && bytesInParts + addedInParts <= BYTES_IN_PARTS_MAX;
            operations = hasRoom ? operations + 1 : 1;
            bytes = hasRoom ? bytes + added : added;
            bytesInParts = hasRoom ? bytesInParts + addedInParts : addedInParts;
            return hasRoom;
        }
    }
}
