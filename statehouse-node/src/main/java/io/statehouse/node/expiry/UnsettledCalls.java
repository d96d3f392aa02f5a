package io.statehouse.node.expiry;

import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the sessions whose tool calls are running or have an unknown outcome, for one pass.
 *
 * <p>No index leads from a session to the calls that {@code tools.claim} has granted, so a namespace's ledger is read when its first
 * idle session is examined. A later claim writes to its session, which is then no longer idle.
 */
final class UnsettledCalls {
    private static final int PAGE_RECORDS = 1_000;
    private static final long PAGE_BYTES = 4 << 20;

    /** The names of the unsettled records, by namespace and session. */
    private final Map<String, Map<String, List<String>>> records = new HashMap<>();

    boolean areIn(IdleState state, String session) {
        return records
                .computeIfAbsent(state.namespace(), unused -> read(state))
                .getOrDefault(session, List.of())
                .stream()
                .map(name -> ToolRecord.of(
                        state.view().find(state.agent(ReservedKeys.TOOLS).key(name))))
                .anyMatch(record -> record != null && !record.isSettled());
    }

    private static Map<String, List<String>> read(IdleState state) {
        Map<String, List<String>> bySession = new HashMap<>();
        String after = null;
        do {
            ListPage<NamedEntry> page = state.view()
                    .scan(state.agent(ReservedKeys.TOOLS), new PageRequest("", after, PAGE_RECORDS, PAGE_BYTES));
            for (NamedEntry named : page.items()) {
                // Only settled calls expire.
                ToolRecord record = named.entry().expiresMillis() == 0 ? ToolRecord.of(named.entry()) : null;
                String session = record == null ? null : record.session();
                if (session != null) {
                    bySession
                            .computeIfAbsent(session, unused -> new ArrayList<>())
                            .add(named.name());
                }
            }
            after = page.next();
        } while (after != null);
        return bySession;
    }
}
