package io.statehouse.cluster.check.linear;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One call's operation on one key, with its response. */
sealed interface RegisterOperation {

    /** A read and its result. */
    record Get(@Nullable JsonBytes value, long version, long commitTs) implements RegisterOperation {}

    /** A write that took effect. Without a response, nothing else is known about it. */
    record Write(
            List<KeyOperation> operations,
            List<CommitCondition> conditions,
            @Nullable Answer answer) implements RegisterOperation {}

    /** A conditional write that was refused, with the version and commit_ts reported in the conflict. */
    record RefusedWrite(List<CommitCondition> conditions, long version, long commitTs) implements RegisterOperation {}

    /** The response to a write. */
    record Answer(long commitTs, List<Long> versions) {}
}
