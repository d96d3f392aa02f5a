package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides what an erasure leaves of a commit's actor, trace id and labels.
 *
 * <p>The origin belongs to the commit's writes, or to its reads if it has no writes. If those are in several namespaces, an operator
 * of one cannot remove it alone: it goes with the erasure in the last of them.
 */
public final class Origins {
    /** Labels that the server sets from method names and numbers. All others may hold or identify erased data. */
    private static final Set<String> KEPT_LABELS = Set.of(
            Eraser.LABEL,
            "statehouse.method",
            "statehouse.timeline",
            "statehouse.merge",
            "statehouse.merge.transactions",
            "statehouse.revert.namespace");

    private Origins() {}

    /** Returns whether an erased origin keeps the label with this name. */
    public static boolean keepsLabel(String name) {
        return KEPT_LABELS.contains(name);
    }

    /**
     * Returns whether another namespace still needs part of a commit's origin, because it has erased none of its writes there.
     *
     * @param isActor whether the part is the actor, which only an erasure of names gives up
     */
    public static boolean isNeededOutside(String namespace, JournalRecord record, boolean isActor) {
        Set<String> writers = new HashSet<>();
        Set<String> erased = new HashSet<>(Set.of(namespace));
        List<KeyEvent> events = record.commit().events();
        for (int position = 0; position < events.size(); position++) {
            Key key = events.get(position).key();
            writers.add(key.agent().namespace());
            if (key.isPlaceholder() || (!isActor && record.isErasedPut(position))) {
                erased.add(key.agent().namespace());
            }
        }
        return !erased.containsAll(writers);
    }

    /** Returns the origin of a commit that has a write in the erasure's scope. */
    static CommitOrigin ofWriter(JournalRecord record, ErasureReceipt.Request erasure) {
        CommitOrigin origin = record.commit().origin();
        if (!erasure.isExact()) {
            return erased(origin, erasure.withNames());
        }
        return isNeededOutside(erasure.namespace(), record, false)
                ? origin
                : erased(origin, erasure.withNames() && !isNeededOutside(erasure.namespace(), record, true));
    }

    /** Returns the origin of a commit that has read a key whose name is erased. */
    static CommitOrigin ofReader(CommittedTransaction commit, ErasureReceipt.Request erasure) {
        boolean isOfScope = commit.events().isEmpty()
                && commit.readSet().stream()
                        .allMatch(read -> read.key().agent().namespace().equals(erasure.namespace()));
        return isOfScope || !erasure.isExact() ? erased(commit.origin(), true) : commit.origin();
    }

    private static CommitOrigin erased(CommitOrigin origin, boolean withActor) {
        return new CommitOrigin(
                withActor ? "" : origin.actor(),
                "",
                origin.labels().stream()
                        .filter(label -> keepsLabel(label.name()))
                        .toList());
    }
}
