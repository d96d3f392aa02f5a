package io.statehouse.node.timeline;

import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.erasure.Eraser;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalPage;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Collects the keys written on a timeline since its fork or last merge.
 *
 * <p>It reads the timeline's commits, so its cost is independent of the size of the namespace.
 */
final class TimelineWrites {
    /** Bounds the names held in memory. */
    private static final int KEYS_MAX = 10_000;

    private final TimelineComparison.Sides sides;
    private final Map<Key, List<Long>> appended = new LinkedHashMap<>();
    private final Set<Key> overwritten = new LinkedHashSet<>();

    /** The merge base by agent id; it is later than the timeline's for an agent that was merged separately. */
    private final Map<String, CommitTs> bases = new HashMap<>();

    private int items;
    private CommitTs next;

    TimelineWrites(TimelineComparison.Sides sides) {
        this.sides = sides;
        this.next = sides.base().next();
    }

    /** Reads one page of commits and returns whether it was the last. */
    boolean step(PastViews past) {
        var query = new JournalQuery(sides.written(), next, sides.at(), false);
        JournalPage page = past.read(query, TimelineComparison.ROWS_PER_STEP, TimelineComparison.BYTES_PER_STEP);
        for (CommittedTransaction commit : page.events()) {
            add(commit, past);
        }
        LimitGuard.atMost("timelineKeysMax", KEYS_MAX, overwritten.size() + (long) appended.size() + items);
        if (page.next() == null) {
            return true;
        }
        next = page.next();
        return false;
    }

    /** Returns the written keys, lists first, without newly appended items. */
    List<Key> keys() {
        return Stream.concat(appended.keySet().stream(), overwritten.stream())
                .distinct()
                .toList();
    }

    /** Returns the numbers of the items appended to a list, in order. */
    List<Long> appendedTo(Key list) {
        return appended.getOrDefault(list, List.of());
    }

    /** Returns whether a key was written by anything but an append. */
    boolean isOverwritten(Key key) {
        return overwritten.contains(key);
    }

    /** Returns the commit at which an agent was forked or last merged. */
    CommitTs baseOf(Agent agent, PastViews past) {
        return bases.computeIfAbsent(agent.id(), id -> {
            StoredEntry mark = past.at(sides.at()).find(MergeService.markOf(sides.timeline(), id));
            CommitTs alone = MergeService.mergedTo(mark, sides.timeline());
            return alone.isAfter(sides.base()) ? alone : sides.base();
        });
    }

    private void add(CommittedTransaction commit, PastViews past) {
        List<KeyEvent> events = commit.events();
        if (commit.origin().labels().stream().anyMatch(label -> label.name().equals(Eraser.LABEL))) {
            events.forEach(event -> forget(event.key()));
            return;
        }
        for (int index = 0; index < events.size(); index++) {
            KeyEvent event = events.get(index);
            Key key = event.key();
            // Expiry is not a change: the parent's copy has its own deadline, which the parent may have extended.
            boolean isExpiry = event instanceof KeyEvent.EntryDeleted deleted && deleted.isExpiry();
            if (isExpiry || LayerKeys.isOfOneTimeline(key) || !commit.commitTs().isAfter(baseOf(key.agent(), past))) {
                continue;
            }
            boolean hasItem = ListItem.isAppend(events, index);
            if (hasItem || ListItem.isAppendOfErasedItem(event, commit.commitTs(), past.present())) {
                appended.computeIfAbsent(key, list -> new ArrayList<>()).add(event.version());
                items++;
                index += hasItem ? 1 : 0;
            } else if (!isNewItem(key)) {
                overwritten.add(key);
            }
        }
    }

    /** An erasure takes back the timeline's writes to a key. Its delete is not a change: the parent's value may be outside its scope. */
    private void forget(Key key) {
        overwritten.remove(key);
        items -= appendedTo(key).size();
        appended.remove(key);
    }

    private boolean isNewItem(Key key) {
        ListItem item = ListItem.parse(key);
        return item != null && Collections.binarySearch(appendedTo(item.list()), item.number()) >= 0;
    }
}
