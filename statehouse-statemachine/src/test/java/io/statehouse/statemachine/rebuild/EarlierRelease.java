package io.statehouse.statemachine.rebuild;

import com.google.protobuf.InvalidProtocolBufferException;
import io.statehouse.proto.storage.v1.AppliedRow;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.AppliedCodec;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.ListCodec;
import io.statehouse.statemachine.codec.PackedLists;
import io.statehouse.statemachine.codec.PartCodec;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Makes a store look as an earlier release left it. */
final class EarlierRelease {
    private static final int NO_INDEXES = 0;
    private static final int ALL_HEADS = 2;
    private static final int LATE_LISTS = 4;

    /** So few that many agents have several rows. */
    private static final int COMMITS_PER_ROW = 7;

    private EarlierRelease() {}

    /** Before some tables existed. */
    static void copyWithout(List<Table> later, Store from, Store to) {
        try (WriteUnit unit = new WriteUnit(to)) {
            for (Table table : Table.values()) {
                if (!later.contains(table)) {
                    copy(table, KeyRange.all(), from, unit);
                }
            }
            // They follow from no journal. Releases without this index had none.
            copy(Table.READERS, PartCodec.allContents(), from, unit);
            copy(Table.READERS, PartCodec.allUploads(), from, unit);
            putIndexes(NO_INDEXES, unit);
            to.write(unit);
        }
    }

    /** By one that knew heads, and not that they may be in memory only, after a later one had left a row that says so. */
    static void copyWithAllHeads(Store from, Store to) {
        copyWhole(from, ALL_HEADS, to);
        try (WriteUnit unit = new WriteUnit(to)) {
            unit.put(Table.META, AppliedCodec.lateKey(), KeyCodec.ofNumber(Long.MAX_VALUE));
            to.write(unit);
        }
    }

    /** By one that wrote heads and lists late, and put many commits into a row of a list. */
    static void copyWithLateLists(Store from, CommitTs headsUpTo, CommitTs listsUpTo, Store to) {
        copyWhole(from, LATE_LISTS, to);
        try (WriteUnit unit = new WriteUnit(to)) {
            removeHeads(headsUpTo, to, unit);
            pack(Table.AGENT_EVENTS, listsUpTo, to, unit);
            pack(Table.NAMESPACE_EVENTS, listsUpTo, to, unit);
            byte[] late = ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(headsUpTo.value())
                    .putLong(listsUpTo.value())
                    .array();
            unit.put(Table.META, AppliedCodec.lateKey(), late);
            to.write(unit);
        }
    }

    private static void removeHeads(CommitTs upTo, Store store, WriteUnit unit) {
        try (Cursor heads = store.ascending(Table.HEADS, KeyRange.all())) {
            while (heads.advance()) {
                if (HeadCodec.decode(heads.value()).commitTs().isAfter(upTo)) {
                    unit.delete(Table.HEADS, heads.key());
                }
            }
        }
    }

    private static void pack(Table table, CommitTs upTo, Store store, WriteUnit unit) {
        Map<byte[], List<Long>> lists = new TreeMap<>(Arrays::compareUnsigned);
        try (Cursor cursor = store.ascending(table, KeyRange.all())) {
            while (cursor.advance()) {
                unit.delete(table, cursor.key());
                CommitTs at = KeyCodec.commitTsOfListed(cursor.key());
                if (!at.isAfter(upTo)) {
                    lists.computeIfAbsent(ListCodec.parentOf(cursor.key()), parent -> new ArrayList<>())
                            .add(at.value());
                }
            }
        }
        lists.forEach((parent, commits) -> {
            for (int next = 0; next < commits.size(); next += COMMITS_PER_ROW) {
                List<Long> together = commits.subList(next, Math.min(commits.size(), next + COMMITS_PER_ROW));
                Row row = PackedLists.encode(
                        parent, together.stream().mapToLong(Long::longValue).toArray());
                unit.put(table, row.key(), row.value());
            }
        });
    }

    private static void copyWhole(Store from, int indexes, Store to) {
        try (WriteUnit unit = new WriteUnit(to)) {
            for (Table table : Table.values()) {
                copy(table, KeyRange.all(), from, unit);
            }
            putIndexes(indexes, unit);
            to.write(unit);
        }
    }

    private static void copy(Table table, KeyRange range, Rows from, WriteUnit unit) {
        try (Cursor cursor = from.ascending(table, range)) {
            while (cursor.advance()) {
                unit.put(table, cursor.key(), cursor.value());
            }
        }
    }

    /** The number stood in another field at first. */
    private static void putIndexes(int indexes, WriteUnit unit) {
        byte[] applied = Objects.requireNonNull(unit.get(Table.META, AppliedCodec.key()));
        try {
            AppliedRow.Builder row = AppliedRow.parseFrom(applied).toBuilder()
                    .clearIndexesNow()
                    .clearIndexesComplete()
                    .clearKeyIndexComplete();
            AppliedRow.Builder earlier = indexes < LATE_LISTS ? row.setIndexes(indexes) : row.setIndexesNow(indexes);
            unit.put(Table.META, AppliedCodec.key(), earlier.build().toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("no applied row", e);
        }
    }
}
