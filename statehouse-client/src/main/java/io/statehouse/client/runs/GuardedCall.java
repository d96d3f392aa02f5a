package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseException;
import io.statehouse.proto.agent.ReservedKeys;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Takes a guarded tool call through its approval, its claim in the ledger and, if necessary, reconciliation. */
final class GuardedCall {
    /** Starts the error of a call whose worker survived, so that its request may still be in flight. */
    private static final String REPORTED = "outcome unknown: ";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int ATTEMPTS_MAX = 1_000;

    private final ToolCall call;
    private final Effect effect;
    private final Guard guard;
    private final Settings settings;
    private final String sessionId;

    GuardedCall(ToolCall call, Effect effect) {
        this.call = call;
        this.effect = effect;
        this.guard = effect.guard();
        this.settings = call.run.settings;
        this.sessionId = call.run.journal.sessionId;
    }

    ToolResult run(Callable<Json> tool) throws InterruptedException {
        while (true) {
            ToolResult rejected = effect.needsApproval() && isClaimable() ? approve() : null;
            if (rejected != null) {
                return rejected;
            }
            JsonObject claim;
            try {
                claim = call.commit(
                        call.write().calling("tools.claim", claimRequest()).unpausing(List.of(call.key())));
            } catch (StatehouseException.Refused refusal) {
                return refused(refusal);
            }
            if (Trees.has(claim, "token")) {
                var heartbeat =
                        Heartbeat.start(settings.calls(), effect.key(), Trees.number(claim, "token"), guard.claim);
                try {
                    return execute(claim, tool);
                } finally {
                    heartbeat.stop();
                }
            }
            switch (Trees.text(claim, "status")) {
                case "succeeded" -> {
                    return reuse(claim);
                }
                case "failed" ->
                    throw new GuardException(effect.key() + " has no attempts left: " + Trees.text(claim, "error"));
                case "running" -> delay(POLL_INTERVAL);
                default -> resolve(claim);
            }
        }
    }

    /** Returns whether a claim would run the tool. Nobody is asked to approve a call that gets a stored result. */
    private boolean isClaimable() {
        try {
            return Trees.text(settings.calls().query("tools.get", Trees.object("key", effect.key())), "status")
                    .equals("failed");
        } catch (StatehouseException.Refused refusal) {
            if (refusal.code() != RefusalCode.KEY_NOT_FOUND) {
                throw refusal;
            }
            return true;
        }
    }

    /** Returns null if the call may be claimed. */
    private @Nullable ToolResult approve() {
        String id = effect.approvalId();
        call.stage(RunEvent.APPROVAL_REQUESTED, "requested", Trees.object("id", id));
        JsonObject request = Trees.object("id", id, "action", call.tool, "arguments", effect.input());
        Trees.with(request, "requester", settings.agent(), "session", sessionId);
        JsonObject approval = call.commit(
                call.write().calling("approval.request", request).pausing(call.key(), call.run.lane, "approval", id));
        String status = Trees.text(approval, "status").replaceFirst("^used$", "approved");
        if (status.equals("pending")) {
            throw new RunPausedException(RunPausedException.Kind.APPROVAL, id, sessionId, call.tool);
        }
        JsonObject decision = approval.get("decision") instanceof JsonObject made ? made : new JsonObject();
        String reason = settings.maskedText(Trees.text(decision, "reason"));
        call.stage(
                "approval_decided",
                "decided",
                Trees.object("id", id, "status", status, "by", Trees.text(decision, "by"), "reason", reason));
        return status.equals("approved") ? null : rejected(status, reason);
    }

    private ToolResult rejected(String status, String reason) {
        String text = "Not executed: the approval was " + status + "." + (reason.isEmpty() ? "" : " Reason: " + reason);
        return call.substitute(text, ToolResult.Status.REJECTED);
    }

    private JsonObject claimRequest() {
        return Trees.object(
                "key",
                effect.key(),
                "tool",
                call.tool,
                "input",
                effect.input(),
                "holder",
                settings.agent() + "@" + ProcessHandle.current().pid(),
                "ttl_ms",
                guard.claim.toMillis(),
                "keep_ms",
                guard.keep.toMillis(),
                "attempts_max",
                ATTEMPTS_MAX,
                "replace_failed",
                true,
                "approval",
                effect.needsApproval() ? effect.approvalId() : null);
    }

    private ToolResult refused(StatehouseException.Refused refusal) {
        String reason = refusal.details().getOrDefault("reason", "not usable");
        if (refusal.code() == RefusalCode.FENCED) {
            return rejected(reason, "");
        }
        if (refusal.code() == RefusalCode.RULE_BROKEN && reason.equals("other_input")) {
            String text = "Not executed: " + effect.key() + " was already requested with different arguments.";
            return call.substitute(text, ToolResult.Status.CONFLICT);
        }
        throw refusal;
    }

    private ToolResult reuse(JsonObject claim) {
        ToolResult recorded = call.concurrentResult();
        if (recorded != null) {
            return recorded;
        }
        String error = Trees.text(claim, "error");
        if (!Trees.has(claim, "output") && error.startsWith(ReservedKeys.RESULT_NOT_STORED)) {
            String cause = error.substring(ReservedKeys.RESULT_NOT_STORED.length());
            return call.substitute(
                    "Already executed, but the result is unavailable: " + cause, ToolResult.Status.REUSED);
        }
        Json stored =
                settings.calls().client().agentLayer().tools(settings.agent()).get(effect.key());
        return call.done(new ToolResult(Json.of(stored.toMap().get("output")), ToolResult.Status.REUSED), null);
    }

    /** Runs the tool under a claim. Its outcome is buffered if necessary: until it is stored, the ledger says unknown. */
    private ToolResult execute(JsonObject claim, Callable<Json> tool) {
        JsonObject finish = Trees.object("key", effect.key(), "token", claim.get("token"));
        call.restartTimer();
        Json content;
        try {
            content = call.inside(tool);
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
            return failed(claim, finish, error);
        } catch (Exception error) {
            return failed(claim, finish, error);
        }
        return call.done(new ToolResult(content, ToolResult.Status.OK), succeeded(finish, content));
    }

    private ToolResult failed(JsonObject claim, JsonObject finish, Exception error) {
        String text = settings.maskedText(RunEvent.errorText(error));
        call.stageError(error);
        if (guard.safeErrors.stream().anyMatch(type -> type.isInstance(error))) {
            var result = new ToolResult(Json.of(RunEvent.errorText(error)), ToolResult.Status.ERROR);
            return call.done(result, Trees.with(finish, "outcome", "failed", "error", text));
        }
        // NOT_DONE is not trusted here, because the request that just failed may still be in flight.
        Json found = lookUp().result;
        if (found != null) {
            return call.done(new ToolResult(found, ToolResult.Status.REUSED), succeeded(finish, found));
        }
        RunPausedException pause =
                pause(claim, text, Trees.with(finish, "outcome", "unknown", "error", REPORTED + text));
        pause.initCause(error);
        throw pause;
    }

    /** Settles an unknown outcome through the guard's lookup, so that the call can be claimed again, or pauses. */
    private void resolve(JsonObject claim) throws InterruptedException {
        String error = Trees.text(claim, "error");
        Finding finding = lookUp();
        if (finding.isNotDone && error.startsWith(REPORTED)) {
            delay(guard.settleAfter);
            finding = lookUp();
        }
        JsonObject settled = Trees.object("key", effect.key(), "attempt", claim.get("attempt"));
        if (finding.result != null) {
            succeeded(settled, finding.result);
        } else if (finding.isNotDone) {
            Trees.with(settled, "outcome", "failed", "error", "reconciled: the effect did not happen");
        } else {
            throw pause(claim, error.startsWith(REPORTED) ? error.substring(REPORTED.length()) : error, null);
        }
        try {
            settings.calls().execute("tools.reconcile", settled);
        } catch (StatehouseException.Refused refusal) {
            // Another worker may have settled this attempt; the next claim shows how.
            if (refusal.code() != RefusalCode.RULE_BROKEN) {
                throw refusal;
            }
        }
    }

    private void delay(Duration time) throws InterruptedException {
        if (call.run.journal.owner.awaitClose(time)) {
            throw new GuardException(
                    "the recorder was closed while " + effect.key() + " was waiting; the tool was not run");
        }
    }

    private Finding lookUp() {
        try {
            return Objects.requireNonNullElse(
                    call.inside(() -> guard.reconcile.apply(effect.arguments())), Finding.UNKNOWN);
        } catch (Exception error) {
            String text = settings.maskedText(RunEvent.errorText(error));
            Journals.LOG.log(System.Logger.Level.WARNING, "reconcile failed for " + effect.key() + ": " + text);
            return Finding.UNKNOWN;
        }
    }

    private JsonObject succeeded(JsonObject params, Json content) {
        Json output;
        try {
            output = RunHooks.ledgerForm(
                    settings.calls().client(), settings.mask().apply(content));
        } catch (StatehouseException failure) {
            output = Json.of(call.tool + " succeeded, but its result could not be stored: " + failure.getMessage());
        }
        return Trees.with(params, "outcome", "succeeded", "output", output);
    }

    private RunPausedException pause(JsonObject claim, String error, @Nullable JsonObject finish) {
        call.stage(
                RunEvent.OUTCOME_UNKNOWN,
                "unknown/" + Trees.number(claim, "attempt"),
                Trees.object("id", effect.key(), "error", error));
        Write write = call.write().pausing(call.key(), call.run.lane, "tool", effect.key());
        call.append(finish == null ? write : write.calling("tools.finish", finish));
        return new RunPausedException(RunPausedException.Kind.OUTCOME_UNKNOWN, effect.key(), sessionId, call.tool);
    }
}
