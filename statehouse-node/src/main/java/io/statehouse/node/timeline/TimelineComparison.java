package io.statehouse.node.timeline;

import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.service.EntryPairs;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Compares the keys written on a timeline with its parent, in steps of bounded work. */
final class TimelineComparison {
    static final int ROWS_PER_STEP = 256;
    static final long BYTES_PER_STEP = 1 << 20;

    /** More of the parent's own items than one merge can delete; counting stops here. */
    private static final int PARENT_ITEMS_MAX = 10_001;

    private final Sides sides;
    private final TimelineWrites writes;
    private final Map<Key, MergeService.Difference> changes = new LinkedHashMap<>();

    /** Null until all writes are collected. */
    private @Nullable MergedItems merged;

    /** The keys left to compare; null until the earlier merges are read. */
    private @Nullable Iterator<Key> rest;

    /**
     * The two sides of a comparison.
     *
     * @param agent the only agent to compare; null = all
     * @param base the commit as of which the timeline was forked or last merged
     * @param merged the commit of the last merge, or of the fork if there was none
     * @param at the commit as of which both sides are read
     */
    record Sides(LiveTimeline timeline, @Nullable String agent, CommitTs base, CommitTs merged, CommitTs at) {
        Key parentOf(Key key) {
            return new Agent(
                            timeline.parent().timeline(),
                            timeline.namespace(),
                            key.agent().id())
                    .key(key.name());
        }

        JournalQuery.Scope written() {
            return agent == null
                    ? new JournalQuery.Scope.OfNamespace(timeline.timeline(), timeline.namespace())
                    : new JournalQuery.Scope.OfAgent(new Agent(timeline.timeline(), timeline.namespace(), agent));
        }
    }

    TimelineComparison(Sides sides) {
        this.sides = sides;
        this.writes = new TimelineWrites(sides);
    }

    Sides sides() {
        return sides;
    }

    /** Does the next part of the work and returns whether the comparison is complete. */
    boolean step(PastViews past) {
        if (merged == null) {
            if (writes.step(past)) {
                merged = new MergedItems(sides, listsToMap(past));
            }
            return false;
        }
        if (rest == null) {
            if (!merged.step(past)) {
                return false;
            }
            rest = writes.keys().iterator();
        }
        long bytes = 0;
        for (int keys = 0; keys < ROWS_PER_STEP && bytes < BYTES_PER_STEP && rest.hasNext(); keys++) {
            bytes += compare(rest.next(), past, merged);
        }
        return !rest.hasNext();
    }

    /** Returns the differences. A list that was overwritten and its changed items conflict together or not at all. */
    List<MergeService.Difference> changes() {
        Set<Key> conflicting = new HashSet<>();
        for (MergeService.Difference change : changes.values()) {
            if (change.isConflict()) {
                conflicting.add(groupOf(change.key()));
            }
        }
        return changes.values().stream()
                .map(change -> change.inGroup(groupOf(change.key()), conflicting.contains(groupOf(change.key()))))
                .toList();
    }

    private Key groupOf(Key key) {
        ListItem item = ListItem.parse(key);
        MergeService.Difference list = item == null ? null : changes.get(item.list());
        return list != null && list.target().isList() && list.appended().isEmpty() ? list.key() : key;
    }

    /** Returns the lists whose older items were changed, or that were overwritten and exist on the parent. */
    private Set<Key> listsToMap(PastViews past) {
        if (past.at(sides.at())
                .keys(MergeService.markOf(sides.timeline(), null).agent(), new PageRequest("", null, 1, 1))
                .items()
                .isEmpty()) {
            return Set.of();
        }
        Set<Key> lists = new HashSet<>();
        for (Key key : writes.keys()) {
            ListItem item = ListItem.parse(key);
            if (item != null) {
                lists.add(item.list());
            } else if (writes.isOverwritten(key) && isList(sides.parentOf(key), past.at(sides.at()))) {
                lists.add(key);
            }
        }
        return Collections.unmodifiableSet(lists);
    }

    /** Returns the number of value bytes read. */
    private long compare(Key key, PastViews past, MergedItems merged) {
        StateView now = past.at(sides.at());
        ListItem item = ListItem.parse(key);
        if (item != null && isReplaced(item.list(), now)) {
            // The list is reported instead.
            return 0;
        }
        Key counterpart = item == null ? sides.parentOf(key) : counterpart(item, past, merged);
        var pair = new Pair(
                key,
                counterpart == null ? sides.parentOf(key) : counterpart,
                past.at(writes.baseOf(key.agent(), past)).find(key),
                now.find(key),
                counterpart == null ? null : now.find(counterpart));
        if (isReplaced(key, now)) {
            add(pair.difference(List.of(), true, false));
        } else if (!writes.isOverwritten(key)) {
            boolean isConflict =
                    LayerKeys.isOfSession(key.agent()) ? isContinued(key.agent(), past) : isOverwritten(pair, now);
            add(pair.difference(writes.appendedTo(key), isConflict, true));
        } else if (pair.isDifferent() && counterpart == null) {
            add(pair.difference(List.of(), true, false));
        } else if (pair.isDifferent()) {
            add(overwrite(pair, past, merged));
        }
        return bytesOf(pair.then) + bytesOf(pair.own) + bytesOf(pair.parents);
    }

    private void add(MergeService.Difference change) {
        // A thread marker only describes other keys. The parent keeps its own, which is stale if the thread's head is
        // merged.
        if (!(change.isConflict() && change.key().name().startsWith(LayerKeys.THREAD_MARKERS))) {
            changes.put(change.key(), change);
        }
    }

    /** A key at the merge base, on the timeline now, and on the parent now, where it may have another name. */
    private record Pair(
            Key key,
            Key onParent,
            @Nullable StoredEntry then,
            @Nullable StoredEntry own,
            @Nullable StoredEntry parents) {
        /** The parent lacks what was added to a sum, even if its own additions gave the same total. */
        boolean isDifferent() {
            return !EntryPairs.isSame(own, then) && (LayerKeys.isSum(key) || !EntryPairs.isSame(own, parents));
        }

        MergeService.Difference difference(List<Long> appended, boolean isConflict, boolean isTakeable) {
            return difference(new MergeService.Target(onParent, false, List.of()), appended, isConflict, isTakeable);
        }

        MergeService.Difference difference(
                MergeService.Target target, List<Long> appended, boolean isConflict, boolean isTakeable) {
            return new MergeService.Difference(
                    key,
                    versionOf(own),
                    versionOf(parents),
                    versionOf(then),
                    EntryPairs.isNothing(own),
                    appended,
                    isConflict,
                    isTakeable,
                    target,
                    key);
        }
    }

    /** Returns whether a list was overwritten and also has new items, so that its numbers no longer follow the parent's. */
    private boolean isReplaced(Key list, StateView now) {
        List<Long> numbers = writes.appendedTo(list);
        return writes.isOverwritten(list)
                && !numbers.isEmpty()
                && (ListItem.isCounter(now.find(list))
                        || numbers.stream()
                                .anyMatch(number -> !EntryPairs.isNothing(now.find(new ListItem(list, number).key()))));
    }

    /** Returns the parent's key for an item, or null if the parent never got the item or uses its number for another. */
    private @Nullable Key counterpart(ListItem item, PastViews past, MergedItems merged) {
        Key sameName = sides.parentOf(item.key());
        if (item.number() <= versionAtFork(item.list(), past)) {
            return sameName;
        }
        Key copy = merged.onParent(item);
        if (copy != null) {
            return copy;
        }
        StateView now = past.at(sides.at());
        Key parentsList = sides.parentOf(item.list());
        boolean isOwnItem = ListItem.isCounter(now.findVersion(item.list(), item.number()));
        boolean isParentsItem = isList(parentsList, now) && item.number() <= versionOf(now.find(parentsList));
        return isOwnItem || isParentsItem ? null : sameName;
    }

    private long versionAtFork(Key key, PastViews past) {
        return versionOf(past.at(sides.timeline().parent().upTo()).find(key));
    }

    /** Returns whether the last write to a key was an append. */
    private static boolean isList(Key key, StateView view) {
        StoredEntry entry = view.find(key);
        return entry != null
                && ListItem.isCounter(entry)
                && view.find(new ListItem(key, entry.version()).key()) != null;
    }

    /** Returns whether the parent has put or deleted the key of a list that the timeline appended to. */
    private static boolean isOverwritten(Pair list, StateView now) {
        // A key that was never written is not overwritten: an earlier merge may have declined all items.
        return list.parents != null
                && !isList(list.onParent, now)
                && isChanged(list.key, list.then, list.parents, now.wallMillis());
    }

    /** Compares a key that the timeline put or deleted. */
    private MergeService.Difference overwrite(Pair pair, PastViews past, MergedItems merged) {
        StateView now = past.at(sides.at());
        boolean wasList = isList(pair.key, past.at(writes.baseOf(pair.key.agent(), past)));
        boolean isParentsList = isList(pair.onParent, now);
        List<Key> parentsOwn = isParentsList ? parentsOwnItems(pair.key, past, merged) : List.of();
        boolean isConflict;
        if (LayerKeys.isOfSession(pair.key.agent())) {
            isConflict = isContinued(pair.key.agent(), past);
        } else if (wasList && isParentsList) {
            // The two counters say nothing, since merges renumber items.
            isConflict = !parentsOwn.isEmpty();
        } else {
            isConflict = isChanged(pair.key, pair.then, pair.parents, now.wallMillis());
        }
        // Taking a list that the timeline emptied must not leave the parent's newer items behind without their list.
        boolean isEmptied = !parentsOwn.isEmpty()
                && items(pair.key, 0, 1, number -> true, now).isEmpty();
        var target =
                new MergeService.Target(pair.onParent, wasList || isParentsList, isEmptied ? parentsOwn : List.of());
        return pair.difference(target, List.of(), isConflict, true);
    }

    /** Returns the live items of the parent's list that the timeline neither inherited nor contributed. */
    private List<Key> parentsOwnItems(Key list, PastViews past, MergedItems merged) {
        return items(
                sides.parentOf(list),
                versionAtFork(list, past),
                PARENT_ITEMS_MAX,
                number -> !merged.isFromTimeline(list, number),
                past.at(sides.at()));
    }

    /** Returns up to {@code max} live items of a list with a wanted number above {@code after}. */
    private static List<Key> items(Key list, long after, int max, LongPredicate isWanted, StateView view) {
        List<Key> items = new ArrayList<>();
        String next = new ListItem(list, after).key().name();
        while (next != null && items.size() < max) {
            ListPage<String> page =
                    view.keys(list.agent(), new PageRequest(list.name() + "/0", next, ROWS_PER_STEP, BYTES_PER_STEP));
            for (String name : page.items()) {
                ListItem item = ListItem.parse(list.agent().key(name));
                if (item != null && item.list().equals(list) && isWanted.test(item.number()) && items.size() < max) {
                    items.add(item.key());
                }
            }
            next = page.next();
        }
        return items;
    }

    /**
     * Returns whether the parent has changed a key. Expiry is not a change, and neither is the same document with a
     * higher version from an earlier merge.
     */
    private static boolean isChanged(
            Key key, @Nullable StoredEntry then, @Nullable StoredEntry parents, long nowMillis) {
        return !EntryPairs.isSame(then, parents)
                && (then == null || !EntryPairs.isSame(then.at(nowMillis), parents))
                && !(LayerKeys.isDocument(key) && isSameDocument(then, parents));
    }

    private static boolean isSameDocument(@Nullable StoredEntry one, @Nullable StoredEntry other) {
        JsonBytes value = one == null ? null : one.value();
        JsonBytes others = other == null ? null : other.value();
        return value != null && others != null && LayerValues.isSameDocument(value, others);
    }

    /** Returns whether the parent's event session has diverged from the timeline's session at the merge base. */
    private boolean isContinued(Agent session, PastViews past) {
        Key document = session.key(LayerKeys.SESSION_DOCUMENT);
        StoredEntry parents = past.at(sides.at()).find(sides.parentOf(document));
        boolean isWritten = parents != null
                && parents.commitTs().isAfter(sides.base())
                && !parents.commitTs().equals(sides.merged());
        return isWritten
                || EntryPairs.isNothing(parents)
                        != EntryPairs.isNothing(past.at(sides.base()).find(document))
                || !hasSameEvents(session.key(LayerKeys.EVENTS), past);
    }

    /**
     * Returns whether the parent has the events that the timeline had at the base: either none was appended since the
     * fork, or the last ones came from a merge. An earlier merge may instead have kept the parent's own events.
     */
    private boolean hasSameEvents(Key events, PastViews past) {
        StoredEntry then = past.at(sides.base()).find(events);
        StoredEntry parents = past.at(sides.at()).find(sides.parentOf(events));
        if (then == null || parents == null) {
            return then == null && parents == null;
        }
        CommitTs last = parents.commitTs();
        if (!last.isAfter(then.commitTs())) {
            return last.equals(then.commitTs());
        }
        StoredEntry mark = past.at(last).find(MergeService.markOf(sides.timeline(), null));
        return mark != null
                && mark.commitTs().equals(last)
                && !then.commitTs().isAfter(MergeService.mergedTo(mark, sides.timeline()));
    }

    private static long versionOf(@Nullable StoredEntry entry) {
        return entry == null ? 0 : entry.version();
    }

    private static long bytesOf(@Nullable StoredEntry entry) {
        return entry == null || entry.value() == null ? 0 : entry.value().length();
    }
}
