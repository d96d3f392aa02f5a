package io.statehouse.node.history;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.StateService;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.journal.Journal;
import io.statehouse.statemachine.journal.JournalQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Computes a histogram of commits over time spans.
 *
 * <p>The work is bounded regardless of the length of the history: span boundaries are found by binary search, commits
 * are counted up to a limit, and the rest is estimated by sampling.
 */
public final class ActivityService {
    public static final int SPANS_MAX = 400;

    /** Commits scanned per request, divided among its spans; each span gets at least the minimum below. */
    private static final int COUNTED_MAX = 5_000;

    private static final int COUNTED_OF_SPAN_MIN = 64;

    /** Each sample after the exact count scans the span's budget divided by this number. */
    private static final int SAMPLE_DIVISOR = 16;

    /**
     * The remainder of a span is extrapolated once it is this many times shorter than the part already covered, because
     * each sample has a high fixed cost.
     */
    private static final int REST = 4;

    /** Upper bound on timestamps, so that arithmetic on them cannot overflow. */
    private static final long MILLIS_MAX = Long.MAX_VALUE / (2 * SPANS_MAX);

    private final StateService state;
    private final LimitGuard guard;

    public ActivityService(StateService state, LimitGuard guard) {
        this.state = state;
        this.guard = guard;
    }

    /**
     * The range to count.
     *
     * @param start null for the oldest commit in scope
     * @param end null for the newest commit
     * @param spans the number of spans
     */
    public record Query(
            JournalQuery.Scope scope,
            ReadPoint.@Nullable Moment start,
            ReadPoint.@Nullable Moment end,
            int spans,
            ReadPoint.Freshness freshness) {}

    /**
     * A nonempty span and its index among all spans.
     *
     * @param isEstimate whether there were too many commits to count exactly
     */
    public record Span(int index, long commits, boolean isEstimate, Mark first, Mark last) {}

    /** A commit and its wall time. */
    public record Mark(CommitTs at, long wallMillis) {}

    /**
     * The histogram for a time range.
     *
     * @param floor the oldest readable commit; zero if all history is retained
     * @param at the latest commit at the time of the query
     */
    public record Activity(
            List<Span> spans, long startMillis, long endMillis, CommitTs floor, long floorMillis, CommitTs at) {
        public Activity {
            spans = List.copyOf(spans);
        }
    }

    public CompletableFuture<Activity> count(CallContext caller, Query query) {
        if (query.spans() < 1 || query.spans() > SPANS_MAX) {
            throw Refusals.limitExceeded("spans", SPANS_MAX, Integer.toUnsignedLong(query.spans()));
        }
        guard.check(query.scope());
        return state.queryHistory(
                caller,
                HistoryService.namespaceOf(query.scope()),
                ReadPoint.present(query.freshness()),
                past -> new Count(past, query).activity());
    }

    /** The evaluation of one query. */
    private static final class Count {
        private final JournalQuery.Scope scope;
        private final int spans;
        private final Journal journal;
        private final CommitTs floor;
        private final CommitTs at;

        /** The time range that is divided into spans, followed by its first and last commits. */
        private final long startMillis;

        private final long endMillis;
        private final CommitTs first;
        private final CommitTs last;

        private Count(PastViews past, Query query) {
            scope = query.scope();
            spans = query.spans();
            journal = past.machine().journal();
            floor = past.floor(scope);
            at = past.present().at();
            Journal.Listed all = journal.list(new JournalQuery(scope, floor, at, false), 1);
            ReadPoint.Moment start = query.start() == null ? new ReadPoint.Moment.AtCommit(all.first()) : query.start();
            ReadPoint.Moment end = query.end() == null ? new ReadPoint.Moment.AtCommit(all.last()) : query.end();
            CommitTs from =
                    start instanceof ReadPoint.Moment.AtWall wall ? firstFrom(wall.wallMillis()) : commit(start);
            first = later(later(from, floor), new CommitTs(1));
            last = end instanceof ReadPoint.Moment.AtWall wall
                    ? journal.latestAt(wall.wallMillis())
                    : earlier(commit(end), at);
            startMillis = start instanceof ReadPoint.Moment.AtWall wall ? bounded(wall) : wallMillis(earlier(from, at));
            endMillis = Math.max(
                    startMillis, end instanceof ReadPoint.Moment.AtWall wall ? bounded(wall) : wallMillis(last));
        }

        private CommitTs firstFrom(long wallMillis) {
            return journal.latestAt(wallMillis - 1).next();
        }

        private CommitTs commit(ReadPoint.Moment moment) {
            return moment instanceof ReadPoint.Moment.AtCommit commit ? commit.commitTs() : at;
        }

        private static long bounded(ReadPoint.Moment.AtWall wall) {
            return Math.clamp(wall.wallMillis(), 0, MILLIS_MAX);
        }

        private static CommitTs earlier(CommitTs one, CommitTs other) {
            return one.isAfter(other) ? other : one;
        }

        private static CommitTs later(CommitTs one, CommitTs other) {
            return one.isAfter(other) ? one : other;
        }

        private long wallMillis(CommitTs commit) {
            return journal.wallMillis(commit);
        }

        private Activity activity() {
            List<Span> found = new ArrayList<>();
            if (!first.isAfter(last)) {
                CommitTs[] ends = new CommitTs[spans + 1];
                ends[0] = new CommitTs(first.value() - 1);
                ends[spans] = last;
                place(ends, 0, spans);
                for (int i = 0; i < spans; i++) {
                    Journal.Listed listed = journal.list(between(ends[i].next(), ends[i + 1]), countedMax());
                    if (listed.commits() > 0) {
                        found.add(span(i, listed));
                    }
                }
            }
            return new Activity(found, startMillis, endMillis, floor, wallMillis(floor), at);
        }

        private int countedMax() {
            return Math.max(COUNTED_OF_SPAN_MIN, COUNTED_MAX / spans);
        }

        private JournalQuery between(CommitTs from, CommitTs to) {
            return new JournalQuery(scope, from, to, false);
        }

        private Span span(int index, Journal.Listed listed) {
            long commits = listed.hasMore() ? estimate(listed) : listed.commits();
            return new Span(index, commits, listed.hasMore(), mark(listed.first()), mark(listed.last()));
        }

        private Mark mark(CommitTs at) {
            return new Mark(at, wallMillis(at));
        }

        /**
         * Returns the counted commits plus an estimate of the rest. Samples are taken right after the counted commits,
         * then at doubling distances from the first commit, but never more than halfway to the end. A gap is assumed to
         * have the mean density of its two samples, and a short remainder that of the last sample.
         */
        private long estimate(Journal.Listed listed) {
            int scannedMax = countedMax() / SAMPLE_DIVISOR;
            long first = listed.first().value();
            long last = listed.last().value();
            long end = listed.counted().value();
            long passed = 0;
            double density = 0;
            double commits = listed.commits();
            while (end < last) {
                long start = end + passed;
                Journal.Listed more = journal.count(between(new CommitTs(start + 1), listed.last()), scannedMax);
                if (more.commits() == 0) {
                    // Retention has removed them in the meantime.
                    break;
                }
                end = more.counted().value();
                double before = density;
                density = (double) more.commits() / (end - start);
                commits += passed * (before + density) / 2 + more.commits();
                passed = Math.min(end - first + 1, (last - end) / 2);
                if (end < last && (last - end) * REST <= end - first) {
                    return Math.round(commits + Math.max(1, density * (last - end)));
                }
            }
            return Math.round(commits);
        }

        /**
         * Recursively finds the last commit of each span between two known boundaries. Equal boundaries need no search.
         */
        private void place(CommitTs[] ends, int low, int high) {
            if (high - low < 2) {
                return;
            }
            int middle = (low + high) / 2;
            long millis = startMillis + (endMillis - startMillis) * middle / spans;
            ends[middle] = ends[low].equals(ends[high]) ? ends[low] : journal.latestAt(millis, ends[low], ends[high]);
            place(ends, low, middle);
            place(ends, middle, high);
        }
    }
}
