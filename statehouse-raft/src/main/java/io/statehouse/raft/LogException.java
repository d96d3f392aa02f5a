package io.statehouse.raft;

import org.jspecify.annotations.Nullable;

/** Why the replicated log could not do what was requested, as cases that a caller must tell apart. */
public abstract sealed class LogException extends RuntimeException {
    private LogException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Another member leads; nothing was proposed. */
    public static final class NotLeader extends LogException {
        public static final String UNKNOWN = "no leader is known";

        private final @Nullable Member leader;

        public NotLeader(@Nullable Member leader) {
            this(leader, leader == null ? UNKNOWN : "the leader is " + leader.id());
        }

        public NotLeader(@Nullable Member leader, String message) {
            super(message, null);
            this.leader = leader;
        }

        public @Nullable Member leader() {
            return leader;
        }
    }

    /** Nothing was proposed, and trying again later may help: no quorum, not caught up, or too much under way. */
    public static final class Unavailable extends LogException {
        public Unavailable(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** As many commands wait as may, of all callers or of this one; nothing was proposed, and later there may be room. */
    public static final class QueueFull extends LogException {
        private final long bytesMax;
        private final long bytes;
        private final String caller;
        private final long callerBytes;

        /**
         * A refusal, with what would wait if the command had been taken.
         *
         * @param bytes of all callers, the refused one included
         * @param callerBytes of the refused caller alone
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

        /** Whether there was room for others. */
        public boolean isShareOfCaller() {
            return bytes <= bytesMax;
        }

        /** Whose command it was; empty = one of this cluster's own. */
        public String caller() {
            return caller;
        }

        public long callerBytes() {
            return callerBytes;
        }

        public long bytesMax() {
            return bytesMax;
        }

        /** How many would wait with the command. */
        public long bytes() {
            return bytes;
        }
    }

    /** The command was handed to replication and its outcome is unknown; ask for its transaction id. */
    public static final class OutcomeUnknown extends LogException {
        public OutcomeUnknown(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** The command is of a feature level that not all members know; nothing was proposed. */
    public static final class TooNew extends LogException {
        public TooNew(int needed, int active) {
            super(
                    "this needs feature level " + needed + ", and the cluster uses " + active
                            + " until every member runs a newer release",
                    null);
        }
    }

    /** The members cannot be changed as asked: it would be unsafe, or there is no such node. Nothing was changed. */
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

    /** Why a change of the members was refused, for programs. */
    public enum Reason {
        /** No node answers at the address of the new member, or it has not found its cluster yet. */
        UNREACHABLE,
        /** No node answers, and perhaps none ever will: its host name does not resolve, or the connection is closed at once. */
        SUSPECT_ADDRESS,
        /** A node is there, and it and this member are set up for different connections between members. */
        MISCONNECTED,
        /** The newcomer's directory is of another cluster. */
        OTHER_CLUSTER,
        /** Another node answers at the newcomer's address. */
        OTHER_NODE,
        /** The newcomer's directory is of a member that was removed. */
        USED_DIRECTORY,
        /** The newcomer's release does not know what the log may hold. */
        OLD_VERSION,
        /** Another change is under way. */
        IN_PROGRESS,
        /** The cluster could not work afterwards. */
        NO_MAJORITY,
        NO_SUCH_MEMBER,
        NAME_TAKEN,
        ADDRESS_TAKEN,
        /** The log has one member for ever. */
        NOT_A_CLUSTER
    }

    /** Files of the state were asked for, and there are none. */
    public static final class NoFiles extends LogException {
        public NoFiles(String message) {
            super(message, null);
        }
    }
}
