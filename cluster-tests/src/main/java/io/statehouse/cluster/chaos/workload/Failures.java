package io.statehouse.cluster.chaos.workload;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.proto.v1.StatehouseError;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Classifies a failed call as certainly not applied or as having an unknown outcome. */
final class Failures {
    private static final String UNAVAILABLE = "UNAVAILABLE";

    private Failures() {}

    static Outcome outcomeOf(StatehouseException failure) {
        return failure instanceof StatehouseException.OutcomeUnknown ? Outcome.UNKNOWN : Outcome.FAIL;
    }

    static @Nullable Response answerIn(StatehouseException failure, Request request) {
        if (failure instanceof StatehouseException.OutcomeUnknown) {
            return null;
        }
        String message = String.valueOf(failure.getMessage());
        if (!(failure instanceof StatehouseException.Refused refused)) {
            return new Response.Refused(UNAVAILABLE, message);
        }
        Response conflict = refused.code() == RefusalCode.CONFLICT ? conflictIn(refused, request) : null;
        // Use the code's name in the contract.
        String code = refused.code().name().replace("TRANSACTION_", "TXN_");
        return conflict == null ? new Response.Refused(code, message) : conflict;
    }

    /** The error gives the key as text, so this finds it among the request's conditions. */
    private static @Nullable Response conflictIn(StatehouseException.Refused refused, Request request) {
        Long version = refused.currentVersion();
        Long commitTs = refused.currentCommitTs();
        List<CommitCondition> conditions =
                request instanceof Request.Commit commit ? commit.conditions() : List.<CommitCondition>of();
        String named = refused.details().getOrDefault("key", "");
        Key key = conditions.stream()
                .map(CommitCondition::key)
                .filter(known -> known.name().equals(named))
                .findFirst()
                .orElse(null);
        return version == null || commitTs == null || key == null
                ? null
                : new Response.Conflict(key, version, new CommitTs(commitTs));
    }

    static Outcome outcomeOf(StatusRuntimeException failure) {
        StatehouseError error = errorIn(failure);
        if (error == null) {
            return Outcome.UNKNOWN;
        }
        return switch (error.getCode()) {
            case OUTCOME_UNKNOWN, STORAGE_ERROR, INTERNAL_ERROR, UNKNOWN, UNRECOGNIZED -> Outcome.UNKNOWN;
            case INVALID_REQUEST,
                    TXN_NOT_FOUND,
                    TXN_EXPIRED,
                    TXN_ALREADY_COMMITTED,
                    KEY_NOT_FOUND,
                    PARTS_MISSING,
                    VERSION_NOT_FOUND,
                    CONFLICT,
                    NOT_APPLICABLE,
                    RULE_BROKEN,
                    FENCED,
                    NOT_LEADER,
                    NOT_READY,
                    LIMIT_EXCEEDED,
                    TXN_LOST,
                    TXN_ID_REUSED,
                    TXN_ABORTED,
                    COMPACTED,
                    FUTURE_POINT,
                    OVERLOADED,
                    STORAGE_FULL,
                    QUOTA_EXCEEDED,
                    CHANGE_REFUSED,
                    UNAUTHENTICATED,
                    PERMISSION_DENIED,
                    TXN_ID_EXPIRED -> Outcome.FAIL;
        };
    }

    static @Nullable Response answerIn(StatusRuntimeException failure) {
        StatehouseError error = errorIn(failure);
        return error == null || outcomeOf(failure) == Outcome.UNKNOWN
                ? null
                : new Response.Refused(error.getCode().name(), error.getMessage());
    }

    private static @Nullable StatehouseError errorIn(StatusRuntimeException failure) {
        com.google.rpc.Status status = StatusProto.fromThrowable(failure);
        if (status == null) {
            return null;
        }
        for (Any detail : status.getDetailsList()) {
            if (detail.is(StatehouseError.class)) {
                try {
                    return detail.unpack(StatehouseError.class);
                } catch (InvalidProtocolBufferException e) {
                    // An error detail that cannot be parsed carries no information.
                    return null;
                }
            }
        }
        return null;
    }
}
