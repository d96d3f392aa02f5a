package io.statehouse.node.erasure;

import io.statehouse.node.agent.totals.Register;
import io.statehouse.node.agent.totals.ReviewKeys;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.json.JsonGuard;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.reserved.SessionIndexKeys;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Translates requested targets into the keys to erase, as of one view.
 *
 * <p>A session or label may have more dependent keys than one erasure can list. The plan then covers only the first of them, and keeps
 * the keys through which the next plan finds the rest.
 */
final class ErasurePlan {
    private final StateMachine machine;
    private final StateView view;
    private final String namespace;
    private final ListTargets lists;
    private final ReservationVersions reservations;
    private final SessionSpending spending;
    private final AgentSpending agentSpending;
    private final boolean withNames;
    private boolean isPartial;
    private final Set<ErasureTarget> targets = new LinkedHashSet<>();
    private final Map<Key, Blanking> blankings = new LinkedHashMap<>();
    private final ToolTargets namedCalls;
    private final LabelKeys labels;
    private final ApprovalTargets approvals;
    private final RemovedCompanions removed;

    /** Groups of keys that must be erased together, and that no later plan lists again. */
    private final Set<List<ErasureTarget>> dependents = new LinkedHashSet<>();

    /** The sessions' tool records, each with the versions of which retention has left only a commitment. */
    private final Map<SessionCall, List<ErasureTarget>> calls = new LinkedHashMap<>();

    /** The totals of labels to which the sessions have added. */
    private final Set<Key> labelTotals = new LinkedHashSet<>();

    private record SessionCall(String session, Key record) {}

    private ErasurePlan(PastViews past, String namespace, boolean withNames) {
        this.machine = past.machine();
        this.view = past.present();
        this.namespace = namespace;
        this.lists = new ListTargets(past, namespace);
        this.reservations = new ReservationVersions(view);
        this.spending = new SessionSpending(past, namespace, reservations);
        this.agentSpending = new AgentSpending(past, namespace, reservations);
        this.withNames = withNames;
        this.namedCalls = new ToolTargets(view, namespace);
        this.labels = new LabelKeys(past, namespace, reservations);
        this.approvals = new ApprovalTargets(past, namespace);
        this.removed = new RemovedCompanions(past, namespace, approvals);
    }

    /** Makes a plan. With {@code isSplit}, it covers only the first entries of a large index, or the first of many reservations. */
    static ErasurePlan of(
            PastViews past, String namespace, List<RequestedTarget> requested, boolean withNames, boolean isSplit) {
        ErasurePlan plan = new ErasurePlan(past, namespace, withNames);
        List<ErasureTarget> entries = indexEntries(past, namespace, requested, withNames);
        plan.targets.addAll(entries);
        if (isSplit && entries.size() == IndexEntries.ENTRIES_MAX) {
            plan.isPartial = true;
            return plan;
        }
        for (RequestedTarget target : requested) {
            if (withNames && target instanceof RequestedTarget.Session session) {
                plan.spending.add(session.id());
            } else if (target instanceof RequestedTarget.Label label) {
                plan.labels.add(label);
            }
        }
        List<String> spenders = withNames ? spenders(requested) : List.of();
        plan.agentSpending.add(spenders);
        spenders.forEach(
                agent -> ReviewKeys.ofAgent(plan.view, namespace, agent).forEach(plan::addDependent));
        plan.targets.addAll(plan.reservations.targets());
        plan.targets.addAll(plan.agentSpending.keys());
        if (isSplit && (plan.reservations.isFull() || plan.agentSpending.isFull())) {
            plan.isPartial = true;
            return plan;
        }
        Stream.concat(plan.spending.budgets().stream(), plan.labels.targets())
                .forEach(key -> plan.dependents.add(List.of(key)));
        Set<String> sessions = new HashSet<>();
        for (RequestedTarget target : requested) {
            switch (target) {
                case RequestedTarget.Keys keys -> plan.addKeys(plan.lists.widen(keys.target(), requested));
                case RequestedTarget.Index index -> {}
                case RequestedTarget.ToolCall call -> {
                    plan.namedCalls.addToolCall(call.key());
                    plan.addRegistered(Register.of(namespace).ofLedgerKey(plan.view, call.key()));
                }
                case RequestedTarget.Label label -> {
                    plan.targets.add(plan.labels.holds(label));
                    plan.addRegistered(Register.of(namespace).ofLabel(plan.view, label.name(), label.value()));
                }
                case RequestedTarget.Approval approval -> plan.targets.addAll(plan.approvals.of(approval.id()));
                case RequestedTarget.Session session -> {
                    sessions.add(session.id());
                    plan.addSession(session.id());
                }
            }
        }
        if (!sessions.isEmpty()) {
            plan.approvals.current(sessions).forEach(id -> plan.dependents.add(plan.approvals.of(id)));
            plan.labelTotals.stream()
                    .filter(total -> OrphanedTotals.isOrphaned(plan.machine, plan.view, total, sessions))
                    .forEach(plan::addDependent);
        }
        plan.targets.addAll(plan.namedCalls.targets());
        plan.blankings.putAll(plan.namedCalls.blankings());
        plan.addDependents(isSplit);
        return plan;
    }

    /** Adds as many dependent keys and tool calls as fit. */
    private void addDependents(boolean isSplit) {
        var room = new TargetRoom(namespace, targets);
        dependents.forEach(room::offer);
        List<ErasureTarget> tombstones = new ArrayList<>();
        if (withNames) {
            removed.groups().forEach(room::offer);
        } else {
            removed.groups().forEach(tombstones::addAll);
        }
        for (Map.Entry<SessionCall, List<ErasureTarget>> call : calls.entrySet()) {
            var found = new ToolTargets(view, namespace);
            Key record = call.getKey().record();
            found.addToolRecord(record, call.getKey().session());
            if (!found.targets().contains(ErasureTarget.past(SharedAgents.TOOLS, record.name()))) {
                // Another session has used the key since.
                found.targets().addAll(call.getValue());
            }
            if (!found.hasValues() && call.getValue().isEmpty()) {
                tombstones.addAll(found.targets());
            } else if (room.offer(found.targets())) {
                blankings.putAll(found.blankings());
            } else {
                break;
            }
        }
        isPartial = room.isExceeded();
        if (isPartial && room.accepted().isEmpty()) {
            throw room.refusal();
        }
        if (isPartial && isSplit) {
            // Reservations are found through the keys of budgets, so they cannot wait.
            targets.retainAll(reservations.targets());
        }
        // An earlier erasure without names has left the actors of these commits. They look the same afterwards, so they
        // cause no further part.
        tombstones.forEach(tombstone -> room.offer(List.of(tombstone)));
        targets.addAll(room.accepted());
    }

    private static List<ErasureTarget> indexEntries(
            PastViews past, String namespace, List<RequestedTarget> requested, boolean withNames) {
        Set<String> indexes = new HashSet<>();
        List<ErasureTarget> conversation = new ArrayList<>();
        for (RequestedTarget target : requested) {
            if (target instanceof RequestedTarget.Index index) {
                requireUnshared(index.agentId());
                indexes.add(index.agentId());
            } else if (target instanceof RequestedTarget.Keys keys) {
                conversation.add(keys.target());
            }
        }
        return indexes.isEmpty() ? List.of() : new IndexEntries(past, namespace, indexes, withNames).of(conversation);
    }

    /**
     * Returns the agents whose names must leave the budgets. Together with a session or an index, an agent holds a conversation's keys,
     * and a spender of the same name is unrelated.
     */
    private static List<String> spenders(List<RequestedTarget> requested) {
        List<String> agents = new ArrayList<>();
        for (RequestedTarget target : requested) {
            if (target instanceof RequestedTarget.Session || target instanceof RequestedTarget.Index) {
                return List.of();
            }
            if (target instanceof RequestedTarget.Keys keys && keys.target().kind() == ErasureTarget.Kind.AGENT) {
                agents.add(keys.target().agent());
            }
        }
        agents.forEach(ErasurePlan::requireUnshared);
        return agents.stream().filter(agent -> !agent.isEmpty()).distinct().toList();
    }

    private static void requireUnshared(String agentId) {
        if (SharedAgents.IDS.contains(agentId)) {
            throw new ServiceException(
                    ErrorKind.RULE_BROKEN,
                    "the current keys of " + agentId + " guard side effects and cannot be erased directly; erase the"
                            + " session, tool call or approval, or only the past of the key",
                    Map.of());
        }
    }

    /** Whether the caller must repeat the request after this erasure has finished. */
    boolean isPartial() {
        return isPartial;
    }

    /** Whether the scope has all that the request covers. */
    boolean isComplete() {
        return !isPartial && !reservations.isFull();
    }

    ErasureScope scope() {
        return new ErasureScope(namespace, List.copyOf(targets), withNames);
    }

    /** Returns the commits that must overwrite current tool records, reservations and usage sums first. After them, the plan must be made again. */
    List<CommitTransaction> blankings() {
        return Stream.of(
                        Blanking.commits(List.copyOf(blankings.values())),
                        reservations.blankings(),
                        agentSpending.moves())
                .flatMap(List::stream)
                .toList();
    }

    private void addKeys(ErasureTarget target) {
        Key key = key(target.agent(), target.name());
        if (target.kind() == ErasureTarget.Kind.VERSION && ToolRecords.areIn(target.agent())) {
            namedCalls.addToolVersion(key, target);
            return;
        }
        boolean isRefusedIfShared = switch (target.kind()) {
            case NAMESPACE, AGENT, PREFIX -> true;
            case KEY, LIST -> ProtectedKeys.areIn(target.agent());
            case VERSION -> ProtectedKeys.isCurrent(view, key, target.version());
            case PAST -> false;
        };
        if (isRefusedIfShared) {
            requireUnshared(target.agent());
        }
        targets.add(target);
    }

    /** Whatever belongs to a session outside its own agent was written in one of the session's commits. */
    private void addSession(String id) {
        String agentId = LayerKeys.SESSION + id;
        targets.add(ErasureTarget.agent(agentId));
        targets.add(ErasureTarget.key(LayerKeys.RUN_STATES, id));
        AgentCommits.forEach(machine, namespace, agentId, commit -> {
            addCompanions(commit, id);
            removed.add(commit, id);
            return true;
        });
        addIndexEntries(id);
        addRegistered(Register.of(namespace).ofSession(view, id));
    }

    /** Rows of the register may have outlived their session's commits, or have been carried by a restore without them. */
    private void addRegistered(List<String> rows) {
        for (String row : rows) {
            dependents.add(Register.of(namespace).personalKeys(view, row).stream()
                    .map(key -> ErasureTarget.key(key.agent().id(), key.name()))
                    .toList());
        }
    }

    private void addCompanions(CommittedTransaction commit, String id) {
        for (KeyEvent event : commit.events()) {
            Agent agent = event.key().agent();
            // A timeline, which may be deleted by now, only records that a shared key has expired.
            if (!agent.equals(SharedAgents.agent(agent.timeline(), namespace, agent.id()))) {
                continue;
            }
            String approval = approvals.idOf(event.key());
            if (agent.id().equals(SharedAgents.TOOLS)) {
                List<ErasureTarget> commitments =
                        calls.computeIfAbsent(new SessionCall(id, event.key()), _ -> new ArrayList<>());
                if (AgentCommits.hasOnlyCommitment(machine, commit, event)) {
                    commitments.add(ErasureTarget.version(event.key(), event.version(), commit.commitTs()));
                }
            } else if (approval != null) {
                // A scan no longer finds it.
                if (approvals.isExpiredOf(approval, id)) {
                    dependents.add(approvals.of(approval));
                }
            } else if (ReviewKeys.isOfLabel(event.key()) && (withNames || event instanceof KeyEvent.EntryPut)) {
                labelTotals.add(event.key());
            } else if (ReviewKeys.isOfSession(event.key())) {
                if (withNames
                        || event instanceof KeyEvent.EntryPut
                        || AgentCommits.hasOnlyCommitment(machine, commit, event)) {
                    addDependent(event.key());
                }
            } else if (event instanceof KeyEvent.EntryPut put && !put.value().isInParts()) {
                if (agent.id().equals(LayerKeys.SESSION_CATALOGUE) && isId(put.value(), id)) {
                    // By version, because the same list position holds other sessions on other timelines.
                    targets.add(ErasureTarget.version(put.key(), put.version(), commit.commitTs()));
                } else if (LayerKeys.SESSION_INDEXES.contains(agent.id()) && isId(put.value(), id)) {
                    addDependent(put.key());
                }
            }
        }
    }

    private void addDependent(Key key) {
        dependents.add(List.of(ErasureTarget.key(key.agent().id(), key.name())));
    }

    private static boolean isId(JsonBytes value, String id) {
        return JsonGuard.stored(value).equals(new JsonString(id));
    }

    /** The names of index entries are hashes of the session's id and labels. */
    private void addIndexEntries(String id) {
        Agent catalogue = new Agent(namespace, LayerKeys.SESSION_CATALOGUE);
        Key reference = SessionIndexKeys.backReference(catalogue, id);
        Set<Key> entries = new LinkedHashSet<>();
        for (StoredEntry version : versions(reference)) {
            if (version.value() != null && JsonGuard.stored(version.value()) instanceof JsonArray names) {
                entries.add(reference);
                names.items().forEach(name -> entries.add(catalogue.key(((JsonString) name).value())));
            }
        }
        for (Key entry : entries) {
            if (withNames && !entry.name().startsWith("all/")) {
                targets.add(ErasureTarget.key(catalogue.id(), entry.name()));
            } else {
                addVersions(entry);
            }
        }
    }

    private void addVersions(Key key) {
        versions(key)
                .forEach(version -> targets.add(ErasureTarget.version(key, version.version(), version.commitTs())));
    }

    /** Returns the versions of a key on main, newest first. */
    private List<StoredEntry> versions(Key key) {
        return view.versions(key, Long.MAX_VALUE, Limits.ERASURE_TARGETS_MAX + 1, Long.MAX_VALUE);
    }

    private Key key(String agent, String name) {
        return new Agent(namespace, agent).key(name);
    }
}
