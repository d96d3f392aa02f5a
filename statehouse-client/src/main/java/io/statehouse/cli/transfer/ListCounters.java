package io.statehouse.cli.transfer;

import io.statehouse.cli.data.TransactionText;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.Commit;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores the versions of imported lists, so that later appends do not overwrite their items.
 *
 * <p>An append numbers its item by the version of the list's key. A dump, or an export taken under retention, lacks earlier
 * versions, so the imported key would restart at 1. Only writes raise a version: the gap is filled with deletes of the key,
 * just before it is imported. This is idempotent, because it starts from the target's current version.
 */
final class ListCounters {
    private static final Pattern ITEM = Pattern.compile("(?s)(.*)/[0-9]{19}");
    private static final int DELETES_PER_COMMIT = 1_000;
    private static final String OPERATION = "an operation";

    private final StatehouseClient client;

    /** The last version of each list so far. Hollow commits leave gaps after the first one too. */
    private final Map<StateKey, Long> reached = new HashMap<>();

    ListCounters(StatehouseClient client) {
        this.client = client;
    }

    /** Prepares the lists that an exported commit appends to. */
    void prepare(ExportedLine.Committed commit, boolean isOntoTimeline) {
        Map<String, String> transaction = TransactionText.fields(commit.transaction(), "the transaction");
        List<StateKey> keys = JsonText.elements(transaction.getOrDefault("operations", "[]")).stream()
                .map(operation -> TransactionText.takeKey(TransactionText.fields(operation, OPERATION), OPERATION))
                .toList();
        prepare(keys, commit.versions(), isOntoTimeline);
    }

    /**
     * Prepares each key that is about to be written together with an item of its list.
     *
     * @param versions the version of each key in the source
     */
    void prepare(List<StateKey> keys, List<Long> versions, boolean isOntoTimeline) {
        Set<StateKey> lists =
                keys.stream().map(ListCounters::listOf).filter(Objects::nonNull).collect(Collectors.toSet());
        Set<StateKey> prepared = new HashSet<>();
        for (int index = 0; index < Math.min(keys.size(), versions.size()); index++) {
            StateKey key = keys.get(index);
            if (lists.contains(key) && !ForeignKeys.isLeftOut(key, isOntoTimeline)) {
                long version = versions.get(index);
                Long previous = reached.put(key, version);
                if (prepared.add(key) && (previous == null || previous != version - 1)) {
                    raiseVersion(key, version - 1);
                }
            }
        }
    }

    private static @Nullable StateKey listOf(StateKey key) {
        Matcher item = ITEM.matcher(key.key());
        return item.matches() ? new StateKey(key.namespace(), key.agentId(), item.group(1)) : null;
    }

    private void raiseVersion(StateKey list, long version) {
        if (version <= 0) {
            return;
        }
        StatehouseClient home = list.namespace().isEmpty() ? client : client.inNamespace(list.namespace());
        long current = home.get(list.agentId(), list.key()).version();
        for (long missing = version - current; missing > 0; missing -= DELETES_PER_COMMIT) {
            Commit.Builder deletes = Commit.builder().label("import.list", "restore version");
            for (long count = Math.min(missing, DELETES_PER_COMMIT); count > 0; count--) {
                deletes.delete(list);
            }
            client.commit(deletes.build());
        }
    }
}
