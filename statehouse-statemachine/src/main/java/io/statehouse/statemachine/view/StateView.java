package io.statehouse.statemachine.view;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.ErasureCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.Lineage;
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
 * The state as of one commit, read from the rows that are not newer than it. The present is the latest view; a view changes only by an erasure
 * and may be read by any thread.
 *
 * <p>Versions never change, so the number alone is the picture: nothing is pinned, and a view may be kept for ever. Retention
 * takes rows away together with raising the floor of a namespace. So each answer asks for the floor after it has read, and
 * below it every question about keys ends in a {@link CompactedException}.
 */
public final class StateView {
    /** A page stops after passing over this many names without a value: they cost a reader too. */
    static final int NAMES_PASSED_MAX = 10_000;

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
     * A view of a commit whose wall time takes looking up.
     *
     * @param wallTime milliseconds since 1970; looked up when a caller asks for it, or a value has a deadline
     */
    public StateView(Store store, CommitTs at, LongSupplier wallTime) {
        this(store, new HiddenRuns(), at, wallTime);
    }

    /** Creates a view that shares with other views of the store what listings of timelines can skip. */
    public StateView(Store store, HiddenRuns hidden, CommitTs at, LongSupplier wallTime) {
        this.store = store;
        this.hidden = hidden;
        this.at = at;
        this.wallTime = wallTime;
    }

    public CommitTs at() {
        return at;
    }

    /** Wall-clock time of the commit this view is of; 0 before the first. */
    public long wallMillis() {
        // Threads that ask at the same time get the same answer.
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

    private Lineage lineage(Agent agent) {
        return Timelines.lineage(store, agent.timeline(), agent.namespace());
    }

    private LineVersions versions(Agent agent) {
        return new LineVersions(store, lineage(agent), at);
    }

    /** What this view shows of an entry. */
    private StoredEntry shown(StoredEntry entry) {
        return entry.expiresMillis() == 0 ? entry : entry.at(wallMillis());
    }

    private boolean showsValue(KeyHead head) {
        return head.expiresMillis() == 0 ? head.hasValue() : head.hasValue(wallMillis());
    }

    /** What the key holds, tombstones included; null when it was never written. */
    public @Nullable StoredEntry find(Key key) {
        try (LineVersions versions = versions(key.agent())) {
            StoredEntry newest = versions.newest(KeyCodec.ofKey(key));
            requireKept(key.agent());
            return newest == null ? null : shown(newest);
        }
    }

    /**
     * What the key held as of one of its versions; null when there is no such version in this view. One that retention has
     * let go ends in a {@link CompactedException}.
     */
    public @Nullable StoredEntry findVersion(Key key, long version) {
        Agent agent = key.agent();
        try (LineVersions versions = versions(agent)) {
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

    /** Whether the key had a version which retention has let go, or which has gone with its timeline. */
    public boolean isErased(Key key, long version) {
        if (!Timelines.isThere(store, key.agent().timeline(), key.agent().namespace())) {
            return true;
        }
        try (LineVersions versions = versions(key.agent())) {
            return versions.ofVersion(KeyCodec.ofKey(key), version) == null && isBelowNewest(key, version);
        }
    }

    /** Versions of a key count by one from 1, so one below the newest has been there. */
    private boolean isBelowNewest(Key key, long version) {
        try (LineVersions versions = versions(key.agent())) {
            KeyHead newest = versions.newestHead(KeyCodec.ofKey(key));
            return version >= 1 && newest != null && newest.version() > version;
        }
    }

    private void requireKept(Agent agent) {
        Floors.require(store, agent.timeline(), agent.namespace(), at);
    }

    /**
     * What the versions of a key made of it, from version {@code newest} downwards, tombstones included; ends after
     * {@code itemsMax} of them or the one with which their values pass {@code bytesMax}, and above those that retention has
     * let go.
     */
    public List<StoredEntry> versions(Key key, long newest, int itemsMax, long bytesMax) {
        List<StoredEntry> found = new ArrayList<>();
        try (LineVersions versions = versions(key.agent())) {
            long bytes = 0;
            Row row = versions.newestUpToVersion(KeyCodec.ofKey(key), newest);
            while (row != null && found.size() < itemsMax && bytes <= bytesMax && continues(found, row)) {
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

    /** The agent's entries that hold a value, in byte order of the UTF-8 key unless the request has another order. */
    public ListPage<NamedEntry> scan(Agent agent, PageRequest request) {
        Lineage lineage = lineage(agent);
        ListPage<NamedEntry> page = request.order() == PageRequest.Order.NEWEST
                ? new NewestEntries(store, hidden, at, this::shown).page(agent, lineage, request)
                : scanByName(agent, lineage, request);
        requireKept(agent);
        return page;
    }

    private ListPage<NamedEntry> scanByName(Agent agent, Lineage lineage, PageRequest request) {
        try (LineVersions versions = new LineVersions(store, lineage, at)) {
            return pageOfKeys(agent, lineage, request, (name, key) -> {
                StoredEntry newest = versions.newest(key);
                StoredEntry entry = newest == null ? null : shown(newest);
                return entry == null || entry.value() == null
                        ? null
                        : new Sized<>(new NamedEntry(name, entry), entry.value().length());
            });
        }
    }

    /** The names of the agent's keys that hold a value, in byte order. */
    public ListPage<String> keys(Agent agent, PageRequest request) {
        try (LineVersions versions = versions(agent)) {
            ListPage<String> page = pageOfKeys(agent, lineage(agent), request, (name, key) -> {
                KeyHead newest = versions.newestHead(key);
                return newest == null || !showsValue(newest) ? null : new Sized<>(name, 0);
            });
            requireKept(agent);
            return page;
        }
    }

    /** Agents of the namespace that have ever been written to, in byte order. */
    public ListPage<String> agents(TimelineId timeline, String namespace, PageRequest request) {
        Lineage lineage = Timelines.lineage(store, timeline, namespace);
        byte[] parent = KeyCodec.ofNamespace(timeline, namespace);
        ListPage<String> page = page(Table.AGENTS, parent, lineage, request, (name, key) -> new Sized<>(name, 0));
        Timelines.require(store, timeline, namespace);
        return page;
    }

    /** Namespaces that have ever been written to, in byte order. */
    public ListPage<String> namespaces(TimelineId timeline, PageRequest request) {
        byte[] parent = KeyCodec.ofTimeline(timeline);
        return page(Table.NAMESPACES, parent, Lineage.MAIN, request, (name, key) -> new Sized<>(name, 0));
    }

    /** An item of a page and the bytes it adds to its name's. */
    private record Sized<T>(T item, long bytes) {}

    private interface ItemOf<T> {
        /** What a name stands for in this view, with the key of its row; null = nothing. */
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
                ? LineNames.descending(store, table, range, lineage)
                : LineNames.ascending(store, table, range, lineage);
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
                boolean isTired = request.itemsMax() != PageRequest.ALL && passed >= NAMES_PASSED_MAX;
                if (found.size() >= request.itemsMax() || bytes > request.bytesMax() || isTired) {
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
        return all.startingBehind(last);
    }
}
