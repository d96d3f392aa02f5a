package io.statehouse.cluster.check.history;

/** The workload that a call belongs to, which determines the checkers that examine it. */
public enum Load {
    /** Reads, writes and conditional writes of one key each. */
    REGISTER,
    /** Unique keys put once, and scans of them. */
    SET,
    /** Transactions of appends and reads over several lists. */
    APPEND,
    /** Transfers between accounts, and snapshots of all of them. */
    BANK,
    /** Many callers under one transaction id. */
    IDEMPOTENCY,
    /** Transactions staged call by call. */
    STAGED,
    /** Historical reads. */
    TIME_TRAVEL,
    /** Writers whose commits watches deliver. */
    WATCH,
    /** Events appended to sessions, some under leases. */
    SESSIONS,
    /** Tool calls that are claimed and finished. */
    TOOLS,
    /** Branches that are created, written, merged and deleted. */
    TIMELINES,
    /** Approvals that are requested, granted and used. */
    APPROVALS,
    /** Budgets that many callers spend. */
    BUDGETS,
    /** Any other calls, checked only against the server's commit order. */
    MIXED,
    /** Reads from every node after the faults are healed. */
    AUDIT
}
