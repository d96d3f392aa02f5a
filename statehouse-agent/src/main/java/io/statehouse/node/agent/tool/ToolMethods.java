package io.statehouse.node.agent.tool;

import io.statehouse.node.agent.limit.LimitedTools;
import io.statehouse.node.agent.method.CallerRights;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.KeyChange;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.Recording;
import io.statehouse.node.agent.session.Withdrawals;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.RunContract.RecordEvents;
import io.statehouse.proto.agent.ToolContract;
import io.statehouse.proto.agent.ToolContract.AskAgain;
import io.statehouse.proto.agent.ToolContract.ClaimTool;
import io.statehouse.proto.agent.ToolContract.FinishTool;
import io.statehouse.proto.agent.ToolContract.GetTool;
import io.statehouse.proto.agent.ToolContract.ReconcileTool;
import io.statehouse.proto.agent.ToolContract.RenewClaim;
import io.statehouse.proto.agent.ToolContract.SettledTool;
import io.statehouse.proto.agent.ToolContract.ToolClaim;
import io.statehouse.proto.agent.ToolContract.ToolInfo;
import io.statehouse.proto.agent.ToolContract.ToolLookup;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The ledger of tool calls: of all callers that claim a call under one key, one gets to run it.
 *
 * <p>A claim lasts as long as its holder sends heartbeats. If it ends without a result, or the holder reports the outcome
 * {@code unknown}, the call is ambiguous until a caller reconciles it. An ambiguous call is not retried, except once for
 * a tool that was declared repeatable.
 */
public final class ToolMethods {
    private ToolMethods() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(
                Method.of(ToolContract.CLAIM, ToolMethods::claim),
                Method.of(ToolContract.RENEW, ToolMethods::renew),
                Method.of(ToolContract.FINISH, ToolMethods::finish),
                Method.of(ToolContract.RECONCILE, ToolMethods::reconcile),
                Method.of(ToolContract.ASK_AGAIN, ToolMethods::askAgain),
                Method.of(ToolContract.GET, ToolMethods::get),
                Method.of(ToolContract.LIST, ToolListing::list));
    }

    /** Returns the key that holds the record of a call. */
    public static Key ledgerKey(Keyspace call, String key) {
        return ToolRecord.ledgerKey(call, key);
    }

    public static ToolClaim claim(MethodCall call, ClaimTool request) {
        ToolClaim claim = new ToolClaims(call, request).claim();
        return new ToolClaim(LargeResults.resolve(call, claim.call()), claim.token(), claim.recorded());
    }

    private static None renew(MethodCall call, RenewClaim request) {
        String key = request.key();
        return call.commit(view -> {
            StoredEntry entry = view.find(ledgerKey(call, key));
            ToolRecord record = require(entry, key).current(call, view);
            if (record.token() != request.token() || record.status() != ToolStatus.RUNNING) {
                throw fenced(key);
            }
            return MethodCall.propose(
                    List.of(ToolClaims.heartbeat(call, key, record.holder(), request.ttlMs())),
                    List.of(
                            Keys.unchanged(ledgerKey(call, key), entry),
                            new CommitCondition.Exists(ToolRecord.heartbeatKey(call, key))));
        });
    }

    /**
     * Records the outcome of a call. The holder's report is accepted even after its claim expired and the call became
     * ambiguous, since it is the best source. It is refused if another worker has claimed the call since.
     */
    public static SettledTool finish(MethodCall call, FinishTool request) {
        ToolStatus status = switch (request.outcome()) {
            case SUCCEEDED -> ToolStatus.SUCCEEDED;
            case FAILED -> ToolStatus.FAILED;
            case UNKNOWN -> ToolStatus.AMBIGUOUS;
        };
        long retryAfter = Defaults.or(request.retryAfterMs(), 0);
        return settle(call, request.key(), request.record(), (record, change) -> {
            if (record.token() != request.token() || record.isSettled()) {
                throw fenced(request.key());
            }
            if (status == ToolStatus.AMBIGUOUS) {
                record.markReportedUnknown();
            } else {
                record.setNotBefore(retryAfter == 0 ? 0 : call.nowMillis(change.view()) + retryAfter);
            }
            if (status == ToolStatus.FAILED) {
                // These clients report every exception as a failure, which therefore does not prove that nothing was
                // paid.
                record.charges().makeFinal();
            }
            record.setOutcome(status, request.output(), request.error());
        });
    }

    /** Records the outcome of an ambiguous call, or supplies a result that could not be stored. */
    public static SettledTool reconcile(MethodCall call, ReconcileTool request) {
        ToolStatus status = switch (request.outcome()) {
            case SUCCEEDED -> ToolStatus.SUCCEEDED;
            case FAILED -> ToolStatus.FAILED;
        };
        CallerRights rights = call.rights();
        String by = rights.author("by", request.by());
        if (request.record() != null) {
            // These are arbitrary writes to a session.
            rights.require(Role.WRITER);
        }
        boolean isWriter = rights.has(Role.WRITER);
        return settle(call, request.key(), request.record(), (record, change) -> {
            if (!isWriter) {
                rights.requireApprover(record.tool());
            }
            if (status == ToolStatus.FAILED) {
                LimitedTools.requireMaySettle(change, record.tool());
            }
            if (record.status() != ToolStatus.AMBIGUOUS && !(record.lacksResult() && status == ToolStatus.SUCCEEDED)) {
                String advice = record.status() == ToolStatus.RUNNING ? "; finish it with the token of its claim" : "";
                throw MethodCall.ruleBroken("the call has no unknown outcome: its status is "
                        + record.status().word() + advice);
            }
            if (request.attempt() != null && request.attempt() != record.attempt()) {
                throw MethodCall.ruleBroken(
                        "the latest attempt is " + record.attempt() + ", not " + request.attempt(), "other_attempt");
            }
            if (request.claim() != null && request.claim() != record.token()) {
                throw MethodCall.ruleBroken(
                        "the latest claim is " + record.token() + ", not " + request.claim(), "other_attempt");
            }
            record.markReconciled(by);
            record.setOutcome(status, request.output(), request.error());
        });
    }

    /**
     * Commits the outcome of a tool call.
     *
     * @param outcome sets the outcome in the record, or throws if the caller may not
     */
    private static SettledTool settle(
            MethodCall call, String key, @Nullable RecordEvents events, BiConsumer<ToolRecord, KeyChange> outcome) {
        Recording recording = Recording.of(call, events);
        return Withdrawals.retryingLostGrants(() -> recording.commit(
                view -> {
                    var change = new KeyChange(call, view);
                    ToolRecord record =
                            require(change.watch(ledgerKey(call, key)), key).current(call, view);
                    outcome.accept(record, change);
                    Settlement.write(change, record, Recording.sessionOf(null, events));
                    return recording.propose(view, change.operations(), change.conditions());
                },
                (done, recorded) -> {
                    ToolRecord written = new ToolRecord(MethodCall.written(done));
                    return new SettledTool(written.describe(written.isSettled() ? null : 0L), recorded);
                }));
    }

    private static ToolLookup askAgain(MethodCall call, AskAgain request) {
        Key key = ledgerKey(call, request.key());
        CallerRights rights = call.rights();
        boolean isWriter = rights.has(Role.WRITER);
        return call.commit(
                view -> {
                    StoredEntry entry = view.find(key);
                    ToolRecord record = require(entry, request.key()).current(call, view);
                    if (!isWriter) {
                        rights.requireApprover(record.tool());
                    }
                    record.setLookup(requireLookup(record).restarted(call.nowMillis(view)));
                    return MethodCall.propose(record.writes(call), List.of(Keys.unchanged(key, entry)));
                },
                done -> requireLookup(new ToolRecord(MethodCall.written(done))).describe());
    }

    private static Lookup requireLookup(ToolRecord record) {
        Lookup last = record.lookup();
        if (last == null) {
            throw MethodCall.ruleBroken(
                    record.status() == ToolStatus.AMBIGUOUS
                            ? "no reconcile function has been asked about this attempt; resume its run, or record the outcome"
                            : "the call has no unknown outcome: its status is "
                                    + record.status().word());
        }
        return last;
    }

    public static ToolInfo get(MethodCall call, GetTool request) {
        String key = request.key();
        ToolInfo stored = call.read(view -> require(view.find(ledgerKey(call, key)), key)
                .current(call, view)
                .describe(call, view));
        return LargeResults.resolve(call, stored);
    }

    /** Returns the status of a call, or null if it was never claimed or has expired. */
    public static @Nullable ToolStatus status(Keyspace call, StateView view, String key) {
        ToolRecord record = ToolRecord.of(view.find(ledgerKey(call, key)));
        return record == null ? null : record.current(call, view).status();
    }

    /** Returns whether this claim was already finished with this outcome. */
    public static boolean isFinished(MethodCall call, FinishTool request) {
        return call.read(view -> {
            ToolRecord record = ToolRecord.of(view.find(ledgerKey(call, request.key())));
            return record != null
                    && record.token() == request.token()
                    && record.status().word().equals(request.outcome().word());
        });
    }

    static ToolRecord require(@Nullable StoredEntry entry, String key) {
        ToolRecord record = ToolRecord.of(entry);
        if (record == null) {
            throw MethodCall.notFound("tool effect", key);
        }
        return record;
    }

    private static ServiceException fenced(String key) {
        return new ServiceException(
                ErrorKind.FENCED,
                "the claim on " + key + " was lost: it expired or was taken over; nothing was applied",
                Map.of("resource", key));
    }
}
