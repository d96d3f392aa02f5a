package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The beginnings of a run's attempts after its first. Model requests are fenced, so their commits place them in one. */
public final class Attempts {
    private final NavigableMap<Long, Long> numbersByCommit = new TreeMap<>();
    private final NavigableMap<Long, DocumentBuilder> byNumber = new TreeMap<>();

    /** Reads the attempts of a run. Those that release 0.3 admitted are missing. */
    public Attempts(SessionChange change, String runId) {
        Keys.forEach(change.view(), change.keys().agent(), prefix(runId), stored -> {
            DocumentBuilder attempt = Objects.requireNonNull(Keys.document(stored.entry()));
            numbersByCommit.put(stored.entry().commitTs().value(), attempt.number("number"));
            byNumber.put(attempt.number("number"), attempt);
        });
    }

    /** @param isResent whether the attempt begins with the run's input being sent again */
    static void note(SessionChange change, StoredRun run, boolean isResent) {
        boolean wasPaused = run.previous() == RunStatus.PAUSED || run.previous() == RunStatus.READY;
        DocumentBuilder attempt = DocumentBuilder.empty()
                .with("number", run.attempt())
                .with("resent", isResent)
                .with("orderly", wasPaused && !isResent);
        change.put(change.keys().agent().key(prefix(run.id()) + run.attempt()), attempt.toNode());
    }

    private static String prefix(String runId) {
        return LayerKeys.RUN + "attempt/" + EventKeys.hash(runId) + "/";
    }

    /** Returns the number of the attempt that owned the run at a commit. */
    public long at(long commitTs) {
        Map.Entry<Long, Long> attempt = numbersByCommit.floorEntry(commitTs);
        return attempt == null ? 1 : attempt.getValue();
    }

    /** Returns whether the input was sent again after an attempt. */
    public boolean isResentAfter(long attempt) {
        return byNumber.tailMap(attempt, false).values().stream().anyMatch(later -> later.flag("resent"));
    }

    /** Returns whether attempts have followed this one, and each has continued from a pause. */
    public boolean hasOnlyPausedAfter(long attempt) {
        Collection<DocumentBuilder> later = byNumber.tailMap(attempt, false).values();
        return !later.isEmpty() && later.stream().allMatch(one -> one.flag("orderly"));
    }
}
