package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.ReplayedCall;
import io.statehouse.statemachine.Key;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a resumed entry function from having a new effect until its attempt has met all recorded ones.
 *
 * <p>Attempt 1 generates an order id, pays {@code pay/17} and pauses. Attempt 2 generates another id, and asks for {@code pay/18}.
 * That call is deferred, because a parallel branch may still reach {@code pay/17}. If none does, a strict guard asks a person, and any
 * other executes with a warning. A tool or a graph node that is executed again is checked in the same way, against its own effects.
 */
final class ReplayCheck {
    /** How long new calls wait after the attempt has last met a recorded effect. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final SessionChange change;
    private final BeginGuard request;
    private final StoredRun run;
    private final GuardedCall call;

    /** The effects that the call may repeat, once it has waited for them in vain. */
    private List<GuardedCall> missed = List.of();

    private boolean isRefusedAgain;

    ReplayCheck(SessionChange change, BeginGuard request, StoredRun run, GuardedCall call) {
        this.change = change;
        this.request = request;
        this.run = run;
        this.call = call;
    }

    static Key key(SessionChange change, String run, String name) {
        return change.keys().agent().key(LayerKeys.CALL + "replay/" + EventKeys.hash(run) + "/" + name);
    }

    /** Notes that a call has ended in an error that is not recorded. A later effect may be its fallback, which it must not repeat. */
    static void forgetAdmission(GuardedCall call) {
        if (call.replay().admittedIn() > 0) {
            call.setReplay(call.replay().admitted(0));
        }
    }

    /** Returns whether a person is asked before the request's new call is executed, while an earlier call's effect is unmet. */
    static boolean asksAbout(GuardedCall earlier, BeginGuard request) {
        // The check does not see a claim that a released worker or another run has made.
        boolean isSeen = earlier.replay().claimedIn() > 0 || !earlier.hasEffect();
        return isStrict(request)
                && request.replay() != null
                && earlier.replay().isOwn()
                && isSeen
                && concerns(earlier, request);
    }

    /** The entry function's calls concern all of the run, and those of a task only that task. */
    private static boolean concerns(GuardedCall earlier, BeginGuard request) {
        String task = earlier.replay().task();
        return task == null
                || task.equals(Objects.requireNonNull(request.replay()).task());
    }

    /** Returns the verdict that defers a call which is about to be claimed or repeats its refusal, or null if it may go on. */
    @Nullable
    Verdict check(String ledgerKey) {
        if (request.replay() == null) {
            return null;
        }
        if (run.attempt() > 1) {
            // This key saves reading all of the run's calls for each new one, and for each repetition of a deferred
            // request.
            Key key = key(change, run.id(), "progress");
            DocumentBuilder progress =
                    Objects.requireNonNullElseGet(Keys.document(change.view(), key), DocumentBuilder::empty);
            boolean isCurrent = progress.number("attempt") == run.attempt();
            if (isCurrent && mayWait(progress) && isStillAwaited(progress.text("first"))) {
                return new Verdict.Defer(ledgerKey, key);
            }
            List<GuardedCall> unmet = isCurrent && progress.number("unmet") == 0 ? List.of() : scan();
            if (!isCurrent || progress.number("unmet") != unmet.size()) {
                progress = progressOf(unmet);
                change.put(key, progress.toNode());
            }
            // A limit may have room again, but a later effect may have taken this call's place.
            ReplayState own = call.replay();
            isRefusedAgain = own.refusedIn() > run.failedAttempt()
                    && missed.stream().anyMatch(effect -> effect.replay().claimedAt() >= own.refusedAt());
            if (isRefusedAgain) {
                return own.refusal(ledgerKey);
            }
            if (!missed.isEmpty() && mayWait(progress)) {
                return new Verdict.Defer(ledgerKey, key);
            }
        }
        ReplayState state = call.replay();
        call.setReplay(missed.isEmpty() ? state.admitted(run.attempt()) : isStrict(request) ? state.asked() : state);
        return null;
    }

    /** Returns the effects about which a person must be asked, after {@link #check}. */
    List<GuardedCall> inQuestion() {
        return isStrict(request) ? missed : List.of();
    }

    /** Notes that the attempt has met the call, and returns the verdict with its warning. The caller saves the call. */
    Verdict note(Verdict verdict) {
        ReplayedCall replay = request.replay();
        if (replay == null) {
            return verdict;
        }
        String reused = verdict instanceof Verdict.Reuse ? verdict.key() : null;
        call.setReplay(call.replay().met(run.attempt(), request.tool(), replay, reused));
        if (verdict instanceof Verdict.Refuse refuse && !isRefusedAgain) {
            call.setReplay(call.replay()
                    .admitted(0)
                    .refused(refuse, run.attempt(), change.view().at().value()));
        }
        if (!(verdict instanceof Verdict.Execute execute) || execute.claim() == null) {
            return verdict;
        }
        call.setReplay(call.replay().claimed(run.attempt(), change.view().at().value()));
        String warning = isStrict(request) ? null : new RepeatQuestion(change, List.of(), missed).reason();
        return new Verdict.Execute(execute.key(), execute.claim(), execute.idempotencyKey(), warning);
    }

    private static boolean isStrict(BeginGuard request) {
        return Boolean.TRUE.equals(request.policy().isStrict());
    }

    private boolean mayWait(DocumentBuilder progress) {
        long waited = change.call().nowMillis(change.view()) - progress.number("since");
        return progress.number("unmet") > 0
                && waited < TIMEOUT.toMillis()
                && !call.replay().isAsked();
    }

    /** A wrong answer only prolongs the wait, so it suffices to look at that call alone. */
    private boolean isStillAwaited(String step) {
        GuardedCall first = GuardedCall.find(change, step);
        return first != null
                && isUnmet(first)
                && mayRepeat(first)
                && !call.replay().isRetried()
                && call.replay().refusedIn() == 0;
    }

    /** Returns the run's unmet effects, oldest first, and notes those that the call may repeat. */
    private List<GuardedCall> scan() {
        List<GuardedCall> calls = GuardedCall.ofRun(change, run.id());
        Set<String> reused = calls.stream()
                .map(GuardedCall::replay)
                .filter(state -> state.metIn() == run.attempt())
                .map(ReplayState::reused)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        List<GuardedCall> unmet = calls.stream()
                .filter(other -> isUnmet(other) && !reused.contains(other.effectKey()))
                .sorted(Comparator.comparingLong(other -> other.replay().claimedAt()))
                .toList();
        List<ReplayState> retried = calls.stream()
                .map(other -> other.is(call) ? call.replay() : other.replay())
                .filter(ReplayState::isRetried)
                .toList();
        missed = unmet.stream()
                .filter(other -> mayRepeat(other) && !isCleanup(other.replay(), retried))
                .toList();
        return unmet;
    }

    private boolean isUnmet(GuardedCall other) {
        ReplayState state = other.replay();
        return state.isOwn()
                && state.claimedIn() > 0
                && state.metIn() < run.attempt()
                && !other.is(call)
                && other.hasEffect();
    }

    private boolean mayRepeat(GuardedCall effect) {
        return effect.replay().claimedIn() > call.replay().admittedIn() && concerns(effect, request);
    }

    /** A retry that succeeds does not reach the handler of its error. Only that handler's tools could repeat its effects. */
    private boolean isCleanup(ReplayState effect, List<ReplayState> retried) {
        return !effect.tool().equals(request.tool()) && retried.stream().anyMatch(one -> one.wasCleanedUpBy(effect));
    }

    private DocumentBuilder progressOf(List<GuardedCall> unmet) {
        return DocumentBuilder.empty()
                .with("attempt", run.attempt())
                .with("unmet", unmet.size())
                .with("first", missed.isEmpty() ? null : missed.getFirst().firstStep())
                .with("since", change.call().nowMillis(change.view()));
    }
}
