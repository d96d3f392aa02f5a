package io.statehouse.raft;

import io.statehouse.proto.tls.TlsFault;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Classifies and describes a failure to reach a member, from the gRPC status. */
public final class ConnectionFailure {
    private static final TlsFault.Names NAMES =
            new TlsFault.Names("the member", "raft.tls.ca", "raft.tls.cert and raft.tls.key");

    /** The status description that gRPC uses when a server closes the connection without responding. */
    private static final String CLOSED = "Network closed for unknown reason";

    private ConnectionFailure() {}

    /** Returns whether the call failed for lack of a connection or timed out, as opposed to being rejected. */
    public static boolean isConnectionFailure(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
    }

    /** Returns a one-line message with the member, its address and the cause of the failure. */
    public static String describe(Member member, Status status) {
        return "member " + member.id() + " cannot be reached at " + member.raftAddress() + ": " + reason(status);
    }

    private static Optional<TlsFault> tlsFault(Status status) {
        Throwable cause = status.getCause();
        return cause == null ? Optional.empty() : TlsFault.of(cause);
    }

    /** Returns whether the connection settings of the two sides are incompatible, so that retrying cannot help. */
    public static boolean isMisconfigured(Status status) {
        return tlsFault(status).isPresent() || status.getCode() == Status.Code.PERMISSION_DENIED;
    }

    /** Returns whether the host name did not resolve. It may be mistyped or not yet published. */
    public static boolean isNameUnknown(Status status) {
        return isCausedBy(UnknownHostException.class, status);
    }

    private static boolean isCausedBy(Class<? extends Throwable> type, Status status) {
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the peer closed the connection without responding. A member does this when it stops, or when it
     * uses TLS and receives plaintext.
     */
    public static boolean isClosedAtOnce(Status status) {
        return String.valueOf(status.getDescription()).startsWith(CLOSED);
    }

    private static String reason(Status status) {
        if (isNameUnknown(status)) {
            return "its host name does not resolve";
        }
        if (isCausedBy(ConnectException.class, status)) {
            return "the connection is refused";
        }
        Optional<TlsFault> fault = tlsFault(status);
        if (fault.isPresent()) {
            return fault.get().describe(NAMES);
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "it did not respond in time";
        }
        @Nullable String description = status.getDescription();
        if (description == null) {
            return String.valueOf(status.getCode());
        }
        return description.startsWith(CLOSED)
                ? "it closed the connection: it has just stopped, or it uses TLS between members"
                        + " (raft.tls.cert) and this member does not"
                : description;
    }
}
