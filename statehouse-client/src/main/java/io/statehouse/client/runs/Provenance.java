package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Entry;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;

/** Follows read sets from a tool call to the values behind it, and from a value to the sessions that read it. */
record Provenance(AgentCalls calls) {
    List<Source> sources(String sessionId, String callId) {
        List<RunEvent> events = new ArrayList<>();
        calls.readEvents(
                sessionId, 0, (event, stored) -> events.add(event.describedBy(stored.getAsJsonObject("metadata"))));
        Collections.reverse(events);
        RunEvent call = events.stream()
                .filter(event -> event.type.equals(RunEvent.TOOL_CALLED)
                        && event.text("call_id").equals(callId))
                .findFirst()
                .orElseThrow(() -> new NoSuchElementException("session " + sessionId + " has no tool call " + callId));
        long planned = events.stream()
                .filter(event -> event.type.equals(RunEvent.RESPONSE)
                        && event.text("parent").equals(call.text("parent")))
                .mapToLong(event -> event.sequence)
                .filter(sequence -> sequence < call.sequence)
                .findFirst()
                .orElse(call.sequence);
        Map<JsonObject, Source> sources = new LinkedHashMap<>();
        for (RunEvent event : events) {
            if (event.sequence < planned
                    || List.of(event.step(), event.text("parent")).contains(call.step())) {
                Trees.objects(event.payload, "reads")
                        .forEach(read -> sources.computeIfAbsent(read, any -> source(read, event)));
            }
        }
        return List.copyOf(sources.values());
    }

    private Source source(JsonObject read, RunEvent event) {
        Entry entry = calls.entry(read);
        var key = new StateKey(Trees.text(read, "namespace"), Trees.text(read, "agent"), Trees.text(read, "key"));
        return new Source(
                key,
                Trees.number(read, "version"),
                entry == null ? null : entry.value(),
                event.sequence,
                Trees.text(event.metadata, "tool_name"));
    }

    List<String> readers(StateKey key, long version) {
        String home = calls.client().options().namespace();
        var full = new StateKey(key.namespace().isEmpty() ? home : key.namespace(), key.agentId(), key.key());
        StatehouseClient owner = full.namespace().equals(home) ? calls.client() : calls.in(full.namespace());
        return owner.history().explain(full, version, true).downstream().stream()
                // The commit may have written other keys too.
                .filter(read -> read.key().equals(full))
                .map(read -> read.labels().getOrDefault("session", ""))
                .filter(session -> !session.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }
}
