package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The runs of a session whose effects with one tool are not final yet. Most turns find none, and so read no events. */
final class ToolRuns {
    /** A run is forgotten once it began this many events before the current one. */
    private static final int EVENTS_MAX = 2_000;

    private final SessionChange change;
    private final StoredRun run;
    private final Key key;
    private final List<StoredRun> open;

    ToolRuns(SessionChange change, String tool, StoredRun run) {
        this.change = change;
        this.run = run;
        this.key = change.keys().agent().key(LayerKeys.CALL + "runs/" + EventKeys.hash(tool));
        List<StoredRun> listed = Stream.of(
                        Objects.requireNonNullElse(Keys.text(change.view().find(key)), "")
                                .split(" ", -1))
                .map(hash -> StoredRun.byHash(change.view(), change.keys(), hash))
                .filter(Objects::nonNull)
                .toList();
        this.open = listed.stream()
                .filter(one -> one.id().equals(run.id()) || !isFinal(one, listed))
                .toList();
    }

    /** A run that has completed with this tool has also dealt with the effects of its user's runs that had ended before. */
    private boolean isFinal(StoredRun other, List<StoredRun> listed) {
        if (run.eventsBefore() - other.eventsBefore() > EVENTS_MAX) {
            return true;
        }
        return !mayBeCallerOf(other.id(), run.id())
                && listed.stream()
                        .anyMatch(closer -> closer.status() == RunStatus.COMPLETED
                                && hasEndedBefore(closer, run)
                                && Objects.equals(closer.user(), other.user())
                                && (closer.id().equals(other.id()) || hasEndedBefore(other, closer)));
    }

    /** A background run began inside a run that has completed since, and which may have repeated its work after a timeout. */
    static boolean mayBeCallerOf(String other, String run) {
        return StoredRun.isBackground(run) && !StoredRun.isBackground(other);
    }

    private boolean hasEndedBefore(StoredRun earlier, StoredRun later) {
        StoredEntry end = change.view().find(change.keys().run(earlier.hash()));
        StoredEntry start =
                change.view().find(KeyOperation.Append.item(change.keys().events(), later.eventsBefore() + 1));
        return !earlier.isUnfinished()
                && (start == null
                        || end == null
                        || end.commitTs().value() <= start.commitTs().value());
    }

    /** Returns those of the current run's user. */
    List<StoredRun> ofUser() {
        return open.stream()
                .filter(one -> one.user() == null || Objects.equals(one.user(), run.user()))
                .toList();
    }

    /** Adds the current run, on the condition that no other has been added since the list was read. */
    void join() {
        change.watch(key);
        String hashes = Stream.concat(open.stream(), Stream.of(run))
                .map(StoredRun::hash)
                .distinct()
                .collect(Collectors.joining(" "));
        change.put(key, DocumentBuilder.string(hashes));
    }
}
