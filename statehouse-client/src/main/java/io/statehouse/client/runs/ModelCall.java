package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records one model call, charges it to the budgets, and reuses a recorded response after a crash or a pause.
 *
 * <p>Call {@link #begin}. If it returns null, call the model and then {@link #finish} or {@link #fail}.
 */
public final class ModelCall {
    private static final int USER_EVENTS_MAX = 50;
    private static final int TAG_LENGTH = 8;

    /** A request may find that its session has restarted, and then that its run exists. */
    private static final int ATTEMPTS_MAX = 4;

    private final Run run;
    private final Settings settings;
    private final RunScope scope;
    private final Journal journal;
    private final ModelRequest request;
    private final JsonObject setup;
    private final List<String> roles;
    private List<String> digests = List.of();
    private String digest = "";
    private String key = "";
    private @Nullable String reservation;
    private List<String> replaces = List.of();
    private long beganNanos;

    ModelCall(Run run, ModelRequest request) {
        this.run = run;
        this.settings = run.settings;
        this.scope = run.scope();
        this.journal = scope.journal;
        this.request = request;
        this.setup = settings.masked(Trees.object(
                        "model", request.model(),
                        "system_instructions", request.instructions(),
                        "tool_definitions", request.tools(),
                        "settings", request.settings()))
                .getAsJsonObject();
        this.roles = request.messages().stream().map(ModelCall::role).toList();
    }

    static boolean endsWithUser(ModelRequest request) {
        List<Json> messages = request.messages();
        return !messages.isEmpty() && role(messages.get(messages.size() - 1)).equals("user");
    }

    private static String role(Json message) {
        return Trees.text(Trees.of(message).getAsJsonObject(), "role");
    }

    /**
     * Records the request and reserves its cost.
     *
     * @return the native form of a recorded response, or null if the model must be called
     * @throws StatehouseException if a budget is exhausted or cannot be checked
     * @throws RunPausedException if the session has a paused run and the recorder refuses new messages
     * @throws RunSupersededException if the run to resume was superseded
     * @throws RunLostException if another worker has taken over
     * @throws DivergedError during a rerun, if the request differs from the recorded one
     */
    public @Nullable Json begin() {
        if (run.replayer != null) {
            return run.replayer.respond(
                    run.lane, Trees.with(setup.deepCopy(), "messages", settings.masked(request.messages())));
        }
        run.beginStep();
        RunEvent recorded;
        try {
            recorded = replayOrRecord();
        } catch (RuntimeException failure) {
            run.endStep(true, failure);
            throw failure;
        }
        if (recorded == null) {
            beganNanos = System.nanoTime();
            return null;
        }
        run.endStep(recorded.callDigests().isEmpty(), null);
        return recorded.nativeForm();
    }

    /**
     * Records the response and settles the reservation.
     *
     * @param reply the model's response
     * @return null, or the native form of a concurrent call's response, which must be used instead
     */
    public @Nullable Json finish(ModelReply reply) {
        RunEvent used;
        Json concurrent;
        try {
            RunEvent own = recordResponse(reply);
            used = resolve(own);
            concurrent = used.equals(own) ? null : used.nativeForm();
        } catch (RuntimeException failure) {
            run.endStep(true, failure);
            throw failure;
        }
        run.endStep(used.callDigests().isEmpty(), null);
        return concurrent;
    }

    /**
     * Records that the call failed, and releases its reservation.
     *
     * @param error the cause
     */
    public void fail(Throwable error) {
        try {
            synchronized (journal) {
                release(List.of(errorEvent(error)));
            }
        } finally {
            run.endStep(true, error);
        }
    }

    private @Nullable RunEvent replayOrRecord() {
        StepReads.Snapshot reads = run.lane.parent() == null ? journal.waitingReads.take() : StepReads.Snapshot.NONE;
        scope.requireOpen();
        scope.pauses.close(run, null);
        RunStart start = null;
        synchronized (journal) {
            List<Digests.OfMessage> both =
                    request.messages().stream().map(this::messageDigests).toList();
            digests = both.stream().map(Digests.OfMessage::masked).toList();
            digest = Digests.ofList(run.lane.agent(), run.lane.parent(), Digests.of(setup), digests);
            // Another worker may have recorded the user's message.
            if (!journal.isLoaded() || endsWithUser(request) || !scope.isStarted()) {
                journal.catchUp(false);
            }
            if (!scope.isStarted()) {
                scope.identifyBy(RunStart.digests(request.instructions(), roles, both));
                start = RunStart.of(run, compared(), endsWithUser(request));
            }
        }
        for (int attempt = 1; ; attempt++) {
            if (start != null && start.mode() != null) {
                scope.acquire(
                        start.mode(),
                        start.known(),
                        settings.reserve() != null || !settings.guards().isEmpty());
            }
            try {
                return replayOrRecord(reads);
            } catch (StatehouseException.Refused refusal) {
                if (attempt == ATTEMPTS_MAX || !isRecoverable(refusal)) {
                    throw refusal;
                }
                start = RunScope.hasReason(refusal, "run_exists") ? RunStart.REFUSED : null;
            }
        }
    }

    private static boolean isRecoverable(StatehouseException.Refused refusal) {
        return RunScope.hasReason(refusal, "run_exists") || RunScope.hasReason(refusal, "session_restarted");
    }

    private @Nullable RunEvent replayOrRecord(StepReads.Snapshot reads) {
        synchronized (journal) {
            RunEvent recorded = scope.path.replay(compared());
            if (recorded != null) {
                return recorded;
            }
            replaces = scope.path.leftBehind(compared());
            String tag = Digests.of(Trees.of(scope.info().id())).substring(0, TAG_LENGTH);
            key = scope.path.takeRequestKey("llm/" + digest + "/" + tag + "-");
            try {
                recordRequest(reads);
            } catch (RuntimeException failure) {
                scope.path.returnRequestKey(key);
                if (failure instanceof StatehouseException.Refused refusal
                        && RunScope.hasReason(refusal, "session_restarted")) {
                    journal.reset();
                    journal.catchUp(true);
                }
                throw failure;
            }
            return null;
        }
    }

    private RunPath.Request compared() {
        return new RunPath.Request(
                run.lane, run.branch, Digests.of(setup), digests, Math.max(roles.lastIndexOf("user"), 0));
    }

    private RunEvent recordResponse(ModelReply reply) {
        String model = reply.model().isEmpty() ? request.model() : reply.model();
        Usage usage = reply.usage();
        BigDecimal cost = cost(model, usage);
        JsonObject fields = responseFields(reply);
        JsonObject metadata = Trees.object("model", model, "tokens_in", usage.input(), "tokens_out", usage.output());
        metadata.addProperty("duration_ms", ToolCall.millisSince(beganNanos));
        if (cost != null) {
            metadata.addProperty("cost_usd", cost);
        }
        RunEvent event = run.event(RunEvent.RESPONSE, key + "/response", fields)
                .describedBy(metadata)
                .after(key);
        // Without a cost, the whole reservation is charged.
        JsonObject spent = Trees.object(
                "id", reservation, "money", cost, "tokens", usage.input() + usage.output(), "model", orNull(model));
        synchronized (journal) {
            journal.append(scope.write(List.of(event)).calling(reservation == null ? null : "budget.settle", spent));
            reservation = null;
        }
        return event;
    }

    /** Returns the response to use. The worker that this one took over from may have answered the request first. */
    private RunEvent resolve(RunEvent own) {
        synchronized (journal) {
            RunEvent stored = journal.log().get(own.key());
            if (stored == null || Digests.of(stored.payload).equals(Digests.of(own.payload))) {
                scope.path.noteReturned(own, run.branch, false);
                return own;
            }
            // Both count toward the cost, but only one plan may be carried out.
            boolean isUsable = !stored.isMasked()
                    && !stored.callDigests().isEmpty()
                    && !journal.log().isReplaced(stored.key());
            JsonObject fields = Trees.with(own.payload.deepCopy(), "key", own.key() + "/" + UUID.randomUUID());
            if (isUsable) {
                fields.addProperty("duplicate", true);
            } else {
                List<String> left = new ArrayList<>(replaces);
                left.add(stored.key());
                fields.add("replaces", Trees.of(left));
            }
            RunEvent second = RunEvent.stored(RunEvent.RESPONSE, fields, 0).describedBy(own.metadata);
            journal.append(scope.write(List.of(second)));
            scope.path.noteReturned(isUsable ? stored : second, run.branch, isUsable);
            return isUsable ? stored : own;
        }
    }

    /** Masks each message once per session, although every request repeats it. */
    private Digests.OfMessage messageDigests(Json message) {
        return journal.messageDigests.computeIfAbsent(
                List.of(settings.mask(), Digests.ofText(message.text())), hash -> {
                    JsonElement real = Trees.of(message);
                    JsonElement masked = settings.masked(message);
                    String name = Digests.of(masked);
                    return new Digests.OfMessage(name, masked.equals(real) ? name : Digests.of(real));
                });
    }

    private void recordRequest(StepReads.Snapshot reads) {
        List<RunEvent> events = journal.log().has(key) ? List.of() : requestEvents();
        Write write = scope.write(events);
        if (journal.firstSequence() > 0) {
            write.options.addProperty("first_sequence", journal.firstSequence());
        }
        journal.attachReads(write, reads);
        if (settings.reserve() == null) {
            recordUnbudgeted(write);
            return;
        }
        List<String> labels = scope.labels(settings).entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .toList();
        JsonObject spender = Trees.object("agent", run.lane.agent(), "session", journal.sessionId, "labels", labels);
        Trees.with(spender, "model", orNull(request.model()), "money", settings.reserve(), "calls", 1);
        try {
            reservation = Trees.text(scope.commitRequest(write.calling("budget.reserve", spender)), "id");
        } catch (StatehouseException.Refused refusal) {
            if (refusal.code() == RefusalCode.QUOTA_EXCEEDED) {
                var refused = new Write(Stream.concat(events.stream(), Stream.of(errorEvent(refusal)))
                        .toList());
                Trees.merge(refused.options, write.options);
                recordUnbudgeted(refused);
            }
            throw refusal;
        }
    }

    /** Recording fails open: only a refusal that concerns the run itself stops the call. */
    private void recordUnbudgeted(Write write) {
        try {
            scope.commitRequest(write);
        } catch (StatehouseException.Refused refusal) {
            if (isRecoverable(refusal)) {
                throw refusal;
            }
            scope.buffer(write);
        }
    }

    /** Returns the new user messages, and the request as a delta against the lane's previous one. */
    private List<RunEvent> requestEvents() {
        RunLog log = journal.log();
        String base = log.lastRequest(run.lane);
        RunEvent previous = log.get(base);
        boolean isOver = log.has(base + "/response")
                || (previous != null
                        && previous.run() != null
                        && !scope.info().id().equals(previous.run()));
        Delta delta = Delta.of(log.digests(base), digests, endsWithUser(request) && isOver);
        List<Integer> input = delta.userInput(roles);
        List<Integer> users = input.subList(Math.max(input.size() - USER_EVENTS_MAX, 0), input.size());
        List<RunEvent> events = new ArrayList<>();
        Set<String> carried = new HashSet<>();
        for (int position : users) {
            carried.add(digests.get(position));
            events.add(run.event(
                    RunEvent.USER_MESSAGE,
                    key + "/user/" + position,
                    Trees.object("message", maskedMessage(position))));
        }
        var added = new JsonArray();
        String setupDigest = Digests.of(setup);
        JsonObject fields = Trees.object("base", base, "input", delta.pieces(), "new", added, "setup", setupDigest);
        if (!log.hasSetup(setupDigest)) {
            fields.add("setups", Trees.object(setupDigest, setup));
        }
        RunEvent event = run.event(RunEvent.REQUEST, key, fields)
                .describedBy(Trees.object("model", setup.get("model")))
                .after(base + "/response");
        for (int position : delta.literals()) {
            String carrier = log.carrier(digests.get(position));
            if (carrier == null && carried.add(digests.get(position))) {
                added.add(maskedMessage(position));
            }
            event.after(users.contains(position) ? null : carrier);
        }
        events.add(event);
        return events;
    }

    private JsonElement maskedMessage(int position) {
        return settings.masked(request.messages().get(position));
    }

    private JsonObject responseFields(ModelReply reply) {
        JsonObject original = Trees.object("message", reply.message(), "native", reply.nativeForm());
        JsonObject fields = Trees.object(
                "message", settings.masked(reply.message()), "native", settings.masked(reply.nativeForm()));
        Usage usage = reply.usage();
        JsonObject tokens = Trees.object(
                "input",
                usage.input(),
                "output",
                usage.output(),
                "cache_read",
                usage.cacheRead(),
                "cache_write",
                usage.cacheWrite());
        tokens.entrySet().removeIf(count -> count.getValue().getAsLong() == 0);
        Trees.with(fields, "masked", !fields.equals(original), "request", digest, "usage", tokens);
        if (scope.info().attempt() > 1) {
            Trees.with(fields, "attempt", scope.info().attempt(), "horizon", scope.path.horizon());
        }
        return replaces.isEmpty() ? fields : Trees.with(fields, "replaces", replaces);
    }

    private @Nullable BigDecimal cost(String model, Usage usage) {
        if (usage.input() == 0 && usage.output() == 0) {
            // The provider reported no usage, which does not mean that the call was free.
            return null;
        }
        try {
            return settings.prices().cost(model, usage);
        } catch (RuntimeException failure) {
            Journals.LOG.log(System.Logger.Level.ERROR, "the price function failed for the model " + model, failure);
            return null;
        }
    }

    private RunEvent errorEvent(Throwable error) {
        JsonObject fields = Trees.object("error", settings.maskedText(RunEvent.errorText(error)));
        return run.event("error", journal.log().errorKey(key), fields)
                .describedBy(Trees.object("model", request.model()))
                .after(key);
    }

    private void release(List<RunEvent> events) {
        scope.path.returnRequestKey(key);
        Write write = scope.write(events)
                .calling(reservation == null ? null : "budget.release", Trees.object("id", reservation));
        reservation = null;
        journal.append(write);
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
