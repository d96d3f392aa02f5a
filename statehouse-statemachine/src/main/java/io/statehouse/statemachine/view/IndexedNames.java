package io.statehouse.statemachine.view;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.AppliedCodec;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.KeyIndexCodec;
import io.statehouse.statemachine.codec.KeyIndexCodec.Bucket;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The keys of an agent on one timeline that may hold a value as of a commit, read from the key index.
 *
 * <p>It looks like a cursor on {@link Table#KEYS}. It returns every key that held a value then, and some that did not: the caller
 * checks the versions. Index rows that it had to pass over have the value {@link LineageNames#NEVER}, so the caller can bound its work.
 */
final class IndexedNames implements Cursor {
    private static final int FIRST_CHUNK_ROWS = 16;
    private static final int CHUNK_ROWS_MAX = 1_024;
    private static final int CHUNK_GROWTH = 4;

    private final Source source;
    private final Agent agent;
    private final byte[] agentRow;
    private final KeyRange range;
    private final CommitTs at;

    /** The next keys in the order of the walk, with their first commits. */
    private final TreeMap<byte[], Long> chunk;

    /** The keys after the chunk; null = there are none. */
    private @Nullable KeyRange rest;

    private int chunkRows = FIRST_CHUNK_ROWS;
    private Row current = new Row(new byte[0], new byte[0]);

    /**
     * The rows to read and how to scan them.
     *
     * @param opening opens a range of the meta table in the direction of the scan
     * @param isConcurrent whether commits may be applied during the scan
     */
    private record Source(Rows rows, Function<KeyRange, Cursor> opening, boolean isDescending, boolean isConcurrent) {}

    private IndexedNames(Source source, Agent agent, KeyRange range, CommitTs at) {
        this.source = source;
        this.agent = agent;
        this.agentRow = KeyCodec.ofAgent(agent);
        this.range = range;
        this.rest = range;
        this.at = at;
        Comparator<byte[]> ascending = Arrays::compareUnsigned;
        this.chunk = new TreeMap<>(source.isDescending ? ascending.reversed() : ascending);
    }

    /** Opens a range of an agent's keys, inherited ones included, for a reader concurrent with the apply thread. */
    static Cursor asOf(
            CommitTs at,
            Store store,
            HiddenRuns hidden,
            Agent agent,
            Lineage lineage,
            KeyRange range,
            boolean isDescending) {
        Function<KeyRange, Cursor> opening =
                rows -> isDescending ? store.descending(Table.META, rows) : store.ascending(Table.META, rows);
        Source source = new Source(store, opening, isDescending, true);
        return LineageNames.merge(
                lineage,
                span -> {
                    Cursor names = open(source, agent, span.asOf(at), range);
                    boolean isFrozenAncestor = !span.timeline().equals(lineage.timeline())
                            && !span.upTo().isAfter(at);
                    return isFrozenAncestor ? hidden.skip(names, store, lineage, span, at, isDescending) : names;
                },
                isDescending);
    }

    /** Opens a range of an agent's current keys, inherited ones included, for the apply thread. */
    static Cursor pending(Rows rows, Agent agent, Lineage lineage, KeyRange range) {
        Source source = new Source(rows, some -> rows.ascending(Table.META, some), false, false);
        return LineageNames.merge(lineage, span -> open(source, agent, span, range), false);
    }

    private static Cursor open(Source source, Agent agent, Lineage.Span span, KeyRange range) {
        Agent there = new Agent(span.timeline(), agent.namespace(), agent.id());
        return new IndexedNames(source, there, LineageNames.on(span.timeline(), range), span.upTo());
    }

    @Override
    public boolean advance() {
        if (chunk.isEmpty() && rest != null) {
            fill(rest);
        }
        Map.Entry<byte[], Long> next = chunk.pollFirstEntry();
        if (next != null) {
            current = new Row(next.getKey(), KeyCodec.ofNumber(next.getValue()));
        }
        return next != null;
    }

    @Override
    public void seek(byte[] key) {
        chunk.clear();
        chunkRows = FIRST_CHUNK_ROWS;
        byte[] behind = KeyCodec.concat(key, new byte[1]);
        KeyRange upToKey = range.isBeyond(key) ? range : KeyRange.between(range.from(), behind);
        rest = source.isDescending ? upToKey : range.startingAt(key);
    }

    @Override
    public byte[] key() {
        return current.key();
    }

    @Override
    public byte[] value() {
        return current.value();
    }

    @Override
    public void close() {}

    /**
     * Reads the next chunk. A concurrent commit may move a key's row from an unread index range to one that was already
     * read, so the keys of commits that were applied meanwhile are added last.
     */
    private void fill(KeyRange keys) {
        CommitTs settled = source.isConcurrent ? AppliedCodec.read(source.rows).commitTs() : null;
        add(KeyIndexCodec.live(agentRow), keys);
        if (!commitsAfter(at, 1).isEmpty()) {
            bucketsWithLaterDeletions().forEach(bucket -> add(KeyIndexCodec.deleted(agentRow, bucket), keys));
            if (settled != null) {
                commitsAfter(settled, Integer.MAX_VALUE).forEach(commit -> addWritten(commit, keys));
            }
        }
        // Each index range supplied at most chunkRows rows, so only that many of their union are certain to have no
        // gap.
        rest = chunk.size() < chunkRows ? null : afterFirst(chunkRows, keys);
        chunkRows = Math.min(CHUNK_ROWS_MAX, CHUNK_GROWTH * chunkRows);
    }

    /** Truncates the chunk to {@code count} keys and returns the range that follows them. */
    private KeyRange afterFirst(int count, KeyRange keys) {
        while (chunk.size() > count) {
            chunk.pollLastEntry();
        }
        return source.isDescending
                ? KeyRange.between(keys.from(), chunk.lastKey())
                : keys.startingAfter(chunk.lastKey());
    }

    private void add(byte[] place, KeyRange keys) {
        byte[] to = keys.to();
        boolean endsWithinAgent = to != null && KeyRange.ofPrefix(agentRow).holds(to);
        KeyRange rows = KeyRange.between(
                move(keys.from(), agentRow, place),
                to != null && endsWithinAgent
                        ? move(to, agentRow, place)
                        : KeyRange.ofPrefix(place).to());
        try (Cursor cursor = source.opening.apply(rows)) {
            for (int read = 0; read < chunkRows && cursor.advance(); read++) {
                byte[] value = cursor.value();
                long since =
                        KeyIndexCodec.isDeletedBy(value, at) ? LineageNames.NEVER : KeyIndexCodec.firstCommit(value);
                chunk.merge(move(cursor.key(), place, agentRow), since, Math::min);
            }
        }
    }

    /** Replaces the prefix of a key. */
    private static byte[] move(byte[] key, byte[] from, byte[] to) {
        return KeyCodec.concat(to, Arrays.copyOfRange(key, from.length, key.length));
    }

    /** Takes at most one seek for each level. */
    private List<Bucket> bucketsWithLaterDeletions() {
        List<Bucket> buckets = new ArrayList<>();
        try (Cursor cursor = source.rows.ascending(Table.META, KeyIndexCodec.deletions(agentRow))) {
            int level = 0;
            while (level < Long.SIZE) {
                Bucket wanted = Bucket.of(level, at);
                cursor.seek(KeyIndexCodec.deletionsIn(agentRow, wanted));
                if (!cursor.advance()) {
                    break;
                }
                KeyIndexCodec.Deletion last = KeyIndexCodec.decodeDeletion(agentRow, cursor.key());
                if (last.bucket().equals(wanted) && last.at().isAfter(at)) {
                    buckets.add(wanted);
                }
                level = Math.max(level + 1, last.bucket().level());
            }
        }
        return buckets;
    }

    /** Returns up to {@code max} of the agent's commits after the given one. */
    private List<CommitTs> commitsAfter(CommitTs after, int max) {
        List<CommitTs> commits = new ArrayList<>();
        KeyRange later = KeyRange.ofPrefix(agentRow).startingAt(KeyCodec.ofListed(agentRow, after.next()));
        try (Cursor cursor = source.rows.ascending(Table.AGENT_EVENTS, later)) {
            while (commits.size() < max && cursor.advance()) {
                commits.add(KeyCodec.commitTsOfListed(cursor.key()));
            }
        }
        return commits;
    }

    private void addWritten(CommitTs commit, KeyRange keys) {
        for (CreatedVersion made : JournalCodec.decodeVersions(JournalCodec.rowOf(commit, source.rows))) {
            byte[] key = KeyCodec.ofKey(made.key());
            if (made.key().agent().equals(agent) && keys.holds(key)) {
                chunk.put(key, CommitTs.ZERO.value());
            }
        }
    }
}
