package io.statehouse.raft;

import org.jspecify.annotations.Nullable;

/** A failure of the replicated log, with one subclass for each case that callers must distinguish. */
public abstract sealed class LogException extends RuntimeException {
    private LogException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Creates an exception without a stack trace, for a failure that is part of normal operation. */
    private LogException(String message) {
        super(message, null, true, false);
    }

    /** This member is not the leader. Nothing was proposed. Every forwarded write begins with this exception. */
    public static final class NotLeader extends LogException {
        public static final String UNKNOWN = "no leader is known";

        private final @Nullable Member leader;

        public NotLeader(@Nullable Member leader) {
            this(leader, leader == null ? UNKNOWN : "the leader is " + leader.id());
        }

        public NotLeader(@Nullable Member leader, String message) {
            super(message);
            this.leader = leader;
        }

        public @Nullable Member leader() {
            return leader;
        }
    }

    /** There is no quorum, or the member is lagging or overloaded. Nothing was proposed, and a retry may succeed. */
    public static final class Unavailable extends LogException {
        public Unavailable(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** The leader's queue, or the caller's share of it, is full. Nothing was proposed, and a retry may succeed. */
    public static final class QueueFull extends LogException {
        private final long bytesMax;
        private final long bytes;
        private final String caller;
        private final long callerBytes;

        /**
         * Creates the exception from the sizes that the queue would have had with the rejected command.
         *
         * @param bytes queued bytes of all callers, including the rejected one
         * @param callerBytes queued bytes of the rejected caller alone
         */
        public QueueFull(long bytesMax, long bytes, String caller, long callerBytes) {
            super(
                    bytes > bytesMax
                            ? "the leader's queue is full: it would hold " + bytes + " of " + bytesMax + " bytes"
                            : "the caller's share of the leader's queue is full: it would use " + callerBytes + " of "
                                    + bytesMax + " bytes",
                    null);
            this.bytesMax = bytesMax;
            this.bytes = bytes;
            this.caller = caller;
            this.callerBytes = callerBytes;
        }

        /** Returns whether only the caller's share was full, so that other callers still had room. */
        public boolean isShareOfCaller() {
            return bytes <= bytesMax;
        }

        /** Returns the command's caller, or an empty string for an internal command. */
        public String caller() {
            return caller;
        }

        public long callerBytes() {
            return callerBytes;
        }

        public long bytesMax() {
            return bytesMax;
        }

        /** Returns the bytes that would be queued if the command had been accepted. */
        public long bytes() {
            return bytes;
        }
    }

    /** The command was submitted for replication and its outcome is unknown. Look it up by its transaction id. */
    public static final class OutcomeUnknown extends LogException {
        public OutcomeUnknown(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** The command needs a feature level that not all members support. Nothing was proposed. */
    public static final class TooNew extends LogException {
        public TooNew(int needed, int active) {
            super(
                    "this needs feature level " + needed + ", and the cluster uses " + active
                            + " until every member runs a newer release",
                    null);
        }
    }

    /** A membership change was rejected because it is unsafe or the node does not exist. Nothing was changed. */
    public static final class ChangeRefused extends LogException {
        private final Reason reason;

        public ChangeRefused(Reason reason, String message) {
            super(message, null);
            this.reason = reason;
        }

        public Reason reason() {
            return reason;
        }
    }

    /** The machine-readable reason why a membership change was rejected. The comments are published in docs/operations.md. */
    public enum Reason {
        /** No node responds at the address, or it has not discovered its cluster yet. Start it with {@code --join}. */
        UNREACHABLE,
        /** The address may be wrong: its host name does not resolve, or the connection is closed immediately. */
        SUSPECT_ADDRESS,
        /** The node is running, but its peer connection settings are incompatible. Correct the TLS setting that the message names. */
        MISCONNECTED,
        /** The new node's data directory belongs to another cluster. Give it an empty one. */
        OTHER_CLUSTER,
        /** A different node responds at the new member's address. Correct the address or the name. */
        OTHER_NODE,
        /** The new node's data directory belongs to a removed member. Give it an empty one. */
        USED_DIRECTORY,
        /** The new node's release does not support the cluster's feature level. Upgrade it. */
        OLD_VERSION,
        /** Another membership change is in progress. Wait for it. */
        IN_PROGRESS,
        /** The cluster would have no working majority after the change. Recover other members first. */
        NO_MAJORITY,
        /** No member has this name. */
        NO_SUCH_MEMBER,
        /** A member has this name. If it is lost, use {@code cluster replace}. */
        NAME_TAKEN,
        /** A member has this address. If it is lost, use {@code cluster replace}. */
        ADDRESS_TAKEN,
        /** The node runs with {@code --use-memory}, so it cannot have other members. */
        NOT_A_CLUSTER
    }

    /** The operation needs state files, but this node keeps its state in memory. */
    public static final class NoFiles extends LogException {
        public NoFiles(String message) {
            super(message, null);
        }
    }
}
