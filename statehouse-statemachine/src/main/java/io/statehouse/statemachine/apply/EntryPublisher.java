package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.codec.AppliedCodec;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.project.DeferredDeletions;
import io.statehouse.statemachine.rebuild.Backfill;
import io.statehouse.statemachine.retention.JournalRewrites;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Writes each log entry's rows together with its position, and then publishes the position to readers. */
final class EntryPublisher {
    /** An erasure step reaches this when it rewrites a bulk commit, which it cannot split. */
    private static final int LARGE_ENTRY_ROWS_MIN = 50_000;

    private final Store store;
    private final Execution.Memory memory;
    private final CountedRows counted;

    /** Held while an entry is written in several units, so that no copy or verification begins between them. */
    private final Object wholeEntry = new Object();

    /** Published by the apply thread after it has written the corresponding rows. */
    private volatile Applied applied;

    /** Set while a batch is being applied. If it is still set when the next batch starts, the earlier one failed. */
    private boolean isInProgress;

    private volatile boolean isWritingLargeEntry;

    EntryPublisher(Store store, Execution.Memory memory, Applied applied) {
        this.store = store;
        this.memory = memory;
        this.counted = new CountedRows(store);
        this.applied = applied;
    }

    Applied applied() {
        return applied;
    }

    long activity() {
        return counted.lookups();
    }

    boolean isWritingLargeEntry() {
        return isWritingLargeEntry;
    }

    /** Returns the lock under which the store holds only whole entries. */
    Object wholeEntry() {
        return wholeEntry;
    }

    /** Runs work as one entry at a position, and publishes the result. */
    <T> T apply(
            LogPosition position, Stamp stamp, Consumer<CommittedTransaction> commits, Function<Execution, T> work) {
        Applied before = applied;
        begin();
        T result;
        JournalRewrites rewrites = new JournalRewrites(counted, before.commitTs());
        try (WriteUnit unit = new WriteUnit(rewrites)) {
            Execution execution = new Execution(memory, stamp, unit, rewrites, before, commits);
            result = work.apply(execution);
            Applied after = execution.applied().at(position);
            isWritingLargeEntry = unit.rowCount() >= LARGE_ENTRY_ROWS_MIN;
            if (rewrites.hasDeferred() || !execution.deferredDeletions().isEmpty()) {
                publishInUnits(after, unit, execution.deferredDeletions());
            } else {
                publish(after, unit);
            }
        }
        isWritingLargeEntry = false;
        isInProgress = false;
        return result;
    }

    /** Records the position of a log entry that carries no commands. */
    void skip(LogPosition position) {
        Applied before = applied;
        if (position.compareTo(before.position()) <= 0) {
            return;
        }
        begin();
        try (WriteUnit unit = new WriteUnit(store)) {
            publish(before.at(position), unit);
        }
        isInProgress = false;
    }

    private void begin() {
        if (isInProgress) {
            throw new StoreFailedException("an earlier batch failed after " + applied.position()
                    + "; the state is unknown, so this replica cannot continue");
        }
        isInProgress = true;
    }

    private void publish(Applied after, WriteUnit unit) {
        unit.put(Table.META, AppliedCodec.key(), AppliedCodec.encode(after));
        store.write(unit);
        applied = after;
    }

    /** Writes an entry and then the rows that it deferred. After a crash in between, {@link Backfill} finishes the work. */
    private void publishInUnits(Applied after, WriteUnit unit, DeferredDeletions deletions) {
        byte[] row = deletions.isEmpty() ? AppliedCodec.encode(after) : AppliedCodec.encodeWithoutKeyIndex(after);
        unit.put(Table.META, AppliedCodec.key(), row);
        synchronized (wholeEntry) {
            store.write(unit);
            applied = after;
            JournalRewrites.complete(counted, store);
            deletions.complete(counted, store);
            try (WriteUnit last = new WriteUnit(store)) {
                publish(after, last);
            }
        }
    }
}
