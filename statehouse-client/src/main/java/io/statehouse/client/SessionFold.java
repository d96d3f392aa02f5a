package io.statehouse.client;

import io.statehouse.proto.agent.EventContract;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.EventContract.EventsPage;
import io.statehouse.proto.agent.EventContract.ReadEvents;
import io.statehouse.proto.agent.SessionContract;
import io.statehouse.proto.agent.SessionContract.GetSession;
import io.statehouse.proto.agent.SessionContract.SessionInfo;

/** Reads a session's events page by page and folds them, so that no more than a page is held at once. */
final class SessionFold {
    /** The server may end a page sooner if its events are large. */
    private static final long PAGE_EVENTS_MAX = 1_000;

    private final AgentClient agents;
    private final String sessionId;

    SessionFold(AgentClient agents, String sessionId) {
        this.agents = agents;
        this.sessionId = sessionId;
    }

    /** Folds from an earlier result up to the current last event. Events appended meanwhile are left to the next fold. */
    <S> Folded<S> fold(Reducer<S> reducer, Folded<S> earlier) {
        SessionInfo session = agents.call(SessionContract.GET, new GetSession(sessionId, null));
        long last = session.eventCount();
        if (earlier.sequence() > last) {
            throw new IllegalArgumentException(
                    "session " + sessionId + " has " + last + " events, but the earlier result covers "
                            + earlier.sequence() + ", so it belongs to another session");
        }
        long purged = session.firstSequence() == null ? 0 : session.firstSequence() - 1;
        // A session that started again after a purge no longer has the events that an earlier result covers.
        Folded<S> folded = earlier.sequence() < purged ? new Folded<>(reducer.initial(), purged) : earlier;
        while (folded.sequence() < last) {
            folded = foldPage(reducer, folded, Math.min(PAGE_EVENTS_MAX, last - folded.sequence()));
        }
        return folded;
    }

    private <S> Folded<S> foldPage(Reducer<S> reducer, Folded<S> before, long limit) {
        EventsPage page = agents.call(
                EventContract.READ, new ReadEvents(sessionId, before.sequence() + 1, limit, null, null, null));
        S state = before.state();
        long sequence = before.sequence();
        for (EventInfo item : page.events()) {
            SessionEvent event = SessionEvent.of(item);
            if (event.sequenceNumber() != sequence + 1) {
                throw missing(sequence + 1);
            }
            state = reducer.apply(state, event);
            sequence++;
        }
        if (sequence == before.sequence()) {
            throw missing(sequence + 1);
        }
        return new Folded<>(state, sequence);
    }

    private IllegalStateException missing(long number) {
        return new IllegalStateException("event " + number + " of session " + sessionId + " no longer exists");
    }
}
