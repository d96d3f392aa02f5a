package io.statehouse.statemachine.command;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import java.util.List;
import java.util.function.Predicate;

/** The deterministic result of a command, equal on every replica and for every retry. Refusals are replies too. */
public sealed interface Reply {
    /**
     * The transaction is committed.
     *
     * @param versions the version that each operation created, in operation order; 0 = the operation created none
     * @param deleted the keys that prefix deletes removed
     * @param isReplayed whether the id was already committed and this repeats the original reply
     */
    record Committed(
            CommitTs commitTs, long wallMillis, List<Long> versions, List<DeletedKey> deleted, boolean isReplayed)
            implements Reply {
        public Committed {
            versions = List.copyOf(versions);
            deleted = List.copyOf(deleted);
        }

        /** Creates the reply to a transaction without prefix deletes. */
        public Committed(CommitTs commitTs, long wallMillis, List<Long> versions, boolean isReplayed) {
            this(commitTs, wallMillis, versions, List.of(), isReplayed);
        }

        /** Returns a copy that lists only the deleted keys that match the predicate. */
        public Committed showing(Predicate<DeletedKey> isShown) {
            return new Committed(
                    commitTs,
                    wallMillis,
                    versions,
                    deleted.stream().filter(isShown).toList(),
                    isReplayed);
        }

        /** Returns this reply marked as replayed, for a retry. */
        public Committed again() {
            return new Committed(commitTs, wallMillis, versions, deleted, true);
        }
    }

    /** A key that a prefix delete removed, with the version of the deletion. */
    record DeletedKey(Key key, long version) {}

    /**
     * A condition did not hold; nothing was applied.
     *
     * @param condition position of the condition in the transaction
     */
    record Conflict(Key key, int condition, long currentVersion, CommitTs currentCommitTs) implements Reply {}

    /** The id was aborted before it could commit; nothing was or will be applied under it. */
    record Aborted() implements Reply {}

    /** A system command succeeded, such as a digest check or an advance of log time. */
    record Done() implements Reply {}

    /** The namespace's retention policy or quota was set. */
    record RetentionSet() implements Reply {}

    /** The token was created or revoked. */
    record TokensChanged() implements Reply {}

    /**
     * A limit was exceeded; nothing was applied.
     *
     * @param limit the name of the limit, as in Limits
     * @param namespace the namespace whose quota was exceeded; empty if the limit is not a quota or an earlier release
     *     stored the reply
     */
    record LimitExceeded(String limit, long max, long actual, String namespace) implements Reply {
        /** Creates the reply for a limit that is not a quota. */
        public LimitExceeded(String limit, long max, long actual) {
            this(limit, max, actual, "");
        }

        /** Returns whether the limit depends on concurrent work. Such a reply is not stored, so a retry may succeed. */
        public boolean isTransient() {
            return limit.equals(Limits.ENTRY_EDIT_WORK)
                    || limit.equals(Limits.ENTRY_READS)
                    || limit.equals(Limits.RUNNING_ERASURES);
        }
    }

    /**
     * The request violates a rule other than a limit, such as by an empty id; {@code field} names the invalid field.
     */
    record Invalid(String field, String reason) implements Reply {}

    /**
     * An edit cannot be applied to the current value, for example because a patch test failed; nothing was applied.
     *
     * @param operation position of the edit in the transaction
     */
    record NotApplicable(Key key, int operation, String reason) implements Reply {}

    /**
     * A part of the key's value is missing because it was never uploaded or has since been removed. Nothing was
     * applied. The reply is not stored under the id, so the caller may upload the parts and retry.
     */
    record PartsMissing(Key key) implements Reply {}

    /** The id was already used for a different request. */
    record IdReused() implements Reply {}

    /**
     * The id's timestamp is older than the id retention period, so a first attempt cannot be distinguished from a
     * retry.
     */
    record IdExpired(long madeAtMillis, long oldestAcceptedMillis) implements Reply {}
}
