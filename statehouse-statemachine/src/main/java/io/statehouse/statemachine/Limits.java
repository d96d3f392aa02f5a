package io.statehouse.statemachine;

import java.time.Duration;

/** All limits of the core. They must be equal on every replica, or the replicas would decide differently. */
public record Limits(
        int idBytesMax,
        int keyBytesMax,
        int valueBytesMax,
        int jsonDepthMax,
        int transactionOperationsMax,
        int transactionBytesMax,
        int conditionsMax,
        int readSetMax,
        int originBytesMax,
        Duration txnIdRetention) {
    /** The longest time to live. It is not configurable, so that a deadline can never overflow. */
    public static final Duration TTL_MAX = Duration.ofDays(36_500);

    /**
     * The minimum time that a superseded state stays readable under any policy, for paged reads and watches in
     * progress.
     */
    public static final Duration RETENTION_GRACE = Duration.ofSeconds(10);

    /** The most namespaces with a retention policy. Checking for due work scans all of them. */
    public static final int RETENTION_NAMESPACES_MAX = 1_000;

    /** The most namespaces with a quota. Checking for uncounted usage scans all of them. */
    public static final int QUOTA_NAMESPACES_MAX = 1_000;

    /**
     * The name of the limit on uploaded, uncommitted parts. A refused caller may retry after some are committed or
     * expire.
     */
    public static final String UPLOADED_PARTS = "uploadedPartsMax";

    /** The maximum depth of a timeline below main. A read may have to query every ancestor. */
    public static final int TIMELINE_DEPTH_MAX = 8;

    /** The most timelines in one namespace, excluding main. */
    public static final int NAMESPACE_TIMELINES_MAX = 1_000;

    /** The most timelines in a store, excluding main. */
    public static final int TIMELINES_MAX = 10_000;

    /** The name of the quota limit on the bytes of a namespace. */
    public static final String BYTES_QUOTA = "quotaBytes";

    /** The name of the quota limit on the agents of a namespace. */
    public static final String AGENTS_QUOTA = "quotaAgents";

    /** The most targets of one erasure. */
    public static final int ERASURE_TARGETS_MAX = 10_000;

    /** The most prefixes and whole agents among them; each is compared with every key of its agent. */
    public static final int ERASURE_RANGES_MAX = 1_000;

    /** The most bytes of the targets of one erasure. */
    public static final int ERASURE_BYTES_MAX = 2 << 20;

    /** The most erasures that may be running at once. */
    public static final int RUNNING_ERASURES_MAX = 100;

    /** The name of that limit. A refused caller may retry with the same transaction id. */
    public static final String RUNNING_ERASURES = "runningErasuresMax";

    /** The most tokens a cluster keeps. */
    public static final int TOKENS_MAX = 1_000;

    /** The most grants a token has. */
    public static final int GRANTS_MAX = 16;

    /** Maximum number of tools that one grant names. */
    public static final int GRANT_TOOLS_MAX = 64;

    /**
     * The work budget for the edits of one transaction, in bytes. Each edit costs the size of the old value, the new
     * value and the argument. Each step of a patch also costs the size of the value at that step.
     */
    public static final long EDIT_WORK_BYTES_MAX = 32L << 20;

    /**
     * The work budget for the edits of all transactions in one log entry. A small edit of a large value produces a
     * large value, and an entry is written as one unit. Only concurrent edits that total many megabytes reach this
     * limit.
     */
    public static final long ENTRY_EDIT_WORK_BYTES_MAX = 64L << 20;

    /** The name of that limit. A refused caller may retry in the next log entry. */
    public static final String ENTRY_EDIT_WORK = "entryEditWorkBytesMax";

    /**
     * The bytes of earlier commits and replies that one log entry reads for retries, and again for failed conditions on agents. The
     * last read may exceed it.
     */
    public static final long ENTRY_READ_BYTES_MAX = 32L << 20;

    /** The name of that limit. A refused caller may retry in the next log entry. */
    public static final String ENTRY_READS = "entryReadBytesMax";

    /** The number of keys that a transaction may delete by prefix, as a multiple of its operation limit. */
    private static final int PREFIX_DELETES_PER_OPERATION = 10;

    /** The number of keys that a prefix delete may scan, including deleted ones, for each key that it may delete. */
    private static final int NAMES_SCANNED_PER_DELETE = 10;

    /**
     * The most digits, integer and fraction together, in an operand of an add. Such a number still parses when it is
     * written without an exponent.
     */
    public static final int DECIMAL_DIGITS_MAX = 990;

    public static final Limits DEFAULT =
            new Limits(1 << 10, 1 << 10, 1 << 20, 200, 1_000, 4 << 20, 1_000, 1_000, 8 << 10, Duration.ofHours(24));

    /** The ratio of the largest inline value to the size of a part. */
    private static final int PARTS_PER_VALUE = 4;

    /** The factor by which the value and transaction size limits grow for values in parts. */
    private static final long TIMES_LARGER = 64;

    /** The number of maximum-size transactions whose parts may be uploaded but not yet committed. */
    private static final int TRANSACTIONS_AHEAD = 4;

    /** The factor by which the operation limit grows for a merge, which is rare and cannot be split. */
    private static final int TIMES_MERGED = 10;

    /** How many times as many operations, conditions and reads a bulk commit may have. */
    private static final int BULK_COUNT_FACTOR = 50;

    /** How many times as many bytes of keys and inline values a bulk commit may have. */
    private static final int BULK_BYTES_FACTOR = 8;

    /** How many times the bytes of an ordinary transaction a serialized bulk commit may have, conditions and reads included. */
    private static final int BULK_SERIALIZED_FACTOR = 12;

    /** How many of the largest values a bulk commit may have; with its own parts they fit the upload room of a namespace. */
    private static final int BULK_LARGE_VALUES = 6;

    /** Returns the size of each part of a large value, except the last. */
    public int partBytes() {
        return valueBytesMax / PARTS_PER_VALUE;
    }

    /** Returns the maximum size of a value in parts. */
    public long largeValueBytesMax() {
        return TIMES_LARGER * valueBytesMax;
    }

    /** Returns the maximum total size of the values in parts of one transaction. */
    public long largeTransactionBytesMax() {
        return TIMES_LARGER * transactionBytesMax;
    }

    /**
     * Returns the most parts that may be uploaded but uncommitted. One namespace may use at most as many as it leaves
     * free.
     */
    public int uploadedPartsMax() {
        return (int) (TRANSACTIONS_AHEAD * LargeValue.partsOf(largeTransactionBytesMax(), partBytes()));
    }

    /** Returns the most operations in a timeline merge. */
    public int mergeOperationsMax() {
        return TIMES_MERGED * transactionOperationsMax;
    }

    /**
     * Returns the limits for a transaction that merges a timeline or reverts an agent. They allow one extra operation
     * and one extra condition, which record the merge.
     */
    public Limits ofMerges() {
        return new Limits(
                idBytesMax,
                keyBytesMax,
                valueBytesMax,
                jsonDepthMax,
                mergeOperationsMax() + 1,
                transactionBytesMax,
                mergeOperationsMax() + 1,
                mergeOperationsMax(),
                originBytesMax,
                txnIdRetention);
    }

    /** Returns the limits on the counts and the inline bytes of a bulk commit. */
    public Limits ofBulkCommits() {
        return new Limits(
                idBytesMax,
                keyBytesMax,
                valueBytesMax,
                jsonDepthMax,
                BULK_COUNT_FACTOR * transactionOperationsMax,
                BULK_BYTES_FACTOR * transactionBytesMax,
                BULK_COUNT_FACTOR * conditionsMax,
                BULK_COUNT_FACTOR * readSetMax,
                originBytesMax,
                txnIdRetention);
    }

    /** Returns the largest size of a serialized bulk commit. */
    public int bulkSerializedBytesMax() {
        return BULK_SERIALIZED_FACTOR * transactionBytesMax;
    }

    /** Returns the largest total size of the values in parts of a bulk commit. */
    public long bulkLargeBytesMax() {
        return BULK_LARGE_VALUES * largeValueBytesMax();
    }

    /** Returns the most keys that one transaction may delete by prefix. */
    public int prefixDeletesMax() {
        return PREFIX_DELETES_PER_OPERATION * transactionOperationsMax;
    }

    /** Returns the maximum total size of the names of those keys. It is limited because the reply lists them. */
    public int prefixDeleteBytesMax() {
        return transactionBytesMax / 2;
    }

    /** Returns the most keys, live or deleted, that one prefix delete may scan. */
    public int prefixKeysMax() {
        return NAMES_SCANNED_PER_DELETE * prefixDeletesMax();
    }
}
