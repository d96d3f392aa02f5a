package io.statehouse.node.erasure;

import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.LabelMarks;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.service.PastViews;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Searches one bounded page of a namespace's sessions for a label.
 *
 * <p>It uses no index, because those omit pruned sessions and the runs of timelines. On main it visits every session that was ever
 * written, and on other timelines their own commits. The horizon removes the ids of deleted sessions, so the search finally takes ids from
 * the names of stored conversations, and tests their {@link LabelMarks}.
 */
public final class LabelSearch {
    /** A page ends with the session or commit at which it has read this many keys and operations. */
    private static final int READS_MAX = 20_000;

    private static final int SESSIONS_MAX = 200;
    private static final int PAGE_KEYS = 500;
    private static final long PAGE_BYTES = 4 << 20;

    /** On main, the last agent visited; on another timeline, its number and the last commit visited. */
    private static final Pattern CURSOR = Pattern.compile("|@.*|([1-9][0-9]{0,8})/([0-9]{1,18})", Pattern.DOTALL);

    /** The last agent visited in the search for conversations: the length of its namespace, the namespace, and its id. */
    private static final Pattern THREAD_CURSOR = Pattern.compile("~([0-9]{1,6}):(.+)", Pattern.DOTALL);

    private final StateMachine machine;
    private final StateView view;
    private final Keyspace main;
    private final RequestedTarget.Label label;
    private final LabelTraces traces;
    private final SharedSessions shared;
    private final StoredThreads threads;
    private final Map<String, Session> found = new LinkedHashMap<>();
    private long reads;

    LabelSearch(
            PastViews past,
            String namespace,
            RequestedTarget.Label label,
            SharedSessions shared,
            Predicate<String> isReadable) {
        this.machine = past.machine();
        this.view = past.present();
        this.main = new MainKeyspace(namespace, view.wallMillis());
        this.label = label;
        this.traces = new LabelTraces(label);
        this.shared = shared;
        this.threads = new StoredThreads(machine, view, isReadable);
    }

    /** The treatment of a session that also has another value of the label. Later turns quote earlier ones, so it cannot be split. */
    public enum SharedSessions {
        PREVIEW,
        REFUSE,
        KEEP,
        ERASE
    }

    /** A session with the label; the API describes the members. */
    public record Session(
            String id, int runs, boolean isShared, boolean isRunning, boolean isKept, boolean isOwnerUnknown) {}

    /** Some sessions; {@code cursor} is empty on the last page. */
    public record Page(List<Session> sessions, String cursor, boolean isHeld) {
        public Page {
            sessions = List.copyOf(sessions);
        }
    }

    Page page(String cursor) {
        String next = search(cursor);
        return new Page(List.copyOf(found.values()), next, Keys.hasValue(view, label.holdKey(main)));
    }

    private String search(String cursor) {
        Matcher thread = THREAD_CURSOR.matcher(cursor);
        if (thread.matches()
                && Integer.parseInt(thread.group(1)) < thread.group(2).length()) {
            int length = Integer.parseInt(thread.group(1));
            return searchThreads(new Agent(
                    thread.group(2).substring(0, length), thread.group(2).substring(length)));
        }
        Matcher position = CURSOR.matcher(cursor);
        if (!position.matches()) {
            throw Refusals.invalid("cursor", "not that of an earlier response");
        }
        return position.group(1) == null
                ? searchMain(cursor)
                : searchTimelines(Integer.parseInt(position.group(1)), new CommitTs(Long.parseLong(position.group(2))));
    }

    private String searchMain(String cursor) {
        String after = cursor.isEmpty() ? null : cursor;
        do {
            ListPage<String> page = view.agents(
                    TimelineId.MAIN,
                    main.namespace(),
                    new PageRequest(LayerKeys.SESSION, after, PAGE_KEYS, PAGE_BYTES));
            for (String agentId : page.items()) {
                if (mayHaveLabel(new EventKeys(main.agent(agentId)))) {
                    examine(agentId, false);
                }
                if (isFull()) {
                    return agentId;
                }
            }
            after = page.next();
        } while (after != null);
        return searchTimelines(1, CommitTs.ZERO);
    }

    /** Labels never change, so the current keys are enough for a session that was never deleted. */
    private boolean mayHaveLabel(EventKeys keys) {
        reads++;
        StoredEntry session = view.find(keys.session());
        if (session == null || session.version() > 1 || hasLabel(keys.session().name(), session.value())) {
            return session != null;
        }
        return anyHasLabel(keys, EventKeys.RUN_RECORD) || anyHasLabel(keys, EventKeys.RUN_LABELS);
    }

    private boolean anyHasLabel(EventKeys keys, String prefix) {
        String after = null;
        do {
            ListPage<NamedEntry> runs = view.scan(keys.agent(), new PageRequest(prefix, after, PAGE_KEYS, PAGE_BYTES));
            reads += runs.items().size();
            if (runs.items().stream()
                    .anyMatch(run -> hasLabel(run.name(), run.entry().value()))) {
                return true;
            }
            after = runs.next();
        } while (after != null);
        return false;
    }

    private String searchTimelines(int first, CommitTs from) {
        int timeline = first;
        CommitTs after = from;
        while (timeline <= machine.lastTimeline()) {
            if (isFull()) {
                return timeline + "/" + after.value();
            }
            reads++;
            CommittedTransaction commit =
                    machine.journal().next(new Agent(new TimelineId(timeline), main.namespace(), ""), after);
            if (commit == null) {
                timeline++;
                after = CommitTs.ZERO;
            } else {
                records(commit)
                        .filter(put -> hasLabel(put.key().name(), put.value()))
                        .forEach(put -> examine(put.key().agent().id(), false));
                after = commit.commitTs();
            }
        }
        // Without retention, every session still has its labels.
        return machine.retention(TimelineId.MAIN, main.namespace()).floor().equals(CommitTs.ZERO)
                ? ""
                : searchThreads(null);
    }

    private String searchThreads(@Nullable Agent after) {
        Agent last = threads.walk(after, this::examineThread, this::isFull);
        return last == null ? "" : "~" + last.namespace().length() + ":" + last.namespace() + last.id();
    }

    private void examineThread(Agent thread, String id) {
        reads++;
        EventKeys keys = EventKeys.of(main, id);
        StoredEntry session = id.isEmpty() ? null : view.find(keys.session());
        if (session == null || !session.isTombstone()) {
            return;
        }
        LabelMarks marks = new LabelMarks(view, keys);
        if (marks.has(label.name(), label.value()) || (!marks.areKept() && threads.hasValues(thread))) {
            examine(keys.agent().id(), !marks.areKept());
        }
    }

    private boolean isFull() {
        return reads >= READS_MAX || found.size() >= SESSIONS_MAX;
    }

    /**
     * Reads the whole history of a session, which is what its erasure would remove, and adds the session if that has the label.
     *
     * @param needsOwner whether to report the session if nothing tells its labels any longer
     */
    private void examine(String agentId, boolean needsOwner) {
        if (found.containsKey(agentId)) {
            return;
        }
        // An empty value stands for a record without the label.
        Map<String, String> byRecord = new HashMap<>();
        Set<String> values = new HashSet<>();
        Set<LabelTraces.Value> traced = EnumSet.noneOf(LabelTraces.Value.class);
        AgentCommits.forEach(machine, main.namespace(), agentId, commit -> {
            records(commit)
                    .filter(put -> put.key().agent().id().equals(agentId))
                    .forEach(put -> {
                        String value = valueIn(put.key().name(), put.value());
                        byRecord.put(put.key().name(), value);
                        values.add(value);
                    });
            if (commit.events().stream().anyMatch(this::isRemovedRecord)) {
                traced.addAll(traces.in(commit));
            }
            return true;
        });
        values.remove("");
        LabelMarks marks = new LabelMarks(view, new EventKeys(main.agent(agentId)));
        boolean hasOther = !Set.of(label.value()).containsAll(values)
                || traced.contains(LabelTraces.Value.OTHER)
                || marks.hasOther(label.name(), label.value());
        byRecord.keySet().removeIf(name -> name.startsWith(EventKeys.RUN_LABELS));
        if (values.contains(label.value())
                || traced.contains(LabelTraces.Value.SAME)
                || marks.has(label.name(), label.value())) {
            found.put(agentId, describe(agentId, byRecord, hasOther));
        } else if (needsOwner
                && !hasOther
                && hasLostLabels(agentId, byRecord.containsKey(LayerKeys.SESSION_DOCUMENT))) {
            found.put(agentId, describeUnknown(agentId));
        }
    }

    /** Without its document, only the totals of a session's runs show its labels, and the horizon removes those commits. */
    private boolean hasLostLabels(String agentId, boolean hasDocument) {
        EventKeys keys = new EventKeys(main.agent(agentId));
        if (view.createdAt(keys.session()).equals(CommitTs.ZERO)) {
            return true;
        }
        CommittedTransaction first = machine.journal().find(view.createdAt(keys.session()));
        // An erasure has turned the put into a delete.
        boolean wasErased = first != null
                && first.events().stream()
                        .noneMatch(event -> event.key().equals(keys.session())
                                && AgentCommits.hasOnlyCommitment(machine, first, event));
        return !hasDocument && !wasErased && view.find(keys.runTable()) == null;
    }

    /** It may be another user's, so it is never erased with the label. */
    private Session describeUnknown(String agentId) {
        if (shared == SharedSessions.REFUSE) {
            throw new ServiceException(
                    ErrorKind.RULE_BROKEN,
                    "a stored conversation may have this label, but retention has removed its session's labels; the preview lists"
                            + " it; forget it by its id, or set the option shared to keep; nothing was erased",
                    Map.of("reason", "owner_unknown"));
        }
        return new Session(agentId.substring(LayerKeys.SESSION.length()), 0, false, false, true, true);
    }

    private Session describe(String agentId, Map<String, String> byRecord, boolean isShared) {
        boolean isInherited = label.value().equals(byRecord.remove(LayerKeys.SESSION_DOCUMENT));
        long runs = byRecord.values().stream()
                .filter(value -> value.isEmpty() ? isInherited : value.equals(label.value()))
                .count();
        EventKeys keys = new EventKeys(main.agent(agentId));
        boolean isRunning = byRecord.keySet().stream()
                .map(name -> StoredRun.byHash(view, keys, name.substring(EventKeys.RUN_RECORD.length())))
                .anyMatch(run -> run != null && run.status() == RunStatus.RUNNING && !run.isAbandoned(main, view));
        boolean isKept = isShared && shared == SharedSessions.KEEP;
        if (isShared && shared == SharedSessions.REFUSE) {
            throw refusal(
                    "shared",
                    "is shared with another " + label.name()
                            + " and can only be erased whole; set the option shared to erase or keep");
        }
        // Its worker would write the conversation again.
        if (isRunning && !isKept && shared != SharedSessions.PREVIEW) {
            throw refusal("running", "has a running run; wait for it or cancel it");
        }
        return new Session(
                agentId.substring(LayerKeys.SESSION.length()), (int) runs, isShared, isRunning, isKept, false);
    }

    /** Errors get logged, so this one does not name the session. */
    private static ServiceException refusal(String reason, String fact) {
        return new ServiceException(
                ErrorKind.RULE_BROKEN,
                "a session with this label " + fact + "; the preview lists the sessions; nothing was erased",
                Map.of("reason", reason));
    }

    /** Returns the commit's writes of session documents, run records and the labels of runs that had not started. */
    private Stream<KeyEvent.EntryPut> records(CommittedTransaction commit) {
        reads += commit.events().size();
        return commit.events().stream()
                .filter(event -> event instanceof KeyEvent.EntryPut && isRecord(event.key()))
                .map(KeyEvent.EntryPut.class::cast);
    }

    private boolean isRemovedRecord(KeyEvent event) {
        return event instanceof KeyEvent.EntryErased removed && removed.wasPut() && isRecord(event.key());
    }

    private boolean isRecord(Key key) {
        return key.agent().namespace().equals(main.namespace())
                && LayerKeys.isOfSession(key.agent())
                && (key.name().equals(LayerKeys.SESSION_DOCUMENT)
                        || key.name().startsWith(EventKeys.RUN_RECORD)
                        || key.name().startsWith(EventKeys.RUN_LABELS));
    }

    private boolean hasLabel(String keyName, @Nullable JsonBytes record) {
        return valueIn(keyName, record).equals(label.value());
    }

    private String valueIn(String keyName, @Nullable JsonBytes record) {
        if (keyName.startsWith(EventKeys.RUN_LABELS)) {
            return ToolRecords.text(ToolRecords.document(record), label.name());
        }
        return ToolRecords.document(record).get("labels") instanceof JsonObject labels
                ? ToolRecords.text(labels.members(), label.name())
                : "";
    }
}
