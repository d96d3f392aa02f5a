package io.statehouse.examples;

import io.statehouse.client.AgentClient;
import io.statehouse.client.Json;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseException.Refused;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An event session that holds an agent's progress across restarts. */
record EventLog(AgentClient agents, String id) {
    /** Opens a session, creating it if necessary. */
    static EventLog open(AgentClient agents, String id, String writers) {
        try {
            agents.execute("events.create_session", Map.of("id", id, "writers", writers));
        } catch (Refused e) {
            if (e.code() != RefusalCode.RULE_BROKEN) {
                throw e;
            }
            // An earlier run created it.
        }
        return new EventLog(agents, id);
    }

    /** Returns whether the session exists. */
    static boolean exists(AgentClient agents, String id) {
        try {
            return agents.query("events.get_session", Map.of("id", id)).toMap().containsKey("id");
        } catch (Refused e) {
            if (e.code() != RefusalCode.KEY_NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    long count() {
        return number(
                agents.query("events.get_session", Map.of("id", id)).toMap().get("event_count"));
    }

    /**
     * Appends an event, unless another run has appended one meanwhile.
     *
     * @param after the number of events that the caller expects the session to have
     * @param more metadata, or the fence of a writer
     */
    boolean append(long after, String type, Map<String, ?> payload, Map<String, ?> more) {
        Map<String, Object> event = new HashMap<>(more);
        event.put("session_id", id);
        event.put("type", type);
        event.put("payload", payload);
        event.put("expected_sequence", after);
        try {
            agents.execute("events.append", event);
            return true;
        } catch (Refused e) {
            if (e.code() == RefusalCode.CONFLICT) {
                return false;
            }
            throw e;
        }
    }

    /** Returns all events. The session must have no more than a few thousand. */
    List<Map<?, ?>> read() {
        Json page = agents.query("events.read", Map.of("id", id));
        return ((List<?>) Objects.requireNonNull(page.toMap().get("events")))
                .stream().<Map<?, ?>>map(event -> (Map<?, ?>) event).toList();
    }

    static long number(@Nullable Object value) {
        return ((Number) Objects.requireNonNull(value)).longValue();
    }
}
