package io.statehouse.client;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects the events of a watch. Start with {@link #of} or {@link #allAgents} and add filters.
 *
 * @param agentId the agent ID, or empty for all agents of the client's namespace
 * @param from the first {@code commit_ts}, inclusive and possibly in the past, or null for new commits only
 * @param keyPrefix the prefix of a key that an event must modify, or empty for any
 * @param kind the type of operation that an event must contain
 * @param actor the actor that an event must have, or empty for any
 * @param labels the labels that an event must all have
 * @param progress how often the server reports its position while nothing matches: at least 100 ms, or null for 5
 *     seconds
 */
public record WatchQuery(
        String agentId,
        @Nullable Long from,
        String keyPrefix,
        ReplayQuery.Kind kind,
        String actor,
        Map<String, String> labels,
        @Nullable Duration progress) {
    /** Creates an instance with immutable copies of the given collections. */
    public WatchQuery {
        labels = Collections.unmodifiableMap(new LinkedHashMap<>(labels));
    }

    /**
     * {@return a query for the new commits of an agent}
     *
     * @param agentId the agent ID
     * @throws IllegalArgumentException if the ID is empty
     */
    public static WatchQuery of(String agentId) {
        if (agentId.isEmpty()) {
            throw new IllegalArgumentException("agentId is empty; see allAgents()");
        }
        return new WatchQuery(agentId, null, "", ReplayQuery.Kind.ANY, "", Map.of(), null);
    }

    /** {@return a query for all new commits in the client's namespace} */
    public static WatchQuery allAgents() {
        return new WatchQuery("", null, "", ReplayQuery.Kind.ANY, "", Map.of(), null);
    }

    /**
     * {@return a copy that starts at the given commit}
     *
     * @param first the first {@code commit_ts}, inclusive, which may be in the past
     */
    public WatchQuery from(long first) {
        return new WatchQuery(agentId, first, keyPrefix, kind, actor, labels, progress);
    }

    /**
     * {@return a copy restricted to events that modify a key with the given prefix}
     *
     * @param start the key prefix
     */
    public WatchQuery keyPrefix(String start) {
        return new WatchQuery(agentId, from, start, kind, actor, labels, progress);
    }

    /**
     * {@return a copy restricted to events that contain the given type of operation}
     *
     * @param operation the type of operation
     */
    public WatchQuery kind(ReplayQuery.Kind operation) {
        return new WatchQuery(agentId, from, keyPrefix, operation, actor, labels, progress);
    }

    /**
     * {@return a copy restricted to events of the given actor}
     *
     * @param name the actor's name
     */
    public WatchQuery actor(String name) {
        return new WatchQuery(agentId, from, keyPrefix, kind, name, labels, progress);
    }

    /**
     * {@return a copy that also requires the given label}
     *
     * @param name the label's name
     * @param value the required value
     */
    public WatchQuery label(String name, String value) {
        var more = new LinkedHashMap<>(labels);
        more.put(name, value);
        return new WatchQuery(agentId, from, keyPrefix, kind, actor, more, progress);
    }

    /**
     * {@return a copy with the given interval for progress notifications}
     *
     * @param interval how often the server reports its position while nothing matches; at least 100 ms
     */
    public WatchQuery progress(Duration interval) {
        return new WatchQuery(agentId, from, keyPrefix, kind, actor, labels, interval);
    }
}
