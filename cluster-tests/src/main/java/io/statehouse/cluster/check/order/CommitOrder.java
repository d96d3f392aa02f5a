package io.statehouse.cluster.check.order;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.CallText;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.JournalReplay;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All commits in the server's order, with the state of every key after each. */
public final class CommitOrder {
    private final List<ReplayedCommit> commits;
    private final long lastTs;
    private final Map<Key, NavigableMap<Long, Held>> pasts = new HashMap<>();
    private final Map<Agent, Set<Key>> keys = new HashMap<>();
    private final Map<TxnId, ReplayedCommit> byTxn = new HashMap<>();

    /**
     * The state of a key since a commit.
     *
     * @param value null if it has none
     * @param version 0 if never written
     */
    record Held(@Nullable JsonBytes value, long version, long commitTs) {
        static final Held NOTHING = new Held(null, 0, 0);
    }

    private CommitOrder(List<ReplayedCommit> commits, long lastTs) {
        this.commits = commits;
        this.lastTs = lastTs;
        for (ReplayedCommit commit : commits) {
            byTxn.putIfAbsent(commit.txnId(), commit);
            long at = commit.commitTs().value();
            for (KeyEvent event : commit.events()) {
                // If a commit changes a key more than once, the last operation wins.
                pasts.computeIfAbsent(event.key(), key -> new TreeMap<>())
                        .put(at, new Held(valueOf(event), event.version(), at));
                keys.computeIfAbsent(event.key().agent(), agent -> new HashSet<>())
                        .add(event.key());
            }
        }
    }

    /** Returns the order in a node's journal. */
    static CommitOrder of(JournalReplay replay) {
        return new CommitOrder(sorted(replay.commits()), replay.lastTs().value());
    }

    /**
     * Builds the order from the longest journal or, without one, from the responses.
     *
     * @return null if there is no journal and the responses do not cover every commit
     */
    static @Nullable CommitOrder of(History history) {
        JournalReplay longest = history.longestReplay();
        return longest == null ? ofAnswers(history) : of(longest);
    }

    private static @Nullable CommitOrder ofAnswers(History history) {
        List<ReplayedCommit> commits = new ArrayList<>();
        Set<TxnId> seen = new HashSet<>();
        for (Call call : history.calls()) {
            TxnId id = call.request().commits();
            if (id == null || call.outcome() == Outcome.FAIL) {
                continue;
            }
            if (!(call.request() instanceof Request.Commit commit)
                    || !(call.response() instanceof Response.Committed committed)
                    || commit.operations().size() != committed.versions().size()) {
                return null;
            }
            if (seen.add(id)) {
                commits.add(new ReplayedCommit(committed.commitTs(), 0, id, eventsOf(commit, committed)));
            }
        }
        return new CommitOrder(sorted(commits), Long.MAX_VALUE);
    }

    private static List<ReplayedCommit> sorted(List<ReplayedCommit> commits) {
        return commits.stream()
                .sorted(Comparator.comparing(ReplayedCommit::commitTs))
                .toList();
    }

    private static List<KeyEvent> eventsOf(Request.Commit commit, Response.Committed committed) {
        List<KeyEvent> events = new ArrayList<>();
        for (int index = 0; index < commit.operations().size(); index++) {
            events.add(
                    eventOf(commit.operations().get(index), committed.versions().get(index)));
        }
        return events;
    }

    /** Returns the event that applying the operation produces. */
    static KeyEvent eventOf(KeyOperation operation, long version) {
        return switch (operation) {
            case KeyOperation.Put put -> new KeyEvent.EntryPut(put.key(), version, put.value());
            case KeyOperation.Computed computed -> throw Request.unknown(computed);
            case KeyOperation.Delete delete -> new KeyEvent.EntryDeleted(delete.key(), version);
        };
    }

    /** Returns whether applying the operation produces the event. */
    public static boolean isOf(KeyOperation operation, KeyEvent event) {
        return eventOf(operation, event.version()).equals(event);
    }

    static @Nullable JsonBytes valueOf(KeyEvent event) {
        return switch (event) {
            case KeyEvent.EntryPut put -> put.value();
            case KeyEvent.EntryDeleted deleted -> null;
            case KeyEvent.EntryErased erased -> throw new IllegalArgumentException("no replay shows " + erased);
        };
    }

    /** Returns the commit up to which all commits are known. */
    long lastTs() {
        return lastTs;
    }

    @Nullable
    ReplayedCommit find(TxnId id) {
        return byTxn.get(id);
    }

    Held at(Key key, long commitTs) {
        var last = pastOf(key).floorEntry(commitTs);
        return last == null ? Held.NOTHING : last.getValue();
    }

    /** Returns the first later commit that changed the key, or {@link Long#MAX_VALUE} if none did. */
    long nextChangeAfter(Key key, long commitTs) {
        Long next = pastOf(key).higherKey(commitTs);
        return next == null ? Long.MAX_VALUE : next;
    }

    private NavigableMap<Long, Held> pastOf(Key key) {
        return pasts.getOrDefault(key, Collections.emptyNavigableMap());
    }

    /** Returns every key of the agent that was ever written, unordered. */
    Set<Key> keysOf(Agent agent) {
        return keys.getOrDefault(agent, Set.of());
    }

    /** Checks internal consistency: unique positions, versions that increase by one, and one commit per transaction. */
    void judge(Findings findings) {
        Map<Key, Long> versions = new HashMap<>();
        Map<TxnId, ReplayedCommit> seen = new HashMap<>();
        ReplayedCommit before = null;
        for (ReplayedCommit commit : commits) {
            if (before != null) {
                judgePair(before, commit, findings);
            }
            before = commit;
            ReplayedCommit other = seen.put(commit.txnId(), commit);
            if (other != null) {
                findings.add(Anomaly.DOUBLE_APPLY, text(other) + "\n" + text(commit));
            }
            for (KeyEvent event : commit.events()) {
                long expected = versions.getOrDefault(event.key(), 0L) + 1;
                if (event.version() != expected) {
                    findings.add(
                            Anomaly.VERSION_GAP,
                            "%s goes from version %d to %d:\n%s"
                                    .formatted(CallText.of(event.key()), expected - 1, event.version(), text(commit)));
                }
                versions.put(event.key(), event.version());
            }
        }
    }

    private static void judgePair(ReplayedCommit before, ReplayedCommit commit, Findings findings) {
        if (before.commitTs().equals(commit.commitTs())) {
            findings.add(Anomaly.DUPLICATE_COMMIT_TS, text(before) + "\n" + text(commit));
        }
        if (commit.wallMillis() < before.wallMillis()) {
            findings.add(Anomaly.WALL_TIME_FELL, text(before) + "\n" + text(commit));
        }
    }

    static String text(ReplayedCommit commit) {
        StringBuilder text = new StringBuilder("  commit_ts %s, wall %d, %s:"
                .formatted(
                        commit.commitTs(), commit.wallMillis(), commit.txnId().value()));
        for (KeyEvent event : commit.events()) {
            text.append(' ')
                    .append(CallText.of(event.key()))
                    .append(" v")
                    .append(event.version())
                    .append(" = ")
                    .append(CallText.shown(valueOf(event)))
                    .append(';');
        }
        return text.toString();
    }
}
