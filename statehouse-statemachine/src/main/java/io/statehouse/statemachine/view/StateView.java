package io.statehouse.statemachine.view;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.DroppedNames;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.ErasureCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.RestoreCodec;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.state.RestoreMark;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state as of one commit, read from the rows that are not newer than it. The current state is the latest view. A
 * view is thread-safe and changes only through an erasure.
 *
 * <p>Versions are immutable, so the commit number alone defines the view: it pins nothing and may be kept indefinitely.
 * Retention removes rows and raises the namespace's floor in the same write, so each read checks the floor afterward.
 * Below the floor, every read of keys throws a {@link CompactedException}.
 */
public sealed class StateView permits DraftView {
    /** A page ends after skipping this many names without a value, to bound the cost of a read. */
    static final int NAMES_SKIPPED_MAX = 10_000;

    private static final long NOT_READ = Long.MIN_VALUE;

    private final Store store;
    private final HiddenRuns hidden;
    private final CommitTs at;
    private final LongSupplier wallTime;
    private volatile long wallMillis = NOT_READ;

    public StateView(Store store, CommitPoint point) {
        this(store, point.commitTs(), point::wallMillis);
    }

    /**
     * Creates a view whose wall time is looked up lazily.
     *
     * @param wallTime epoch milliseconds; called when a caller requests the time or a value has a deadline
     */
    public StateView(Store store, CommitTs at, LongSupplier wallTime) {
        this(store, new HiddenRuns(), at, wallTime);
    }

    /** Creates a view that shares the cache of hidden key runs with other views of the store. */
    public StateView(Store store, HiddenRuns hidden, CommitTs at, LongSupplier wallTime) {
        this.store = store;
        this.hidden = hidden;
        this.at = at;
        this.wallTime = wallTime;
    }

    StateView(StateView same) {
        this(same.store, same.hidden, same.at, same::wallMillis);
    }

    /** Returns whether the view includes operations that may never be committed. Nothing read from it may be cached. */
    public boolean isDraft() {
        return this instanceof DraftView;
    }

    public CommitTs at() {
        return at;
    }

    /** Returns the wall time of this view's commit; 0 before the first commit. */
    public long wallMillis() {
        // The race is benign: every thread computes the same value.
        if (wallMillis == NOT_READ) {
            wallMillis = wallTime.getAsLong();
        }
        return wallMillis;
    }

    /** Returns the commit at which the store's latest erasure finished; 0 = none. Results cached before it may hold erased data. */
    public CommitTs lastErasure() {
        byte[] row = store.get(Table.META, ErasureCodec.lastFinishedKey());
        return row == null ? CommitTs.ZERO : new CommitTs(KeyCodec.number(row));
    }

    /** Returns the store's current mark, whatever this view's commit. */
    public RestoreMark restoreMark() {
        return RestoreCodec.read(store);
    }

    private Lineage lineage(Agent agent) {
        return Timelines.lineage(store, agent.timeline(), agent.namespace());
    }

    private LineageVersions versions(Agent agent) {
        return new LineageVersions(store, lineage(agent), at);
    }

    /** Returns the entry, or a tombstone if it has expired as of this view. */
    private StoredEntry shown(StoredEntry entry) {
        return entry.expiresMillis() == 0 ? entry : entry.at(wallMillis());
    }

    private boolean showsValue(KeyHead head) {
        return head.expiresMillis() == 0 ? head.hasValue() : head.hasValue(wallMillis());
    }

    /** Returns the key's entry, which may be a tombstone; null if the key was never written. */
    public @Nullable StoredEntry find(Key key) {
        try (LineageVersions versions = versions(key.agent())) {
            StoredEntry newest = versions.newest(KeyCodec.ofKey(key));
            StoredEntry entry = newest == null ? dropped(key) : shown(newest);
            requireKept(key.agent());
            return entry;
        }
    }

    /** Returns the commit that first wrote a key on its own timeline; 0 if none did, or if the key's name is gone. */
    public CommitTs createdAt(Key key) {
        byte[] row = store.get(Table.KEYS, KeyCodec.ofKey(key));
        return row == null ? CommitTs.ZERO : new CommitTs(KeyCodec.number(row));
    }

    /** Returns the tombstone of a key whose name the horizon has dropped. It has no transaction id. */
    private @Nullable StoredEntry dropped(Key key) {
        KeyHead head = DroppedNames.headOf(key, store);
        return head.equals(KeyHead.NEVER)
                ? null
                : new StoredEntry(
                        null, head.version(), head.commitTs(), DroppedNames.wallMillis(key, store), new TxnId(""));
    }

    /**
     * Returns one version of a key; null if this view has no such version. Throws a {@link CompactedException} if
     * retention has removed it.
     */
    public @Nullable StoredEntry findVersion(Key key, long version) {
        Agent agent = key.agent();
        try (LineageVersions versions = versions(agent)) {
            Row row = versions.ofVersion(KeyCodec.ofKey(key), version);
            StoredEntry entry = row == null ? null : EntryCodec.decode(row, store);
            requireKept(agent);
            if (entry == null && isBelowNewest(key, version)) {
                throw new CompactedException(
                        agent.namespace(), Floors.oldest(store, agent.timeline(), agent.namespace()));
            }
            return entry;
        }
    }

    /** Returns whether a version was removed by retention or deleted with its timeline. */
    public boolean isErased(Key key, long version) {
        if (!Timelines.exists(store, key.agent().timeline(), key.agent().namespace())) {
            return true;
        }
        try (LineageVersions versions = versions(key.agent())) {
            return versions.ofVersion(KeyCodec.ofKey(key), version) == null && isBelowNewest(key, version);
        }
    }

    /** Versions are consecutive from 1, so any version below the newest, or of a dropped key, must have existed. */
    private boolean isBelowNewest(Key key, long version) {
        try (LineageVersions versions = versions(key.agent())) {
            KeyHead newest = versions.newestHead(KeyCodec.ofKey(key));
            return version >= 1
                    && (newest == null
                            ? DroppedNames.headOf(key, store).version() >= version
                            : newest.version() > version);
        }
    }

    private void requireKept(Agent agent) {
        Floors.require(store, agent.timeline(), agent.namespace(), at);
    }

    /**
     * Returns the versions of a key from {@code newest} downward, tombstones included. Stops after {@code itemsMax}
     * versions, after the version with which the values exceed {@code bytesMax}, or where retention has removed older
     * ones.
     */
    public List<StoredEntry> versions(Key key, long newest, int itemsMax, long bytesMax) {
        return listVersions(key, newest, itemsMax, bytesMax, false);
    }

    /** Like {@link #versions(Key, long, int, long)} for small values, but includes the older versions that only timelines keep. */
    public List<StoredEntry> storedVersions(Key key, long newest, int itemsMax) {
        return listVersions(key, newest, itemsMax, Long.MAX_VALUE, true);
    }

    private List<StoredEntry> listVersions(Key key, long newest, int itemsMax, long bytesMax, boolean skipsGaps) {
        List<StoredEntry> found = new ArrayList<>();
        try (LineageVersions versions = versions(key.agent())) {
            long bytes = 0;
            Row row = versions.newestUpToVersion(KeyCodec.ofKey(key), newest);
            while (row != null
                    && found.size() < itemsMax
                    && bytes <= bytesMax
                    && (skipsGaps || continues(found, row))) {
                StoredEntry entry = EntryCodec.decode(row, store);
                bytes += row.value().length;
                if (entry != null) {
                    found.add(entry);
                    bytes += entry.value() == null ? 0 : entry.value().length();
                }
                row = versions.older(KeyCodec.ofKey(key));
            }
        }
        requireKept(key.agent());
        return found;
    }

    /** Whether a version follows the listed ones without a gap. Below a gap lie versions that only timelines still read. */
    private static boolean continues(List<StoredEntry> listed, Row next) {
        return listed.isEmpty()
                || KeyCodec.versionOfVersion(next.key()) == listed.getLast().version() - 1;
    }

    /** Lists the agent's entries that have a value, in UTF-8 byte order of the key unless the request sets another. */
    public ListPage<NamedEntry> scan(Agent agent, PageRequest request) {
        Lineage lineage = lineage(agent);
        ListPage<NamedEntry> page = request.order() == PageRequest.Order.NEWEST
                ? new NewestEntries(store, hidden, at, this::shown).page(agent, lineage, request)
                : scanByName(agent, lineage, request);
        requireKept(agent);
        return page;
    }

    private ListPage<NamedEntry> scanByName(Agent agent, Lineage lineage, PageRequest request) {
        try (LineageVersions versions = new LineageVersions(store, lineage, at)) {
            return pageOfKeys(agent, lineage, request, (name, key) -> {
                StoredEntry newest = versions.newest(key);
                StoredEntry entry = newest == null ? null : shown(newest);
                return entry == null || entry.value() == null
                        ? null
                        : new Sized<>(new NamedEntry(name, entry), entry.value().length());
            });
        }
    }

    /** Lists the names of the agent's keys that have a value, in byte order. */
    public ListPage<String> keys(Agent agent, PageRequest request) {
        try (LineageVersions versions = versions(agent)) {
            ListPage<String> page = pageOfKeys(agent, lineage(agent), request, (name, key) -> {
                KeyHead newest = versions.newestHead(key);
                return newest == null || !showsValue(newest) ? null : new Sized<>(name, 0);
            });
            requireKept(agent);
            return page;
        }
    }

    /** Lists the namespace's agents that have a commit that is not hollow, in byte order. */
    public ListPage<String> agents(TimelineId timeline, String namespace, PageRequest request) {
        Lineage lineage = Timelines.lineage(store, timeline, namespace);
        byte[] parent = KeyCodec.ofNamespace(timeline, namespace);
        ListPage<String> page = page(Table.AGENTS, parent, lineage, request, (name, key) -> new Sized<>(name, 0));
        Timelines.require(store, timeline, namespace);
        return page;
    }

    /** Lists the namespaces that have ever been written to, in byte order. */
    public ListPage<String> namespaces(TimelineId timeline, PageRequest request) {
        byte[] parent = KeyCodec.ofTimeline(timeline);
        return page(Table.NAMESPACES, parent, Lineage.MAIN, request, (name, key) -> new Sized<>(name, 0));
    }

    /** A page item and its size in bytes, excluding the name. */
    private record Sized<T>(T item, long bytes) {}

    private interface ItemOf<T> {
        /** Returns the item for a name and its row key; null if this view has none. */
        @Nullable
        Sized<T> read(String name, byte[] key);
    }

    private <T> ListPage<T> pageOfKeys(Agent agent, Lineage lineage, PageRequest request, ItemOf<T> items) {
        byte[] parent = KeyCodec.ofAgent(agent);
        Cursor names =
                IndexedNames.asOf(at, store, hidden, agent, lineage, range(parent, request), isDescending(request));
        return page(names, parent, request, items);
    }

    private <T> ListPage<T> page(Table table, byte[] parent, Lineage lineage, PageRequest request, ItemOf<T> items) {
        KeyRange range = range(parent, request);
        Cursor names = isDescending(request)
                ? LineageNames.descending(store, table, range, lineage)
                : LineageNames.ascending(store, table, range, lineage);
        return page(names, parent, request, items);
    }

    /** Reads one page of the names that follow a parent, and closes the cursor. */
    private <T> ListPage<T> page(Cursor names, byte[] parent, PageRequest request, ItemOf<T> items) {
        List<T> found = new ArrayList<>();
        String last = null;
        long bytes = 0;
        int passed = 0;
        try (names) {
            while (names.advance()) {
                boolean hasReachedSkipLimit = request.itemsMax() != PageRequest.ALL && passed >= NAMES_SKIPPED_MAX;
                if (found.size() >= request.itemsMax() || bytes > request.bytesMax() || hasReachedSkipLimit) {
                    return new ListPage<>(found, last);
                }
                byte[] key = names.key();
                last = KeyCodec.lastText(key, parent.length);
                boolean isLater = KeyCodec.number(names.value()) > at.value();
                Sized<T> item = isLater ? null : items.read(last, key);
                if (item == null) {
                    passed++;
                } else {
                    found.add(item.item());
                    bytes += key.length - parent.length + item.bytes();
                }
            }
        }
        return new ListPage<>(found, null);
    }

    private static boolean isDescending(PageRequest request) {
        return request.order() == PageRequest.Order.LAST_NAME;
    }

    private static KeyRange range(byte[] parent, PageRequest request) {
        KeyRange all = KeyRange.ofPrefix(KeyCodec.ofPrefix(parent, request.prefix()));
        String after = request.after();
        if (after == null) {
            return all;
        }
        byte[] last = KeyCodec.append(parent, after);
        if (isDescending(request)) {
            return all.isBeyond(last) ? all : KeyRange.between(all.from(), last);
        }
        return all.startingAfter(last);
    }
}
