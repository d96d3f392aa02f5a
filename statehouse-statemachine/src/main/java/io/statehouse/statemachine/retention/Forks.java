package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commits at which timelines were forked from a namespace's main, and the floors that those timelines keep. */
final class Forks {
    private final byte[] namespace;
    private final WriteUnit unit;
    private final boolean isEmpty;

    Forks(byte[] namespace, WriteUnit unit) {
        this.namespace = namespace;
        this.unit = unit;
        this.isEmpty = unit.first(Table.META, TimelineCodec.forks(namespace)) == null;
    }

    /** Returns the first fork at or after {@code from} and before {@code to}; null if there is none. */
    @Nullable
    CommitTs firstIn(CommitTs from, CommitTs to) {
        if (isEmpty || !to.isAfter(from)) {
            return null;
        }
        Row row = unit.first(Table.META, TimelineCodec.forksFrom(namespace, from));
        CommitTs fork = row == null ? null : TimelineCodec.commitOfFork(row.key());
        return fork != null && to.isAfter(fork) ? fork : null;
    }

    /** Whether a fork separates two commits, given in any order. */
    boolean separate(CommitTs one, CommitTs other) {
        return (one.isAfter(other) ? firstIn(other, one) : firstIn(one, other)) != null;
    }

    /**
     * Updates the floors of the forks after versions were erased that {@code superseding} had superseded.
     *
     * <p>Forks before that commit lost nothing, so those that main's floor passes now keep the floor that it had. Later forks lost
     * the same versions as main; those that main's floor passed earlier need their own floor raised.
     *
     * @param mainFloor main's floor before the erasure
     * @return the number of forks updated
     */
    int follow(CommitTs mainFloor, CommitTs superseding) {
        if (isEmpty) {
            return 0;
        }
        boolean isPassing = superseding.isAfter(mainFloor);
        CommitTs from = isPassing ? mainFloor : superseding;
        CommitTs to = isPassing ? superseding : mainFloor;
        KeyRange range = KeyRange.between(
                TimelineCodec.forksFrom(namespace, from).from(),
                TimelineCodec.forksFrom(namespace, to).from());
        List<Row> forks = unit.all(Table.META, range);
        for (Row fork : forks) {
            if (from.isAfter(TimelineCodec.floorOfFork(fork.value()))) {
                unit.put(Table.META, fork.key(), TimelineCodec.encodeFork(TimelineCodec.timelineOf(fork.key()), from));
            }
        }
        return forks.size();
    }
}
