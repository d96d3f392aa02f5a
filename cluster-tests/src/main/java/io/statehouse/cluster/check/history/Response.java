package io.statehouse.cluster.check.history;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response as recorded in a history. */
public sealed interface Response {

    /**
     * A successful commit.
     *
     * @param versions the version that each operation produced, in order
     * @param isReplayed whether this is the stored response of an earlier attempt
     */
    record Committed(CommitTs commitTs, List<Long> versions, boolean isReplayed) implements Response {
        public Committed {
            versions = List.copyOf(versions);
        }
    }

    /** A condition on this key failed. The version and commit_ts are the key's at that time. */
    record Conflict(Key key, long currentVersion, CommitTs currentCommitTs) implements Response {}

    /** Refused for any other reason; the code is the name of the contract's error code. */
    record Refused(String code, String message) implements Response {
        public static final String KEY_NOT_FOUND = "KEY_NOT_FOUND";
    }

    /** The result of a read or scan of one snapshot. */
    sealed interface Seen extends Response {
        CommitTs readTs();
    }

    /** The result of a read. The value is null if the key has none, and the version is 0 if it was never written. */
    record Found(@Nullable JsonBytes value, long version, CommitTs commitTs, CommitTs readTs) implements Seen {}

    /** The rows of a scan, in the order received. */
    record Scanned(List<Row> rows, CommitTs readTs) implements Seen {
        public Scanned {
            rows = List.copyOf(rows);
        }
    }

    /** One row of a scan. */
    record Row(String name, JsonBytes value, long version, CommitTs commitTs) {}

    /**
     * A committed transaction over lists.
     *
     * @param reads what each read step saw, in the order of the read steps
     */
    record Lists(List<List<Long>> reads, CommitTs commitTs) implements Response {
        public Lists {
            reads = reads.stream().map(List::copyOf).toList();
        }
    }

    /**
     * The outcome of a transaction.
     *
     * @param status COMMITTED, ABORTED, REFUSED or UNKNOWN
     * @param commitTs zero unless committed
     */
    record Fate(String status, CommitTs commitTs) implements Response {
        public static final String COMMITTED = "COMMITTED";
        public static final String ABORTED = "ABORTED";
        public static final String REFUSED = "REFUSED";
        public static final String UNKNOWN = "UNKNOWN";
    }

    /** A staged transaction was opened. */
    record Begun(TxnId txnId) implements Response {}

    /** The result of an agent-layer method. */
    record Answered(JsonBytes json) implements Response {}

    /** A success without a result. */
    record Done() implements Response {}
}
