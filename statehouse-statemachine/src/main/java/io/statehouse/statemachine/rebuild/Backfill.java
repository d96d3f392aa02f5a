package io.statehouse.statemachine.rebuild;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.AppliedCodec;
import io.statehouse.statemachine.codec.HollowCodec;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.KeyIndexCodec;
import io.statehouse.statemachine.codec.ListCodec;
import io.statehouse.statemachine.journal.JournalIndex;
import io.statehouse.statemachine.project.KeyIndexer;
import io.statehouse.statemachine.project.Projector;
import io.statehouse.statemachine.retention.JournalRewrites;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Adds the index rows that a store from an earlier release lacks. It recovers from the journal the rows that were only
 * in memory when the process died, and splits rows that list several commits into one row per commit. It also builds
 * the key index and finishes the {@link JournalRewrites} of an entry that a crash interrupted.
 *
 * <p>It runs before the first read of the store and is idempotent: after a crash it starts over. The earlier release
 * may instead reopen the store and trust its own record of which rows are missing, so only the heads that it recorded
 * as missing are written.
 */
public final class Backfill {
    private static final int ROWS_PER_UNIT = 1_000;
    private static final byte[] NOTHING = new byte[0];

    private Backfill() {}

    /** Returns whether {@link #run} has work to do. */
    public static boolean isNeeded(Rows rows) {
        return lacksIndexes(rows) || JournalRewrites.isIncomplete(rows);
    }

    private static boolean lacksIndexes(Rows rows) {
        byte[] applied = rows.get(Table.META, AppliedCodec.key());
        return applied != null && !(AppliedCodec.hasIndexes(applied) && AppliedCodec.hasKeyIndex(applied));
    }

    /** Writes the missing rows; does nothing if the store is complete. */
    public static void run(Store store) {
        // Rejects a store from a later release before anything is written.
        Applied now = AppliedCodec.read(store);
        JournalRewrites.complete(store, store);
        if (!lacksIndexes(store)) {
            return;
        }
        if (!AppliedCodec.hasIndexes(Objects.requireNonNull(store.get(Table.META, AppliedCodec.key())))) {
            completeListsAndHeads(store);
        }
        indexKeys(store);
        try (WriteUnit unit = new WriteUnit(store)) {
            unit.put(Table.META, AppliedCodec.key(), AppliedCodec.encode(now));
            unit.delete(Table.META, AppliedCodec.lateKey());
            store.write(unit);
        }
    }

    /** Builds the key index from the heads. Rows that exist are stale: an earlier release has written the store since. */
    static void indexKeys(Store store) {
        TableWalk walk = new TableWalk(store, store, ROWS_PER_UNIT);
        walk.forEach(Table.META, KeyIndexCodec.all(), (row, unit) -> unit.delete(Table.META, row.key()));
        walk.forEach(
                Table.HEADS,
                KeyRange.all(),
                (head, unit) -> KeyIndexer.rowsOf(head.key(), head.value(), store)
                        .forEach(row -> unit.put(Table.META, row.key(), row.value())));
    }

    private static void completeListsAndHeads(Store store) {
        TableWalk walk = new TableWalk(store, store, ROWS_PER_UNIT);
        for (Table lists : List.of(Table.AGENT_EVENTS, Table.NAMESPACE_EVENTS)) {
            walk.forEach(lists, KeyRange.all(), (row, unit) -> separate(lists, row, unit));
        }
        complete(
                walk,
                AppliedCodec.listsUpTo(store),
                (row, unit) -> JournalIndex.index(JournalCodec.decode(row), JournalCodec.hasNonce(row), unit));
        complete(
                walk,
                AppliedCodec.headsUpTo(store),
                (row, unit) -> Projector.projectHeads(JournalCodec.decode(row), unit));
    }

    /** Writes the rows of an index for all commits after the last indexed one. */
    private static void complete(TableWalk walk, CommitTs last, BiConsumer<byte[], WriteUnit> index) {
        KeyRange later = KeyRange.all().startingAfter(KeyCodec.ofNumber(last.value()));
        walk.forEach(Table.JOURNAL, later, (row, unit) -> {
            if (!HollowCodec.isHollow(row.value())) {
                index.accept(row.value(), unit);
            }
        });
    }

    /** Splits a row that lists several commits into one row per commit. */
    private static void separate(Table lists, Row row, WriteUnit unit) {
        if (row.value().length > 0) {
            byte[] parent = ListCodec.parentOf(row.key());
            for (long commit : ListCodec.decode(row)) {
                unit.put(lists, KeyCodec.ofListed(parent, new CommitTs(commit)), NOTHING);
            }
        }
    }
}
