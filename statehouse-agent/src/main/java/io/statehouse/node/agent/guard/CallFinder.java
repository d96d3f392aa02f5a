package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.run.UndeliveredClaims;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.SessionDocuments;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.NamedEntry;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides which call a step is: a known one, one that was planned before and is planned again, or a new one. */
final class CallFinder {
    /** The most calls of one run with the same tool and arguments among which a resumed attempt searches. */
    private static final int EQUAL_CALLS_MAX = 10_000;

    private final SessionChange change;
    private final BeginGuard request;
    private final StoredRun run;
    private final CallOwner owner;
    private final SessionEffects effects;

    CallFinder(SessionChange change, BeginGuard request, StoredRun run, CallOwner owner, SessionEffects effects) {
        this.change = change;
        this.request = request;
        this.run = run;
        this.owner = owner;
        this.effects = effects;
    }

    /** The result of a search. */
    sealed interface Found {
        record Call(GuardedCall call) implements Found {}

        /** Another worker is executing an equal call, whose outcome decides whether this one is new. */
        record Busy(ToolRecord record) implements Found {}
    }

    Found find() {
        String step = request.call().step();
        GuardedCall known = GuardedCall.find(change, step);
        if (known != null) {
            return new Found.Call(known);
        }
        String id = id();
        // A client without runs has begun this very step if the ledger or the approvals know its id.
        if (record(id) == null
                && StoredApproval.find(change.view(), change.call().namespace(), id) == null) {
            Optional<Found> adopted = effects.earlier()
                    .repeated()
                    .findFirst()
                    .<Found>map(Found.Call::new)
                    .or(this::inEarlierAttempt)
                    .or(this::undelivered);
            if (adopted.isPresent()) {
                return adopted.get();
            }
        }
        return new Found.Call(GuardedCall.create(change, step, id));
    }

    /**
     * Steps are counted again after a purge, so a call that was planned since may have the id of an earlier one. It gets
     * another, unless that one's outcome is unknown.
     */
    private String id() {
        long first = SessionDocuments.firstSequence(change.view(), change.keys());
        ToolRecord record = record(request.id());
        // An erasure also restarts the session's sequence numbers.
        boolean isErased = record != null && record.isErased();
        if ((first == 1 && !isErased) || request.plan() == null || !change.hasEvent(request.plan())) {
            return request.id();
        }
        long restart = Objects.requireNonNull(change.view().find(change.keys().session()))
                .commitTs()
                .value();
        StoredEntry earlier = change.view()
                .find(
                        record == null
                                ? StoredApproval.requestKey(change.call().namespace(), request.id())
                                : ToolRecord.ledgerKey(change.call(), request.id()));
        boolean isOver =
                earlier != null && earlier.commitTs().value() < restart && (record == null || record.isSettled());
        return isOver ? request.id() + "." + (isErased ? "e" + restart : Long.toString(first)) : request.id();
    }

    private @Nullable ToolRecord record(String key) {
        return ToolRecord.of(change.view().find(ToolRecord.ledgerKey(change.call(), key)));
    }

    private Optional<Found> inEarlierAttempt() {
        if (run.attempt() == 1) {
            return Optional.empty();
        }
        String prefix = GuardedCall.listPrefix(
                run.id(), request.tool(), request.arguments().given());
        List<NamedEntry> listed = Keys.entries(change.view(), change.keys().agent(), prefix, EQUAL_CALLS_MAX + 1);
        if (listed.size() > EQUAL_CALLS_MAX) {
            throw Refusals.limitExceeded("equalCallsMax", EQUAL_CALLS_MAX, listed.size());
        }
        List<GuardedCall> candidates = listed.stream()
                .map(entry -> GuardedCall.find(change, Objects.requireNonNullElse(Keys.text(entry.entry()), "")))
                .filter(Objects::nonNull)
                .filter(call -> call.run().equals(run.id())
                        && !call.wasReachedBy(request.call().run()))
                .filter(call -> isEqual(call) && isPlannedAgain(call))
                .toList();
        return candidates.stream()
                .filter(this::hasSameCallId)
                .findFirst()
                .or(() -> candidates.stream().findFirst())
                .map(Found.Call::new);
    }

    private boolean isPlannedAgain(GuardedCall call) {
        if (hasSamePlan(call)) {
            return hasSameCallId(call);
        }
        if (effects.earlier().isDisplaced(call)) {
            return true;
        }
        boolean isKeyedFunction = request.key() != null && call.plan() == null;
        // No model can know the result of a call that is still open.
        return (!call.isClosed() || (request.plan() == null && (isKeyedFunction || hasSameCallId(call))))
                && !effects.earlier().isDistinct(call);
    }

    private Optional<Found> undelivered() {
        Found busy = null;
        for (UndeliveredClaims.Claim claim : effects.undelivered()) {
            GuardedCall call = GuardedCall.find(change, claim.step());
            // Equal calls of one response are separate calls.
            if (call == null
                    || !isEqual(call)
                    || (call.hasOtherKeyThan(request) && !call.run().equals(run.id()))
                    || (hasSamePlan(call) && !hasSameCallId(call))
                    || effects.earlier().isDistinct(call)) {
                continue;
            }
            StoredRun claimant = effects.liveClaimant(call);
            if (claim.record().status() != ToolStatus.RUNNING || claimant == null) {
                return Optional.of(new Found.Call(call));
            }
            if (!claimant.worker().equals(run.worker())) {
                busy = new Found.Busy(claim.record());
            }
        }
        return Optional.ofNullable(busy);
    }

    private boolean isEqual(GuardedCall call) {
        return call.arguments().given().equals(request.arguments().given())
                && owner.maySee(call.owner(), true)
                && !isLeftToReplayCheck(call);
    }

    /** Another key may be another tenant's, or a deployment's name for the same call. Only a person can tell. */
    private boolean isLeftToReplayCheck(GuardedCall call) {
        return request.plan() == null
                && call.hasOtherKeyThan(request)
                && call.run().equals(run.id())
                && ReplayCheck.asksAbout(call, request);
    }

    private boolean hasSamePlan(GuardedCall call) {
        return request.plan() != null && request.plan().equals(call.plan());
    }

    private boolean hasSameCallId(GuardedCall call) {
        return call.callId().equals(request.call().callId());
    }
}
