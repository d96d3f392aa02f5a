package io.statehouse.cluster.check.linear;

import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.linear.RegisterOperation.Answer;
import io.statehouse.cluster.check.linear.RegisterOperation.Get;
import io.statehouse.cluster.check.linear.RegisterOperation.RefusedWrite;
import io.statehouse.cluster.check.linear.RegisterOperation.Write;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of one versioned key.
 *
 * <p>Both the version and the commit_ts in a response must match. Without them, a lost write would go unnoticed once
 * the next write overwrites it.
 */
final class RegisterModel implements Model<RegisterState, RegisterOperation> {

    /** The value of a condition in a state whose commit_ts may be unknown. */
    private enum Truth {
        YES,
        NO,
        MAYBE
    }

    @Override
    public RegisterState initial() {
        return RegisterState.NEVER_WRITTEN;
    }

    @Override
    public @Nullable RegisterState step(RegisterState state, RegisterOperation operation) {
        return switch (operation) {
            case Get get -> get(state, get);
            case Write write -> write(state, write);
            case RefusedWrite refused -> refuse(state, refused);
        };
    }

    private static @Nullable RegisterState get(RegisterState state, Get get) {
        boolean fits = get.version() == state.version()
                && Objects.equals(get.value(), state.value())
                && state.mayBeOf(get.commitTs());
        return fits ? state.at(get.commitTs()) : null;
    }

    private static @Nullable RegisterState write(RegisterState state, Write write) {
        for (CommitCondition condition : write.conditions()) {
            if (truth(condition, state) == Truth.NO) {
                return null;
            }
        }
        Answer answer = write.answer();
        if (answer != null && !fits(answer, state, write.operations().size())) {
            return null;
        }
        if (write.operations().isEmpty()) {
            return state;
        }
        JsonBytes value = valueAfter(write.operations());
        long version = state.version() + write.operations().size();
        return answer == null
                ? new RegisterState(value, version, state.commitTs(), false)
                : new RegisterState(value, version, answer.commitTs(), true);
    }

    private static boolean fits(Answer answer, RegisterState state, int operations) {
        if (answer.versions().size() != operations || answer.commitTs() <= state.commitTs()) {
            return false;
        }
        for (int index = 0; index < operations; index++) {
            if (answer.versions().get(index) != state.version() + index + 1) {
                return false;
            }
        }
        return true;
    }

    private static @Nullable JsonBytes valueAfter(List<KeyOperation> operations) {
        return switch (operations.getLast()) {
            case KeyOperation.Put put -> put.value();
            case KeyOperation.Computed computed -> throw Request.unknown(computed);
            case KeyOperation.Delete delete -> null;
        };
    }

    private static @Nullable RegisterState refuse(RegisterState state, RefusedWrite refused) {
        boolean mayRefuse = refused.conditions().stream().anyMatch(condition -> truth(condition, state) != Truth.YES);
        boolean fits = mayRefuse && refused.version() == state.version() && state.mayBeOf(refused.commitTs());
        return fits ? state.at(refused.commitTs()) : null;
    }

    private static Truth truth(CommitCondition condition, RegisterState state) {
        return switch (condition) {
            case CommitCondition.VersionEquals wanted -> of(state.version() == wanted.version());
            case CommitCondition.Exists exists -> of(state.value() != null);
            case CommitCondition.Absent absent -> of(state.value() == null);
            case CommitCondition.UnchangedSince since ->
                unchanged(since.commitTs().value(), state);
            case CommitCondition.SumAtMost bound -> throw new IllegalArgumentException("no workload uses " + bound);
            // A single register has no information about its agent's other keys.
            case CommitCondition.AgentUnchangedSince since -> Truth.MAYBE;
        };
    }

    private static Truth unchanged(long since, RegisterState state) {
        if (state.commitTs() > since) {
            return Truth.NO;
        }
        return state.isCommitTsKnown() ? Truth.YES : Truth.MAYBE;
    }

    private static Truth of(boolean holds) {
        return holds ? Truth.YES : Truth.NO;
    }
}
