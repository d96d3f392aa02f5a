package io.statehouse.node.history;

import io.statehouse.node.caller.EventAccess;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.journal.Journal;
import io.statehouse.statemachine.journal.JournalPage;
import io.statehouse.statemachine.journal.JournalQuery;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A position in a watch: an unbounded replay that waits for new commits at the end of the journal.
 *
 * <p>The cursor pulls from the journal like a replay, so it never skips or repeats an event, and a slow reader delays
 * nobody else. Not thread-safe.
 */
public final class WatchCursor {
    private final ReplicatedLog log;
    private final Range range;
    private final PageSize size;
    private CommitTs next;
    private boolean isAtEnd;

    /**
     * The events to watch.
     *
     * @param viewer the reader's access
     */
    public record Range(JournalQuery.Scope scope, HistoryFilter filter, EventAccess viewer) {}

    /** Creates a cursor that starts at a commit, which may be in the future. */
    public WatchCursor(ReplicatedLog log, Range range, CommitTs start) {
        this(log, range, start, PageSize.ROWS_MAX);
    }

    /** Creates a cursor with the given number of rows in its first page. */
    public WatchCursor(ReplicatedLog log, Range range, CommitTs start, int pageRows) {
        this.log = log;
        this.range = range;
        this.next = start;
        this.size = new PageSize(pageRows);
    }

    /** Returns the first commit not yet read, from which the watch can be resumed. */
    public CommitTs next() {
        return next;
    }

    /** Returns whether the last {@link #advance} reached the latest commit applied on this node. */
    public boolean isAtEnd() {
        return isAtEnd;
    }

    /** Whether this node knows a leader. Without one it may be cut off, and its watches would stall unnoticed. */
    public boolean knowsLeader() {
        return log.leadership().leader() != null;
    }

    /** Completes when there may be a new commit in scope. Canceling the future removes the wait. */
    public CompletableFuture<Void> awaitNext() {
        return log.awaitCommit(range.scope, next);
    }

    /** Reads one page of bounded size and passes all its matching events to the reader. */
    public void advance(Consumer<CommittedTransaction> reader) {
        range.viewer.require();
        Seen seen = log.query(machine -> {
            CommitTs last = machine.view().at();
            return new Seen(last, read(machine.journal(), last));
        });
        int matched = 0;
        for (CommittedTransaction transaction : seen.page.events()) {
            CommittedTransaction matching = range.filter.apply(transaction);
            if (matching != null) {
                reader.accept(range.viewer.shown(matching));
                matched++;
            }
        }
        size.follow(seen.page, matched, Long.MAX_VALUE);
        CommitTs resumeAt = seen.page.next();
        isAtEnd = resumeAt == null;
        if (resumeAt != null) {
            next = resumeAt;
        } else if (!next.isAfter(seen.last)) {
            next = seen.last.next();
        }
    }

    private JournalPage read(Journal journal, CommitTs last) {
        JournalQuery query = new JournalQuery(range.scope, next, last, false);
        try {
            return journal.read(query, size.rows(), size.bytes());
        } catch (CompactedException e) {
            if (!isAtEnd) {
                throw e;
            }
            // Commits outside the scope may have moved the retention floor past an idle cursor. Fail only if a commit
            // in scope was lost.
            Journal.Listed listed = journal.count(query, 1);
            return listed.commits() == 0
                    ? new JournalPage(List.of(), null)
                    : journal.read(
                            new JournalQuery(range.scope, listed.first(), last, false), size.rows(), size.bytes());
        }
    }

    private record Seen(CommitTs last, JournalPage page) {}
}
