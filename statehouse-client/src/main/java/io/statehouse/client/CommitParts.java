package io.statehouse.client;

import io.statehouse.proto.v1.Operation;
import io.statehouse.proto.v1.ReadRecord;
import io.statehouse.proto.v1.ReplayEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Joins the parts of a commit that was too large for one message, so that a reader gets each commit as one event. */
final class CommitParts {
    private final List<Operation> operations = new ArrayList<>();
    private final List<ReadRecord> readSet = new ArrayList<>();

    /** Adds a part and returns the whole commit, or null if more parts follow. */
    @Nullable
    ReplayEvent take(ReplayEvent part) {
        if (part.getPartOf() == 0 && operations.isEmpty() && readSet.isEmpty()) {
            return part;
        }
        operations.addAll(part.getOperationsList());
        readSet.addAll(part.getReadSetList());
        if (part.getPartOf() != 0) {
            return null;
        }
        ReplayEvent whole = part.toBuilder()
                .clearOperations()
                .addAllOperations(operations)
                .clearReadSet()
                .addAllReadSet(readSet)
                .build();
        clear();
        return whole;
    }

    /** Discards an incomplete commit; the next stream sends it again from the start. */
    void clear() {
        operations.clear();
        readSet.clear();
    }
}
