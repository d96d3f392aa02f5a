package io.statehouse.node.erasure;

import static io.statehouse.node.erasure.ToolRecords.document;

import io.statehouse.node.agent.method.ToolCallKey;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.limit.JsonGuard;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.timeline.SessionIndexKeys;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates requested targets into the keys to erase, as of one view.
 *
 * <p>Tool calls are not erased but overwritten with a blank record, because a tool whose record is gone would run again.
 */
final class ErasurePlan {
    /** How clients name the pieces of a large result: Java and TypeScript, then Python. */
    private static final List<String> PIECE_NAMES = List.of("%s/%d", "%s/%06d");

    private static final int LISTED_HEARTBEATS_MAX = 4;
    private static final int PAGE_KEYS = 1_000;
    private static final long PAGE_BYTES = 4 << 20;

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
    private final Map<Key, CommitTransaction> blankings = new LinkedHashMap<>();

    private ErasurePlan(PastViews past, String namespace, boolean withNames) {
        this.machine = past.machine();
        this.view = past.present();
        this.namespace = namespace;
        this.lists = new ListTargets(past, namespace);
        this.reservations = new ReservationVersions(view);
        this.spending = new SessionSpending(past, namespace, reservations);
        this.agentSpending = new AgentSpending(past, namespace, reservations);
        this.withNames = withNames;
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
            }
        }
        plan.agentSpending.add(withNames ? spenders(requested) : List.of());
        plan.targets.addAll(plan.reservations.targets());
        plan.targets.addAll(plan.agentSpending.keys());
        if (isSplit && (plan.reservations.isFull() || plan.agentSpending.isFull())) {
            plan.isPartial = true;
            return plan;
        }
        plan.targets.addAll(plan.spending.budgets());
        Set<String> sessions = new HashSet<>();
        for (RequestedTarget target : requested) {
            switch (target) {
                case RequestedTarget.Keys keys -> plan.addKeys(plan.lists.widen(keys.target(), requested));
                case RequestedTarget.Index index -> {}
                case RequestedTarget.ToolCall call -> plan.addToolCall(call.key());
                case RequestedTarget.Approval approval -> plan.addApproval(approval.id());
                case RequestedTarget.Session session -> {
                    sessions.add(session.id());
                    plan.addSession(session.id());
                }
            }
        }
        if (!sessions.isEmpty()) {
            plan.addApprovalsOf(sessions);
        }
        return plan;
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

    ErasureScope scope() {
        return new ErasureScope(namespace, List.copyOf(targets), withNames);
    }

    /** Returns the commits that must overwrite current tool records, reservations and usage sums first. After them, the plan must be made again. */
    List<CommitTransaction> blankings() {
        return Stream.of(List.copyOf(blankings.values()), reservations.blankings(), agentSpending.moves())
                .flatMap(List::stream)
                .toList();
    }

    private void addKeys(ErasureTarget target) {
        Key key = key(target.agent(), target.name());
        if (target.kind() == ErasureTarget.Kind.VERSION && ToolRecords.areIn(target.agent())) {
            addToolVersion(key, target);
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

    /** The versions of a record repeat most of its text, so one of them stands for the whole call. */
    private void addToolVersion(Key key, ErasureTarget target) {
        StoredEntry current = view.find(key);
        if (current == null || current.version() != target.version() || current.value() == null) {
            targets.add(target);
        }
        if (target.agent().equals(SharedAgents.TOOLS)) {
            addToolRecord(key, null);
        } else {
            addHeartbeats(key);
        }
    }

    /** Whatever belongs to a session outside its own agent was written in one of the session's commits. */
    private void addSession(String id) {
        String agentId = LayerKeys.SESSION + id;
        targets.add(ErasureTarget.agent(agentId));
        targets.add(ErasureTarget.key(LayerKeys.RUN_STATES, id));
        Set<Key> tools = new LinkedHashSet<>();
        AgentCommits.forEach(machine, namespace, agentId, commit -> {
            addCompanions(commit, id, tools);
            return true;
        });
        tools.forEach(key -> addToolRecord(key, id));
        addIndexEntries(id);
    }

    private void addCompanions(CommittedTransaction commit, String id, Set<Key> tools) {
        for (KeyEvent event : commit.events()) {
            Agent agent = event.key().agent();
            if (!agent.namespace().equals(namespace)) {
                continue;
            }
            if (agent.id().equals(SharedAgents.TOOLS)) {
                tools.add(event.key());
            } else if (event instanceof KeyEvent.EntryPut put && !put.value().isInParts()) {
                if (agent.id().equals(LayerKeys.SESSION_CATALOGUE) && isId(put.value(), id)) {
                    // By version, because the same list position holds other sessions on other timelines.
                    targets.add(ErasureTarget.version(put.key(), put.version(), commit.commitTs()));
                } else if (LayerKeys.SESSION_INDEXES.contains(agent.id()) && isId(put.value(), id)) {
                    targets.add(ErasureTarget.key(agent.id(), put.key().name()));
                }
            }
        }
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

    private void addToolCall(String callKey) {
        Key named = key(SharedAgents.TOOLS, ToolCallKey.recordName(callKey));
        // The record of a masked business key has another name.
        Key key = versions(named).stream()
                .limit(2)
                .map(version -> ToolRecords.pointedTo(version.value()))
                .filter(Objects::nonNull)
                .map(name -> key(SharedAgents.TOOLS, name))
                .findFirst()
                .orElse(named);
        if (!key.equals(named)) {
            addToolRecord(named, null);
        }
        if (view.find(key) == null) {
            throw new ServiceException(
                    ErrorKind.NOT_FOUND, "no tool call has this key", Map.of("thing", "tool effect"));
        }
        addToolRecord(key, null);
    }

    /** Adds the versions of a tool call's record; with a session, not those of a later call by another session under the same key. */
    private void addToolRecord(Key key, @Nullable String session) {
        List<StoredEntry> versions = versions(key);
        NavigableMap<CommitTs, Boolean> isOwnSince = new TreeMap<>();
        for (StoredEntry version : versions) {
            if (ToolRecords.pointedTo(version.value()) != null) {
                // A pointer holds only a hash, and keeps the call from running again under another mask.
                continue;
            }
            Map<String, JsonNode> record = document(version.value());
            String owner = text(record, "session");
            boolean isOwn = session == null || owner.isEmpty() || owner.equals(session);
            isOwnSince.put(version.commitTs(), isOwn);
            if (isOwn) {
                addOrBlank(key, version, versions.getFirst());
                addLargeResult(record);
            }
        }
        Key heartbeat = key(SharedAgents.TOOL_CLAIMS, key.name());
        if (isOwnSince.containsValue(false)) {
            List<StoredEntry> heartbeats = versions(heartbeat);
            for (StoredEntry version : heartbeats) {
                Map.Entry<CommitTs, Boolean> claim = isOwnSince.floorEntry(version.commitTs());
                if (claim != null && claim.getValue()) {
                    addOrBlank(heartbeat, version, heartbeats.getFirst());
                }
            }
            return;
        }
        // Versions that retention has removed keep their commitments and labels, which only a walk finds.
        if (versions.isEmpty() || versions.getLast().version() > 1) {
            targets.add(ErasureTarget.past(SharedAgents.TOOLS, key.name()));
        }
        addHeartbeats(heartbeat);
    }

    /** Heartbeats name the holder. One target covers them if there are many, or if retention has removed some. */
    private void addHeartbeats(Key key) {
        List<StoredEntry> newest = view.versions(key, Long.MAX_VALUE, LISTED_HEARTBEATS_MAX, Long.MAX_VALUE);
        boolean isAll = !newest.isEmpty() && newest.getLast().version() == 1;
        if (!isAll) {
            targets.add(ErasureTarget.past(key.agent().id(), key.name()));
        }
        newest.stream()
                .limit(isAll ? newest.size() : 1)
                .filter(version -> version.value() != null)
                .forEach(version -> addOrBlank(key, version, newest.getFirst()));
    }

    /** Adds a version of a record or heartbeat. The current value is overwritten first, unless it is blank already. */
    private void addOrBlank(Key key, StoredEntry version, StoredEntry current) {
        JsonBytes value = version.value();
        if (value != null && version.version() == current.version()) {
            JsonBytes blank = ToolRecords.blank(key, value);
            if (blank.equals(value)) {
                return;
            }
            KeyOperation put = new KeyOperation.Put(key, blank, PastViews.lifetime(current));
            CommitCondition unchanged = new CommitCondition.VersionEquals(key, current.version());
            TxnId id =
                    new TxnId("erase-" + current.commitTs() + "-" + key.agent().id() + "-" + key.name());
            blankings.put(
                    key, new CommitTransaction(id, List.of(put), List.of(unchanged), List.of(), CommitOrigin.NONE));
        }
        // A current version counts only in the preview. Before the erasure starts, the blanking has made it a past one.
        targets.add(ErasureTarget.version(key, version.version(), version.commitTs()));
    }

    /** Clients store a large result in pieces, and a reference to them in the record. */
    private void addLargeResult(Map<String, JsonNode> record) {
        if (record.get("output") instanceof JsonObject output
                && output.members().size() == 1
                && output.members().get("@result") instanceof JsonString name) {
            PIECE_NAMES.forEach(format -> addPieces(format, name.value()));
        }
    }

    /** Probes by number, because a listing omits expired pieces, whose values are still in the history. */
    private void addPieces(String format, String name) {
        for (int number = 0; ; number++) {
            Key piece = key(ReservedKeys.TOOL_RESULTS, String.format(Locale.ROOT, format, name, number));
            List<StoredEntry> versions = versions(piece);
            if (versions.isEmpty()) {
                return;
            }
            if (versions.getLast().version() == 1) {
                addVersions(piece);
            } else {
                // Retention has removed the value's row. Only a walk finds its commitment and released parts.
                targets.add(ErasureTarget.key(ReservedKeys.TOOL_RESULTS, piece.name()));
            }
        }
    }

    private void addApprovalsOf(Set<String> sessions) {
        String prefix = StoredApproval.requestKey(namespace, "").name();
        String after = null;
        do {
            ListPage<NamedEntry> page = view.scan(
                    new Agent(namespace, StoredApproval.REQUESTS),
                    new PageRequest(prefix, after, PAGE_KEYS, PAGE_BYTES));
            for (NamedEntry request : page.items()) {
                if (sessions.contains(text(document(request.entry().value()), "session"))) {
                    addApproval(request.name().substring(prefix.length()));
                }
            }
            after = page.next();
        } while (after != null);
    }

    /** An erased approval grants nothing, so it can go entirely. */
    private void addApproval(String id) {
        List<Key> keys = new ArrayList<>(List.of(
                StoredApproval.requestKey(namespace, id),
                StoredApproval.openKey(namespace, id),
                StoredApproval.withdrawalKey(namespace, id),
                StoredApproval.decisionKey(namespace, id)));
        for (StoredEntry request : versions(keys.getFirst())) {
            String digest = text(document(request.value()), "digest");
            if (!digest.isEmpty()) {
                keys.add(StoredApproval.grantKey(namespace, id, digest));
            }
        }
        keys.forEach(key -> targets.add(ErasureTarget.key(key.agent().id(), key.name())));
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

    private static String text(Map<String, JsonNode> document, String name) {
        return document.get(name) instanceof JsonString text ? text.value() : "";
    }
}
