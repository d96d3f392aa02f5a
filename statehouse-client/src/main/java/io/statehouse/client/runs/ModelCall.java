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

    private final Run run;
    private final Settings settings;
    private final Journal journal;
    private final ModelRequest request;
    private final JsonObject setup;
    private final List<String> roles;
    private List<String> digests = List.of();
    private String digest = "";
    private String key = "";
    private @Nullable String reservation;
    private long beganNanos;

    ModelCall(Run run, ModelRequest request) {
        this.run = run;
        this.settings = run.settings;
        this.journal = run.journal;
        this.request = request;
        this.setup = settings.masked(Trees.object(
                        "model", request.model(),
                        "system_instructions", request.instructions(),
                        "tool_definitions", request.tools(),
                        "settings", request.settings()))
                .getAsJsonObject();
        this.roles = request.messages().stream()
                .map(message -> Trees.text(Trees.of(message).getAsJsonObject(), "role"))
                .toList();
    }

    /**
     * Records the request and reserves its cost.
     *
     * @return the native form of a recorded response, or null if the model must be called
     * @throws StatehouseException if a budget is exhausted or cannot be checked
     * @throws DivergedError during a rerun, if the request differs from the recorded one
     */
    public @Nullable Json begin() {
        if (run.replayer != null) {
            return run.replayer.respond(
                    run.lane, Trees.with(setup.deepCopy(), "messages", settings.masked(request.messages())));
        }
        StepReads.Snapshot reads = run.lane.parent() == null ? journal.waitingReads.take() : StepReads.Snapshot.NONE;
        synchronized (journal) {
            digests = request.messages().stream().map(this::messageDigest).toList();
            digest = Digests.ofList(run.lane.agent(), run.lane.parent(), Digests.of(setup), digests);
            // Another worker may have recorded the user's message, or continued the turn that is being resumed.
            if (!journal.isLoaded() || endsWithUser() || run.resumed != null) {
                journal.catchUp(false);
            }
            for (RunEvent response = reusable(); ; response = reusable()) {
                if (response != null) {
                    noteReturned(response.key(), true);
                    return response.nativeForm();
                }
                int responses = journal.log().responses(digest);
                recordRequest(reads);
                if (journal.log().responses(digest) <= responses) {
                    beganNanos = System.nanoTime();
                    return null;
                }
                // The commit revealed another worker's response to this request.
                release(List.of());
            }
        }
    }

    /**
     * Records the response and settles the reservation.
     *
     * @param reply the model's response
     * @return null, or the native form of a concurrent call's response, which must be used instead
     */
    public @Nullable Json finish(ModelReply reply) {
        String model = reply.model().isEmpty() ? request.model() : reply.model();
        Usage usage = reply.usage();
        BigDecimal cost = cost(model, usage);
        JsonObject fields = responseFields(reply);
        JsonObject metadata = Trees.object("model", model, "tokens_in", usage.input(), "tokens_out", usage.output());
        metadata.addProperty("duration_ms", ToolCall.millisSince(beganNanos));
        if (cost != null) {
            metadata.addProperty("cost_usd", cost);
        }
        RunEvent event = RunEvent.of(RunEvent.RESPONSE, key + "/response", run.lane, fields)
                .describedBy(metadata)
                .after(key);
        // Without a cost, the whole reservation is charged.
        JsonObject spent = Trees.object(
                "id", reservation, "money", cost, "tokens", usage.input() + usage.output(), "model", orNull(model));
        synchronized (journal) {
            journal.append(new Write(List.of(event)).calling(reservation == null ? null : "budget.settle", spent));
            reservation = null;
            RunEvent stored = journal.log().get(event.key());
            if (stored == null || Digests.of(stored.payload).equals(Digests.of(event.payload))) {
                noteReturned(event.key(), false);
                return null;
            }
            // A concurrent call was recorded first. Both count toward the cost, but only one plan may be carried out.
            String duplicate = event.key() + "/" + UUID.randomUUID();
            Trees.with(fields, "duplicate", true);
            journal.append(new Write(List.of(
                    RunEvent.of(RunEvent.RESPONSE, duplicate, run.lane, fields).describedBy(metadata))));
            if (stored.isMasked() || stored.callDigests().isEmpty()) {
                return null;
            }
            noteReturned(stored.key(), true);
            return stored.nativeForm();
        }
    }

    /**
     * Records that the call failed, and releases its reservation.
     *
     * @param error the cause
     */
    public void fail(Throwable error) {
        synchronized (journal) {
            release(List.of(errorEvent(error)));
        }
    }

    /** Masks each message once per session, although every request repeats it. */
    private String messageDigest(Json message) {
        return journal.messageDigests.computeIfAbsent(
                Digests.ofText(message.text()), hash -> Digests.of(settings.masked(message)));
    }

    private boolean endsWithUser() {
        return !roles.isEmpty() && roles.get(roles.size() - 1).equals("user");
    }

    /**
     * Returns the recorded response if its turn is unfinished or being resumed: a new plan would have new call IDs and
     * evade guards.
     *
     * <p>Java frameworks have no checkpoints, so a retry starts the turn again, and a memory window may have dropped messages
     * since. A request therefore matches a recorded one that ends with its messages. When resuming, the memory may also hold
     * the turn's own result, so only the messages from the user's last one on are compared.
     */
    private @Nullable RunEvent reusable() {
        RunLog log = journal.log();
        List<RunEvent> turn = log.lastTurn(run.lane);
        List<String> compared =
                digests.subList(run.resumed == null ? 0 : Math.max(roles.lastIndexOf("user"), 0), digests.size());
        RunEvent response = turn.stream()
                .filter(candidate -> endsWith(log.digests(candidate.step()), compared))
                .reduce((earlier, later) -> later)
                .orElse(null);
        if (response == null || response.isMasked()) {
            return null;
        }
        boolean isFinished = !log.isTurnOpen(run.lane) || hasReturnedDirectly(turn.get(turn.size() - 1));
        // A request without a response after a finished turn belongs to the next turn.
        boolean isLatest = !isFinished || log.has(log.lastRequest(run.lane) + "/response");
        boolean isResumed = run.resumed != null && !run.resumed.contains(response.key()) && isLatest;
        // An advisor that asks again because it rejects the response must get a new one.
        boolean isAccepted = !journal.returned.containsKey(response.key())
                || response.callDigests().stream().anyMatch(call -> log.has(log.callKey(call) + "/called"));
        return isResumed || (!isFinished && isAccepted) ? response : null;
    }

    private static boolean endsWith(List<String> whole, List<String> end) {
        return whole.subList(Math.max(whole.size() - end.size(), 0), whole.size())
                .equals(end);
    }

    private boolean hasReturnedDirectly(RunEvent response) {
        RunLog log = journal.log();
        return response.callDigests().stream().map(log::callKey).allMatch(call -> {
            RunEvent called = log.get(call + "/called");
            return called != null && run.directTools.contains(called.text("name")) && log.has(call + "/result");
        });
    }

    private void noteReturned(String responseKey, boolean isRecorded) {
        journal.returned.put(responseKey, isRecorded);
        if (run.resumed != null) {
            run.resumed.add(responseKey);
        }
    }

    private void recordRequest(StepReads.Snapshot reads) {
        key = "llm/" + digest + "/" + journal.log().responses(digest);
        List<RunEvent> events = journal.log().has(key) ? List.of() : requestEvents();
        // The conversation has moved past any call that is still paused.
        Write write = new Write(events).unpausing(journal.log().pauses(run.lane));
        journal.attachReads(write, reads);
        if (settings.reserve() == null) {
            journal.append(write);
            return;
        }
        List<String> labels = settings.labels().entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .toList();
        JsonObject spender = Trees.object("agent", run.lane.agent(), "session", journal.sessionId, "labels", labels);
        Trees.with(spender, "model", orNull(request.model()), "money", settings.reserve(), "calls", 1);
        try {
            reservation = Trees.text(journal.commit(write.calling("budget.reserve", spender)), "id");
        } catch (StatehouseException.Refused refusal) {
            if (refusal.code() == RefusalCode.QUOTA_EXCEEDED) {
                var refused = new Write(Stream.concat(events.stream(), Stream.of(errorEvent(refusal)))
                        .toList());
                Trees.merge(refused.options, write.options);
                journal.append(refused);
            }
            throw refusal;
        }
    }

    /** Returns the new user messages, and the request as a delta against the lane's previous one. */
    private List<RunEvent> requestEvents() {
        RunLog log = journal.log();
        String base = log.lastRequest(run.lane);
        Delta delta = Delta.of(log.digests(base), digests, endsWithUser() && log.has(base + "/response"));
        List<Integer> input = delta.userInput(roles);
        List<Integer> users = input.subList(Math.max(input.size() - USER_EVENTS_MAX, 0), input.size());
        List<RunEvent> events = new ArrayList<>();
        Set<String> carried = new HashSet<>();
        for (int position : users) {
            carried.add(digests.get(position));
            events.add(RunEvent.of(
                    RunEvent.USER_MESSAGE,
                    key + "/user/" + position,
                    run.lane,
                    Trees.object("message", maskedMessage(position))));
        }
        var added = new JsonArray();
        String setupDigest = Digests.of(setup);
        JsonObject fields = Trees.object("base", base, "input", delta.pieces(), "new", added, "setup", setupDigest);
        if (!log.hasSetup(setupDigest)) {
            fields.add("setups", Trees.object(setupDigest, setup));
        }
        RunEvent event = RunEvent.of(RunEvent.REQUEST, key, run.lane, fields)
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
        return Trees.with(fields, "masked", !fields.equals(original), "request", digest, "usage", tokens);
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
        return RunEvent.of("error", journal.log().errorKey(key), run.lane, fields)
                .describedBy(Trees.object("model", request.model()))
                .after(key);
    }

    private void release(List<RunEvent> events) {
        Write write = new Write(events)
                .calling(reservation == null ? null : "budget.release", Trees.object("id", reservation));
        reservation = null;
        journal.append(write);
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
