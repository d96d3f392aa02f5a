package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.ToolCallKey;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunContract.NewPause;
import io.statehouse.proto.agent.RunContract.PauseKind;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The index of a session's claims whose results no model has received, by tool.
 *
 * <p>It outlives runs and pauses, so that a new message cannot repeat an effect whose outcome is unknown.
 */
public final class UndeliveredClaims {
    /** The member of a claim's facts that has the attempt which made it, if its run must not complete without the result. */
    public static final String AWAITED_IN = "awaited_in";

    private static final String PREFIX = LayerKeys.CALL + "claim/";
    private static final int PER_TOOL_MAX = 1_000;

    /** The most obsolete entries that one decision deletes. */
    private static final int DELETES_MAX = 32;

    private final SessionChange change;

    public UndeliveredClaims(SessionChange change) {
        this.change = change;
    }

    /** A claim with its current record. {@code step} is the first event key of the call that made it. */
    public record Claim(String step, ToolRecord record) {}

    /** Returns whether a session has a claim that is running, or whose outcome is unknown. */
    public static boolean hasUnsettled(Keyspace space, StateView view, String sessionId) {
        return records(space, view, sessionId).anyMatch(record -> !record.isSettled());
    }

    /** Returns the ledger keys of the awaited claims that a run's earlier attempts have made, unless they have failed. */
    static List<String> ofEarlierAttempts(Keyspace space, StateView view, String sessionId, StoredRun run) {
        if (run.attempt() <= 1) {
            return List.of();
        }
        return records(space, view, sessionId)
                .filter(record -> sessionId.equals(record.session()) && record.status() != ToolStatus.FAILED)
                .filter(record -> isAwaitedBy(run, record.guard()))
                .map(ToolRecord::key)
                .toList();
    }

    private static boolean isAwaitedBy(StoredRun run, @Nullable DocumentBuilder facts) {
        return facts != null
                && facts.has(AWAITED_IN)
                && facts.number(AWAITED_IN) < run.attempt()
                && run.id().equals(facts.optionalText("run"));
    }

    private static Stream<ToolRecord> records(Keyspace space, StateView view, String sessionId) {
        return Keys.entries(view, EventKeys.of(space, sessionId).agent(), PREFIX, PER_TOOL_MAX).stream()
                .map(entry -> entry.name().substring(entry.name().lastIndexOf('/') + 1))
                .map(name ->
                        ToolRecord.of(view.find(space.agent(ReservedKeys.TOOLS).key(name))))
                .filter(Objects::nonNull);
    }

    public void add(ToolRecord record, String step) {
        change.put(key(record.tool(), record.key()), DocumentBuilder.string(step));
    }

    public void remove(String tool, String ledgerKey) {
        change.delete(key(tool, ledgerKey));
    }

    /** Returns whether an earlier attempt of the run has made the claim, and the run must not complete without its result. */
    public boolean isAwaited(ToolRecord record, StoredRun run) {
        return change.sessionId().equals(record.session()) && isAwaitedBy(run, record.guard());
    }

    /** Indexes the claim for which a pause waits, if the session made it through {@code tools.claim}. */
    void keep(Pauses.Open open) {
        ToolRecord record =
                ownRecord(ToolRecord.ledgerKey(change.call(), open.pause().ref()));
        if (record != null && !record.isSettled() && !Keys.hasValue(change.view(), key(record.tool(), record.key()))) {
            add(record, open.pause().id());
        }
    }

    /** Returns the claims of a tool, including those that only a pause names. Deletes the entries whose records are gone. */
    public List<Claim> of(String tool) {
        String prefix = prefix(tool);
        List<NamedEntry> entries = Keys.entries(change.view(), change.keys().agent(), prefix, PER_TOOL_MAX + 1);
        if (entries.size() > PER_TOOL_MAX) {
            throw Refusals.limitExceeded("undeliveredClaimsMax", PER_TOOL_MAX, entries.size());
        }
        Map<String, Claim> claims = new LinkedHashMap<>();
        int deletes = 0;
        for (NamedEntry entry : entries) {
            String name = entry.name().substring(prefix.length());
            ToolRecord record =
                    ownRecord(change.call().agent(ReservedKeys.TOOLS).key(name));
            if (record != null) {
                claims.put(name, new Claim(Objects.requireNonNullElse(Keys.text(entry.entry()), ""), record));
            } else if (deletes++ < DELETES_MAX) {
                Key obsolete = change.keys().agent().key(entry.name());
                change.watch(obsolete);
                change.delete(obsolete);
            }
        }
        for (Pauses.Open open : Pauses.of(change.call(), change.view(), change.sessionId())) {
            NewPause pause = open.pause();
            ToolRecord record =
                    pause.kind() == PauseKind.TOOL ? ownRecord(ToolRecord.ledgerKey(change.call(), pause.ref())) : null;
            if (record != null && record.tool().equals(tool) && !record.isSettled()) {
                claims.putIfAbsent(ToolCallKey.recordName(pause.ref()), new Claim(pause.id(), record));
            }
        }
        return List.copyOf(claims.values());
    }

    /** Returns a record unless it has expired, or another session has made its latest claim. */
    private @Nullable ToolRecord ownRecord(Key key) {
        ToolRecord record = ToolRecord.of(change.view().find(key));
        return record == null
                        || !(record.session() == null || change.sessionId().equals(record.session()))
                ? null
                : record.current(change.call(), change.view());
    }

    private Key key(String tool, String ledgerKey) {
        return change.keys().agent().key(prefix(tool) + ToolCallKey.recordName(ledgerKey));
    }

    private static String prefix(String tool) {
        return PREFIX + EventKeys.hash(tool) + "/";
    }
}
