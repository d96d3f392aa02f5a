package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import java.util.List;

/**
 * Commits a {@link CommitTransaction} that is too large for a log entry. Earlier {@link StorePart} commands stored its encoding, under
 * the transaction id as the name of the upload.
 *
 * @param namespace holds the parts
 */
public record BulkCommit(TxnId txnId, String namespace, List<PartId> parts) implements Command {
    public BulkCommit {
        parts = List.copyOf(parts);
    }

    /** Returns the reply for a missing part of the transaction itself. Its key has no name, unlike that of a value. */
    public Reply partsMissing() {
        return new Reply.PartsMissing(new Agent(TimelineId.MAIN, namespace, "").key(""));
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.BULK_COMMITS;
    }

    @Override
    public long bytes() {
        return Sizes.of(namespace) + (long) parts.size() * (Sizes.PART + Sha256.BYTES);
    }
}
