package io.statehouse.node.error;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Reply;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Creates the {@link ServiceException} for a rejected request. */
public final class Refusals {
    public static final String NAMESPACE = "namespace";

    /** Longer exception messages are truncated. */
    private static final int CAUSE_CHARS_MAX = 240;

    public static final String RETRY_AFTER_MILLIS = "200";

    /** Longer than the default, because freeing disk space takes time. */
    private static final String STORAGE_RETRY_AFTER_MILLIS = "5000";

    private Refusals() {}

    public static ServiceException invalid(String field, String reason) {
        return new ServiceException(ErrorKind.INVALID_REQUEST, field + ": " + reason, Map.of("field", field));
    }

    public static ServiceException limitExceeded(String limit, long max, long actual) {
        return new ServiceException(
                ErrorKind.LIMIT_EXCEEDED,
                limit + " is " + max + ", the request has " + actual,
                limit(limit, max, actual));
    }

    public static ServiceException overloaded(String limit, long max, long actual) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                limit + " is " + max + " on this node, and has been reached; retry later",
                reached(limit, max, actual));
    }

    /** Returns the error for a write on a nearly full disk. Deletes are still accepted. */
    public static ServiceException storageFull(long freeBytes, long reserveBytes) {
        return new ServiceException(
                ErrorKind.STORAGE_FULL,
                "the leader's disk has " + freeBytes + " bytes free, less than the " + reserveBytes
                        + " reserved for deletes (disk.reserve.bytes); nothing was applied",
                with(limit("diskReserveBytes", reserveBytes, freeBytes), "retry_after_ms", STORAGE_RETRY_AFTER_MILLIS));
    }

    public static Map<String, String> limit(String limit, long max, long actual) {
        return Map.of("limit", limit, "max", Long.toString(max), "actual", Long.toString(actual));
    }

    /** Returns the details of a temporary limit, including a retry delay. */
    static Map<String, String> reached(String limit, long max, long actual) {
        return with(limit(limit, max, actual), "retry_after_ms", RETRY_AFTER_MILLIS);
    }

    static Map<String, String> with(Map<String, String> details, String name, String value) {
        Map<String, String> more = new HashMap<>(details);
        more.put(name, value);
        return more;
    }

    private static Map<String, String> detailsOf(Key key) {
        return Map.of(
                "key",
                key.name(),
                "agent_id",
                key.agent().id(),
                NAMESPACE,
                key.agent().namespace());
    }

    /** Returns the error that closes a stalled watch, with the commit from which to resume. */
    public static ServiceException tooSlow(CommitTs resume, long stallMillis) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                "the client read nothing for " + stallMillis + " ms (watchStallMax); resume at commit_ts " + resume,
                Map.of("limit", "watchStallMax", "resume_ts", resume.toString(), "retry_after_ms", RETRY_AFTER_MILLIS));
    }

    /** Returns the error that closes a stalled stream and abandons its operation. */
    public static ServiceException tooSlow(long stallMillis, String lost) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                "the client read nothing for " + stallMillis + " ms (watchStallMax); " + lost,
                Map.of("limit", "watchStallMax", "retry_after_ms", RETRY_AFTER_MILLIS));
    }

    public static ServiceException notReady(String reason) {
        return new ServiceException(
                ErrorKind.NOT_READY,
                reason + "; nothing was applied, try again",
                Map.of("retry_after_ms", RETRY_AFTER_MILLIS));
    }

    /** Returns the error for a membership change that may still be in progress. Repeating the request resumes it. */
    public static ServiceException unfinished(String reason) {
        return new ServiceException(
                ErrorKind.NOT_READY,
                reason + "; the change may still be in progress, repeat the request",
                Map.of("retry_after_ms", RETRY_AFTER_MILLIS));
    }

    public static ServiceException outcomeUnknown(String reason) {
        return new ServiceException(
                ErrorKind.OUTCOME_UNKNOWN, reason + "; look up the transaction id to learn the outcome", Map.of());
    }

    /** Adds the transaction id to an OUTCOME_UNKNOWN error that lacks one, so that the caller can look it up. */
    public static ServiceException withTransactionId(TxnId id, ServiceException refusal) {
        return refusal.kind() != ErrorKind.OUTCOME_UNKNOWN || refusal.details().containsKey("txn_id")
                ? refusal
                : new ServiceException(
                        refusal.kind(),
                        refusal.text() + ": " + id.value(),
                        with(refusal.details(), "txn_id", id.value()));
    }

    /** Returns one error for a missing token, an unknown token and a wrong secret. */
    public static ServiceException unauthenticated() {
        return new ServiceException(
                ErrorKind.UNAUTHENTICATED,
                "the token is missing or invalid; this cluster requires the header authorization: Bearer"
                        + " sh1.NAME.SECRET",
                Map.of());
    }

    /** Returns an error that does not reveal whether the namespace exists. */
    public static ServiceException denied(Role role, @Nullable String namespace) {
        String where = namespace == null ? "any namespace" : namespace;
        return new ServiceException(
                ErrorKind.PERMISSION_DENIED,
                "the token does not grant " + role.name().toLowerCase(Locale.ROOT) + " in " + where,
                Map.of("role", role.name().toLowerCase(Locale.ROOT), NAMESPACE, where));
    }

    /** Returns the error for an approver who is limited to other tools. */
    public static ServiceException deniedTool(String tool, String namespace) {
        return new ServiceException(
                ErrorKind.PERMISSION_DENIED,
                "the token does not grant approver for the tool " + tool + " in " + namespace
                        + "; ask an approver of that tool",
                Map.of("role", "approver", NAMESPACE, namespace));
    }

    /** Returns the error for an administrative call that is rejected because it cannot be audited first. */
    public static ServiceException unaudited(UncheckedIOException failure) {
        return new ServiceException(
                ErrorKind.STORAGE_ERROR,
                "the audit log cannot be written on this node, so nothing was done; repair its disk, or"
                        + " use another node",
                Map.of(),
                failure);
    }

    public static ServiceException future(CommitTs asked, CommitTs latest) {
        return new ServiceException(
                ErrorKind.FUTURE_POINT,
                "commit_ts " + asked + " is in the future; the latest is " + latest,
                Map.of("latest_commit_ts", latest.toString()));
    }

    public static ServiceException compacted(CompactedException failure) {
        return new ServiceException(
                ErrorKind.COMPACTED,
                "namespace " + failure.namespace() + " retains history since commit_ts " + failure.oldest()
                        + "; the requested commit is older",
                Map.of(
                        "namespace",
                        failure.namespace(),
                        "oldest_commit_ts",
                        failure.oldest().toString()));
    }

    public static ServiceException noTimeline(String namespace, String name) {
        return new ServiceException(
                ErrorKind.NOT_FOUND,
                "namespace " + namespace + " has no timeline " + name,
                Map.of(NAMESPACE, namespace, "timeline", name));
    }

    public static ServiceException mergeTooLarge(String limit, long max, long actual) {
        return new ServiceException(
                ErrorKind.LIMIT_EXCEEDED,
                "the merge needs " + actual + ", but " + limit + " is " + max
                        + "; nothing was applied. Merge one agent at a time. If a single agent is too large, first"
                        + " commit some of its keys to the parent yourself; equal values are not merged. Resolve a"
                        + " list that you copied this way as ours, or its items are appended twice",
                limit(limit, max, actual));
    }

    public static ServiceException changedOnBoth(Key key, String advice) {
        return new ServiceException(
                ErrorKind.RULE_BROKEN,
                "key " + key.name() + " of " + key.agent().id() + " was changed on the timeline and on its parent"
                        + advice + "; nothing was applied",
                detailsOf(key));
    }

    public static ServiceException noVersion(Key key, long version, CommitTs at) {
        return new ServiceException(
                ErrorKind.VERSION_NOT_FOUND,
                "key " + key.name() + " has no version " + version + " at commit_ts " + at,
                Map.of("key", key.name(), "version", Long.toString(version)));
    }

    public static ServiceException fenced(String resource) {
        return new ServiceException(
                ErrorKind.FENCED,
                "lease on " + resource + " lost: it expired or was taken over; nothing was applied",
                Map.of("resource", resource));
    }

    /** Translates a state machine reply other than a new commit into an error. */
    public static ServiceException of(TxnId id, Reply reply) {
        return switch (reply) {
            case Reply.Committed committed -> TransactionRefusals.alreadyCommitted(id, committed.commitTs());
            case Reply.Conflict conflict -> conflict(conflict);
            case Reply.NotApplicable edit -> notApplicable(edit);
            case Reply.Done done -> throw new IllegalArgumentException("unexpected reply: " + done);
            // The id was used to set a policy, so a transaction cannot use it.
            case Reply.RetentionSet set -> TransactionRefusals.reused(id);
            case Reply.TokensChanged changed -> TransactionRefusals.reused(id);
            case Reply.Aborted aborted -> TransactionRefusals.aborted(id);
            case Reply.LimitExceeded limit -> exceeded(limit);
            case Reply.Invalid invalid -> invalid(invalid.field(), invalid.reason());
            case Reply.PartsMissing missing -> partsMissing(missing.key());
            case Reply.IdReused reused -> TransactionRefusals.reused(id);
            case Reply.IdExpired expired ->
                TransactionRefusals.of(
                        ErrorKind.TXN_ID_EXPIRED,
                        "the transaction id is too old: by the client's clock it was created at "
                                + Instant.ofEpochMilli(expired.madeAtMillis()) + ", and the oldest accepted time is "
                                + Instant.ofEpochMilli(expired.oldestAcceptedMillis())
                                + "; nothing was applied now, but an earlier attempt may have committed."
                                + " If the id is new, correct the client's clock, or check the nodes'"
                                + " clocks (statehousectl doctor)",
                        id);
        };
    }

    private static ServiceException exceeded(Reply.LimitExceeded exceeded) {
        if (exceeded.limit().equals(Limits.UPLOADED_PARTS)) {
            return CallerRefusals.partShareExceeded(exceeded.max(), exceeded.actual());
        }
        if (exceeded.isTransient()) {
            return overloaded(exceeded.limit(), exceeded.max(), exceeded.actual());
        }
        boolean isQuota =
                exceeded.limit().equals(Limits.BYTES_QUOTA) || exceeded.limit().equals(Limits.AGENTS_QUOTA);
        return isQuota ? quotaExceeded(exceeded) : limitExceeded(exceeded.limit(), exceeded.max(), exceeded.actual());
    }

    private static ServiceException quotaExceeded(Reply.LimitExceeded exceeded) {
        Map<String, String> details = new HashMap<>(limit(exceeded.limit(), exceeded.max(), exceeded.actual()));
        String whose = "a namespace";
        if (!exceeded.namespace().isEmpty()) {
            details.put(NAMESPACE, exceeded.namespace());
            whose = "namespace " + exceeded.namespace();
        }
        String what = exceeded.limit().equals(Limits.BYTES_QUOTA) ? " bytes" : " agents";
        return new ServiceException(
                ErrorKind.QUOTA_EXCEEDED,
                whose + " would have " + exceeded.actual() + what + "; its quota allows " + exceeded.max() + " ("
                        + exceeded.limit() + "): delete data, or raise the quota",
                details);
    }

    public static ServiceException tooMany(String namespace, long max, long retryAfterMillis) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                "namespace " + namespace + " is limited to " + max
                        + " operations per second (quotaOperationsPerSecond); nothing was applied",
                Map.of(
                        "limit", "quotaOperationsPerSecond",
                        "max", Long.toString(max),
                        "retry_after_ms", Long.toString(retryAfterMillis)));
    }

    private static ServiceException notApplicable(Reply.NotApplicable edit) {
        return new ServiceException(
                ErrorKind.NOT_APPLICABLE,
                "operation " + edit.operation() + " cannot be applied to the value of key "
                        + edit.key().name() + ": " + edit.reason() + "; nothing was applied",
                with(detailsOf(edit.key()), "operation", Integer.toString(edit.operation())));
    }

    private static ServiceException partsMissing(Key key) {
        return new ServiceException(
                ErrorKind.PARTS_MISSING,
                (key.name().isEmpty() ? "the transaction" : "the value of key " + key.name())
                        + " is missing a part: it was not uploaded, or expired before a commit referenced it;"
                        + " nothing was applied, upload the parts and commit again",
                detailsOf(key));
    }

    public static ServiceException inParts(long bytes) {
        return new ServiceException(
                ErrorKind.LIMIT_EXCEEDED,
                "this value has " + bytes + " bytes; the limit for one message is " + Limits.DEFAULT.valueBytesMax()
                        + "; read it in parts (options.parts), or upgrade the client",
                limit("valueBytesMax", Limits.DEFAULT.valueBytesMax(), bytes));
    }

    private static ServiceException conflict(Reply.Conflict conflict) {
        Map<String, String> details = new HashMap<>(detailsOf(conflict.key()));
        details.put("condition", Integer.toString(conflict.condition()));
        details.put("current_version", Long.toString(conflict.currentVersion()));
        details.put("current_commit_ts", conflict.currentCommitTs().toString());
        return new ServiceException(
                ErrorKind.CONFLICT,
                "condition " + conflict.condition() + " on key "
                        + conflict.key().name() + " does not hold; its current version is " + conflict.currentVersion(),
                details);
    }

    /** Returns a one-line summary of the innermost cause that has a message. */
    public static String line(Throwable failure) {
        Throwable told = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            told = cause.getMessage() == null ? told : cause;
        }
        String message = told.getMessage();
        String text = told.getClass().getSimpleName() + (message == null ? "" : ": " + message);
        String line = text.strip().lines().findFirst().orElse("");
        return line.length() <= CAUSE_CHARS_MAX ? line : line.substring(0, CAUSE_CHARS_MAX) + "...";
    }

    /** Returns the failure without its CompletionException wrappers. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
    }
}
