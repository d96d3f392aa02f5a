package io.statehouse.client;

import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.EventContract;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.EventContract.EventTotals;
import io.statehouse.proto.agent.EventContract.EventsPage;
import io.statehouse.proto.agent.EventContract.GetState;
import io.statehouse.proto.agent.EventContract.GetTotals;
import io.statehouse.proto.agent.EventContract.ReadEvents;
import io.statehouse.proto.agent.EventContract.StateInfo;
import io.statehouse.proto.agent.EventContract.TokenTotals;
import io.statehouse.proto.agent.EventContract.TotalsBy;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.SessionContract;
import io.statehouse.proto.agent.SessionContract.CreateSession;
import io.statehouse.proto.agent.SessionContract.DeleteSession;
import io.statehouse.proto.agent.SessionContract.GetSession;
import io.statehouse.proto.agent.SessionContract.ListSessions;
import io.statehouse.proto.agent.SessionContract.OpenWriter;
import io.statehouse.proto.agent.SessionContract.SessionInfo;
import io.statehouse.proto.agent.SessionContract.WriterPolicy;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Event sessions: append-only logs of typed events, with token and cost accounting. Obtain an instance from
 * {@link StatehouseClient#sessions()}.
 *
 * <p>Calls that name a session that does not exist are refused with {@code KEY_NOT_FOUND}.
 *
 * {@snippet :
 * db.sessions().getOrCreate("research-7");
 * db.sessions().append("research-7", "user_message", Map.of("content", "find it"));
 * SessionState state = db.sessions().state("research-7");
 * }
 */
public final class Sessions {
    private static final long PAGE_EVENTS = 1_000;

    private final AgentClient agents;

    Sessions(AgentClient agents) {
        this.agents = agents;
    }

    /** The policy for a second writer of a session. */
    public enum Writers {
        /** Any caller may append. */
        APPEND,
        /** A writer needs the lease from {@link Sessions#openWriter}, and a second writer is refused. */
        REJECT,
        /** A writer needs the lease from {@link Sessions#openWriter}, and a second writer takes it over. */
        FENCED
    }

    /** The metadata by which {@link Sessions#usageBy} groups events. */
    public enum Grouping {
        /** By {@link NewEvent#model}. */
        MODEL,
        /** By {@link NewEvent#tool}. */
        TOOL,
        /** By {@link NewEvent#worker}. */
        WORKER
    }

    /**
     * A session without its events.
     *
     * @param id the session ID
     * @param name the display name, or empty
     * @param createdAt the time of creation
     * @param updatedAt the time of the last event, or of creation
     * @param eventCount the number of events
     * @param labels the labels
     * @param writers the policy for a second writer
     */
    public record Info(
            String id,
            String name,
            Instant createdAt,
            Instant updatedAt,
            long eventCount,
            Map<String, String> labels,
            Writers writers) {}

    /**
     * Sums over events. Tokens and cost count only {@code llm_request} and {@code llm_response} events.
     *
     * @param events the number of events
     * @param tokensIn the input tokens
     * @param tokensOut the output tokens
     * @param costUsd the exact cost, in US dollars
     * @param toolCalls the number of {@code tool_called} events
     * @param errors the number of {@code "error"} events
     */
    public record Usage(
            long events, BigInteger tokensIn, BigInteger tokensOut, BigDecimal costUsd, long toolCalls, long errors) {}

    /**
     * Creates a session that any caller may append to.
     *
     * @param id the session ID, which must never have been used; empty to generate one
     * @return the session
     * @throws StatehouseException.Refused with {@code RULE_BROKEN} if the session exists or was deleted
     */
    public Info create(String id) {
        return create(id, "", Map.of(), Writers.APPEND);
    }

    /**
     * Creates a session.
     *
     * @param id the session ID, which must never have been used; empty to generate one
     * @param name a display name, or empty
     * @param labels labels by which {@link #list} finds the session
     * @param writers the policy for a second writer
     * @return the session
     * @throws StatehouseException.Refused with {@code RULE_BROKEN} if the session exists or was deleted
     */
    public Info create(String id, String name, Map<String, String> labels, Writers writers) {
        var request = new CreateSession(id.isEmpty() ? null : id, name, labels, WriterPolicy.valueOf(writers.name()));
        return info(agents.call(SessionContract.CREATE, request));
    }

    /**
     * Returns a session, after creating it if it does not exist. A restarted agent uses this to resume.
     *
     * @param id the session ID
     * @return the session
     * @throws StatehouseException.Refused with {@code RULE_BROKEN} if the session was deleted
     */
    public Info getOrCreate(String id) {
        try {
            return find(id).orElseGet(() -> create(id));
        } catch (StatehouseException.Refused e) {
            if (e.code() != RefusalCode.RULE_BROKEN) {
                throw e;
            }
            // Another worker may have created it in between.
            return find(id).orElseThrow(() -> e);
        }
    }

    /**
     * {@return a session without its events}
     *
     * @param id the session ID
     */
    public Info get(String id) {
        return info(agents.call(SessionContract.GET, new GetSession(id, null)));
    }

    /**
     * {@return a session without its events, or empty if it does not exist}
     *
     * @param id the session ID
     */
    public Optional<Info> find(String id) {
        try {
            return Optional.of(get(id));
        } catch (StatehouseException.Refused e) {
            if (e.code() == RefusalCode.KEY_NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * {@return the sessions that have all the given labels, newest first}
     *
     * @param labels the labels; empty for all sessions
     * @param offset the number of matching sessions to skip
     * @param limit the most sessions to return, up to 1,000
     */
    public List<Info> list(Map<String, String> labels, int offset, int limit) {
        var request = new ListSessions((long) limit, (long) offset, labels, null, null);
        return agents.call(SessionContract.LIST, request).stream()
                .map(Sessions::info)
                .toList();
    }

    /**
     * Acquires the lease that makes the caller the session's only writer. Pass it to {@link NewEvent#fence}, and renew
     * it with {@link Leases#renew}.
     *
     * @param id the ID of a session whose policy is not {@link Writers#APPEND}
     * @param writer the writer's name
     * @param timeToLive how long the lease lasts unless it is renewed
     * @return the lease
     * @throws StatehouseException.Refused with {@code RULE_BROKEN} if the policy rejects this writer
     */
    public Lease openWriter(String id, String writer, Duration timeToLive) {
        return Lease.of(
                writer,
                agents.call(SessionContract.OPEN_WRITER, new OpenWriter(id, writer, timeToLive.toMillis(), 0L)));
    }

    /**
     * Appends an event without metadata.
     *
     * @param id the session ID
     * @param type the event type, such as {@code user_message}
     * @param payload any value that {@link Json#of} accepts, up to 64 MiB
     * @return the event with its sequence number and time
     */
    public SessionEvent append(String id, String type, @Nullable Object payload) {
        return append(id, NewEvent.of(type, payload));
    }

    /**
     * Appends an event atomically with the update of the session's totals.
     *
     * @param id the session ID
     * @param event the event
     * @return the event with its sequence number and time
     * @throws StatehouseException.Refused with {@code CONFLICT} if {@link NewEvent#after} does not hold, or with
     *     {@code FENCED} if the lease was lost
     */
    public SessionEvent append(String id, NewEvent event) {
        return SessionEvent.of(agents.call(event.transactionId(), EventContract.APPEND, event.request(id)));
    }

    /**
     * {@return all events of a session, in order} The stream fetches them page by page as it is consumed.
     *
     * @param id the session ID
     */
    public Stream<SessionEvent> events(String id) {
        return events(id, 1);
    }

    /**
     * {@return events of a session, in order} The stream fetches them page by page as it is consumed.
     *
     * @param id the session ID
     * @param first the sequence number at which to start
     * @param types the event types to include; none for all
     */
    public Stream<SessionEvent> events(String id, long first, String... types) {
        List<String> wanted = List.of(types);
        Iterator<SessionEvent> events = new Iterator<>() {
            private Iterator<EventInfo> page = Collections.emptyIterator();
            private @Nullable Long next = first;

            @Override
            public boolean hasNext() {
                while (!page.hasNext() && next != null) {
                    EventsPage read =
                            agents.call(EventContract.READ, new ReadEvents(id, next, PAGE_EVENTS, wanted, null, null));
                    page = read.events().iterator();
                    next = read.nextSeq();
                }
                return page.hasNext();
            }

            @Override
            public SessionEvent next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return SessionEvent.of(page.next());
            }
        };
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(events, Spliterator.ORDERED), false);
    }

    /**
     * {@return a session's totals and the latest appended payload of each event type} The server computes the result
     * without reading the events.
     *
     * @param id the session ID
     */
    public SessionState state(String id) {
        StateInfo state = agents.call(EventContract.STATE, new GetState(id));
        Map<String, Json> data = new LinkedHashMap<>();
        state.data().forEach((type, payload) -> data.put(type, Json.ofResult(payload)));
        return new SessionState(
                state.version(),
                data,
                state.lastEventAt() == null ? null : Instant.parse(state.lastEventAt()),
                state.eventCount(),
                state.tokens().in(),
                state.tokens().out(),
                state.tokens().costUsd(),
                state.toolCalls(),
                state.errors());
    }

    /**
     * {@return the usage of each model, tool or worker in a session, by name}
     *
     * @param id the session ID
     * @param grouping the metadata to group by
     */
    public Map<String, Usage> usageBy(String id, Grouping grouping) {
        RawJson totals = agents.call(EventContract.TOTALS, new GetTotals(id, TotalsBy.valueOf(grouping.name()), null));
        Map<String, Usage> usage = new LinkedHashMap<>();
        AgentJson.members(totals.text())
                .forEach((name, one) -> usage.put(name, usage(AgentJson.parse(EventTotals.class, one.text()))));
        return Collections.unmodifiableMap(usage);
    }

    /**
     * Deletes a session but keeps its events in the store; {@link #purge} deletes them too. The session ID cannot be
     * used again.
     *
     * @param id the session ID
     */
    public void delete(String id) {
        agents.call(SessionContract.DELETE, new DeleteSession(id, null));
    }

    /**
     * Deletes a session with its events; see {@link AgentClient#purgeSession}.
     *
     * @param id the session ID
     */
    public void purge(String id) {
        agents.purgeSession(id);
    }

    private static Usage usage(EventTotals totals) {
        TokenTotals tokens = Objects.requireNonNullElse(totals.tokens(), TokenTotals.ZERO);
        return new Usage(
                Objects.requireNonNullElse(totals.events(), 0L),
                tokens.in(),
                tokens.out(),
                tokens.costUsd(),
                Objects.requireNonNullElse(totals.toolCalls(), 0L),
                Objects.requireNonNullElse(totals.errors(), 0L));
    }

    private static Info info(SessionInfo session) {
        return new Info(
                session.id(),
                Objects.requireNonNullElse(session.name(), ""),
                Instant.parse(session.createdAt()),
                Instant.parse(session.updatedAt()),
                session.eventCount(),
                Objects.requireNonNullElse(session.labels(), Map.of()),
                Writers.valueOf(session.writers().name()));
    }
}
