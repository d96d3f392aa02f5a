package io.statehouse.cli.agent;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.AgentClient;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseException.Refused;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sessions of typed events as the cluster tells of them, each as the JSON text that it answered. */
final class EventSessions {
    /** A page ends with so many events, or sooner where they are large. */
    private static final long PAGE_EVENTS = 1_000;

    private final AgentClient agents;

    /** Refuses wrong options of every command, before any file is looked at. */
    EventSessions(CommandContext session) {
        this.agents = session.client().agentLayer();
    }

    /** Who is shown ids or events. */
    interface Reader {
        void read(String idOrEvent) throws IOException;
    }

    /** Shows the ids of all sessions, the oldest first. */
    void ids(Reader reader) throws IOException {
        long next = 1;
        while (next != 0) {
            String page =
                    agents.query("events.session_ids", Map.of("from", next)).text();
            for (String id : JsonText.elements(JsonText.field(page, "ids"))) {
                reader.read(JsonText.string(id));
            }
            next = JsonText.number(page, "next");
        }
    }

    String get(String id) {
        return agents.query("events.get_session", Map.of("id", id)).text();
    }

    /** The same; null where there is none. */
    @Nullable
    String find(String id) {
        try {
            return get(id);
        } catch (Refused e) {
            if (e.code() == RefusalCode.KEY_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    void take(Map<String, ?> imported) {
        agents.execute("events.import", imported);
    }

    /**
     * Shows events in their order.
     *
     * @param narrowed which of them, as {@code events.read} takes it
     * @param span the numbers to look at
     */
    void events(String id, Map<String, ?> narrowed, Span span, Reader reader) throws IOException {
        Map<String, Object> params = new HashMap<>(narrowed);
        params.put("id", id);
        long next = Math.max(1, span.first());
        while (next != 0 && next <= span.last()) {
            params.put("from_seq", next);
            params.put("limit", Math.min(PAGE_EVENTS, span.last() - next + 1));
            String page = agents.query("events.read", params).text();
            for (String event : JsonText.elements(JsonText.field(page, "events"))) {
                reader.read(event);
            }
            next = JsonText.number(page, "next_seq");
        }
    }

    /** The numbers of the first and the last event to look at. */
    record Span(long first, long last) {}
}
