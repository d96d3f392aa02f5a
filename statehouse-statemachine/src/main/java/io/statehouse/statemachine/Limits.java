package io.statehouse.statemachine;

import java.time.Duration;

/** Every bound of the core in one place. The same on every replica, or they would decide differently. */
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
    /** The longest time to live; the same everywhere, so that a deadline is always a number. */
    public static final Duration TTL_MAX = Duration.ofDays(36_500);

    /** Whatever a policy says: what was the present less than this ago stays readable, for pages and watches under way. */
    public static final Duration RETENTION_GRACE = Duration.ofSeconds(10);

    /** How many namespaces may have a retention policy; all of them are looked at to see what is due. */
    public static final int RETENTION_NAMESPACES_MAX = 1_000;

    /** How many namespaces may have a quota; all of them are looked at to see what is to be counted. */
    public static final int QUOTA_NAMESPACES_MAX = 1_000;

    /** The name of the bound on parts that wait for their commits; who passes it may ask again when some are committed or let go. */
    public static final String UPLOADED_PARTS = "uploadedPartsMax";

    /** How many timelines lie between one and main: a read may ask each of them. */
    public static final int TIMELINE_DEPTH_MAX = 8;

    /** How many timelines a namespace has beside main. */
    public static final int NAMESPACE_TIMELINES_MAX = 1_000;

    /** How many timelines a store has beside those that are main. */
    public static final int TIMELINES_MAX = 10_000;

    /** The name of the bound that a quota puts on the bytes of a namespace. */
    public static final String BYTES_QUOTA = "quotaBytes";

    /** The name of the bound that a quota puts on the agents of a namespace. */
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

    /**
     * What the edits of one transaction may cost where they are applied, in bytes: for each edit those of the value before and
     * after and of the argument, and for each step of a patch those of the value as it is by then.
     */
    public static final long EDIT_WORK_BYTES_MAX = 32L << 20;

    /**
     * The same for all transactions of one log entry together: a small edit of a large value makes a large value, and an entry is
     * written in one piece. Only those who together edit megabytes in the same moment ever reach it.
     */
    public static final long ENTRY_EDIT_WORK_BYTES_MAX = 64L << 20;

    /** The name of that bound; whom it refuses may ask again as soon as there is another entry. */
    public static final String ENTRY_EDIT_WORK = "entryEditWorkBytesMax";

    /** How many keys deletes by prefix may cost a transaction that a transaction may name one by one. */
    private static final int PREFIX_DELETES_PER_OPERATION = 10;

    /** How many keys that hold nothing any more they may pass over for each that they may delete. */
    private static final int NAMES_PASSED_PER_DELETE = 10;

    /** The most digits, before and after the point together, of a number that is added or added to: written out it is still a number. */
    public static final int DECIMAL_DIGITS_MAX = 990;

    public static final Limits DEFAULT =
            new Limits(1 << 10, 1 << 10, 1 << 20, 200, 1_000, 4 << 20, 1_000, 1_000, 8 << 10, Duration.ofHours(24));

    /** How many parts hold as much as the largest value that a log entry has itself. */
    private static final int PARTS_PER_VALUE = 4;

    /** How much larger values and transactions may be whose values travel in parts. */
    private static final long TIMES_LARGER = 64;

    /** How many of the largest transactions may have their parts here before they are committed. */
    private static final int TRANSACTIONS_AHEAD = 4;

    /** How many times as many operations a merge may have: it is rare and cannot be split. */
    private static final int TIMES_MERGED = 10;

    /** How many times as many operations, conditions and reads a bulk commit may have. */
    private static final int BULK_COUNT_FACTOR = 50;

    /** How many times as many bytes of keys and inline values a bulk commit may have. */
    private static final int BULK_BYTES_FACTOR = 8;

    /** How many times the bytes of an ordinary transaction a serialized bulk commit may have, conditions and reads included. */
    private static final int BULK_SERIALIZED_FACTOR = 12;

    /** How many of the largest values a bulk commit may have; with its own parts they fit the upload room of a namespace. */
    private static final int BULK_LARGE_VALUES = 6;

    /** How many bytes each part of a large value has but the last. */
    public int partBytes() {
        return valueBytesMax / PARTS_PER_VALUE;
    }

    /** The largest value in parts. */
    public long largeValueBytesMax() {
        return TIMES_LARGER * valueBytesMax;
    }

    /** The values in parts of one transaction together. */
    public long largeTransactionBytesMax() {
        return TIMES_LARGER * transactionBytesMax;
    }

    /** How many parts may wait for their commits; one namespace has as many as it leaves free at most. */
    public int uploadedPartsMax() {
        return (int) (TRANSACTIONS_AHEAD * LargeValue.partsOf(largeTransactionBytesMax(), partBytes()));
    }

    /** How many operations a merge of a timeline may have. */
    public int mergeOperationsMax() {
        return TIMES_MERGED * transactionOperationsMax;
    }

    /**
     * The bounds on a transaction that merges a timeline, or reverts an agent. A merge has one operation and one condition more,
     * which note that.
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

    /** How many keys the deletes by prefix of one transaction may delete together. */
    public int prefixDeletesMax() {
        return PREFIX_DELETES_PER_OPERATION * transactionOperationsMax;
    }

    /** How many bytes the names of those keys may have, because the reply lists them. */
    public int prefixDeleteBytesMax() {
        return transactionBytesMax / 2;
    }

    /** How many keys, with and without a value, one delete by prefix may look at. */
    public int prefixKeysMax() {
        return NAMES_PASSED_PER_DELETE * prefixDeletesMax();
    }
}
