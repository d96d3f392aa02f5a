package io.statehouse.client;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Selects the events of a replay. Start with {@link #of} or {@link #allAgents} and add filters.
 *
 * @param agentId the agent ID, or empty for all agents of the client's namespace
 * @param isOfAllNamespaces whether to include every commit of the store in full; {@code agentId} is then empty
 * @param from the first {@code commit_ts}, inclusive, or null to start at the beginning
 * @param to the last {@code commit_ts}, inclusive, or null for the latest commit when the replay starts
 * @param limit the maximum number of events, or 0 for no limit
 * @param newestFirst whether to list events in reverse order
 * @param keyPrefix the prefix of a key that an event must modify, or empty for any
 * @param kind the type of operation that an event must contain
 * @param actor the actor that an event must have, or empty for any
 * @param labels the labels that an event must all have
 * @param fromTime the earliest commit time, inclusive and with millisecond precision, or null
 * @param toTime the latest commit time, inclusive and with millisecond precision, or null
 * @param read the consistency level
 */
public record ReplayQuery(
        String agentId,
        boolean isOfAllNamespaces,
        @Nullable Long from,
        @Nullable Long to,
        long limit,
        boolean newestFirst,
        String keyPrefix,
        Kind kind,
        String actor,
        Map<String, String> labels,
        @Nullable Instant fromTime,
        @Nullable Instant toTime,
        Read read) {
    /** A filter on the type of operation that an event contains. */
    public enum Kind {
        /** Matches any operation. */
        ANY,
        /** Matches puts. */
        PUT,
        /** Matches deletes, including expiries. */
        DELETE,
        /** Matches only the deletes that the server makes when a key expires. */
        EXPIRY
    }

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if {@code limit} is negative
     */
    public ReplayQuery {
        labels = Collections.unmodifiableMap(new LinkedHashMap<>(labels));
        if (limit < 0) {
            throw new IllegalArgumentException("limit is " + limit + "; it must be 0 or more");
        }
    }

    /**
     * {@return a query for all events of an agent, oldest first}
     *
     * @param agentId the agent ID
     * @throws IllegalArgumentException if the ID is empty
     */
    public static ReplayQuery of(String agentId) {
        if (agentId.isEmpty()) {
            throw new IllegalArgumentException("agentId is empty; see allAgents()");
        }
        return new Draft(agentId, false).query();
    }

    /** {@return a query for all events in the client's namespace, oldest first} */
    public static ReplayQuery allAgents() {
        return new Draft("", false).query();
    }

    /** {@return a query for every commit of the store in full, oldest first} The client's namespace is ignored. */
    public static ReplayQuery allNamespaces() {
        return new Draft("", true).query();
    }

    /**
     * {@return a copy that starts at the given commit}
     *
     * @param commitTs the first commit, inclusive
     */
    public ReplayQuery from(long commitTs) {
        return with(draft -> draft.from = commitTs);
    }

    /**
     * {@return a copy that ends at the given commit}
     *
     * @param commitTs the last commit, inclusive
     */
    public ReplayQuery to(long commitTs) {
        return with(draft -> draft.to = commitTs);
    }

    /**
     * {@return a copy that lists at most the given number of events}
     *
     * @param events the limit, or 0 for none
     * @throws IllegalArgumentException if the limit is negative
     */
    public ReplayQuery limit(long events) {
        return with(draft -> draft.limit = events);
    }

    /**
     * {@return a copy that lists the most recent events, newest first, without reading older ones}
     *
     * @param events the limit, or 0 for none
     */
    public ReplayQuery newest(long events) {
        return with(draft -> {
            draft.limit = events;
            draft.newestFirst = true;
        });
    }

    /**
     * {@return a copy restricted to events that modify a key with the given prefix}
     *
     * @param start the key prefix
     */
    public ReplayQuery keyPrefix(String start) {
        return with(draft -> draft.keyPrefix = start);
    }

    /**
     * {@return a copy restricted to events that contain the given type of operation}
     *
     * @param operation the type of operation
     */
    public ReplayQuery kind(Kind operation) {
        return with(draft -> draft.kind = operation);
    }

    /**
     * {@return a copy restricted to events of the given actor}
     *
     * @param name the actor's name
     */
    public ReplayQuery actor(String name) {
        return with(draft -> draft.actor = name);
    }

    /**
     * {@return a copy that also requires the given label}
     *
     * @param name the label's name
     * @param value the required value
     */
    public ReplayQuery label(String name, String value) {
        return with(draft -> draft.labels.put(name, value));
    }

    /**
     * {@return a copy restricted to a time interval, with millisecond precision}
     *
     * @param first the earliest time, inclusive, or null for no lower bound
     * @param last the latest time, inclusive, or null for no upper bound
     */
    public ReplayQuery between(@Nullable Instant first, @Nullable Instant last) {
        return with(draft -> {
            draft.fromTime = first;
            draft.toTime = last;
        });
    }

    /**
     * {@return a copy with the given read options}
     *
     * @param how the consistency level
     */
    public ReplayQuery read(Read how) {
        return with(draft -> draft.read = how);
    }

    private ReplayQuery with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return draft.query();
    }

    /** A mutable copy of the query, used to change one field. */
    private static final class Draft {
        private final String agentId;
        private final boolean isOfAllNamespaces;
        private final Map<String, String> labels = new LinkedHashMap<>();
        private @Nullable Long from;
        private @Nullable Long to;
        private long limit;
        private boolean newestFirst;
        private String keyPrefix = "";
        private Kind kind = Kind.ANY;
        private String actor = "";
        private @Nullable Instant fromTime;
        private @Nullable Instant toTime;
        private Read read = Read.linearizable();

        Draft(String agentId, boolean isOfAllNamespaces) {
            this.agentId = agentId;
            this.isOfAllNamespaces = isOfAllNamespaces;
        }

        Draft(ReplayQuery query) {
            this(query.agentId, query.isOfAllNamespaces);
            labels.putAll(query.labels);
            from = query.from;
            to = query.to;
            limit = query.limit;
            newestFirst = query.newestFirst;
            keyPrefix = query.keyPrefix;
            kind = query.kind;
            actor = query.actor;
            fromTime = query.fromTime;
            toTime = query.toTime;
            read = query.read;
        }

        ReplayQuery query() {
            return new ReplayQuery(
                    agentId,
                    isOfAllNamespaces,
                    from,
                    to,
                    limit,
                    newestFirst,
                    keyPrefix,
                    kind,
                    actor,
                    labels,
                    fromTime,
                    toTime,
                    read);
        }
    }
}
