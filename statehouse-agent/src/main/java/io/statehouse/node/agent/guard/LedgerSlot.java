package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.limit.CallLimits;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.ToolCallKey;
import io.statehouse.node.agent.run.RunFences;
import io.statehouse.node.agent.run.UndeliveredClaims;
import io.statehouse.node.agent.session.HoldScopes;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.tool.CallsInFlight;
import io.statehouse.node.agent.tool.KeyGeneration;
import io.statehouse.node.agent.tool.LedgerPointers;
import io.statehouse.node.agent.tool.Settlement;
import io.statehouse.node.agent.tool.ToolClaims;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.BusinessKey;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.state.RestoreMark;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The place of a guarded call in the tool ledger: the record that answers it, or the key under which it is claimed. */
final class LedgerSlot {
    /** The member of a claim's facts that says whether its guard has a {@code reconcile} function. */
    static final String CAN_RECONCILE = "can_reconcile";

    private static final String IS_MASKED = "is_masked";

    private final SessionChange change;
    private final String key;
    private @Nullable ToolRecord record;
    private boolean isReconciled;

    /** The business key's latest record if that has failed under another mask, and so has another name; otherwise null. */
    private @Nullable ToolRecord renamed;

    /** The name of the pointer that the record needs because its key is masked, or null. */
    private final @Nullable String pointer;

    private LedgerSlot(SessionChange change, String key, @Nullable ToolRecord record, @Nullable String pointer) {
        this.change = change;
        this.key = key;
        this.record = record;
        this.pointer = pointer;
    }

    /**
     * Looks under every key that the call has or has had, and makes the change conditional on them. The first record that
     * has not failed answers the call.
     */
    static LedgerSlot find(SessionChange change, GuardedCall call, @Nullable BusinessKey business) {
        MethodCall method = change.call();
        List<Key> places = new ArrayList<>();
        Stream.of(call.ledgerKey(), call.id())
                .filter(Objects::nonNull)
                .forEach(key -> places.add(ToolRecord.ledgerKey(method, key)));
        if (business != null) {
            Key unmasked = LedgerPointers.key(method, business.sha256());
            places.add(Objects.requireNonNullElse(LedgerPointers.target(method, change.watch(unmasked)), unmasked));
        }
        String name = business == null ? call.id() : business.name();
        ToolRecord last = null;
        for (Key place : places) {
            ToolRecord record = read(change, place);
            last = record;
            if (record == null || record.status() == ToolStatus.FAILED) {
                continue;
            }
            if (isUnder(record, name)) {
                break;
            }
            return new LedgerSlot(change, record.key(), record, record.pointer());
        }
        boolean isMasked = business != null && !business.sha256().equals(ToolCallKey.recordName(name));
        String pointer = business != null && isMasked ? business.sha256() : null;
        var slot = new LedgerSlot(change, name, read(change, ToolRecord.ledgerKey(method, name)), pointer);
        slot.renamed = business != null && last != null && !isUnder(last, name) ? last : null;
        return slot;
    }

    /** Returns the slot of another call's record, and makes the change conditional on it. */
    static LedgerSlot of(SessionChange change, ToolRecord record) {
        change.watch(ToolRecord.ledgerKey(change.call(), record.key()));
        return new LedgerSlot(change, record.key(), record, record.pointer());
    }

    private static boolean isUnder(ToolRecord record, String key) {
        return ToolCallKey.recordName(record.key()).equals(ToolCallKey.recordName(key));
    }

    private static @Nullable ToolRecord read(SessionChange change, Key place) {
        ToolRecord record = ToolRecord.of(change.watch(place));
        return record == null ? null : record.current(change.call(), change.view());
    }

    String key() {
        return key;
    }

    @Nullable
    ToolRecord record() {
        return record;
    }

    /** Returns whether the record is under the call's own id, where no other call can be. */
    boolean isPrivateTo(GuardedCall call) {
        return record != null && isUnder(record, call.id());
    }

    /** Returns whether the record is that of another business key than the one given. */
    boolean isOfOtherKeyThan(BusinessKey business) {
        return record != null
                && !record.isErased()
                && !isUnder(record, business.name())
                && !ToolCallKey.recordName(record.key()).equals(business.sha256())
                && !business.sha256().equals(record.pointer());
    }

    /** Adds the pointer to a record that a client without runs has stored, so that it survives a change of the mask. */
    void ensurePointer() {
        if (record == null || pointer == null || record.pointer() != null || !isPointerFree(pointer)) {
            return;
        }
        if (record.isSettled()) {
            StoredEntry entry = change.view().find(ToolRecord.ledgerKey(change.call(), key));
            long expires = Objects.requireNonNull(entry).expiresMillis();
            Lifetime lifetime = expires == 0 ? new Lifetime.Unbounded() : new Lifetime.Until(expires);
            change.write(LedgerPointers.put(change.call(), pointer, record, lifetime));
        } else if (record.status() == ToolStatus.AMBIGUOUS) {
            record.setPointer(pointer);
            record.writes(change.call()).forEach(change::write);
        }
    }

    private boolean isPointerFree(String name) {
        return !Keys.hasValue(change.view(), LedgerPointers.key(change.call(), name));
    }

    /** Notes that the mask has changed the result of the record's latest claim. */
    static void markMasked(ToolRecord record) {
        DocumentBuilder guard = record.guard();
        if (guard != null) {
            record.setGuard(guard.with(IS_MASKED, true));
        }
    }

    static boolean isMasked(ToolRecord record) {
        DocumentBuilder guard = record.guard();
        return guard != null && guard.flag(IS_MASKED);
    }

    /** Settles an unknown outcome. */
    void reconcile(ToolStatus status, @Nullable RawJson output, @Nullable String error) {
        ToolRecord unknown = Objects.requireNonNull(record);
        isReconciled = true;
        unknown.markReconciled(change.call().callerName());
        unknown.setOwnedOutcome(status, output, error);
        Settlement.write(change, unknown);
    }

    /** Notes that the request's {@code reconcile} function has left the outcome unknown. */
    void noteLookup(BeginGuard request) {
        ToolRecord unknown = Objects.requireNonNull(record);
        unknown.noteLookup(change.call().nowMillis(change.view()), change.sessionId(), request.lookupError());
        unknown.writes(change.call()).forEach(change::write);
    }

    /** Returns the idempotency key of the record's latest claim, or null if the client derives it. */
    @Nullable
    String claimedIdempotencyKey(BeginGuard request) {
        ToolRecord claimed = Objects.requireNonNull(record);
        String stored = claimed.idempotencyKey();
        // An erasure or a restore removes the key, and leaves its generation.
        return stored != null || claimed.keyGeneration().number() == 0
                ? stored
                : deriveIdempotencyKey(request, claimed.keyGeneration());
    }

    /** Returns whether this decision, or another one since the store's latest restore, has reconciled the record. */
    boolean isReconciledSince(RestoreMark mark) {
        return isReconciled
                || ToolRecord.isReconciledSince(mark, change.view().find(ToolRecord.ledgerKey(change.call(), key)));
    }

    /** Stores an unknown outcome for the attempt that a restore may have lost. The slot has no record, or one that has failed. */
    ToolRecord suspect(BeginGuard request, CallOwner owner, HoldScopes scopes, CallLimits limits, RestoreMark mark) {
        ToolRecord unknown = start(request, owner, scopes);
        unknown.suspectLostAttempt(mark);
        unknown.charge(limits);
        unknown.writes(change.call()).forEach(change::write);
        record = unknown;
        return unknown;
    }

    /**
     * Claims the call. The slot has no record, or one that has failed.
     *
     * @param approval the approval that covers all attempts with these arguments, or null
     */
    ToolRecord claim(
            BeginGuard request, CallOwner owner, HoldScopes scopes, CallLimits limits, @Nullable String approval) {
        MethodCall call = change.call();
        ToolRecord claimed = start(request, owner, scopes);
        claimed.charge(limits);
        if (approval != null) {
            claimed.setApproval(approval);
        }
        claimed.writes(call).forEach(change::write);
        change.require(new CommitCondition.Absent(ToolRecord.heartbeatKey(call, key)));
        change.write(ToolClaims.heartbeat(
                call, key, request.holder(), request.policy().claimMs()));
        return claimed;
    }

    private ToolRecord start(BeginGuard request, CallOwner owner, HoldScopes scopes) {
        MethodCall call = change.call();
        String inputHash = ToolClaims.inputHash(request.arguments().input());
        ToolRecord previous = renamed == null || isReconciled ? record : renamed;
        KeyGeneration generation = previous == null ? KeyGeneration.FIRST : KeyGeneration.after(previous);
        if (request.idempotencyKey() == null) {
            // A client of release 0.3 always passes the first key to its tool.
            generation = new KeyGeneration(0, generation.isPinned());
        }
        String idempotencyKey = idempotencyKey(request, previous, generation);
        ToolRecord claimed = record;
        if (claimed == null || !(claimed.isErased() || claimed.inputHash().equals(inputHash))) {
            // Every earlier claim was a version of the key, and versions keep growing after the record expires.
            long lastToken = Keys.version(change.view(), ToolRecord.ledgerKey(call, key));
            claimed = ToolRecord.unclaimed(key, request.tool(), inputHash, record == null ? lastToken : record.token());
        }
        claimed.identify(key, inputHash);
        claimed.start(
                request.holder(),
                call.nowMillis(change.view()),
                Math.max(1, request.policy().keepMs()),
                change.sessionId());
        claimed.setPointer(pointer);
        claimed.setKeyGeneration(generation);
        DocumentBuilder facts = CallsInFlight.attribution(request.call().run().id(), scopes);
        if (idempotencyKey != null) {
            facts.with(ToolRecord.IDEMPOTENCY_KEY, idempotencyKey);
        }
        if (request.policy().canReconcile()) {
            facts.with(CAN_RECONCILE, true);
        }
        if (isAwaited(request)) {
            facts.with(
                    UndeliveredClaims.AWAITED_IN,
                    RunFences.require(change, request.call().run()).attempt());
        }
        FunctionIds.writeTo(facts, request);
        claimed.setGuard(StoredArguments.of(request.arguments()).writeTo(owner.writeTo(facts)));
        return claimed;
    }

    /** An enclosing guarded call stands for this one: if it is reconciled, its function is not executed again. */
    private static boolean isAwaited(BeginGuard request) {
        return Defaults.isTrue(request.policy().isStrict())
                && (request.within() == null || request.within().steps().isEmpty());
    }

    /** Keeps the key of the previous claim if that had the same generation, and the same arguments apart from notes. */
    private @Nullable String idempotencyKey(
            BeginGuard request, @Nullable ToolRecord previous, KeyGeneration generation) {
        DocumentBuilder guard =
                previous == null || previous.keyGeneration().number() != generation.number() ? null : previous.guard();
        StoredArguments claimed = guard == null ? null : StoredArguments.read(guard);
        StoredArguments sent = StoredArguments.of(request.arguments()).withNotesOf(request);
        boolean isEqual =
                claimed != null && (claimed.withNotesOf(request).agreesWith(sent) || claimed.isReleasedFormOf(request));
        String kept = guard != null && isEqual ? guard.optionalText(ToolRecord.IDEMPOTENCY_KEY) : null;
        return kept == null ? deriveIdempotencyKey(request, generation) : kept;
    }

    private @Nullable String deriveIdempotencyKey(BeginGuard request, KeyGeneration generation) {
        String requested = request.idempotencyKey();
        // The request's key is derived from its id. For a call that got another id, it may be an earlier call's.
        if (requested != null && (request.key() != null || request.id().equals(key))) {
            return generation.of(requested);
        }
        return generation.number() == 0
                ? null
                : generation.of(change.call().namespace() + "/" + ToolCallKey.recordName(key) + "/"
                        + request.arguments().given());
    }
}
