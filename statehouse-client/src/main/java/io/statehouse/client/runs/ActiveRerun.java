package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.Read;
import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseClient;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The state of a rerun in progress: serves recorded responses and results, and keeps the first difference. */
final class ActiveRerun implements RunHooks.Scope {
    private final Recording recording;
    private final Set<String> liveTools;
    private final boolean usesCurrentState;
    private final Log log = new Log();
    private final Map<String, String> plans = new HashMap<>();
    private final Map<String, Instant> times = new HashMap<>();
    private final List<RunEvent> requests;
    private final List<RunEvent> pending;
    private final Set<String> enteredTools = new HashSet<>();
    private final Forks forks = new Forks();
    private @Nullable DivergedError difference;

    /** The keys of the live tools that are running, each with the {@link System#nanoTime} of its start. */
    private final Map<String, Long> executing = new HashMap<>();

    ActiveRerun(Recording recording, Set<String> liveTools, boolean usesCurrentState) {
        this.recording = recording;
        this.liveTools = liveTools;
        this.usesCurrentState = usesCurrentState;
        for (JsonObject stored : recording.events()) {
            var event = RunEvent.stored(
                    Trees.text(stored, "type"), stored.getAsJsonObject("payload"), Trees.number(stored, "sequence"));
            log.add(event);
            times.put(
                    event.key(),
                    OffsetDateTime.parse(Trees.text(stored, "time")).toInstant());
        }
        requests = log.ofType(RunEvent.REQUEST).stream()
                .filter(request -> !isLeftBehind(request))
                .toList();
        pending = new ArrayList<>(requests);
        if (requests.isEmpty() || !log.ofType("gap").isEmpty()) {
            throw new IllegalArgumentException("session " + recording.sessionId() + " cannot be rerun: "
                    + (requests.isEmpty() ? "it has no recorded model call" : "some of its events were lost"));
        }
    }

    /** Returns whether a later attempt of the request's run went another way. */
    private boolean isLeftBehind(RunEvent request) {
        return log.has(request.key() + "/response")
                ? response(request) == null
                : log.isReplaced(request.text("base") + "/response") || isAskedAgain(request);
    }

    /** A request that a hold, a shutdown or a crash left without an outcome may differ in the run's next attempt. */
    private boolean isAskedAgain(RunEvent request) {
        return request.run() != null
                && !log.has(request.key() + "/error/0")
                && log.ofType(RunEvent.REQUEST).stream()
                        .anyMatch(later -> later.text("base").equals(request.key())
                                && later.text("run").equals(request.run())
                                && later.branch().equals(request.branch()));
    }

    /** Returns the response that the run used, which is a second one if an overtaken worker recorded the first. */
    private @Nullable RunEvent response(RunEvent request) {
        String first = request.key() + "/response";
        if (!log.isReplaced(first)) {
            return log.get(first);
        }
        return log.ofType(RunEvent.RESPONSE).stream()
                .filter(one -> one.key().startsWith(first) && !log.isReplaced(one.key()))
                .filter(one -> !Trees.isTrue(one.payload, "duplicate"))
                .findFirst()
                .orElse(null);
    }

    boolean hasRuns() {
        return requests.stream().allMatch(request -> request.run() != null);
    }

    synchronized boolean isPlanned(String callDigest) {
        return plans.containsKey(callDigest);
    }

    /** Returns the text of each user message in a lane. Later attempts of a run may record its input again. */
    static List<String> inputs(Log log, Lane lane) {
        Map<String, String> firstRequests = new HashMap<>();
        return log.ofType(RunEvent.USER_MESSAGE).stream()
                .filter(event -> event.lane().equals(lane))
                .filter(event -> event.run() == null
                        || firstRequests
                                .computeIfAbsent(event.text("run"), run -> event.step())
                                .equals(event.step()))
                .map(RunEvent::input)
                .toList();
    }

    synchronized List<String> inputs() {
        return requests.stream()
                .map(RunEvent::lane)
                .filter(lane -> lane.parent() == null)
                .findFirst()
                .map(lane -> inputs(log, lane))
                .orElse(List.of());
    }

    /** Returns the native form of the recorded response to a request. */
    synchronized Json respond(Run run, JsonObject request) {
        requireNoDifference();
        Lane lane = run.lane;
        Predicate<RunEvent> isEqual = one -> isSame(log.request(one), request, run.settings.mask());
        List<RunEvent> inLane =
                pending.stream().filter(one -> one.lane().equals(lane)).toList();
        // Calls outside the main loop have no fixed order, and each attempt of a run may have made them.
        RunEvent expected = inLane.stream()
                .filter(one -> run.isAside && isEqual.test(one))
                .findFirst()
                .orElse(inLane.isEmpty() ? null : inLane.get(0));
        if (expected == null) {
            throw diverge(0, lane.agent() + " makes another model request", new JsonArray(), lastMessage(request));
        }
        if (!isEqual.test(expected)) {
            throw diverge(expected.sequence, "the model request differs", log.request(expected), request);
        }
        pending.remove(expected);
        RunEvent response = response(expected);
        if (response == null) {
            throw recordedError(expected.key());
        }
        response.callDigests().forEach(call -> plans.put(call, response.key()));
        return response.nativeForm();
    }

    /** Release 0.2 did not mask inside strings, so a recorded value also counts as today's mask leaves it. */
    private static boolean isSame(JsonElement recorded, JsonElement now, Masker mask) {
        String canonical = Digests.canonical(now);
        return Digests.canonical(recorded).equals(canonical)
                || Digests.canonical(new EmbeddedValues(mask::value).rewrite(recorded))
                        .equals(canonical);
    }

    synchronized Optional<Json> missingResult(Lane lane, String callId) {
        return pending.stream()
                .filter(one -> one.lane().equals(lane))
                .findFirst()
                .map(next -> DanglingCalls.shownIn(log, next, callId));
    }

    /** Returns the key under which a tool call was recorded. */
    synchronized String callKey(String digest, JsonObject call) {
        requireNoDifference();
        String key = log.callKey(digest, plans.get(digest));
        if (log.has(key + "/called")) {
            return key;
        }
        for (RunEvent then : log.ofType(RunEvent.TOOL_CALLED)) {
            if (then.text("call_id").equals(Trees.text(call, "call_id"))) {
                JsonObject recorded = then.payload.deepCopy();
                recorded.keySet().retainAll(call.keySet());
                throw diverge(then.sequence, "the tool call differs", recorded, call);
            }
        }
        throw diverge(0, "the tool call differs", JsonNull.INSTANCE, call);
    }

    /** Returns the key under which the call of a guarded function was recorded inside the same tool call. */
    synchronized String functionKey(String digest, Lane lane, JsonObject call) {
        requireNoDifference();
        return log.ofType(RunEvent.TOOL_CALLED).stream()
                .filter(event -> event.key().startsWith("tool/" + digest + "/")
                        && event.lane().equals(lane))
                .map(RunEvent::step)
                .findFirst()
                .orElseThrow(() -> diverge(0, "the call of a guarded function differs", JsonNull.INSTANCE, call));
    }

    /** Returns whether a call runs live. A tool that was guarded has side effects, even if today's agent has no guard. */
    synchronized boolean enterLive(String key, String tool) {
        RunEvent result = log.get(key + "/result");
        if (!liveTools.contains(tool)
                || lastPause(event -> event.step().equals(key)) != null
                || (result != null && result.payload.has("ledger"))) {
            return false;
        }
        enteredTools.add(key);
        executing.put(key, System.nanoTime());
        return true;
    }

    synchronized void leaveLive(String key) {
        executing.remove(key);
    }

    /** Returns whether a run that began at a time may have been started by a live tool that is still running. */
    synchronized boolean isLiveSince(long nanos) {
        return executing.values().stream().anyMatch(start -> nanos - start >= 0);
    }

    /** Returns whether the recording has a call with these masked arguments. */
    synchronized boolean hasRecorded(String tool, JsonElement arguments) {
        return log.ofType(RunEvent.TOOL_CALLED).stream()
                .anyMatch(call -> call.text("name").equals(tool) && arguments.equals(call.payload.get("arguments")));
    }

    /** Fails the rerun if a live tool may have made a guarded call on another thread, whatever it does with the refusal. */
    synchronized void noteStray(String function) {
        if (!executing.isEmpty()) {
            var _ = diverge(0, "a guarded call is made on another thread", JsonNull.INSTANCE, Trees.of(function));
        }
    }

    /** Returns the recorded result of a call, or throws its recorded pause or error. */
    synchronized ToolResult recordedOutcome(String key, String tool) {
        RunEvent result = log.get(key + "/result");
        if (result != null) {
            return result.result();
        }
        RunEvent pause = lastPause(
                event -> event.step().equals(key) || key.equals(event.lane().parent()));
        if (pause == null) {
            throw recordedError(key);
        }
        boolean isApproval = pause.type.equals(RunEvent.APPROVAL_REQUESTED);
        var kind = isApproval ? RunPausedException.Kind.APPROVAL : RunPausedException.Kind.OUTCOME_UNKNOWN;
        throw new RunPausedException(kind, pause.text("id"), recording.sessionId(), tool);
    }

    synchronized void compareResult(String key, String tool, JsonElement content, Masker mask) {
        RunEvent event = log.get(key + "/result");
        JsonElement recorded = Trees.of(
                event == null ? recordedError(key).getMessage() : event.result().content());
        if (event == null || !isSame(recorded, content, mask)) {
            long sequence = Objects.requireNonNull(event == null ? log.get(key + "/called") : event).sequence;
            throw diverge(sequence, "the result of " + tool + " differs", recorded, content);
        }
    }

    /** Redirects reads outside tools to the state that the next model request had. */
    @Override
    public synchronized StatehouseClient redirect(StatehouseClient origin) {
        RunEvent next = pending.stream()
                .filter(one -> one.lane().parent() == null)
                .findFirst()
                .orElse(requests.get(requests.size() - 1));
        return fork(origin, next.key(), next.key());
    }

    synchronized StatehouseClient forkOfTool(StatehouseClient origin, String key) {
        return fork(origin, key + "/called", key + (log.has(key + "/result") ? "/result" : "/error/0"));
    }

    /** @param reader the key of the event that lists the step's reads */
    private StatehouseClient fork(StatehouseClient origin, String start, String reader) {
        Read now = Read.linearizable();
        if (usesCurrentState) {
            return forks.of(origin, reader, now, null);
        }
        RunEvent event = log.get(reader);
        long asOf = event == null ? 0 : Trees.number(event.payload, "as_of");
        Read then = asOf > 0 ? now.asOf(asOf) : now.asOf(Objects.requireNonNull(times.get(start)));
        return forks.of(origin, reader, then, recording.seeds(reader));
    }

    synchronized void deleteForks() {
        forks.deleteAll();
    }

    synchronized void requireNoDifference() {
        if (difference != null) {
            throw difference;
        }
    }

    synchronized void requireComplete() {
        requireNoDifference();
        for (RunEvent request : pending) {
            String parent = request.lane().parent();
            if ((parent == null || enteredTools.contains(parent)) && log.has(request.key() + "/response")) {
                throw diverge(
                        request.sequence,
                        "the run ended before this model request",
                        lastMessage(log.request(request)),
                        new JsonArray());
            }
        }
    }

    private @Nullable RunEvent lastPause(Predicate<RunEvent> isWanted) {
        return log.ofType(RunEvent.APPROVAL_REQUESTED, RunEvent.OUTCOME_UNKNOWN).stream()
                .filter(isWanted)
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    private RecordedException recordedError(String step) {
        RunEvent event = log.get(step + "/error/0");
        return new RecordedException(
                event == null
                        ? "the recording ends during this call"
                        : event.text("error").replaceFirst("^[^:]*: ", ""));
    }

    private static JsonElement lastMessage(JsonObject request) {
        List<JsonElement> messages = request.getAsJsonArray("messages").asList();
        return Trees.of(messages.subList(Math.max(messages.size() - 1, 0), messages.size()));
    }

    private DivergedError diverge(long sequence, String what, JsonElement recorded, JsonElement now) {
        if (difference == null) {
            difference = new DivergedError(sequence, what, recorded, now);
        }
        return difference;
    }
}
