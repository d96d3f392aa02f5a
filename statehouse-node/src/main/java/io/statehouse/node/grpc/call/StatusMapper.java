package io.statehouse.node.grpc.call;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.failure.FaultLog;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.StatehouseError;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts failures to gRPC statuses with a {@link StatehouseError} in their details, and converts the error responses
 * of other nodes back.
 */
public final class StatusMapper {
    private static final Logger LOG = LoggerFactory.getLogger(StatusMapper.class);

    /** Messages can contain keys, and the whole error must fit in the 8 KiB of trailers that clients accept. */
    private static final int MESSAGE_BYTES_MAX = 384;

    private static final int DETAIL_BYTES_MAX = 512;
    private static final String CUT = "...";

    private static final Map<ErrorCode, ErrorKind> KINDS =
            Arrays.stream(ErrorKind.values()).collect(Collectors.toMap(StatusMapper::errorCode, Function.identity()));

    private StatusMapper() {}

    /** Maps by name; only NOT_FOUND has a different name on the wire. */
    private static ErrorCode errorCode(ErrorKind kind) {
        return kind == ErrorKind.NOT_FOUND ? ErrorCode.KEY_NOT_FOUND : ErrorCode.valueOf(kind.name());
    }

    private static Status.Code status(ErrorKind kind) {
        return switch (kind) {
            case INVALID_REQUEST, LIMIT_EXCEEDED -> Status.Code.INVALID_ARGUMENT;
            case OVERLOADED, QUOTA_EXCEEDED, STORAGE_FULL -> Status.Code.RESOURCE_EXHAUSTED;
            case TXN_NOT_FOUND, NOT_FOUND, VERSION_NOT_FOUND -> Status.Code.NOT_FOUND;
            case TXN_EXPIRED -> Status.Code.DEADLINE_EXCEEDED;
            case TXN_ALREADY_COMMITTED, TXN_ABORTED, TXN_ID_REUSED, TXN_ID_EXPIRED -> Status.Code.FAILED_PRECONDITION;
            case PARTS_MISSING, RULE_BROKEN, FENCED, CHANGE_REFUSED -> Status.Code.FAILED_PRECONDITION;
            case TXN_LOST, CONFLICT, NOT_APPLICABLE -> Status.Code.ABORTED;
            case COMPACTED, FUTURE_POINT -> Status.Code.OUT_OF_RANGE;
            case UNAUTHENTICATED -> Status.Code.UNAUTHENTICATED;
            case PERMISSION_DENIED -> Status.Code.PERMISSION_DENIED;
            case NOT_LEADER, NOT_READY -> Status.Code.UNAVAILABLE;
            case OUTCOME_UNKNOWN -> Status.Code.UNKNOWN;
            case STORAGE_ERROR, INTERNAL_ERROR -> Status.Code.INTERNAL;
        };
    }

    /**
     * Converts a failure to the status sent to the client. Faults of this node are logged here, once; refusals are not.
     */
    public static StatusRuntimeException toStatus(Throwable failure) {
        ServiceException refusal = toException(failure);
        StatehouseError error = toError(refusal);
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(status(refusal.kind()).value())
                .setMessage(error.getMessage())
                .addDetails(Any.pack(error))
                .build());
    }

    /** Returns the gRPC status code that corresponds to an error. */
    public static Status.Code codeOf(StatehouseError error) {
        ErrorKind kind = KINDS.get(error.getCode());
        return kind == null ? Status.Code.UNKNOWN : status(kind);
    }

    /** Converts a failure to an error message, for a stream that stays open. Logs faults as toStatus does. */
    public static StatehouseError toError(Throwable failure) {
        return toError(toException(failure));
    }

    private static ServiceException toException(Throwable failure) {
        ServiceException refusal = Failures.of(failure);
        if (refusal.getCause() != null) {
            FaultLog.ofProcess()
                    .write(LOG, "a call failed kind=" + refusal.kind() + " trace=" + Calls.trace(), refusal.getCause());
        }
        return refusal;
    }

    public static StatehouseError toError(ServiceException refusal) {
        StatehouseError.Builder error = StatehouseError.newBuilder()
                .setCode(errorCode(refusal.kind()))
                .setMessage(cut(refusal.text(), MESSAGE_BYTES_MAX));
        new TreeMap<>(refusal.details()).forEach((name, text) -> error.putDetails(name, cut(text, DETAIL_BYTES_MAX)));
        return error.build();
    }

    /** Returns the error that another node responded with, or null if the failure is a broken connection. */
    public static @Nullable ServiceException fromPeer(StatusRuntimeException failure) {
        com.google.rpc.Status status = StatusProto.fromThrowable(failure);
        List<Any> details = status == null ? List.of() : status.getDetailsList();
        try {
            for (Any detail : details) {
                if (detail.is(StatehouseError.class)) {
                    return fromError(detail.unpack(StatehouseError.class));
                }
            }
        } catch (InvalidProtocolBufferException e) {
            // Treat unparsable details like a broken connection.
        }
        return null;
    }

    public static ServiceException fromError(StatehouseError error) {
        ErrorKind kind = KINDS.getOrDefault(error.getCode(), ErrorKind.INTERNAL_ERROR);
        return new ServiceException(kind, error.getMessage(), error.getDetailsMap());
    }

    private static String cut(String text, int bytesMax) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        if (utf8.length <= bytesMax) {
            return text;
        }
        int end = bytesMax - CUT.length();
        // Do not cut inside a UTF-8 sequence.
        while ((utf8[end] & 0xC0) == 0x80) {
            end--;
        }
        return new String(utf8, 0, end, StandardCharsets.UTF_8) + CUT;
    }
}
