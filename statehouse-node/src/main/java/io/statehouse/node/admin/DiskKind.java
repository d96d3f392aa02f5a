package io.statehouse.node.admin;

import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.TimelineId;
import java.util.Locale;
import java.util.Map;

/** The kinds of data in a report of disk use. */
public enum DiskKind {
    /** Everything without another kind, which includes the threads of adapters. */
    KEYS,
    SESSIONS,
    TOOLS,
    APPROVALS,
    BUDGETS,
    REVIEW,
    LEASES,
    LARGE_VALUES,
    TIMELINES,
    /** Belongs to no namespace. */
    TRANSACTION_IDS,
    /** Belongs to no namespace. */
    DROPPED_NAMES,
    /** Commits that name no key, such as hollow ones. Belongs to no namespace. */
    EMPTY_COMMITS;

    static final Map<String, DiskKind> BY_AGENT = Map.ofEntries(
            Map.entry(ReservedKeys.SESSION_CATALOG, SESSIONS),
            Map.entry(ReservedKeys.RUNS, SESSIONS),
            Map.entry(ReservedKeys.PAUSES, SESSIONS),
            Map.entry(ReservedKeys.TOOLS, TOOLS),
            Map.entry(ReservedKeys.TOOL_CLAIMS, TOOLS),
            Map.entry(ReservedKeys.TOOL_RESULTS, TOOLS),
            Map.entry(ReservedKeys.APPROVALS, APPROVALS),
            Map.entry(ReservedKeys.DECISIONS, APPROVALS),
            Map.entry(ReservedKeys.BUDGETS, BUDGETS),
            Map.entry(ReservedKeys.SPENDING, BUDGETS),
            Map.entry(ReservedKeys.RUN_REVIEW, REVIEW),
            Map.entry(ReservedKeys.LEASES, LEASES),
            Map.entry(ReservedKeys.WORKERS, LEASES));

    static DiskKind of(Agent agent) {
        if (!agent.timeline().equals(TimelineId.MAIN)) {
            return TIMELINES;
        }
        return agent.id().startsWith(ReservedKeys.SESSION) ? SESSIONS : BY_AGENT.getOrDefault(agent.id(), KEYS);
    }

    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
