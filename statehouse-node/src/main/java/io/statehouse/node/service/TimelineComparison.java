package io.statehouse.node.service;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalPage;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.state.LivingTimeline;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What was written on a timeline since it was made, or last merged, beside what its parent holds.
 *
 * <p>It goes along the commits of the timeline, so it costs what was written there, whatever the namespace holds.
 */
final class TimelineComparison {
    /** Their names are in memory together. */
    private static final int KEYS_MAX = 10_000;

    /** What an item's name looks like. No list has so many that a number needs the first digit. */
    private static final Pattern ITEM = Pattern.compile("(.+)/(0\\d{18})", Pattern.DOTALL);

    private static final int ROWS_PER_STEP = 256;
    private static final long BYTES_PER_STEP = 1 << 20;

    private final Sides sides;
    private final Map<Key, List<Long>> appended = new LinkedHashMap<>();
    private final Set<Key> written = new LinkedHashSet<>();
    /** Lists that were appended to, and written by other means: their numbers do not go on from the parent's. */
    private final Set<Key> torn = new HashSet<>();

    /** As of which commit each agent and the parent were made to agree; some were merged by themselves. */
    private final Map<String, CommitTs> bases = new HashMap<>();

    private int items;
    private final List<MergeService.Difference> changes = new ArrayList<>();
    private CommitTs next;
    /** The keys that are still to be compared; null = there are still commits to be looked at. */
    private @Nullable Iterator<Key> rest;

    /**
     * What is compared.
     *
     * @param agent whose keys; null = those of all
     * @param base as of which the timeline and its parent were the same, or were made to agree
     * @param merged the commit that made them agree; that of the fork when none did
     * @param at as of which both are looked at
     */
    record Sides(LivingTimeline timeline, @Nullable String agent, CommitTs base, CommitTs merged, CommitTs at) {
        Key parentOf(Key key) {
            return new Agent(
                            timeline.parent().timeline(),
                            timeline.namespace(),
                            key.agent().id())
                    .key(key.name());
        }

        private JournalQuery.Scope written() {
            return agent == null
                    ? new JournalQuery.Scope.OfNamespace(timeline.timeline(), timeline.namespace())
                    : new JournalQuery.Scope.OfAgent(new Agent(timeline.timeline(), timeline.namespace(), agent));
        }
    }

    TimelineComparison(Sides sides) {
        this.sides = sides;
        this.next = sides.base().next();
    }

    Sides sides() {
        return sides;
    }

    /** Looks at some more commits, and then at some more of the keys that they wrote; whether that were all. */
    boolean step(PastViews past) {
        if (rest == null) {
            walk(past);
            return false;
        }
        StateView now = past.at(sides.at());
        long bytes = 0;
        for (int looked = 0; looked < ROWS_PER_STEP && bytes < BYTES_PER_STEP && rest.hasNext(); looked++) {
            bytes += compare(rest.next(), past, now);
        }
        return !rest.hasNext();
    }

    private void walk(PastViews past) {
        var query = new JournalQuery(sides.written(), next, sides.at(), false);
        JournalPage page = past.read(query, ROWS_PER_STEP, BYTES_PER_STEP);
        for (CommittedTransaction commit : page.events()) {
            take(commit, past);
        }
        LimitGuard.atMost("timelineKeysMax", KEYS_MAX, written.size() + (long) appended.size() + items);
        if (page.next() != null) {
            next = page.next();
        } else {
            rest = Stream.concat(appended.keySet().stream(), written.stream())
                    .toList()
                    .iterator();
        }
    }

    private void take(CommittedTransaction commit, PastViews past) {
        List<KeyEvent> events = commit.events();
        for (int index = 0; index < events.size(); index++) {
            KeyEvent event = events.get(index);
            Key key = event.key();
            if (LayerKeys.isOfOneTimeline(key) || !commit.commitTs().isAfter(baseOf(key.agent(), past))) {
                continue;
            }
            Key item = KeyOperation.Append.item(key, event.version());
            boolean isAppend =
                    index + 1 < events.size() && events.get(index + 1).key().equals(item);
            if (isAppend && !written.contains(key)) {
                appended.computeIfAbsent(key, list -> new ArrayList<>()).add(event.version());
                items++;
                index++;
            } else if (isAppend) {
                torn.add(key);
                index++;
            } else if (!isAppended(key)) {
                written.add(key);
                if (appended.remove(key) != null) {
                    torn.add(key);
                }
            }
        }
    }

    private CommitTs baseOf(Agent agent, PastViews past) {
        return bases.computeIfAbsent(agent.id(), id -> {
            StoredEntry mark = past.at(sides.at()).find(MergeService.markOf(sides.timeline(), id));
            CommitTs alone = MergeService.mergedTo(mark, sides.timeline());
            return alone.isAfter(sides.base()) ? alone : sides.base();
        });
    }

    /** Whether a key is an item that was appended on the timeline: it is looked at with its list. */
    private boolean isAppended(Key key) {
        Key list = listOf(key);
        List<Long> numbers = list == null ? null : appended.get(list);
        return numbers != null && Collections.binarySearch(numbers, numberOf(key)) >= 0;
    }

    /** The list that would have a key of this name as an item; null = none would. */
    private static @Nullable Key listOf(Key key) {
        Matcher item = ITEM.matcher(key.name());
        return item.matches() ? key.agent().key(item.group(1)) : null;
    }

    /** Whether a key is an item of a list, here or on the parent. Any key may have such a name. */
    private boolean isItem(Key key, StateView now) {
        Key list = listOf(key);
        return list != null
                && Stream.of(list, sides.parentOf(list)).anyMatch(one -> hasItem(one, now.find(one), numberOf(key)));
    }

    /** A list holds the number of its last item, which is its version, unless it was written by other means. */
    private boolean hasItem(Key list, @Nullable StoredEntry newest, long number) {
        return newest != null
                && number <= newest.version()
                && (torn.contains(list) || Long.toString(newest.version()).equals(String.valueOf(newest.value())));
    }

    private static Long numberOf(Key item) {
        return Long.valueOf(item.name().substring(item.name().length() - (KeyOperation.Append.ITEM_NAME_BYTES - 1)));
    }

    /** What differs, once everything was looked at. */
    List<MergeService.Difference> changes() {
        return changes;
    }

    /** Returns how many bytes it has read. */
    private long compare(Key key, PastViews past, StateView now) {
        boolean isItem = isItem(key, now);
        if (isItem && torn.contains(listOf(key))) {
            // Decided with its list.
            return 0;
        }
        StoredEntry then = past.at(baseOf(key.agent(), past)).find(key);
        StoredEntry own = now.find(key);
        StoredEntry parents = now.find(sides.parentOf(key));
        List<Long> numbers = appended.getOrDefault(key, List.of());
        // Of a sum the parent lacks what was added, also where it has grown to the same.
        boolean isDifferent = !numbers.isEmpty()
                || (!EntryPairs.isSame(own, then) && (LayerKeys.isSum(key) || !EntryPairs.isSame(own, parents)));
        if (isDifferent) {
            // What was appended is appended there too, however long the parent's list is by now.
            boolean isConflict = torn.contains(key)
                    || (LayerKeys.isOfSession(key.agent())
                            ? isContinued(key.agent(), past)
                            : numbers.isEmpty()
                                    ? isChanged(key, then, parents, now.wallMillis())
                                    : isDeleted(parents) && !EntryPairs.isNothing(then));
            changes.add(new MergeService.Difference(
                    key,
                    versionOf(own),
                    versionOf(parents),
                    versionOf(then),
                    EntryPairs.isNothing(own),
                    numbers,
                    isConflict,
                    !torn.contains(key) && !isItem));
        }
        return bytesOf(then) + bytesOf(own) + bytesOf(parents);
    }

    /**
     * Whether the parent has changed a key. It has not where the value has reached its deadline since, nor where an earlier merge
     * gave it the same document with a higher version.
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

    /** Whether the parent's event session is not what the timeline had at the base: what both tell is no longer one story. */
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
     * Whether the parent has the events that the timeline had at the base. It has if none was appended since the fork, or
     * if the last ones came by a merge that took them; an earlier merge may have left the parent its own.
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

    /** What was never written was not deleted: the parent may have been given nothing of a list. */
    private static boolean isDeleted(@Nullable StoredEntry entry) {
        return entry != null && entry.isTombstone();
    }
}
