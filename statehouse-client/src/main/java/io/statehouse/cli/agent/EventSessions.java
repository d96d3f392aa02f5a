package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CommandContext;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseException.Refused;
import io.statehouse.proto.agent.EventContract;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.EventContract.EventsPage;
import io.statehouse.proto.agent.EventContract.ReadEvents;
import io.statehouse.proto.agent.SessionContract;
import io.statehouse.proto.agent.SessionContract.GetSession;
import io.statehouse.proto.agent.SessionContract.ListSessionIds;
import io.statehouse.proto.agent.SessionContract.SessionIdPage;
import io.statehouse.proto.agent.SessionContract.SessionInfo;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and imports event sessions for the {@code session} commands. */
final class EventSessions {
    /** The server may end a page sooner if its events are large. */
    private static final long PAGE_EVENTS = 1_000;

    private final AgentCalls calls;

    /** Connects, so that invalid global options are reported before any file is touched. */
    EventSessions(CommandContext context) {
        this.calls = AgentCalls.of(context);
    }

    /** A consumer that may write to a file. */
    interface Reader<T> {
        void read(T item) throws IOException;
    }

    /** The events to read. The range of sequence numbers includes both ends; null does not filter. */
    record Selection(
            long first,
            long last,
            @Nullable List<String> types,
            @Nullable String fromTime,
            @Nullable String toTime) {
        static Selection upTo(long last) {
            return new Selection(1, last, null, null, null);
        }
    }

    /** Returns how many sequence numbers precede the first event of a session that started again after a purge. */
    static long purgedEvents(SessionInfo session) {
        return session.firstSequence() == null ? 0 : session.firstSequence() - 1;
    }

    /** Reads the ids of all sessions, oldest first. */
    void ids(Reader<String> reader) throws IOException {
        Long next = 1L;
        while (next != null) {
            SessionIdPage page = calls.read(SessionContract.IDS, new ListSessionIds(next, null))
                    .value();
            for (String id : page.ids()) {
                reader.read(id);
            }
            next = page.next();
        }
    }

    Response<SessionInfo> get(String id) {
        return calls.read(SessionContract.GET, new GetSession(id, null));
    }

    /** Returns a session, or null if it does not exist. */
    @Nullable
    SessionInfo find(String id) {
        try {
            return get(id).value();
        } catch (Refused e) {
            if (e.code() == RefusalCode.KEY_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    /** Imports the contents of files as they are, which leaves their validation to the server. */
    void importEvents(Map<String, ?> params) {
        calls.agents().execute(EventContract.IMPORT.name(), params);
    }

    /** Reads events in order. */
    void events(String id, Selection wanted, Reader<Response<EventInfo>> reader) throws IOException {
        Long next = Math.max(1, wanted.first());
        while (next != null && next <= wanted.last()) {
            long limit = Math.min(PAGE_EVENTS, wanted.last() - next + 1);
            Response<EventsPage> page = calls.read(
                    EventContract.READ,
                    new ReadEvents(id, next, limit, wanted.types(), wanted.fromTime(), wanted.toTime()));
            for (Response<EventInfo> event : AgentCalls.items(
                    EventContract.READ, page.json(), page.value().events())) {
                reader.read(event);
            }
            next = page.value().nextSeq();
        }
    }
}
