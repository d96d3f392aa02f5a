package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.StatehouseException.OutcomeUnknown;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks the server what to do with a guarded tool call, does it, and reports the outcome. */
final class GuardedCall {
    /** The namespaces and keys that this process has claimed for tools, whose other threads might wait for them. */
    private static final Set<List<String>> CLAIMED_BY_TOOLS = ConcurrentHashMap.newKeySet();

    private static final String OLD_NODE =
            "a guard without a key needs nodes of release 0.4; upgrade the nodes before the clients";

    private final ToolCall call;
    private final Effect effect;
    private final Guard guard;
    private final Settings settings;
    private final JsonObject request;
    private final List<OwnedGuard> further;
    private final long beganNanos = System.nanoTime();

    /** The masked text of the exception that the latest call of {@code reconcile} threw, or null. */
    private @Nullable String lookupError;

    /** @param further the guards with other keys, which are claimed inside this call */
    GuardedCall(ToolCall call, Effect effect, List<OwnedGuard> further) {
        this.further = further;
        this.call = call;
        this.effect = effect;
        this.guard = effect.guard();
        this.settings = call.run.settings;
        this.request = Trees.merge(Trees.merge(call.fields(), call.position()), effect.fields());
        request.addProperty(
                "holder", settings.agent() + "@" + ProcessHandle.current().pid());
        request.add("within", call.within());
        request.add("replay", call.replayed());
        if (call.hasCallersNotes) {
            // A revision replaces the defaults, but never this member.
            request.add("notes", request.get("defaults").deepCopy());
        }
        if (!call.addedLabels.isEmpty()) {
            request.add("labels", Trees.of(call.addedLabels));
        }
    }

    /** Returns the beginning of the text that stands for a result that could not be uploaded. */
    static String unstored(String tool) {
        return tool + " succeeded, but its result could not be stored: ";
    }

    ToolResult run(ValidatingTool tool) throws Exception {
        while (true) {
            JsonObject verdict = begin();
            switch (Trees.text(verdict, "verdict")) {
                case "execute" -> {
                    if (Trees.has(verdict, "warning")) {
                        Journals.warnOnce("replay " + call.tool, Trees.text(verdict, "warning"));
                    }
                    return execute(verdict, tool);
                }
                case "reuse" -> {
                    return call.recordedResult == null ? reuse(verdict) : call.recordedResult;
                }
                case "refuse" -> {
                    if (Trees.has(verdict, "raised")) {
                        throw call.run.ownership().errors.repeat(Trees.text(request, "step"), verdict, guard);
                    }
                    var status = ToolResult.Status.valueOf(
                            Trees.text(verdict, "status").toUpperCase(Locale.ROOT));
                    return call.done(new ToolResult(Json.of(Trees.text(verdict, "text")), status), finish(verdict));
                }
                case "pause" -> throw call.pause(Trees.text(verdict, "kind"), Trees.text(verdict, "id"));
                case "reconcile" -> {
                    request.add("finding", finding(verdict));
                    withLookupError(request);
                }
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
            var _ = call.pause(Trees.text(verdict, "kind"), Trees.text(verdict, "id"));
        }
    }

    /** Returns the verdict, after any revision: stored defaults to use, or a decision's reason to mask. */
    private JsonObject begin() {
        JsonObject verdict = send();
        while (Trees.text(verdict, "verdict").equals("revise")) {
            effect.arguments().revise(Trees.objects(verdict, "defaults"));
            Trees.merge(request, effect.fields());
            if (Trees.has(verdict, "reason")) {
                request.addProperty("reason", settings.maskedText(Trees.text(verdict, "reason")));
            }
            verdict = send();
        }
        String key = Trees.text(verdict, "key");
        String first = Trees.textOrNull(verdict, "idempotency_key");
        call.identify(key, first == null ? effect.idempotencyKey(key) : first);
        return verdict;
    }

    private JsonObject send() {
        try {
            return call.commit("guard.begin", request);
        } catch (OutcomeUnknown unanswered) {
            call.abandon(unanswered);
            throw unanswered;
        }
    }

    private void awaitOtherWorker(String key) {
        if (holders(RunningTool.outward(call.run.enclosing), key).findAny().isPresent()) {
            throw new GuardException(key + " was called from inside itself in another session; rename the inner tool");
        }
        if (call.isFunction
                && call.run.enclosing == null
                && CLAIMED_BY_TOOLS.contains(inNamespace(key))
                && System.nanoTime() - beganNanos > guard.claim.toNanos()) {
            throw new GuardException(key + " is claimed by a tool of this process, which may be waiting for this call;"
                    + " pass the function to other threads with inCurrentRun");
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
        ToolResult recorded = call.isFunction ? null : call.concurrentResult();
        if (recorded != null) {
            return recorded;
        }
        JsonElement output = Objects.requireNonNullElse(verdict.get("output"), JsonNull.INSTANCE);
        Json content = RunHooks.wholeResult(settings.calls().client(), Trees.json(output));
        // Release 0.4 did not mark its records.
        call.hasMaskedResult =
                Trees.isTrue(verdict, "is_masked") || content.text().contains("[masked]");
        var result = new ToolResult(content, ToolResult.Status.REUSED);
        return Trees.isTrue(verdict, "is_repeat") ? result : call.done(result, finish(verdict));
    }

    /**
     * Runs the tool under a claim, which is an enclosing call's if the verdict has none. Its outcome is buffered if necessary:
     * until it is stored, the ledger says unknown.
     */
    private ToolResult execute(JsonObject verdict, ValidatingTool tool) throws Exception {
        String key = Trees.text(verdict, "key");
        JsonObject finish = Trees.with(finish(verdict), "claim", verdict.get("claim"));
        if (!Trees.has(request, "key") && !Trees.isTrue(verdict, "is_identified")) {
            call.append(Trees.with(finish, "outcome", "failed", "error", OLD_NODE));
            throw new GuardException(OLD_NODE);
        }
        Heartbeat heartbeat = hasClaim(finish)
                ? Heartbeat.start(settings.calls(), key, Trees.number(verdict, "claim"), guard.claim)
                : null;
        boolean isListed = !call.isFunction && CLAIMED_BY_TOOLS.add(inNamespace(key));
        boolean isInterrupted = false;
        try {
            countSharedEffect(finish, 1);
            call.mayHaveUnrecordedEffect = true;
            call.restartTimer();
            Json content;
            // An interrupt is held back until the outcome is stored.
            try {
                content = call.execute(() -> underFurtherGuards(tool));
            } catch (Exception error) {
                isInterrupted = Thread.interrupted() || error instanceof InterruptedException;
                return failed(finish, error);
            }
            isInterrupted = Thread.interrupted();
            return call.done(new ToolResult(content, ToolResult.Status.OK), settled(finish, content));
        } finally {
            if (heartbeat != null) {
                heartbeat.stop();
            }
            if (isListed) {
                CLAIMED_BY_TOOLS.remove(inNamespace(key));
            }
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Json underFurtherGuards(ValidatingTool tool) throws Exception {
        Json arguments = effect.arguments().json();
        return further.isEmpty()
                ? tool.execute(arguments)
                : new FunctionCall(call.tool, arguments, further, Map::of)
                        .run(() -> {}, () -> tool.execute(arguments), content -> content);
    }

    private ToolResult failed(JsonObject finish, Exception error) throws Exception {
        String text = settings.maskedText(RunEvent.errorText(error));
        if (!call.inner.mayHaveSharedEffect() && (guard.isSafe(error) || call.inner.isHarmless(error))) {
            countSharedEffect(finish, -1);
            call.mayHaveUnrecordedEffect = false;
            return withoutEffect(
                    hasClaim(finish) ? Trees.with(finish, "outcome", "failed", "error", text) : finish, error);
        }
        call.stageError(error);
        // NOT_DONE is not trusted here, because the request that just failed may still be in flight.
        Json found = lookUp(null).result();
        if (found != null) {
            return call.done(new ToolResult(found, ToolResult.Status.REUSED), settled(finish, found));
        }
        if (!hasClaim(finish)) {
            call.append(null);
            throw error;
        }
        Trees.with(
                finish, "outcome", "unknown", "error", text, "is_error_result", error instanceof ErrorResultException);
        call.append(withLookupError(finish));
        call.mayHaveUnrecordedEffect = false;
        RunPausedException pause = call.pause("outcome_unknown", Trees.text(finish, "key"));
        pause.initCause(error);
        throw pause;
    }

    /** Releases the claim of a tool whose exception proves that nothing happened. */
    private ToolResult withoutEffect(JsonObject finish, Exception error) throws Exception {
        CallRefusedException refusal = CallRefusedException.in(error);
        if (refusal != null) {
            return call.done(refusal.result(), finish);
        }
        // An inner guard's pause or failure is no result for the model.
        boolean isStop = error instanceof RunPausedException pause
                ? pause.stopsAgent || !guard.isSafe(error)
                : !guard.isSafe(error)
                        && (error instanceof StatehouseException
                                || error instanceof RunLostException
                                || error instanceof GuardException);
        if (!isStop) {
            call.stageError(error);
            if (hasClaim(finish)) {
                finish.addProperty("is_safe_error", true);
                if (Trees.has(request, "replay")) {
                    finish.add(
                            "raised",
                            call.run.ownership().errors.record(Trees.text(request, "step"), error, settings.mask()));
                }
            }
        }
        if (isStop || call.isFunction) {
            call.append(hasClaim(finish) ? finish : null);
            throw error instanceof RunPausedException pause ? call.notePause(pause) : error;
        }
        Json content =
                error instanceof ErrorResultException result ? result.content() : Json.of(RunEvent.errorText(error));
        return call.done(new ToolResult(content, ToolResult.Status.ERROR), finish);
    }

    private void countSharedEffect(JsonObject finish, int change) {
        if (!hasClaim(finish)) {
            holders(call.enclosing(), Trees.text(finish, "key"))
                    .forEach(holder -> holder.inner().countSharedEffect(change));
        }
    }

    private static Stream<RunningTool> holders(List<RunningTool> tools, String key) {
        return tools.stream().filter(one -> one.isClaiming() && key.equals(one.ledgerKey()));
    }

    private List<String> inNamespace(String key) {
        return List.of(settings.calls().client().options().namespace(), key);
    }

    private static boolean hasClaim(JsonObject finish) {
        return Trees.has(finish, "claim");
    }

    private JsonObject settled(JsonObject finish, Json content) {
        return hasClaim(finish) ? succeeded(finish, content) : finish;
    }

    private JsonObject finding(JsonObject verdict) {
        JsonObject blocking = verdict.getAsJsonObject("blocking");
        Finding finding = lookUp(blocking);
        JsonObject fields = Trees.object("claim", verdict.get("claim"), "asked_at_ms", verdict.get("asked_at_ms"));
        if (blocking != null) {
            fields.add("blocking_key", blocking.get("key"));
        }
        Json result = finding.result();
        return result == null
                ? Trees.with(fields, "outcome", finding.isNotDone ? "not_done" : "unknown")
                : succeeded(fields, result);
    }

    /** Returns the finding on this call, or on the one that blocks it. */
    private Finding lookUp(@Nullable JsonObject blocking) {
        lookupError = null;
        Function<ToolArguments, Finding> reconcile = guard.reconcile;
        ToolArguments values =
                blocking == null ? new ToolArguments(effect.arguments().json()) : effect.restore(blocking);
        if (reconcile == null || values == null) {
            return Finding.UNKNOWN;
        }
        try {
            Callable<Finding> lookup = () -> Objects.requireNonNullElse(reconcile.apply(values), Finding.UNKNOWN)
                    .converted(Json::of);
            return blocking == null
                    ? call.inside(lookup)
                    : call.inside(Trees.text(blocking, "call_id"), Trees.text(blocking, "idempotency_key"), lookup);
        } catch (Exception error) {
            lookupError = settings.maskedText(RunEvent.errorText(error));
            Journals.LOG.log(System.Logger.Level.WARNING, "reconcile failed for " + call.tool + ": " + lookupError);
            return Finding.UNKNOWN;
        }
    }

    private JsonObject withLookupError(JsonObject params) {
        params.remove("lookup_error");
        return lookupError == null ? params : Trees.with(params, "lookup_error", lookupError);
    }

    private JsonObject finish(JsonObject verdict) {
        return Trees.with(call.fields(), "key", verdict.get("key"));
    }

    private JsonObject succeeded(JsonObject params, Json content) {
        JsonElement shown = call.shownResult(content);
        Json output;
        try {
            output = RunHooks.ledgerForm(settings.calls().client(), Trees.json(shown), guard.keep);
        } catch (StatehouseException failure) {
            output = Json.of(unstored(call.tool) + failure.getMessage());
        }
        if (!shown.equals(Trees.of(content))) {
            params.addProperty("is_masked", true);
        }
        return Trees.with(params, "outcome", "succeeded", "output", output);
    }
}
