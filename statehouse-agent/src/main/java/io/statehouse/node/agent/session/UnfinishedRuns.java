package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The index of the runs that are running or paused.
 *
 * <p>A key of {@code @runs} is named after the hashes of the session and the run, and holds the session id. A key whose run
 * or session is gone is ignored.
 */
public final class UnfinishedRuns {
    /** The most unfinished runs of one session that a decision considers. */
    private static final int PER_SESSION_MAX = 1_000;

    private UnfinishedRuns() {}

    /** A run with the id of its session. */
    public record Indexed(String sessionId, StoredRun run) {}

    public static Key indexKey(Keyspace call, String sessionId, String runHash) {
        return call.agent(ReservedKeys.RUNS).key(Pauses.indexPrefix(sessionId) + runHash);
    }

    /** Returns the unfinished runs of a session, in no particular order. */
    public static List<StoredRun> of(Keyspace call, StateView view, String sessionId) {
        return Keys.entries(view, call.agent(ReservedKeys.RUNS), Pauses.indexPrefix(sessionId), PER_SESSION_MAX)
                .stream()
                .map(entry -> find(call, view, entry))
                .filter(Objects::nonNull)
                .map(Indexed::run)
                .toList();
    }

    /** Returns the run that an index entry points to, or null if it is gone or has ended. */
    public static @Nullable Indexed find(Keyspace call, StateView view, NamedEntry indexed) {
        String sessionId = Keys.text(indexed.entry());
        if (sessionId == null) {
            return null;
        }
        String hash = indexed.name().substring(indexed.name().indexOf('/') + 1);
        StoredRun run = StoredRun.byHash(view, EventKeys.of(call, sessionId), hash);
        return run == null || !run.isUnfinished() ? null : new Indexed(sessionId, run);
    }
}
