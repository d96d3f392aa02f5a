package io.statehouse.raft;

import io.statehouse.proto.tls.TlsFault;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Says why a member cannot be reached, from the status of a call to it. */
public final class ConnectionFailure {
    private static final TlsFault.Names NAMES =
            new TlsFault.Names("the member", "raft.tls.ca", "raft.tls.cert and raft.tls.key");

    /** gRPC's words where a server says nothing. */
    private static final String CLOSED = "Network closed for unknown reason";

    private ConnectionFailure() {}

    /** Whether the call ended because there was no connection or no answer, and not by an answer. */
    public static boolean isOne(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
    }

    /** Who cannot be reached, where and why, in one line. */
    public static String describe(Member member, Status status) {
        return "member " + member.id() + " cannot be reached at " + member.raftAddress() + ": " + reason(status);
    }

    private static Optional<TlsFault> tlsFault(Status status) {
        Throwable cause = status.getCause();
        return cause == null ? Optional.empty() : TlsFault.of(cause);
    }

    /** Whether waiting cannot help: the two sides are set up for different connections. */
    public static boolean isMistake(Status status) {
        return tlsFault(status).isPresent() || status.getCode() == Status.Code.PERMISSION_DENIED;
    }

    /** Whether the host name does not resolve: it is mistyped, or not known yet. */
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

    /** Whether the other side said nothing: a member does so when it ends, and one with TLS whenever it is spoken to without. */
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
