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
import org.jspecify.annotations.Nullable;

/**
 * Finds the sessions whose tool calls are running or have an unknown outcome, for one pass.
 *
 * <p>No index leads from a session to the calls that {@code tools.claim} has granted, so a namespace's ledger is read when its first
 * idle session is examined, one page per step. A later claim writes to its session, which is then no longer idle.
 */
final class UnsettledCalls {
    private static final int PAGE_RECORDS = 256;
    private static final long PAGE_BYTES = 1 << 20;

    private final Map<String, Ledger> ledgers = new HashMap<>();

    /** A ledger that an answer needed, and that has not been read to its end. */
    private @Nullable Ledger wanted;

    /** Returns true also if it cannot tell yet. The caller's step must then be repeated once {@link #isReading} is false. */
    boolean areIn(IdleState state, String session) {
        if (wanted != null) {
            return true;
        }
        Ledger ledger = ledgers.get(state.namespace());
        if (ledger == null) {
            ledger = new Ledger(state.namespace());
            ledgers.put(state.namespace(), ledger);
            wanted = ledger;
            readPage(state);
        }
        return !ledger.isComplete
                || ledger.bySession.getOrDefault(session, List.of()).stream()
                        .map(name -> ToolRecord.of(state.view()
                                .find(state.agent(ReservedKeys.TOOLS).key(name))))
                        .anyMatch(record -> record != null && !record.isSettled());
    }

    boolean isReading() {
        return wanted != null;
    }

    /** Reads the next page of the wanted ledger. If that fails, all sessions of its namespace count as in use. */
    void readPage(IdleState state) {
        Ledger ledger = wanted;
        wanted = null;
        if (ledger != null) {
            ledger.readPage(state.in(ledger.namespace));
            wanted = ledger.isComplete ? null : ledger;
        }
    }

    private static final class Ledger {
        private final String namespace;

        /** The names of the unsettled records. */
        private final Map<String, List<String>> bySession = new HashMap<>();

        private @Nullable String after;
        private boolean isComplete;

        Ledger(String namespace) {
            this.namespace = namespace;
        }

        void readPage(IdleState state) {
            ListPage<NamedEntry> page = state.view()
                    .scan(state.agent(ReservedKeys.TOOLS), new PageRequest("", after, PAGE_RECORDS, PAGE_BYTES));
            for (NamedEntry named : page.items()) {
                // Only settled calls expire.
                ToolRecord record = named.entry().expiresMillis() == 0 ? ToolRecord.of(named.entry()) : null;
                String session = record == null ? null : record.session();
                if (session != null) {
                    bySession.computeIfAbsent(session, _ -> new ArrayList<>()).add(named.name());
                }
            }
            after = page.next();
            isComplete = after == null;
        }
    }
}
