package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.limit.CallLimits;
import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.run.RunFences;
import io.statehouse.node.agent.run.UndeliveredClaims;
import io.statehouse.node.agent.session.HoldScopes;
import io.statehouse.node.agent.session.RestoredSession;
import io.statehouse.node.agent.session.RunEvents;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StepEvents;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.session.ToolStep;
import io.statehouse.node.agent.session.Withdrawals;
import io.statehouse.node.agent.tool.ToolClaims;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.GuardPauseKind;
import io.statehouse.proto.agent.GuardContract.GuardedStep;
import io.statehouse.proto.agent.GuardContract.RefusalStatus;
import io.statehouse.proto.agent.HoldContract.HoldInfo;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunContract.PauseKind;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import io.statehouse.statemachine.state.RestoreMark;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides one guarded call whose identity is known: by its ledger record, the session's other effects and its approval. */
final class CallDecision {
    private static final String NOT_KEPT =
            "Not executed: this call was already attempted, and its outcome is no longer kept.";

    private final SessionChange change;
    private final BeginGuard request;
    private final Permissions permissions;
    private final StoredRun run;
    private final CallOwner owner;
    private final SessionEffects effects;
    private final GuardedCall call;
    private final LedgerSlot slot;
    private final StepEvents events;
    private final CallApproval approval;
    private final EnclosingCalls enclosing;
    private final ReplayCheck replay;
    private final CallRegistration registration;

    /** The enclosing call that has claimed the slot, or null. */
    private final @Nullable GuardedCall holder;

    /**
     * The limits of the request's timeline.
     *
     * @param mayHaveEffects whether the timeline allows claims
     */
    record Permissions(Withdrawals withdrawals, boolean mayHaveEffects) {}

    private CallDecision(
            SessionChange change,
            BeginGuard request,
            Permissions permissions,
            StoredRun run,
            SessionEffects effects,
            GuardedCall call) {
        GuardedStep at = request.call();
        this.change = change;
        this.request = request;
        this.permissions = permissions;
        this.run = run;
        this.owner = CallOwner.of(at.agent(), run.user());
        this.effects = effects;
        this.call = call;
        this.slot = LedgerSlot.find(change, call, request.key());
        this.events = new StepEvents(
                change, new ToolStep(at.step(), at.agent(), at.parent(), run.id(), at.callId(), request.tool()));
        this.approval = new CallApproval(request, call, events, permissions.withdrawals());
        this.enclosing = new EnclosingCalls(change, request);
        this.replay = new ReplayCheck(change, request, run, call);
        this.registration = new CallRegistration(change, request, run, this::labels);
        this.holder = enclosing.holderOf(slot.record());
    }

    /** Returns the verdict on a request, and adds all that it implies to the change. */
    static Verdict decide(SessionChange change, BeginGuard request, Permissions permissions) {
        StoredRun run = RunFences.require(change, request.call().run());
        CallOwner owner = CallOwner.of(request.call().agent(), run.user());
        SessionEffects effects = new SessionEffects(change, request, run);
        String key = request.key() == null ? request.id() : request.key().name();
        if (Defaults.isTrue(request.hasResult())
                && change.hasEvent(request.call().step() + "/result")) {
            return recorded(change, request, run, key);
        }
        Verdict verdict = switch (new CallFinder(change, request, run, owner, effects).find()) {
            case CallFinder.Found.Busy busy -> waitFor(change, key, busy.record());
            case CallFinder.Found.Call(GuardedCall call) ->
                call.isNew() || owner.maySee(call.owner(), true)
                        ? new CallDecision(change, request, permissions, run, effects, call).decide()
                        : ofOtherOwner(key, owner, call.owner());
        };
        if (verdict instanceof Verdict.Revise) {
            change.discard();
        }
        boolean isDeferred = verdict instanceof Verdict.Wait
                || verdict instanceof Verdict.Defer
                || verdict instanceof Verdict.Reconcile;
        return isDeferred && Defaults.isTrue(request.checkOnly())
                ? new Verdict.Execute(verdict.key(), null, null)
                : verdict;
    }

    /**
     * Returns the result of a call that has succeeded, for a caller that owns no run, or null if the request needs a decision.
     * The change must be discarded.
     */
    static Verdict.@Nullable Reuse repeat(
            SessionChange change, BeginGuard request, Permissions permissions, StoredRun completed) {
        GuardedCall call = GuardedCall.find(change, request.call().step());
        if (call == null
                || !call.isClosed()
                || call.replay().errors() > 0
                || call.hasOtherKeyThan(request)
                || !call.arguments().given().equals(request.arguments().given())
                || !CallOwner.of(request.call().agent(), completed.user()).maySee(call.owner(), true)) {
            return null;
        }
        var effects = new SessionEffects(change, request, completed);
        var decision = new CallDecision(change, request, permissions, completed, effects, call);
        decision.requireSameFunction();
        ToolRecord record = decision.slot.record();
        return record != null
                        && record.status() == ToolStatus.SUCCEEDED
                        && (record.isErased() || record.tool().equals(request.tool()))
                        && decision.byRecord() instanceof Verdict.Reuse reuse
                ? new Verdict.Reuse(reuse.key(), reuse.output(), reuse.isMasked(), true)
                : null;
    }

    /** A step keeps its result, even a refusal or a safe error, because another would change the next model request. */
    private static Verdict recorded(SessionChange change, BeginGuard request, StoredRun run, String key) {
        CallOwner owner = CallOwner.of(request.call().agent(), run.user());
        GuardedCall call = GuardedCall.find(change, request.call().step());
        if (call != null && !call.run().equals(run.id()) && !owner.maySee(call.owner(), true)) {
            return ofOtherOwner(key, owner, call.owner());
        }
        if (call != null
                && call.run().equals(run.id())
                && call.step().equals(request.call().step())) {
            call.pass(request.call().run(), run);
            call.save();
        }
        return new Verdict.Reuse(key, ContractCodec.raw(DocumentBuilder.NULL), false);
    }

    /** Reveals neither the other owner's name nor the outcome of its call. */
    private static Verdict ofOtherOwner(String key, CallOwner owner, @Nullable CallOwner other) {
        String by = other == null || other.agent().equals(owner.agent())
                ? ""
                : " by another agent, which may have executed it";
        return new Verdict.Refuse(
                key, RefusalStatus.CONFLICT, "Not executed: this action was already requested" + by + ".");
    }

    private static Verdict waitFor(SessionChange change, String key, ToolRecord running) {
        return new Verdict.Wait(key, ToolRecord.heartbeatKey(change.call(), running.key()));
    }

    private Verdict decide() {
        requireSameFunction();
        StoredArguments sent = StoredArguments.of(request.arguments());
        StoredArguments kept = keptArguments(sent);
        if (!kept.hasValuesOf(sent)) {
            return new Verdict.Revise(requestedKey(), kept.defaults(), null);
        }
        boolean isFromOtherRun = !call.isNew() && !call.run().equals(run.id());
        call.reach(request, owner, run);
        if (isFromOtherRun) {
            effects.earlier().noteEffect(call);
        }
        effects.markPausesLeftBehind(call, run);
        Verdict raised = new RecordedErrors(change, call).next(request, run, slot.key());
        if (raised != null) {
            call.save();
            return raised;
        }
        Verdict answered = holder == null ? byRecord() : null;
        if (answered == null && !keptArguments(sent).hasValuesOf(sent)) {
            // The finding has settled the claim whose notes the request has. The next round restores the caller's own.
            answered = waitFor(change, slot.key(), Objects.requireNonNull(slot.record()));
        }
        answered = answered == null ? byEarlierEffect() : answered;
        Verdict verdict = replay.note(answered == null ? claim() : answered);
        if (verdict instanceof Verdict.Refuse refusal) {
            registration.addRefusal(refusal, call.approval());
        }
        updatePause(verdict);
        call.save();
        return verdict;
    }

    /** A function may share the claim of another that calls it, whatever their names. */
    private void requireSameFunction() {
        call.requireSameFunction(request);
        ToolRecord record = slot.record();
        if (holder == null && record != null && record.status() != ToolStatus.FAILED) {
            FunctionIds.requireNoRival(record.guard(), request);
        }
    }

    /**
     * An unknown outcome is reconciled with the defaults that its tool ran with, even if another call made the claim. Otherwise
     * a call keeps its defaults, but its notes only if an approval has shown them.
     */
    private StoredArguments keptArguments(StoredArguments sent) {
        ToolRecord record = slot.record();
        DocumentBuilder guard = record == null ? null : record.guard();
        boolean isUnknown = record != null
                && guard != null
                && record.status() == ToolStatus.AMBIGUOUS
                && owner.maySee(record, change)
                && StoredArguments.read(guard).hasShapeOf(sent);
        if (isUnknown) {
            return StoredArguments.read(Objects.requireNonNull(guard));
        }
        boolean isKnown = call.arguments().hasShapeOf(sent);
        StoredArguments kept = isKnown ? call.arguments() : sent;
        return isKnown && approval.exists() ? kept : kept.withNotesOf(request);
    }

    private String requestedKey() {
        return request.key() == null ? call.id() : request.key().name();
    }

    /** Returns the verdict that the ledger implies, or null if the call has had no effect yet. */
    private @Nullable Verdict byRecord() {
        ToolRecord record = slot.record();
        if (record == null) {
            return hasLostItsRecord() ? new Verdict.Refuse(slot.key(), RefusalStatus.ERROR, NOT_KEPT) : null;
        }
        if (slot.isPrivateTo(call) && !call.hasClaimed(record)) {
            call.setClaim(record, null, null);
        }
        Verdict verdict = record.status() == ToolStatus.FAILED ? null : conflict(record);
        if (verdict == null && record.status() != ToolStatus.FAILED) {
            slot.ensurePointer();
        }
        if (verdict == null && record.status() == ToolStatus.AMBIGUOUS) {
            var unknown = new UnknownOutcome(request, events, slot);
            verdict = hasClaimedOtherKey(record) ? unknown.pause() : unknown.decide();
        }
        if (call.hasClaimed(record)) {
            call.setFailed(record.status() == ToolStatus.FAILED);
        }
        if (verdict != null || record.status() == ToolStatus.FAILED) {
            return verdict;
        }
        return record.status() == ToolStatus.RUNNING ? waitFor(change, slot.key(), record) : reuse(slot.key(), record);
    }

    /**
     * Returns whether this run has claimed the call under another key. Whatever has changed the key, such as the tenant, would
     * also make {@code reconcile} look in the wrong place.
     */
    private boolean hasClaimedOtherKey(ToolRecord record) {
        return Defaults.isTrue(request.policy().isStrict())
                && request.key() != null
                && call.hasClaimed(record)
                && call.claimant().id().equals(run.id())
                && !slot.isPrivateTo(call)
                && slot.isOfOtherKeyThan(request.key());
    }

    /** Returns the verdict on a call that has turned out to be an earlier one, or null if it is not or that has failed. */
    private @Nullable Verdict byEarlierEffect() {
        if (approval.sameAs() != null) {
            call.setSameAs(approval.sameAs());
        } else if (call.sameAs() == null && request.key() == null) {
            effects.earlier()
                    .repeated()
                    .filter(other -> !other.is(call) && other.hasEffect())
                    .findFirst()
                    .ifPresent(other -> other.lendTo(call));
        }
        if (call.sameAs() == null) {
            return null;
        }
        ToolRecord record = call.effect();
        Verdict revise = approval.reportSameAs(slot);
        if (revise != null || record == null) {
            return revise != null ? revise : new Verdict.Refuse(slot.key(), RefusalStatus.ERROR, NOT_KEPT);
        }
        if (record.status() == ToolStatus.FAILED) {
            call.setSameAs(null);
            return null;
        }
        effects.earlier().noteEffect(call);
        return record.isSettled() ? reuse(record.key(), record) : behind(record);
    }

    private boolean hasLostItsRecord() {
        String claimed = call.ledgerKey();
        return claimed != null
                && call.mayHaveEffect()
                && ToolRecord.of(change.view().find(ToolRecord.ledgerKey(change.call(), claimed))) == null;
    }

    private @Nullable Verdict conflict(ToolRecord record) {
        if (record.isErased()) {
            return null;
        }
        DocumentBuilder guard = record.guard();
        if (!owner.maySee(record, change)) {
            return ofOtherOwner(requestedKey(), owner, guard == null ? null : CallOwner.read(guard));
        }
        boolean isEqual = guard == null
                ? record.inputHash()
                        .equals(ToolClaims.inputHash(request.arguments().input()))
                : StoredArguments.read(guard).given().equals(request.arguments().given())
                        || StoredArguments.read(guard).isReleasedFormOf(request);
        if (call.hasClaimed(record) || (isEqual && record.tool().equals(request.tool()))) {
            return null;
        }
        String text = "Not executed: " + requestedKey() + " was already requested with different arguments.";
        var undelivered = new UndeliveredClaims(change);
        // After a deployment, a run may reach its own claim with other arguments. It can never get that result, so the
        // refusal must report the effect.
        if (undelivered.isAwaited(record, run)) {
            if (!record.isSettled()) {
                return behind(record);
            }
            undelivered.remove(record.tool(), record.key());
            text += " That earlier call was executed.";
        }
        return new Verdict.Refuse(requestedKey(), RefusalStatus.CONFLICT, text);
    }

    private static Verdict reuse(String key, ToolRecord record) {
        return new Verdict.Reuse(key, result(record), LedgerSlot.isMasked(record));
    }

    static RawJson result(ToolRecord record) {
        if (record.lacksResult() && record.output().equals(DocumentBuilder.NULL)) {
            String why = record.error().substring(ReservedKeys.RESULT_NOT_STORED.length());
            return ContractCodec.raw(DocumentBuilder.string("Already executed, but the result is unavailable: " + why));
        }
        return ContractCodec.raw(record.output());
    }

    private Verdict claim() {
        if (!permissions.mayHaveEffects()) {
            throw MethodCall.withoutEffects(request.tool());
        }
        String plan = enclosing.plan();
        // A framework may pass the calls that a cancelled run left in its checkpoint to a later run.
        if (RunFences.isOfCancelledRun(
                change, Objects.requireNonNullElse(plan, request.call().step() + "/called"))) {
            return new Verdict.Refuse(slot.key(), RefusalStatus.REJECTED, "Not executed: its run was cancelled.");
        }
        // A framework completes the JSON of a call that was cut off, which can turn 2500 into 250.
        if (plan != null && RunEvents.isTruncated(change.view(), change.keys(), plan)) {
            return new Verdict.Refuse(
                    slot.key(),
                    RefusalStatus.ERROR,
                    "Not executed: the response reached the token limit, so the call may be incomplete.");
        }
        if (holder != null && !enclosing.mayShare(holder)) {
            return new Verdict.Refuse(
                    slot.key(),
                    RefusalStatus.CONFLICT,
                    "Not executed: " + requestedKey() + " was already attempted inside this call.");
        }
        if (run.isRedelivered() && !approval.isDenied()) {
            return new Verdict.Refuse(
                    slot.key(), RefusalStatus.REJECTED, "Not executed: its run has already completed without it.");
        }
        HoldScopes scopes = HoldScopes.of(run)
                .agent(request.call().agent())
                .tool(request.tool())
                .labels(Objects.requireNonNullElse(request.labels(), Map.of()));
        change.watch(HoldScopes.gate(change.call()));
        RestoreMark mark = change.view().restoreMark();
        HoldInfo hold = run.awaitsRelease(change.view())
                ? RestoredSession.hold(mark)
                : scopes.find(change.call(), change.view());
        if (hold != null) {
            RunFences.markHeld(change, run, hold.scope());
            return new Verdict.Pause(slot.key(), GuardPauseKind.HOLD, hold.scope());
        }
        boolean isFirst = call.ledgerKey() == null && holder == null && !approval.isDenied();
        ToolRecord unresolved = isFirst ? effects.unresolvedBesides(call, slot.key(), isReplayedFunction()) : null;
        if (unresolved != null) {
            return behind(unresolved);
        }
        Verdict deferred = approval.isDenied() ? null : replay.check(slot.key());
        if (deferred != null) {
            return deferred;
        }
        var question = new RepeatQuestion(change, effects.inQuestion(call), replay.inQuestion());
        ToolRecord failed = slot.record();
        // The effects in question may have made up for this failure. With the same error, the model meets them again.
        if (question.isNeeded() && failed != null && call.hasReportedFailureOf(failed)) {
            return new Verdict.Refuse(slot.key(), RefusalStatus.ERROR, failed.error());
        }
        return admit(scopes, mark, question);
    }

    /** Decides by the limits and the approval, and claims the call if they allow it. */
    private Verdict admit(HoldScopes scopes, RestoreMark mark, RepeatQuestion question) {
        ToolRecord outer = holder == null ? enclosing.claimOfSameCall() : slot.record();
        CallLimits limits = CallLimits.ofClaim(
                change,
                request.tool(),
                ContractCodec.node(request.arguments().input()),
                this::labels,
                outer == null ? null : outer.charges());

        String refusal = approval.isDenied() ? null : new RecordedRefusal(change, request, run, call).decide(limits);
        boolean needsApproval = approval.exists()
                || ((approval.isDemanded() || question.isNeeded()) && !enclosing.haveApproval())
                || (limits.unapproved(null) != null && !enclosing.haveApproval(one -> limits.unapproved(one) == null));
        Verdict unapproved = needsApproval && refusal == null ? approval.check(slot, run, question, limits) : null;
        if (unapproved != null) {
            return unapproved;
        }
        if (Defaults.isTrue(request.checkOnly())) {
            return new Verdict.Execute(slot.key(), null, null);
        }
        // A call that the lost history may have executed cannot be reported as not executed, whatever the limits say.
        if (holder == null && mayRepeatLostAttempt(mark)) {
            own(slot.suspect(request, owner, scopes, limits, mark), outer);
            saveCharges(outer, limits);
            // No finding can name the new claim yet, so there is a verdict.
            return Objects.requireNonNull(new UnknownOutcome(request, events, slot).decide());
        }
        if (refusal != null) {
            return new Verdict.Refuse(slot.key(), RefusalStatus.REJECTED, refusal);
        }
        approval.consume();
        if (holder != null) {
            ToolRecord shared = Objects.requireNonNull(slot.record());
            shared.charge(limits);
            enclosing.share(holder, shared, call.approval());
            registration.addApproval(shared, call.approval());
            return new Verdict.Execute(slot.key(), null, shared.idempotencyKey());
        }
        ToolRecord claimed = slot.claim(request, owner, scopes, limits, call.approval());
        saveCharges(outer, limits);
        own(claimed, outer);
        call.setClaimRequest(change.call().txnId().value());
        return new Verdict.Execute(slot.key(), claimed.token(), claimed.idempotencyKey());
    }

    /** A run's labels take precedence over those of the guard, as in an approval. */
    private Map<String, String> labels() {
        Map<String, String> labels = new HashMap<>(Objects.requireNonNullElse(request.labels(), Map.of()));
        labels.putAll(run.effectiveLabels());
        return labels;
    }

    /** Stores an enclosing claim whose charges have moved to this call's. */
    private void saveCharges(@Nullable ToolRecord outer, CallLimits limits) {
        if (outer != null && !limits.checks().isEmpty()) {
            outer.writes(change.call()).forEach(change::write);
        }
    }

    /**
     * Returns whether the call is a function's, and no model can have planned it in place of another call of its run. Code that
     * runs again from the start must get past it, in order to reach and reconcile the later call whose outcome is unknown.
     */
    private boolean isReplayedFunction() {
        boolean isFunction = run.isDeclared() && request.key() != null && request.plan() == null;
        return isFunction && (enclosing.plan() == null || approval.exists());
    }

    /** The caller must store an unknown outcome if this is true, because it may have used up a lost call. */
    private boolean mayRepeatLostAttempt(RestoreMark mark) {
        return mark.exists()
                && !slot.isReconciledSince(mark)
                && (run.isRestored(mark)
                        || new RestoredSession(change.call(), change.view(), change.sessionId()).hasRunlessTurn()
                        || LostCalls.take(change, request));
    }

    private void own(ToolRecord record, @Nullable ToolRecord outer) {
        registration.addClaim(record, call.approval(), outer);
        call.setClaim(record, request.call().run(), ClaimedInput.of(request));
        effects.earlier().noteEffect(call);
        new UndeliveredClaims(change).add(record, call.firstStep());
    }

    /** Returns the verdict on a call that might repeat another one, whose outcome is not known yet. */
    private Verdict behind(ToolRecord other) {
        return other.status() == ToolStatus.RUNNING
                ? waitFor(change, slot.key(), other)
                : new BlockingOutcome(request, events, run, slot.key()).decide(other, effects.claimantOf(other));
    }

    /** An unused approval always has a pause, by which the end of its run finds and withdraws it. */
    private void updatePause(Verdict verdict) {
        if (verdict instanceof Verdict.Reuse) {
            approval.withdraw(Withdrawals.EXECUTED);
        } else if (verdict instanceof Verdict.Refuse) {
            approval.withdraw("its call was refused");
        }
        String agent = request.call().agent();
        String unused = approval.unused();
        boolean isOver = verdict instanceof Verdict.Execute
                || verdict instanceof Verdict.Reuse
                || verdict instanceof Verdict.Refuse;
        // A hold is noted in the run, because released clients know only two kinds of pauses.
        if (verdict instanceof Verdict.Pause pause && pause.kind() != GuardPauseKind.HOLD) {
            PauseKind kind = pause.kind() == GuardPauseKind.APPROVAL ? PauseKind.APPROVAL : PauseKind.TOOL;
            call.pause(agent, kind, pause.id(), unused);
        } else if (unused != null) {
            call.pause(agent, PauseKind.APPROVAL, unused, unused);
        } else if (isOver && !Defaults.isTrue(request.checkOnly())) {
            call.unpause();
        }
    }
}
