package io.statehouse.node.timeline;

import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalPage;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.view.StateView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps the numbers of list items on a timeline to the numbers that earlier merges gave them on the parent.
 *
 * <p>The mapping is derived from the merge commits and is not stored. A merge's read set has the number of the last item
 * on the timeline, and its events have the consecutive numbers on the parent.
 */
final class MergedItems {
    /** Each merge commit is read twice and can be several MiB. */
    private static final int MERGES_PER_STEP = 16;

    private final TimelineComparison.Sides sides;
    private final Set<Key> lists;

    /** By list, then by the run's first number on the timeline. */
    private final Map<Key, NavigableMap<Long, Run>> runs = new HashMap<>();

    /** By list, then by the run's first number on the parent. */
    private final Map<Key, NavigableMap<Long, Run>> runsOnParent = new HashMap<>();

    private CommitTs next;

    /** The items that one merge appended to one list. */
    private record Run(long first, long firstOnParent, long count) {}

    /** @param lists the timeline's lists to map */
    MergedItems(TimelineComparison.Sides sides, Set<Key> lists) {
        this.sides = sides;
        this.lists = lists;
        this.next = sides.timeline().created().commitTs();
    }

    /** Reads one page of merges and returns whether it was the last. */
    boolean step(PastViews past) {
        if (lists.isEmpty()) {
            return true;
        }
        var marks = new JournalQuery.Scope.OfAgent(
                MergeService.markOf(sides.timeline(), null).agent());
        JournalPage page = past.read(
                new JournalQuery(marks, next, sides.at(), false), MERGES_PER_STEP, TimelineComparison.BYTES_PER_STEP);
        for (CommittedTransaction mark : page.events()) {
            // The page has only the events of the mark.
            add(Objects.requireNonNull(past.machine().journal().find(mark.commitTs())), past.present());
        }
        if (page.next() == null) {
            return true;
        }
        next = page.next();
        return false;
    }

    /** Returns the parent's copy of an item, or null if no merge appended it there. */
    @Nullable
    Key onParent(ListItem item) {
        Run run = floor(runs, item.list(), item.number());
        return run == null || item.number() >= run.first() + run.count()
                ? null
                : new ListItem(sides.parentOf(item.list()), run.firstOnParent() + item.number() - run.first()).key();
    }

    /** Returns whether the parent's item with this number is a copy of one from the timeline's list. */
    boolean isFromTimeline(Key list, long numberOnParent) {
        Run run = floor(runsOnParent, list, numberOnParent);
        return run != null && numberOnParent < run.firstOnParent() + run.count();
    }

    private static @Nullable Run floor(Map<Key, NavigableMap<Long, Run>> index, Key list, long number) {
        NavigableMap<Long, Run> ofList = index.get(list);
        Map.Entry<Long, Run> found = ofList == null ? null : ofList.floorEntry(number);
        return found == null ? null : found.getValue();
    }

    private void add(CommittedTransaction merge, StateView present) {
        Map<Key, Long> firsts = new HashMap<>();
        Map<Key, Long> counts = new HashMap<>();
        List<KeyEvent> events = merge.events();
        for (int index = 0; index < events.size(); index++) {
            if (ListItem.isAppend(events, index)
                    || ListItem.isAppendOfErasedItem(events.get(index), merge.commitTs(), present)) {
                KeyEvent counter = events.get(index);
                firsts.putIfAbsent(counter.key(), counter.version());
                counts.merge(counter.key(), 1L, Long::sum);
            }
        }
        for (RecordedRead read : merge.readSet()) {
            Key parents = sides.parentOf(read.key());
            Long first = firsts.get(parents);
            Long count = counts.get(parents);
            if (first != null && count != null && lists.contains(read.key())) {
                var run = new Run(read.version() - count + 1, first, count);
                runs.computeIfAbsent(read.key(), list -> new TreeMap<>()).put(run.first(), run);
                runsOnParent
                        .computeIfAbsent(read.key(), list -> new TreeMap<>())
                        .put(first, run);
            }
        }
    }
}
