package io.statehouse.node.error;

/** The transport-independent reason why a call failed. */
public enum ErrorKind {
    /** The request is malformed or breaks a rule. */
    INVALID_REQUEST,
    /** The request exceeds a per-request limit. */
    LIMIT_EXCEEDED,
    /** The node is at capacity; a later retry may succeed. */
    OVERLOADED,
    TXN_NOT_FOUND,
    TXN_EXPIRED,
    TXN_ALREADY_COMMITTED,
    TXN_ABORTED,
    TXN_ID_REUSED,
    /** The transaction id is older than the retention period for ids. */
    TXN_ID_EXPIRED,
    /** The staged transaction's home node is gone; nothing was and nothing will be applied. */
    TXN_LOST,
    CONFLICT,
    /** An edit cannot be applied to the current value. */
    NOT_APPLICABLE,
    /** Parts of a large value are missing and can be uploaded again. */
    PARTS_MISSING,
    NOT_FOUND,
    /** The request violates a rule of the agent layer. */
    RULE_BROKEN,
    /** The caller has lost the lease, or the approval cannot be used. */
    FENCED,
    VERSION_NOT_FOUND,
    /** The requested point in history is no longer retained. */
    COMPACTED,
    /** The requested point is in the future. */
    FUTURE_POINT,
    /** The membership change was rejected. */
    CHANGE_REFUSED,
    /** The token is missing or unknown. */
    UNAUTHENTICATED,
    PERMISSION_DENIED,
    NOT_LEADER,
    /** No leader, or not caught up; nothing was applied. A membership change may still complete (see the message). */
    NOT_READY,
    /** The request was sent, but it is unknown whether it was applied. */
    OUTCOME_UNKNOWN,
    STORAGE_ERROR,
    STORAGE_FULL,
    /** The namespace has reached its quota. */
    QUOTA_EXCEEDED,
    INTERNAL_ERROR
}
