package io.statehouse.node.agent.review;

import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.RunTally;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.totals.Group;
import io.statehouse.node.agent.totals.IndexedRun;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.ReviewContract.FindRuns;
import io.statehouse.proto.agent.ReviewContract.RunOrder;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lists the {@link IndexedRun#rank ranks} of the runs that may match a search, in descending order.
 *
 * <p>If a filter has few runs, it reads only those. Otherwise it merges each day's ranking with the running runs.
 */
final class RankedRuns {
    /** The most runs that one request sorts in memory. */
    private static final int SORTED_MAX = 2_000;

    private static final int PAGE_KEYS = 64;

    private final MethodCall call;
    private final StateView view;
    private final Agent review;
    private final ReviewPeriod period;
    private final RunOrder order;
    private final String below;

    /** The next rank of each source, and the rest of that source. */
    private final TreeMap<String, Iterator<String>> heads = new TreeMap<>();

    private boolean isPartial;

    /** Starts with the highest rank that sorts before {@code below}. */
    RankedRuns(MethodCall call, StateView view, ReviewPeriod period, FindRuns request, RunOrder order, String below) {
        this.call = call;
        this.view = view;
        this.review = call.agent(ReservedKeys.RUN_REVIEW);
        this.period = period;
        this.order = order;
        this.below = below;
        Filter narrowest = tags(request).stream()
                .map(this::filter)
                .min(Comparator.comparingInt(filter -> filter.positions.size()))
                .orElse(null);
        if (order == RunOrder.TIME) {
            List<String> prefixes = narrowest == null ? List.of(IndexedRun.BY_TIME) : narrowest.prefixes;
            prefixes.forEach(prefix -> add(positions(prefix, below)));
        } else if (narrowest != null && narrowest.positions.size() <= SORTED_MAX) {
            addSorted(narrowest.positions);
        } else {
            period.days().forEach(day -> add(new Descending(IndexedRun.byRank(order, day), "", below)));
            List<String> running = filter(List.of(RunStatus.RUNNING.word())).positions;
            isPartial = running.size() > SORTED_MAX;
            addSorted(running);
        }
    }

    boolean isPartial() {
        return isPartial;
    }

    boolean hasNext() {
        return !heads.isEmpty();
    }

    String next() {
        Map.Entry<String, Iterator<String>> highest = Objects.requireNonNull(heads.pollLastEntry());
        add(highest.getValue());
        return highest.getKey();
    }

    /** Returns for each indexed filter the tags of which a matching run has at least one. */
    private static List<List<String>> tags(FindRuns request) {
        List<List<String>> tags = new ArrayList<>();
        if (request.labels() != null) {
            Group.counted(request.labels())
                    .forEach((name, value) ->
                            tags.add(List.of(IndexedRun.labelTag(name, value), IndexedRun.MORE_LABELS)));
        }
        if (request.score() != null) {
            tags.add(List.of(IndexedRun.SCORED));
        }
        RunStatus status = request.status();
        if (status != null && status != RunStatus.COMPLETED) {
            RunStatus stored = switch (status) {
                case RUNNING, ABANDONED, PARKED -> RunStatus.RUNNING;
                case PAUSED, READY -> RunStatus.PAUSED;
                case COMPLETED, FAILED, SUPERSEDED, CANCELLED -> status;
            };
            tags.add(List.of(stored.word()));
        }
        return tags;
    }

    /** The prefixes of a filter's tags, and its runs in the period, up to one more than can be sorted. */
    private record Filter(List<String> prefixes, List<String> positions) {}

    private Filter filter(List<String> tags) {
        Filter filter = new Filter(tags.stream().map(IndexedRun::byTag).toList(), new ArrayList<>());
        for (String prefix : filter.prefixes) {
            Iterator<String> tagged = positions(prefix, SearchCursor.TOP);
            while (filter.positions.size() <= SORTED_MAX && tagged.hasNext()) {
                filter.positions.add(tagged.next());
            }
        }
        return filter;
    }

    private Iterator<String> positions(String prefix, String before) {
        String end = IndexedRun.firstPosition(period.until().plusDays(1));
        return new Descending(
                prefix, IndexedRun.firstPosition(period.since()), end.compareTo(before) < 0 ? end : before);
    }

    private void addSorted(List<String> positions) {
        TreeSet<String> ranks = new TreeSet<>();
        for (String position : positions) {
            IndexedRun indexed = IndexedRun.find(view, review, position);
            IndexedRun current = indexed != null && indexed.status() == RunStatus.RUNNING ? upToDate(indexed) : indexed;
            if (current != null && current.isRankedBy(order)) {
                ranks.add(current.rank(order));
            }
        }
        add(ranks.headSet(below, false).descendingIterator());
    }

    private IndexedRun upToDate(IndexedRun indexed) {
        EventKeys keys = EventKeys.of(call, indexed.sessionId());
        RunTally tally = RunTally.read(view, keys, indexed.runHash());
        StoredRun run = order == RunOrder.DURATION ? StoredRun.byHash(view, keys, indexed.runHash()) : null;
        return new IndexedRun(
                indexed.position(),
                indexed.sessionId(),
                indexed.status(),
                IndexedRun.costRank(tally.sums().pricedCost()),
                IndexedRun.costRank(tally.sums().estimatedCost()),
                run == null ? indexed.durationMs() : run.activeMillis(tally.lastCallMillis()),
                indexed.tags());
    }

    /** Takes the first rank of a source that no other source has offered. */
    private void add(Iterator<String> source) {
        while (source.hasNext()) {
            if (heads.putIfAbsent(source.next(), source) == null) {
                return;
            }
        }
    }

    /** Iterates over the names under a prefix between two bounds, without the prefix. */
    private final class Descending implements Iterator<String> {
        private final String prefix;
        private final String lowest;
        private final Deque<String> page = new ArrayDeque<>();
        private @Nullable String after;

        Descending(String prefix, String lowest, String before) {
            this.prefix = prefix;
            this.lowest = prefix + lowest;
            this.after = prefix + before;
        }

        @Override
        public boolean hasNext() {
            while (page.isEmpty() && after != null) {
                ListPage<String> read = view.keys(
                        review, new PageRequest(prefix, after, PAGE_KEYS, Long.MAX_VALUE, PageRequest.Order.LAST_NAME));
                page.addAll(read.items());
                after = read.next();
            }
            return !page.isEmpty() && page.getFirst().compareTo(lowest) >= 0;
        }

        @Override
        public String next() {
            return page.removeFirst().substring(prefix.length());
        }
    }
}
