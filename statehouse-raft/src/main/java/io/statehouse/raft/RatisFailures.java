package io.statehouse.raft;

import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** Translates Ratis exceptions into this module's exceptions. No other class does this. */
public final class RatisFailures {
    private RatisFailures() {}

    /** Returns the failure of a leader-only request on a member that is not the leader, or is not ready yet. */
    public static LogException notLeading(RaftServer.Division division) {
        Member leader = Members.leader(division);
        if (leader != null && leader.id().equals(Members.name(division.getId()))) {
            return new LogException.Unavailable("this leader has not yet applied the entries of earlier terms", null);
        }
        return new LogException.NotLeader(leader);
    }

    /** Returns the failure for an entry that never reached the log, and so will never be applied. */
    public static LogException refused(RaftServer.Division division, @Nullable Throwable cause) {
        if (unwrap(cause) instanceof NotLeaderException) {
            return notLeading(division);
        }
        if (unwrap(cause) instanceof LogException known) {
            return known;
        }
        return new LogException.Unavailable("the entry was not appended to the log", unwrap(cause));
    }

    /** Returns the failure for an entry that may be in some member's log and may still be applied. */
    public static LogException lost(@Nullable Throwable cause) {
        return new LogException.OutcomeUnknown(
                "the entry was submitted for replication, but no acknowledgment arrived", unwrap(cause));
    }

    /** Returns the failure for a wait that had no side effects. */
    public static LogException waiting(Throwable cause) {
        Throwable root = unwrap(cause);
        if (root instanceof LogException known) {
            return known;
        }
        if (root instanceof TimeoutException) {
            return new LogException.Unavailable("no majority confirmed in time", root);
        }
        if (root instanceof StatusRuntimeException status) {
            String reported = status.getStatus().getDescription();
            return new LogException.Unavailable(
                    "the leader did not confirm: "
                            + (reported == null ? status.getStatus().getCode().name() : reported),
                    root);
        }
        return new LogException.Unavailable("this member could not confirm that its state is current", root);
    }

    /** Returns the failure for a membership change. A retry resumes from the current configuration. */
    public static LogException notChanged(@Nullable Throwable cause) {
        Throwable root = unwrap(cause);
        String unfinished = "the membership change did not finish";
        if (root == null) {
            return new LogException.Unavailable(unfinished, null);
        }
        return switch (root) {
            case LogException known -> known;
            case ReconfigurationInProgressException busy ->
                new LogException.Unavailable("a membership change is in progress", busy);
            case ReconfigurationTimeoutException silent ->
                new LogException.Unavailable("the new member stopped responding while it was catching up", silent);
            case SetConfigurationException other ->
                new LogException.Unavailable("another membership change was made concurrently", other);
            default -> new LogException.Unavailable(unfinished, root);
        };
    }

    static @Nullable Throwable unwrap(@Nullable Throwable failure) {
        Throwable root = failure;
        while (root instanceof CompletionException && root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }
}
