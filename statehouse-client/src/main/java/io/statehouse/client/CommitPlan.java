package io.statehouse.client;

import com.google.protobuf.ByteString;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Decides which values of a transaction are uploaded as parts, and whether it needs a bulk commit. Values stay inline where possible,
 * because only those can be patched and matched by field conditions. Bytes are counted exactly as the node counts them, because
 * a cluster below feature level 10 refuses bulk commits and list items in parts.
 *
 * @param large the indexes of the operations whose values are uploaded as parts
 */
record CommitPlan(boolean isBulk, BitSet large) {
    // The limits of the API contract.
    static final int PART_BYTES = 1 << 18;
    static final int BULK_SERIALIZED_BYTES_MAX = 48 << 20;
    private static final int INLINE_VALUE_BYTES_MAX = 1 << 20;
    private static final int LARGE_VALUE_BYTES_MAX = 64 << 20;
    private static final int COUNT_MAX = 1_000;
    private static final int BYTES_MAX = 4 << 20;
    private static final int REQUEST_BYTES_MAX = 8 << 20;
    private static final int LARGE_BYTES_MAX = 256 << 20;
    private static final int BULK_COUNT_MAX = 50_000;
    private static final int BULK_BYTES_MAX = 32 << 20;
    private static final int BULK_LARGE_BYTES_MAX = 384 << 20;

    /** A namespace may have 2,048 pending parts; the rest is for the transaction itself, which is stored twice. */
    private static final int BULK_PARTS_MAX = 1_600;

    /** Overhead that the node adds to the size of a request for each operation, condition and read. */
    private static final int FRAMING_BYTES = 64;

    // The node counts a value in parts as a header and one hash per part.
    private static final int HEADER_BYTES = 9;
    private static final int HASH_BYTES = 32;

    /** Returns whether a transaction needs no plan, because one message holds it whatever its values are. */
    static boolean isSmall(Transaction transaction) {
        return longestList(transaction) <= COUNT_MAX && transaction.getSerializedSize() <= INLINE_VALUE_BYTES_MAX;
    }

    /** @throws StatehouseException.Refused if no commit can hold the transaction */
    static CommitPlan of(Transaction transaction) {
        requireAtMost("transactionOperationsMax", BULK_COUNT_MAX, transaction.getOperationsCount());
        requireAtMost("conditionsMax", BULK_COUNT_MAX, transaction.getConditionsCount());
        requireAtMost("readSetMax", BULK_COUNT_MAX, transaction.getReadSetCount());
        List<TransactionOperation> operations = transaction.getOperationsList();
        long[] sizes = operations.stream().mapToLong(one -> value(one).size()).toArray();
        long values = 0;
        long fixed = 0;
        for (int index = 0; index < sizes.length; index++) {
            requireAtMost("largeValueBytesMax", LARGE_VALUE_BYTES_MAX, sizes[index]);
            values += sizes[index];
            fixed += keyAndEditBytes(operations.get(index));
        }
        long entries = (long) sizes.length + transaction.getConditionsCount() + transaction.getReadSetCount();
        long envelope = transaction.toBuilder().clearOperations().build().getSerializedSize() + FRAMING_BYTES * entries;
        long room = Math.min(BYTES_MAX, REQUEST_BYTES_MAX - envelope);
        IntPredicate isItem = index -> operations.get(index).hasAppend();
        Split ordinary = Split.of(sizes, fixed + values, room, PART_BYTES, isItem);
        if (longestList(transaction) <= COUNT_MAX
                && ordinary.inlineBytes <= room
                && ordinary.largeBytes <= LARGE_BYTES_MAX) {
            return new CommitPlan(false, ordinary.large);
        }
        // Inline bytes cost the node heap, so use only half the room unless that takes too many parts.
        long least = HEADER_BYTES + HASH_BYTES;
        Split lean = Split.of(sizes, fixed + values, BULK_BYTES_MAX / 2, least, index -> false);
        Split bulk = lean.parts > BULK_PARTS_MAX
                ? Split.of(sizes, fixed + values, BULK_BYTES_MAX, least, index -> false)
                : lean;
        requireAtMost("largeTransactionBytesMax", BULK_LARGE_BYTES_MAX, bulk.largeBytes);
        requireAtMost(
                "transactionBytesMax", BULK_BYTES_MAX, bulk.parts > BULK_PARTS_MAX ? fixed + values : bulk.inlineBytes);
        return new CommitPlan(true, bulk.large);
    }

    /** Returns the JSON that an operation puts or appends; empty for other operations. */
    static ByteString value(TransactionOperation operation) {
        if (operation.hasJson()) {
            return operation.getJson();
        }
        return operation.hasAppend()
                ? operation.getAppend()
                : operation.getPutIfAbsent().getJson();
    }

    /** Enforces a limit before anything is sent, with the same refusal that the server would return. */
    static void requireAtMost(String limit, long max, long actual) {
        if (actual > max) {
            throw new StatehouseException.Refused(
                    RefusalCode.LIMIT_EXCEEDED,
                    limit + " is " + max + ", the request has " + actual,
                    Map.of("limit", limit, "max", Long.toString(max), "actual", Long.toString(actual)));
        }
    }

    private static long keyAndEditBytes(TransactionOperation operation) {
        return (long) operation.getNamespaceBytes().size()
                + operation.getAgentIdBytes().size()
                + operation.getKeyBytes().size()
                + operation.getAdd().size()
                + operation.getMergePatch().size()
                + operation.getJsonPatch().size();
    }

    private static int longestList(Transaction transaction) {
        return Math.max(
                transaction.getOperationsCount(),
                Math.max(transaction.getConditionsCount(), transaction.getReadSetCount()));
    }

    private record Split(BitSet large, long inlineBytes, long largeBytes, long parts) {
        /**
         * Selects the values to upload as parts: all that cannot be inline, then the largest ones above {@code least}
         * until the rest fits {@code room}. Indexes that match {@code isLast} are selected only after all others.
         */
        static Split of(long[] sizes, long wholeBytes, long room, long least, IntPredicate isLast) {
            BitSet large = new BitSet();
            long inlineBytes = wholeBytes;
            long largeBytes = 0;
            long parts = 0;
            List<Integer> largestFirst = IntStream.range(0, sizes.length)
                    .filter(index -> sizes[index] > least)
                    .boxed()
                    .sorted(Comparator.<Integer, Boolean>comparing(
                                    index -> sizes[index] <= INLINE_VALUE_BYTES_MAX && isLast.test(index))
                            .thenComparingLong(index -> -sizes[index]))
                    .toList();
            for (int index : largestFirst) {
                long size = sizes[index];
                if (size <= INLINE_VALUE_BYTES_MAX && inlineBytes <= room) {
                    break;
                }
                long count = (size + PART_BYTES - 1) / PART_BYTES;
                large.set(index);
                inlineBytes -= size - HEADER_BYTES - HASH_BYTES * count;
                largeBytes += size;
                parts += count;
            }
            return new Split(large, inlineBytes, largeBytes, parts);
        }
    }
}
