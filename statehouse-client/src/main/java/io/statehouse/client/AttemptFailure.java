package io.statehouse.client;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Metadata;
import io.grpc.Status;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.StatehouseError;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Classifies a failed try: the only place where a gRPC status is read.
 *
 * @param kind what it says about this try and the transaction
 * @param code why it was refused, where it was
 */
record AttemptFailure(Kind kind, RefusalCode code, String message, Map<String, String> details, Status.Code status) {
    /** From "the last word" to "no idea". */
    enum Kind {
        /** The replicated state has decided this transaction id: it holds for every try of it. */
        DECIDED,
        /** This try was refused and so would be the next; earlier tries may have fared better. */
        REFUSED,
        /** This try was certainly not applied; another member leads. */
        NOT_LEADER,
        /** This try was certainly not applied; the node knows no leader or is not yet caught up. */
        NOT_READY,
        /** This try was certainly not applied; the node asks to be left alone for a while. */
        OVERLOADED,
        /** This try never left this process. */
        NOT_SENT,
        /** This try was certainly not applied; the node and this client are set up for different connections. */
        MISCONNECTED,
        /** This try may have been applied. */
        IN_DOUBT
    }

    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private static final Duration RETRY_AFTER_MAX = Duration.ofSeconds(1);

    static AttemptFailure of(Status status, @Nullable Metadata trailers, boolean sent) {
        StatehouseError error = errorIn(trailers);
        if (error != null) {
            return ofServer(status, error);
        }
        ConnectFailure failure = ConnectFailure.of(status, sent);
        String message = failure == null ? describe(status) : failure.text();
        if (failure != null && failure.isMistake()) {
            return new AttemptFailure(Kind.MISCONNECTED, RefusalCode.OTHER, message, Map.of(), status.getCode());
        }
        RefusalCode refusal = refusalOf(status.getCode());
        if (refusal != null) {
            return new AttemptFailure(Kind.REFUSED, refusal, message, Map.of(), status.getCode());
        }
        return new AttemptFailure(
                sent ? Kind.IN_DOUBT : Kind.NOT_SENT, RefusalCode.OTHER, message, Map.of(), status.getCode());
    }

    /** What an error says that came as a message of a call which goes on. */
    static AttemptFailure of(StatehouseError error) {
        return ofServer(Status.UNKNOWN, error);
    }

    /**
     * What an end says of everything in a call that carries many requests, when it says that the call itself was not let in;
     * null when it says anything else.
     */
    static @Nullable AttemptFailure ofRejectedCall(Status status, @Nullable Metadata trailers) {
        StatehouseError error = errorIn(trailers);
        if (error == null) {
            return null;
        }
        AttemptFailure verdict = ofServer(status, error);
        boolean isStranger =
                verdict.code() == RefusalCode.UNAUTHENTICATED || verdict.code() == RefusalCode.PERMISSION_DENIED;
        return isStranger || verdict.kind() == Kind.OVERLOADED ? verdict : null;
    }

    /** A try that was not answered in time. */
    static AttemptFailure unanswered(Duration time) {
        return new AttemptFailure(
                Kind.IN_DOUBT,
                RefusalCode.OTHER,
                "no response within " + time.toMillis() + " ms",
                Map.of(),
                Status.Code.DEADLINE_EXCEEDED);
    }

    private static AttemptFailure ofServer(Status status, StatehouseError error) {
        ErrorCode code = error.getCode();
        String message = error.getMessage().isEmpty() ? describe(status) : error.getMessage();
        return new AttemptFailure(kindOf(code), codeOf(code), message, error.getDetailsMap(), status.getCode());
    }

    private static Kind kindOf(ErrorCode code) {
        return switch (code) {
            case CONFLICT, NOT_APPLICABLE, FENCED, TXN_ID_REUSED, TXN_ABORTED -> Kind.DECIDED;
            case NOT_LEADER -> Kind.NOT_LEADER;
            case NOT_READY -> Kind.NOT_READY;
            case OVERLOADED -> Kind.OVERLOADED;
            case OUTCOME_UNKNOWN, STORAGE_ERROR, INTERNAL_ERROR, UNKNOWN, UNRECOGNIZED -> Kind.IN_DOUBT;
            // Parts may come after the refusal, and an earlier try after them: no replica keeps that some were missing.
            case PARTS_MISSING,
                    INVALID_REQUEST,
                    TXN_NOT_FOUND,
                    TXN_EXPIRED,
                    TXN_ID_EXPIRED,
                    TXN_ALREADY_COMMITTED,
                    KEY_NOT_FOUND,
                    RULE_BROKEN,
                    VERSION_NOT_FOUND,
                    LIMIT_EXCEEDED,
                    TXN_LOST,
                    COMPACTED,
                    FUTURE_POINT,
                    CHANGE_REFUSED,
                    UNAUTHENTICATED,
                    PERMISSION_DENIED,
                    QUOTA_EXCEEDED,
                    STORAGE_FULL -> Kind.REFUSED;
        };
    }

    static RefusalCode codeOf(ErrorCode code) {
        return switch (code) {
            case INVALID_REQUEST -> RefusalCode.INVALID_REQUEST;
            case CONFLICT -> RefusalCode.CONFLICT;
            case NOT_APPLICABLE -> RefusalCode.NOT_APPLICABLE;
            case LIMIT_EXCEEDED -> RefusalCode.LIMIT_EXCEEDED;
            case PARTS_MISSING -> RefusalCode.PARTS_MISSING;
            case TXN_NOT_FOUND -> RefusalCode.TRANSACTION_NOT_FOUND;
            case TXN_EXPIRED, TXN_ID_EXPIRED -> RefusalCode.TRANSACTION_EXPIRED;
            case TXN_ALREADY_COMMITTED -> RefusalCode.TRANSACTION_ALREADY_COMMITTED;
            case TXN_LOST -> RefusalCode.TRANSACTION_LOST;
            case TXN_ID_REUSED -> RefusalCode.TRANSACTION_ID_REUSED;
            case TXN_ABORTED -> RefusalCode.TRANSACTION_ABORTED;
            case RULE_BROKEN -> RefusalCode.RULE_BROKEN;
            case FENCED -> RefusalCode.FENCED;
            case KEY_NOT_FOUND -> RefusalCode.KEY_NOT_FOUND;
            case VERSION_NOT_FOUND -> RefusalCode.VERSION_NOT_FOUND;
            case COMPACTED -> RefusalCode.COMPACTED;
            case FUTURE_POINT -> RefusalCode.FUTURE_POINT;
            case CHANGE_REFUSED -> RefusalCode.CHANGE_REFUSED;
            case UNAUTHENTICATED -> RefusalCode.UNAUTHENTICATED;
            case PERMISSION_DENIED -> RefusalCode.PERMISSION_DENIED;
            case STORAGE_FULL -> RefusalCode.STORAGE_FULL;
            case QUOTA_EXCEEDED -> RefusalCode.QUOTA_EXCEEDED;
            case NOT_LEADER,
                    NOT_READY,
                    OVERLOADED,
                    OUTCOME_UNKNOWN,
                    STORAGE_ERROR,
                    INTERNAL_ERROR,
                    UNKNOWN,
                    UNRECOGNIZED -> RefusalCode.OTHER;
        };
    }

    // A status without our error comes from the transport, a proxy or an interceptor. Those listed here are given
    // before
    // a call reaches its handler; all others may come after it.
    private static @Nullable RefusalCode refusalOf(Status.Code code) {
        return switch (code) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> RefusalCode.INVALID_REQUEST;
            case UNAUTHENTICATED -> RefusalCode.UNAUTHENTICATED;
            case PERMISSION_DENIED -> RefusalCode.PERMISSION_DENIED;
            case UNIMPLEMENTED -> RefusalCode.UNSUPPORTED;
            case RESOURCE_EXHAUSTED -> RefusalCode.LIMIT_EXCEEDED;
            case NOT_FOUND, ALREADY_EXISTS, FAILED_PRECONDITION -> RefusalCode.OTHER;
            case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, ABORTED, INTERNAL, UNAVAILABLE, DATA_LOSS -> null;
        };
    }

    private static @Nullable StatehouseError errorIn(@Nullable Metadata trailers) {
        byte[] rich = trailers == null ? null : trailers.get(DETAILS);
        if (rich == null) {
            return null;
        }
        try {
            for (Any detail : com.google.rpc.Status.parseFrom(rich).getDetailsList()) {
                if (detail.is(StatehouseError.class)) {
                    return detail.unpack(StatehouseError.class);
                }
            }
        } catch (InvalidProtocolBufferException e) {
            // Bytes that are no error of ours say nothing; the bare status is read instead.
            return null;
        }
        return null;
    }

    /** The leader's address, where the server named one that can be read. */
    @Nullable
    NodeAddress hint() {
        String address = details.getOrDefault("leader_address", "");
        if (kind != Kind.NOT_LEADER || address.isEmpty()) {
            return null;
        }
        try {
            return NodeAddress.parse(address);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * How long an overloaded server asks to be left alone, at most a second. A node that is merely not ready is asked again
     * at the pace of the retry policy: it says the same for the whole of an election, and others may be ready before it.
     */
    Duration retryAfter() {
        if (kind != Kind.OVERLOADED) {
            return Duration.ZERO;
        }
        try {
            var requested = Duration.ofMillis(Long.parseLong(details.getOrDefault("retry_after_ms", "0")));
            return requested.compareTo(RETRY_AFTER_MAX) > 0 ? RETRY_AFTER_MAX : requested;
        } catch (NumberFormatException e) {
            return Duration.ZERO;
        }
    }

    /** Whether a node was there and understood: not when no connection was made, or when the two sides disagree about TLS. */
    boolean hasReachedANode() {
        return kind != Kind.NOT_SENT && kind != Kind.MISCONNECTED;
    }

    StatehouseException.Refused refusal() {
        return new StatehouseException.Refused(code, message, details);
    }

    CallObserver.Outcome outcome() {
        return switch (kind) {
            case DECIDED, REFUSED -> CallObserver.Outcome.REFUSED;
            case NOT_LEADER, NOT_READY, OVERLOADED, NOT_SENT, MISCONNECTED -> CallObserver.Outcome.UNAVAILABLE;
            case IN_DOUBT -> CallObserver.Outcome.UNKNOWN;
        };
    }

    /** A status as text; of a connection that could not be made, the cause. */
    static String describe(Status status) {
        ConnectFailure failure = ConnectFailure.of(status, true);
        if (failure != null) {
            return failure.text();
        }
        return status.getDescription() == null
                ? status.getCode().toString()
                : status.getCode() + ": " + status.getDescription();
    }
}
