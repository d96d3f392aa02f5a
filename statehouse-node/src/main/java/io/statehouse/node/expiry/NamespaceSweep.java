package io.statehouse.node.expiry;

import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Walks the agents of one namespace in bounded steps, and plans the commits that remove its idle conversations. */
final class NamespaceSweep {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceSweep.class);
    private static final int PAGE_NAMES = 256;

    /** A preview plans each page once, so all of a page's conversations must fit one commit. */
    private static final int PREVIEW_PAGE_NAMES = 32;

    private static final long PAGE_BYTES = 1 << 20;
    private static final int CONFLICTS_MAX = 3;

    /** A pass visits every agent, so passes are rare: this many per idle time, but at least one per {@link #INTERVAL_MAX}. */
    private static final int PASSES_PER_IDLE_TIME = 20;

    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofHours(6);

    private final String namespace;
    private final int keysMax;
    private final int pageNames;
    private final Supplier<TxnId> ids;
    private final Deque<Task> tasks = new ArrayDeque<>();

    /** The namespaces that have sessions. A thread does not say in which of them its runs are recorded. */
    private final List<String> recording = new ArrayList<>();

    private UnsettledCalls unsettled = new UnsettledCalls();
    private final Task readLedger = state -> {
        state.unsettled().readPage(state);
        return null;
    };
    private long idleMillis;
    private long startedMillis;
    private @Nullable CommitTs cutoff;
    private int conflicts;
    private boolean hasWarned;

    /** A part of a pass. It is repeated until it returns null, and may then have added other tasks. */
    private interface Task {
        @Nullable
        Removal plan(IdleState state);
    }

    /** @param keysMax the most keys of a thread that one commit deletes */
    NamespaceSweep(String namespace, int keysMax, Supplier<TxnId> ids) {
        this(namespace, keysMax, PAGE_NAMES, ids);
    }

    private NamespaceSweep(String namespace, int keysMax, int pageNames, Supplier<TxnId> ids) {
        this.pageNames = pageNames;
        this.ids = ids;
        this.namespace = namespace;
        this.keysMax = keysMax;
    }

    static NamespaceSweep forPreview(String namespace) {
        return new NamespaceSweep(namespace, 1, PREVIEW_PAGE_NAMES, () -> new TxnId("preview"));
    }

    /** Starts a pass if the last one is long enough ago, the policy has changed, or log time was set back. */
    void startIfDue(long idle, long nowMillis) {
        long interval = Math.clamp(idle / PASSES_PER_IDLE_TIME, INTERVAL_MIN.toMillis(), INTERVAL_MAX.toMillis());
        if (idle == idleMillis && nowMillis >= startedMillis && (isRunning() || nowMillis - startedMillis < interval)) {
            return;
        }
        idleMillis = idle;
        startedMillis = nowMillis;
        cutoff = null;
        hasWarned = false;
        recording.clear();
        unsettled = new UnsettledCalls();
        tasks.clear();
        tasks.add(namespaces(null));
        tasks.add(entries(EntryRule.PYDANTIC_RECORD, PydanticKeys.RECORDS, null));
        tasks.add(agents(null));
        tasks.add(entries(EntryRule.PYDANTIC_INDEX, PydanticKeys.INDEX, null));
        tasks.add(entries(EntryRule.CHECKPOINT_INDEX, LangGraphKeys.INDEX, null));
        tasks.add(entries(EntryRule.METADATA_INDEX, LangGraphKeys.INDEX, null));
        tasks.add(entries(EntryRule.APPROVAL, ReservedKeys.APPROVALS, null));
    }

    boolean isRunning() {
        return !tasks.isEmpty();
    }

    /** Takes one step of a running pass, and returns the commit to propose, if any. */
    @Nullable
    Removal next(StateMachine machine) {
        if (machine.retention(TimelineId.MAIN, namespace).policy().idleMillis() != idleMillis
                || machine.restoreMark().isDeletionSuspended()) {
            tasks.clear();
            return null;
        }
        return step(machine, true);
    }

    /** Like {@link #next} for a commit that will not be proposed, whatever the namespace's policy. */
    @Nullable
    Removal planOnce(StateMachine machine) {
        return step(machine, false);
    }

    private @Nullable Removal step(StateMachine machine, boolean isRepeated) {
        if (cutoff == null) {
            cutoff = machine.journal().latestAt(startedMillis - idleMillis);
        }
        Task task = tasks.pop();
        try {
            Removal removal =
                    task.plan(new IdleState(machine, machine.view(), namespace, cutoff, recording, ids, unsettled));
            if (unsettled.isReading()) {
                // The task could not tell whether a session is in use, so it is repeated after the ledger's last page.
                if (!task.equals(readLedger)) {
                    tasks.push(task);
                }
                tasks.push(readLedger);
            } else if (removal != null) {
                if (isRepeated) {
                    tasks.push(task);
                }
                return removal;
            }
        } catch (RuntimeException e) {
            // An operator can store anything under a reserved key, which must not stop the expiry of other
            // conversations.
            warnOnce(e);
        }
        conflicts = 0;
        return null;
    }

    /** Reports that the latest commit was refused. Unless planning again can help, it is left to the next pass. */
    void refused(Reply reply) {
        if (!(reply instanceof Reply.Conflict)) {
            warnOnce(reply);
        } else if (++conflicts < CONFLICTS_MAX) {
            return;
        }
        conflicts = 0;
        tasks.pop();
    }

    /** Logs only the type of the cause, because its text may name a key. */
    private void warnOnce(Object cause) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "an idle conversation was left for the next pass namespace={} cause={}",
                    namespace,
                    cause instanceof Reply.LimitExceeded
                            ? cause
                            : cause.getClass().getSimpleName());
        }
    }

    private Task namespaces(@Nullable String after) {
        return state -> {
            ListPage<String> page = state.view().namespaces(TimelineId.MAIN, page("", after));
            page.items().stream()
                    .filter(name -> state.hasKeys(new Agent(name, ReservedKeys.SESSION_CATALOG), ""))
                    .forEach(recording::add);
            if (page.next() != null) {
                tasks.push(namespaces(page.next()));
            }
            return null;
        };
    }

    private Task agents(@Nullable String after) {
        return state -> {
            ListPage<String> page = state.view().agents(TimelineId.MAIN, namespace, page("", after));
            if (page.next() != null) {
                tasks.push(agents(page.next()));
            }
            page.items().reversed().stream()
                    .map(state::agent)
                    .filter(agent -> state.hasKeys(agent, ""))
                    .forEach(this::visit);
            return null;
        };
    }

    private void visit(Agent agent) {
        if (LayerKeys.isOfSession(agent)) {
            tasks.push(state -> IdleSessions.plan(state, agent.id().substring(LayerKeys.SESSION.length())));
        } else if (!LayerKeys.isOfLayer(agent)) {
            tasks.push(state -> IdleThreads.plan(state, agent, keysMax));
            // These run first, because a log is deleted once it has no head.
            tasks.push(
                    agent.id().contains("/")
                            ? state -> NumberedLogs.planClaudeHeads(state, agent)
                            : entries(EntryRule.ADK_HEAD, agent.id(), null));
        }
    }

    private Task entries(EntryRule rule, String agentId, @Nullable String after) {
        return state -> {
            Agent agent = state.agent(agentId);
            ListPage<NamedEntry> page = state.view().scan(agent, page(rule.prefix(), after));
            List<Key> old = page.items().stream()
                    .filter(named -> !named.entry().commitTs().isAfter(state.cutoff()))
                    .map(named -> agent.key(named.name()))
                    .toList();
            // This index is by far the largest, and is ordered by time.
            boolean isRestRecent = rule == EntryRule.CHECKPOINT_INDEX
                    && old.isEmpty()
                    && !page.items().isEmpty();
            if (page.next() != null && !isRestRecent) {
                tasks.push(entries(rule, agentId, page.next()));
            }
            if (!old.isEmpty()) {
                tasks.push(later -> rule.plan(later, old));
            }
            return null;
        };
    }

    private PageRequest page(String prefix, @Nullable String after) {
        return new PageRequest(prefix, after, pageNames, PAGE_BYTES);
    }
}
