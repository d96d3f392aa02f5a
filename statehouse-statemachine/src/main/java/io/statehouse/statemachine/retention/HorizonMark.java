package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.ByteWriter;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Set;

/**
 * The horizon's position in the commits of one namespace, with the queue of earlier commits to visit again.
 *
 * <p>The queue is numbered, so that taking from it never scans over deleted rows.
 *
 * @param at the last commit visited
 * @param nextWallMillis the wall time of the next commit; 0 = unknown
 * @param queued the number of commits ever added to the queue
 * @param taken the number of those that were visited
 */
record HorizonMark(CommitTs at, long nextWallMillis, long queued, long taken) {
    static HorizonMark read(byte[] namespace, Rows rows) {
        byte[] row = rows.get(Table.META, HorizonCodec.markKey(namespace));
        if (row == null) {
            return new HorizonMark(CommitTs.ZERO, 0, 0, 0);
        }
        ByteBuffer fields = ByteBuffer.wrap(row);
        return new HorizonMark(new CommitTs(fields.getLong()), fields.getLong(), fields.getLong(), fields.getLong());
    }

    /** Queues those of the commits that the mark has passed. */
    static void revisit(byte[] namespace, Set<CommitTs> commits, WriteUnit unit) {
        if (commits.isEmpty()) {
            return;
        }
        HorizonMark mark = read(namespace, unit);
        long queued = mark.queued;
        for (CommitTs commit : commits) {
            if (!commit.isAfter(mark.at)) {
                unit.put(Table.META, HorizonCodec.revisitKey(namespace, queued++), KeyCodec.ofNumber(commit.value()));
            }
        }
        if (queued > mark.queued) {
            new HorizonMark(mark.at, mark.nextWallMillis, queued, mark.taken).write(namespace, unit);
        }
    }

    static void move(byte[] namespace, CommitTs to, long nextWallMillis, WriteUnit unit) {
        HorizonMark mark = read(namespace, unit);
        new HorizonMark(to, nextWallMillis, mark.queued, mark.taken).write(namespace, unit);
    }

    boolean hasQueued() {
        return taken < queued;
    }

    /** Removes the first commit from the stored queue. */
    CommitTs take(byte[] namespace, WriteUnit unit) {
        byte[] key = HorizonCodec.revisitKey(namespace, taken);
        byte[] commit = Objects.requireNonNull(unit.get(Table.META, key));
        unit.delete(Table.META, key);
        new HorizonMark(at, nextWallMillis, queued, taken + 1).write(namespace, unit);
        return new CommitTs(KeyCodec.number(commit));
    }

    private void write(byte[] namespace, WriteUnit unit) {
        byte[] row = ByteWriter.begin()
                .putLong(at.value())
                .putLong(nextWallMillis)
                .putLong(queued)
                .putLong(taken)
                .toBytes();
        unit.put(Table.META, HorizonCodec.markKey(namespace), row);
    }
}
