package io.statehouse.client;

/**
 * The reason why the server refused a call. The details named below are keys of
 * {@link StatehouseException.Refused#details()}.
 */
public enum RefusalCode {
    /** The request is invalid, for example because an ID is empty. Detail: {@code field}. */
    INVALID_REQUEST,
    /** A precondition failed. Details: {@code key}, {@code current_version}, {@code current_commit_ts}. */
    CONFLICT,
    /**
     * An edit could not be applied to the current value, for example because a patch's {@code test} failed. Details:
     * {@code key}, {@code operation}.
     */
    NOT_APPLICABLE,
    /**
     * The server lacks parts of a large value. The client uploads them automatically and reports this only after
     * several attempts.
     */
    PARTS_MISSING,
    /**
     * The request violates a rule of the agent layer, such as that a goal belongs to its session. The message names the
     * rule.
     */
    RULE_BROKEN,
    /**
     * The caller no longer holds a lease (detail: {@code resource}), or an approval is not usable (details:
     * {@code approval}, {@code reason}).
     */
    FENCED,
    /** The request exceeds a limit. Details: {@code limit}, {@code max}, {@code actual}. */
    LIMIT_EXCEEDED,
    /** No transaction with this ID is known. */
    TRANSACTION_NOT_FOUND,
    /** The transaction timed out, or its ID is older than the server's ID retention (24 hours by default). */
    TRANSACTION_EXPIRED,
    /** The transaction has already been committed. */
    TRANSACTION_ALREADY_COMMITTED,
    /** The node on which the transaction was staged is gone. Nothing was applied. */
    TRANSACTION_LOST,
    /** The transaction ID was already used with different contents. */
    TRANSACTION_ID_REUSED,
    /** The transaction ID was aborted. Nothing was or will be applied under it. */
    TRANSACTION_ABORTED,
    /** The requested key was never written, or the named object, such as a session or timeline, does not exist. */
    KEY_NOT_FOUND,
    /** The requested version does not exist. */
    VERSION_NOT_FOUND,
    /** The requested point is older than the retained history. Detail: {@code oldest_commit_ts}. */
    COMPACTED,
    /** The requested point is in the future. Detail: {@code latest_commit_ts}. */
    FUTURE_POINT,
    /** The membership change is unsafe or names an unknown node. */
    CHANGE_REFUSED,
    /**
     * The request exceeds a namespace quota (details: {@code limit}, {@code max}, {@code actual}) or a
     * {@link Budgets#reserve budget}.
     */
    QUOTA_EXCEEDED,
    /** The cluster is out of disk space. */
    STORAGE_FULL,
    /** The server could not authenticate the caller. */
    UNAUTHENTICATED,
    /** The caller is not authorized to make this call. */
    PERMISSION_DENIED,
    /** The server is older than the client and does not implement this call. */
    UNSUPPORTED,
    /** A reason that this client does not recognize; see the message. */
    OTHER
}
