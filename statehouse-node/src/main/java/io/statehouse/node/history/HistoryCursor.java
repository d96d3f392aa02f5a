package io.statehouse.node.history;

import io.statehouse.node.caller.EventAccess;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.journal.JournalPage;
import io.statehouse.statemachine.journal.JournalQuery;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A position in a replay. Between reads it holds no page, snapshot or iterator, so an idle reader is cheap.
 *
 * <p>Not thread-safe.
 */
public final class HistoryCursor {
    private final Source source;
    private final HistoryFilter filter;
    private @Nullable JournalQuery rest;
    private long eventsLeft;

    /** Starts at the requested limit, so that a request for ten events does not read hundreds. */
    private final PageSize size;

    /**
     * The source of the events.
     *
     * @param viewer the reader's access
     */
    record Source(ReplicatedLog log, EventAccess viewer) {}

    HistoryCursor(Source source, JournalQuery query, HistoryFilter filter, long eventsMax) {
        this.source = source;
        this.filter = filter;
        this.eventsLeft = eventsMax;
        this.size = new PageSize(Math.clamp(eventsMax, 1, PageSize.ROWS_MAX));
        this.rest = query.from().isAfter(query.to()) ? null : query;
    }

    public boolean isDone() {
        return rest == null || eventsLeft == 0;
    }

    /** Returns the commit from which this or another cursor would resume, or null if the replay is done. */
    public @Nullable CommitTs next() {
        JournalQuery query = rest;
        if (query == null || eventsLeft == 0) {
            return null;
        }
        return query.isReverse() ? query.to() : query.from();
    }

    /** Reads one page of bounded size and passes all its matching events to the reader. */
    public void advance(Consumer<CommittedTransaction> reader) {
        JournalQuery query = rest;
        if (query == null || eventsLeft == 0) {
            return;
        }
        source.viewer.require();
        JournalPage page = source.log.query(machine -> machine.journal().read(query, size.rows(), size.bytes()));
        int matched = 0;
        for (CommittedTransaction event : page.events()) {
            CommittedTransaction matching = filter.apply(event);
            if (matching != null && eventsLeft > 0) {
                reader.accept(source.viewer.shown(matching));
                eventsLeft--;
                matched++;
            }
        }
        rest = page.next() == null ? null : from(query, page.next());
        size.follow(page, matched, eventsLeft);
    }

    private static JournalQuery from(JournalQuery query, CommitTs bound) {
        return query.isReverse()
                ? new JournalQuery(query.scope(), query.from(), bound, true)
                : new JournalQuery(query.scope(), bound, query.to(), false);
    }
}
