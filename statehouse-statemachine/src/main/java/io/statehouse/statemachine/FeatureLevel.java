package io.statehouse.statemachine;

/**
 * What a log may hold, and a store that one member copies from another, counted up with each release that adds to them.
 *
 * <p>A member halts at what it does not know, so a cluster uses a level only when all its members know it. The level in force
 * is part of the replicated state, and never falls.
 */
public final class FeatureLevel {
    /** What every release knows. */
    public static final int FIRST = 1;

    /** Which token a revocation means. */
    public static final int NAMED_REVOCATIONS = 2;

    /** Tokens that expire. */
    public static final int TOKEN_EXPIRY = 2;

    /** Quotas of namespaces. */
    public static final int QUOTAS = 2;

    /** Appends to lists, and edits of values. */
    public static final int EDITS = 3;

    /** Stores whose versions leave their values to the journal; the log itself is the same. */
    public static final int VALUES_ONCE = 4;

    /** Transaction ids of clients whose clocks are wrong. */
    public static final int IDS_OF_ANY_TIME = 5;

    /** Transactions that stay aborted however long ago that was. */
    public static final int ABORTED_FOR_GOOD = 5;

    /** Log time that is set back. */
    public static final int LOG_TIME_RESETS = 5;

    /** Transaction ids that belong to a namespace. */
    public static final int OWNED_IDS = 6;

    /** Deletes by prefix. */
    public static final int PREFIX_DELETES = 7;

    /** Puts that are skipped where there is a value. */
    public static final int PUTS_IF_ABSENT = 7;

    /** Deadlines that are moved. */
    public static final int TOUCHES = 7;

    /** Values in parts. */
    public static final int LARGE_VALUES = 8;

    /** Timelines beside main. */
    public static final int TIMELINES = 9;

    /** Steps of apply that are bounded by bytes as well as by count. */
    public static final int BOUNDED_STEPS = 10;

    /** Deletes by prefix that do not visit deleted keys. */
    public static final int LIVE_PREFIX_DELETES = 10;

    /** Transactions that are too large for a log entry. */
    public static final int BULK_COMMITS = 10;

    /** List items in parts, and values in parts that are no larger than one part. */
    public static final int ANY_VALUE_IN_PARTS = 10;

    /** Session events whose payload is stored in parts under its own key. */
    public static final int LARGE_PAYLOADS = 10;

    /** Both copies of a value that one commit writes twice stay in the journal. */
    public static final int PAIRS_IN_JOURNAL = 10;

    /** Values whose strings contain an escaped lone surrogate. */
    public static final int LONE_SURROGATES = 10;

    /** Members present a forwarding key with the commits of agent methods; the log itself is the same. */
    public static final int FORWARDING_KEYS = 10;

    /** Delete events on a timeline for inherited values that expire. */
    public static final int INHERITED_EXPIRY = 10;

    /** Erasure, and events with a nonce, whose hashes cannot confirm a guess of an erased value. */
    public static final int ERASURE = 11;

    /** Sessions whose latest payloads are pointers to events instead of copies. */
    public static final int PAYLOAD_POINTERS = 11;

    /** The highest level that this release supports. */
    public static final int LATEST = 11;

    private FeatureLevel() {}
}
