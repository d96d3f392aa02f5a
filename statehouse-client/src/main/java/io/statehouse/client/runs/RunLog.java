package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The events of one session, indexed for recording, resuming and rerunning. Not thread-safe. */
final class RunLog {
    private static final int EXPANDED_MAX = 16;

    private final Map<String, RunEvent> events = new LinkedHashMap<>();
    private final Map<String, JsonElement> messages = new HashMap<>();
    private final Map<String, String> carriers = new HashMap<>();
    private final Map<String, JsonElement> setups = new HashMap<>();
    private final Map<Lane, String> lastRequests = new HashMap<>();
    private final Map<String, Integer> responses = new HashMap<>();
    private final Map<Lane, List<RunEvent>> lastTurns = new HashMap<>();
    private final Map<String, Lane> pauses = new LinkedHashMap<>();
    private final Map<String, String> lastNested = new HashMap<>();
    private final Map<String, List<String>> plans = new HashMap<>();
    private final Map<String, List<String>> expanded = new LinkedHashMap<>();

    /** Folds the next event. If its key is known, only notes its sequence number. */
    void add(RunEvent event) {
        RunEvent known = events.putIfAbsent(event.key(), event);
        if (known != null) {
            known.sequence = event.sequence == 0 ? known.sequence : event.sequence;
            return;
        }
        JsonObject payload = event.payload;
        for (JsonObject message :
                payload.has("message") ? List.of(payload.getAsJsonObject("message")) : Trees.objects(payload, "new")) {
            String digest = Digests.of(message);
            messages.put(digest, message);
            carriers.put(digest, event.key());
        }
        switch (event.type) {
            case RunEvent.REQUEST -> addRequest(event);
            case RunEvent.RESPONSE -> addResponse(event);
            case RunEvent.APPROVAL_REQUESTED, RunEvent.OUTCOME_UNKNOWN -> pauses.put(event.step(), event.lane());
            case RunEvent.TOOL_RESULT -> pauses.remove(event.step());
            default -> {}
        }
    }

    private void addRequest(RunEvent event) {
        if (event.payload.has("setups")) {
            setups.putAll(event.payload.getAsJsonObject("setups").asMap());
        }
        lastRequests.put(event.lane(), event.key());
        pauses.values().removeIf(event.lane()::equals);
    }

    private void addResponse(RunEvent event) {
        if (Trees.isTrue(event.payload, "duplicate")) {
            return;
        }
        Lane lane = event.lane();
        responses.merge(event.text("request"), 1, Integer::sum);
        for (String call : new LinkedHashSet<>(event.callDigests())) {
            plans.computeIfAbsent(call, digest -> new ArrayList<>()).add(event.key());
        }
        if (!isTurnOpen(lane)) {
            lastTurns.remove(lane);
        }
        lastTurns.computeIfAbsent(lane, any -> new ArrayList<>()).add(event);
        if (lane.parent() != null) {
            lastNested.put(lane.parent(), event.key());
        }
    }

    @Nullable
    RunEvent get(@Nullable String key) {
        return events.get(key);
    }

    boolean has(String key) {
        return events.containsKey(key);
    }

    List<RunEvent> ofType(String... types) {
        List<String> wanted = List.of(types);
        return events.values().stream()
                .filter(event -> wanted.contains(event.type))
                .toList();
    }

    /** Returns the key of the latest event that holds a message. */
    @Nullable
    String carrier(String messageDigest) {
        return carriers.get(messageDigest);
    }

    boolean hasSetup(String digest) {
        return setups.containsKey(digest);
    }

    @Nullable
    String lastRequest(Lane lane) {
        return lastRequests.get(lane);
    }

    int responses(String requestDigest) {
        return responses.getOrDefault(requestDigest, 0);
    }

    /** Returns the responses of the lane's latest turn. A response without tool calls ends a turn. */
    List<RunEvent> lastTurn(Lane lane) {
        return lastTurns.getOrDefault(lane, List.of());
    }

    boolean isTurnOpen(Lane lane) {
        List<RunEvent> turn = lastTurn(lane);
        return !turn.isEmpty() && !turn.get(turn.size() - 1).callDigests().isEmpty();
    }

    /** Returns the keys of the lane's tool calls that have paused and have no result. */
    List<String> pauses(Lane lane) {
        return pauses.keySet().stream()
                .filter(call -> lane.equals(pauses.get(call)))
                .toList();
    }

    /** Returns the key of the last response inside a tool call. */
    @Nullable
    String lastNested(String callKey) {
        return lastNested.get(callKey);
    }

    /** Returns the key of a tool call. Some providers reuse call IDs, so it counts the responses that planned it. */
    String callKey(String callDigest) {
        return "tool/" + callDigest + "/"
                + Math.max(plans.getOrDefault(callDigest, List.of()).size() - 1, 0);
    }

    /** Returns the key of the latest response that planned a tool call. */
    @Nullable
    String plan(String callDigest) {
        List<String> keys = plans.get(callDigest);
        return keys == null ? null : keys.get(keys.size() - 1);
    }

    /** Returns the key for the next error of a model call or a tool call. */
    String errorKey(String step) {
        int count = 0;
        while (has(step + "/error/" + count)) {
            count++;
        }
        return step + "/error/" + count;
    }

    /** Returns the digests of a request's messages. */
    List<String> digests(@Nullable String request) {
        Deque<RunEvent> chain = new ArrayDeque<>();
        String key = request;
        for (RunEvent event = get(key); event != null && !expanded.containsKey(key); event = get(key)) {
            chain.push(event);
            key = event.text("base");
        }
        List<String> digests = expanded.getOrDefault(key, List.of());
        for (RunEvent event : chain) {
            digests = Delta.expand(digests, event.payload.getAsJsonArray("input"));
        }
        if (request != null && !chain.isEmpty()) {
            expanded.put(request, digests);
            if (expanded.size() > EXPANDED_MAX) {
                expanded.remove(expanded.keySet().iterator().next());
            }
        }
        return digests;
    }

    /** Returns a whole request: its setup and its messages. */
    JsonObject request(RunEvent request) {
        JsonElement setup = setups.getOrDefault(request.text("setup"), new JsonObject());
        List<JsonElement> whole = digests(request.key()).stream()
                .map(digest -> messages.getOrDefault(digest, JsonNull.INSTANCE))
                .toList();
        return Trees.with(setup.deepCopy().getAsJsonObject(), "messages", whole);
    }
}
