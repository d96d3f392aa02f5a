package io.statehouse.node.erasure;

import static io.statehouse.node.erasure.ToolRecords.document;
import static io.statehouse.node.erasure.ToolRecords.text;

import io.statehouse.node.agent.method.ToolCallKey;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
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
 * Finds the versions that hold the data of tool calls: records, heartbeats and large results.
 *
 * <p>A current record is not erased but overwritten with a blank one, because a tool whose record is gone would run again.
 */
final class ToolTargets {
    /** How clients name the pieces of a large result: Java and TypeScript, then Python. */
    private static final List<String> PIECE_NAMES = List.of("%s/%d", "%s/%06d");

    private static final int LISTED_HEARTBEATS_MAX = 4;

    private final StateView view;
    private final String namespace;
    private final Set<ErasureTarget> targets = new LinkedHashSet<>();
    private final Map<Key, Blanking> blankings = new LinkedHashMap<>();
    private boolean hasValues;

    ToolTargets(StateView view, String namespace) {
        this.view = view;
        this.namespace = namespace;
    }

    Set<ErasureTarget> targets() {
        return targets;
    }

    /** Returns the writes that must replace current records and heartbeats first. */
    Map<Key, Blanking> blankings() {
        return blankings;
    }

    /** Returns whether a record or heartbeat among the targets can still be read. */
    boolean hasValues() {
        return hasValues;
    }

    /** The versions of a record repeat most of its text, so one of them stands for the whole call. */
    void addToolVersion(Key key, ErasureTarget target) {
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

    void addToolCall(String callKey) {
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
    void addToolRecord(Key key, @Nullable String session) {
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
            blankings.put(key, new Blanking(key, current, blank));
        }
        hasValues |= value != null;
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

    /** Returns the whole keys of a large result's pieces. */
    List<ErasureTarget> pieceKeys(String name) {
        return PIECE_NAMES.stream()
                .flatMap(format -> pieces(format, name))
                .map(piece -> ErasureTarget.key(ReservedKeys.TOOL_RESULTS, piece.name()))
                .toList();
    }

    /** Probes by number, because a listing omits expired pieces, whose values are still in the history. */
    private Stream<Key> pieces(String format, String name) {
        return Stream.iterate(0, number -> number + 1)
                .map(number -> key(ReservedKeys.TOOL_RESULTS, String.format(Locale.ROOT, format, name, number)))
                .takeWhile(piece -> view.find(piece) != null);
    }

    private void addPieces(String format, String name) {
        for (Key piece : pieces(format, name).toList()) {
            List<StoredEntry> versions = versions(piece);
            if (!versions.isEmpty() && versions.getLast().version() == 1) {
                addVersions(piece);
            } else {
                // Retention has removed the value's row. Only a walk finds its commitment and released parts.
                targets.add(ErasureTarget.key(ReservedKeys.TOOL_RESULTS, piece.name()));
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
