package io.statehouse.cli.transfer;

import io.statehouse.cli.data.TransactionText;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.Commit;
import io.statehouse.client.StateKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the keys of an export whose last value had expired when the export was made, but has no delete event in it.
 *
 * <p>An import writes expired values without a TTL and relies on that event. It is missing if the source had not yet
 * processed the deadline, or did not report expiry on timelines.
 */
final class ExpiredValues {
    /** Stays within a transaction's limits even with the longest names. */
    private static final int KEYS_PER_COMMIT = 500;

    private static final String OPERATION = "an operation";

    private final Instant exportTime;
    private final Set<StateKey> keys = new LinkedHashSet<>();

    ExpiredValues(Instant exportTime) {
        this.exportTime = exportTime;
    }

    /** Records the next transaction of the export. */
    void add(ExportedLine.Committed commit) {
        if (keys.isEmpty() && commit.expiresAt().isEmpty()) {
            return;
        }
        Map<String, String> transaction = TransactionText.fields(commit.transaction(), "the transaction");
        List<String> operations = JsonText.elements(transaction.getOrDefault("operations", "[]"));
        for (int position = 0; position < operations.size(); position++) {
            StateKey key =
                    TransactionText.takeKey(TransactionText.fields(operations.get(position), OPERATION), OPERATION);
            Instant end = commit.endOf(position);
            if (end != null && !end.isAfter(exportTime)) {
                keys.add(key);
            } else {
                keys.remove(key);
            }
        }
    }

    /** Returns the transactions that delete those keys. The same export always gives the same ones. */
    List<Commit.Builder> deletes() {
        List<Commit.Builder> commits = new ArrayList<>();
        int count = 0;
        for (StateKey key : keys) {
            if (count++ % KEYS_PER_COMMIT == 0) {
                commits.add(Commit.builder());
            }
            commits.get(commits.size() - 1).delete(key);
        }
        return commits;
    }
}
