package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseException;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;

/** Asks the server what to do with a guarded tool call, does it, and reports the outcome. */
final class GuardedCall {
    private final ToolCall call;
    private final Effect effect;
    private final Guard guard;
    private final Settings settings;
    private final JsonObject request;

    GuardedCall(ToolCall call, Effect effect) {
        this.call = call;
        this.effect = effect;
        this.guard = effect.guard();
        this.settings = call.run.settings;
        this.request = Trees.merge(Trees.merge(call.fields(), call.position()), effect.fields());
        request.addProperty(
                "holder", settings.agent() + "@" + ProcessHandle.current().pid());
    }

    ToolResult run(ValidatingTool tool) {
        while (true) {
            JsonObject verdict = begin();
            switch (Trees.text(verdict, "verdict")) {
                case "execute" -> {
                    return execute(verdict, tool);
                }
                case "reuse" -> {
                    return reuse(verdict);
                }
                case "refuse" -> {
                    var status = ToolResult.Status.valueOf(
                            Trees.text(verdict, "status").toUpperCase(Locale.ROOT));
                    return call.done(new ToolResult(Json.of(Trees.text(verdict, "text")), status), finish(verdict));
                }
                case "pause" -> throw call.pause(Trees.text(verdict, "kind"), Trees.text(verdict, "id"));
                case "reconcile" -> request.add("finding", finding(verdict));
                case "wait" -> awaitOtherWorker(Trees.text(verdict, "key"));
                default -> throw new GuardException("the server's verdict " + verdict.get("verdict") + " is unknown");
            }
        }
    }

    void requestApproval() {
        if (!Trees.isTrue(request, "approval")) {
            return;
        }
        request.addProperty("check_only", true);
        JsonObject verdict = begin();
        if (Trees.text(verdict, "verdict").equals("pause")) {
            var unused = call.pause(Trees.text(verdict, "kind"), Trees.text(verdict, "id"));
        }
    }

    /** Returns the verdict, after any revision: stored defaults to use, or a decision's reason to mask. */
    private JsonObject begin() {
        JsonObject verdict = call.commit("guard.begin", request);
        while (Trees.text(verdict, "verdict").equals("revise")) {
            effect.arguments().revise(Trees.objects(verdict, "defaults"));
            Trees.merge(request, effect.fields());
            if (Trees.has(verdict, "reason")) {
                request.addProperty("reason", settings.maskedText(Trees.text(verdict, "reason")));
            }
            verdict = call.commit("guard.begin", request);
        }
        String key = Trees.text(verdict, "key");
        call.identify(key, effect.idempotencyKey(key));
        return verdict;
    }

    private void awaitOtherWorker(String key) {
        for (RunningTool outer = call.run.enclosing; outer != null; outer = outer.run().enclosing) {
            if (key.equals(outer.ledgerKey())) {
                throw new GuardException(key + " was called from inside itself; rename the inner tool");
            }
        }
        if (call.run.mustHandBack()) {
            throw call.run.ownership().handBack();
        }
        if (call.run.journals.isClosed()) {
            throw new GuardException("the recorder was closed while " + key + " was waiting; the tool was not run");
        }
        request.addProperty("wait_ms", Ownership.WAIT_MILLIS);
    }

    private ToolResult reuse(JsonObject verdict) {
        ToolResult recorded = call.concurrentResult();
        if (recorded != null) {
            return recorded;
        }
        JsonElement output = Objects.requireNonNullElse(verdict.get("output"), JsonNull.INSTANCE);
        Json content = RunHooks.wholeResult(settings.calls().client(), Trees.json(output));
        return call.done(new ToolResult(content, ToolResult.Status.REUSED), finish(verdict));
    }

    /** Runs the tool under a claim. Its outcome is buffered if necessary: until it is stored, the ledger says unknown. */
    private ToolResult execute(JsonObject verdict, ValidatingTool tool) {
        JsonObject finish = Trees.with(finish(verdict), "claim", verdict.get("claim"));
        var heartbeat = Heartbeat.start(
                settings.calls(), Trees.text(verdict, "key"), Trees.number(verdict, "claim"), guard.claim);
        try {
            call.restartTimer();
            Json content;
            try {
                content = call.execute(() -> tool.execute(effect.arguments().json()));
            } catch (InterruptedException error) {
                Thread.currentThread().interrupt();
                return failed(finish, error);
            } catch (Exception error) {
                return failed(finish, error);
            }
            return call.done(new ToolResult(content, ToolResult.Status.OK), succeeded(finish, content));
        } finally {
            heartbeat.stop();
        }
    }

    private ToolResult failed(JsonObject finish, Exception error) {
        String text = settings.maskedText(RunEvent.errorText(error));
        call.stageError(error);
        if (guard.safeErrors.stream().anyMatch(type -> type.isInstance(error))) {
            Json content = error instanceof ErrorResultException result
                    ? result.content()
                    : Json.of(RunEvent.errorText(error));
            return call.done(
                    new ToolResult(content, ToolResult.Status.ERROR),
                    Trees.with(finish, "outcome", "failed", "error", text));
        }
        // NOT_DONE is not trusted here, because the request that just failed may still be in flight.
        Json found = lookUp().result;
        if (found != null) {
            return call.done(new ToolResult(found, ToolResult.Status.REUSED), succeeded(finish, found));
        }
        Trees.with(
                finish, "outcome", "unknown", "error", text, "is_error_result", error instanceof ErrorResultException);
        call.append(finish);
        RunPausedException pause = call.pause("outcome_unknown", Trees.text(finish, "key"));
        pause.initCause(error);
        throw pause;
    }

    private JsonObject finding(JsonObject verdict) {
        Finding finding = lookUp();
        JsonObject fields = Trees.object("claim", verdict.get("claim"), "asked_at_ms", verdict.get("asked_at_ms"));
        return finding.result == null
                ? Trees.with(fields, "outcome", finding.isNotDone ? "not_done" : "unknown")
                : succeeded(fields, finding.result);
    }

    private Finding lookUp() {
        Function<ToolArguments, Finding> reconcile = guard.reconcile;
        if (reconcile == null) {
            return Finding.UNKNOWN;
        }
        try {
            return Objects.requireNonNullElse(
                    call.inside(() ->
                            reconcile.apply(new ToolArguments(effect.arguments().json()))),
                    Finding.UNKNOWN);
        } catch (Exception error) {
            String text = settings.maskedText(RunEvent.errorText(error));
            Journals.LOG.log(System.Logger.Level.WARNING, "reconcile failed for " + call.tool + ": " + text);
            return Finding.UNKNOWN;
        }
    }

    private JsonObject finish(JsonObject verdict) {
        return Trees.with(call.fields(), "key", verdict.get("key"));
    }

    private JsonObject succeeded(JsonObject params, Json content) {
        Json output;
        try {
            output = RunHooks.ledgerForm(settings.calls().client(), Trees.json(call.shownResult(content)), guard.keep);
        } catch (StatehouseException failure) {
            output = Json.of(call.tool + " succeeded, but its result could not be stored: " + failure.getMessage());
        }
        return Trees.with(params, "outcome", "succeeded", "output", output);
    }
}
