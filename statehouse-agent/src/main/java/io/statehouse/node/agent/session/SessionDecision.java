package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.GuardContract.AddedEvent;
import io.statehouse.proto.agent.RunContract.RecordEvents;
import io.statehouse.proto.agent.RunContract.Recorded;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides and commits a {@link SessionChange} together with the {@code record} parameter of the same call.
 *
 * <p>A decision that writes nothing makes no commit.
 */
public final class SessionDecision {
    private final MethodCall call;
    private final String sessionId;
    private final Recording recording;

    /** False if the caller sent nothing to record, in which case the session need not exist. */
    private final boolean hasRecord;

    /** Validates the {@code record} parameter of a method that names its session. */
    public SessionDecision(MethodCall call, String sessionId, @Nullable RecordEvents record) {
        if (record != null && !record.sessionId().equals(sessionId)) {
            throw Refusals.invalid("record.session_id", "differs from session_id");
        }
        this.call = call;
        this.sessionId = sessionId;
        this.hasRecord = record != null;
        this.recording = record == null ? Recording.empty(call, sessionId) : Recording.of(call, record);
    }

    /**
     * The result of a decision.
     *
     * @param recorded null if the caller sent no events, or if the decision discarded them
     * @param events the events that the decision added; none for a retry, whose caller finds them by the event count
     * @param isCommitted whether the transaction id is used up
     */
    public record Result<T>(T answer, @Nullable Recorded recorded, List<AddedEvent> events, boolean isCommitted) {}

    /**
     * Runs a decision until it commits without a conflict.
     *
     * @param retried answers a retry of a call that has committed, given that commit and the current state
     */
    public <T> Result<T> commit(Function<SessionChange, T> decide, BiFunction<Decisions.Done, StateView, T> retried) {
        AtomicReference<T> answer = new AtomicReference<>();
        return Withdrawals.retryingLostGrants(() -> recording.commit(
                view -> {
                    SessionChange change = new SessionChange(call, view, sessionId);
                    recording.requireSameBeginning(view);
                    T decided = decide.apply(change);
                    answer.set(decided);
                    return step(change, decided);
                },
                (done, recorded) -> new Result<>(
                        Objects.requireNonNull(answer.get()), shown(recorded), recording.added(done), true),
                (done, present) -> new Result<>(
                        retried.apply(done, present), shown(recording.resultOfRetry(done, present)), List.of(), true)));
    }

    private <T> Decisions.Step<Result<T>> step(SessionChange change, T answer) {
        if (change.isDiscarded()) {
            return MethodCall.answer(new Result<>(answer, null, List.of(), false));
        }
        Decisions.Step.Proposed<Result<T>> proposed =
                hasRecord || Keys.hasValue(change.view(), change.keys().session())
                        ? recording.propose(change, List.of(), List.of())
                        : recording.proposeWithoutSession(change);
        return proposed.operations().isEmpty()
                ? MethodCall.answer(new Result<>(answer, shown(recording.unchanged()), List.of(), false))
                : proposed;
    }

    private @Nullable Recorded shown(@Nullable Recorded recorded) {
        return hasRecord ? recorded : null;
    }
}
