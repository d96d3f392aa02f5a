package io.statehouse.statemachine.decide;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.KeyHeads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns a transaction into a decision. It reads the state but never writes it.
 *
 * <p>The transaction id must be new. All conditions are evaluated against the state before the transaction.
 */
public final class Decider {
    private final RequestRules rules;
    private final Edits edits;
    private final Limits limits;

    /** Creates a decider for one log entry, whose commands share a work budget for edits. */
    public Decider(Limits limits) {
        this.rules = new RequestRules(limits);
        this.edits = new Edits(limits);
        this.limits = limits;
    }

    public Decision decide(CommitTransaction commit, CommitPoint point, KeyHeads heads) {
        Reply broken = rules.firstViolation(commit, heads);
        if (broken != null) {
            return Decision.refused(broken);
        }
        edits.begin();
        Reply unmet = firstUnmet(commit.conditions(), point, heads);
        if (unmet != null) {
            return Decision.refused(unmet);
        }
        return new EventBuilder(limits, edits, point, heads).accept(commit.operations());
    }

    private @Nullable Reply firstUnmet(List<CommitCondition> conditions, CommitPoint point, KeyHeads heads) {
        for (int index = 0; index < conditions.size(); index++) {
            KeyHeads.Change conflicting;
            try {
                conflicting = conflictingChange(conditions.get(index), point.wallMillis(), heads);
            } catch (Edits.TooLargeException e) {
                return e.reply();
            }
            if (conflicting != null) {
                return new Reply.Conflict(conflicting.key(), index, conflicting.version(), conflicting.commitTs());
            }
        }
        return null;
    }

    /** Returns the version that violates a condition, or null if the condition holds. */
    private KeyHeads.@Nullable Change conflictingChange(CommitCondition condition, long wallMillis, KeyHeads heads)
            throws Edits.TooLargeException {
        return switch (condition) {
            case CommitCondition.VersionEquals wanted -> {
                KeyHead head = heads.headOf(wanted.key());
                yield unless(head.version() == wanted.version(), wanted.key(), head);
            }
            case CommitCondition.Exists exists -> {
                KeyHead head = heads.headOf(exists.key());
                yield unless(head.hasValue(wallMillis), exists.key(), head);
            }
            case CommitCondition.Absent absent -> {
                KeyHead head = heads.headOf(absent.key());
                yield unless(!head.hasValue(wallMillis), absent.key(), head);
            }
            case CommitCondition.UnchangedSince since -> {
                KeyHead head = heads.headOf(since.key());
                yield unless(!head.commitTs().isAfter(since.commitTs()), since.key(), head);
            }
            case CommitCondition.SumAtMost bound -> {
                KeyHead head = heads.headOf(bound.key());
                // Refuses before the read if earlier transactions have used up the entry's budget.
                edits.charge(0);
                JsonBytes value = head.hasValue(wallMillis) ? heads.valueOf(bound.key()) : null;
                edits.spend(value == null ? 0 : value.length());
                yield unless(SumBounds.holds(bound, value, limits), bound.key(), head);
            }
            case CommitCondition.AgentUnchangedSince since -> heads.firstChangeAfter(since.commitTs(), since.agent());
        };
    }

    private static KeyHeads.@Nullable Change unless(boolean holds, Key key, KeyHead head) {
        return holds ? null : new KeyHeads.Change(key, head.version(), head.commitTs());
    }

    /** Returns the delete events for keys that have expired. */
    public static List<KeyEvent> expire(List<Key> due, KeyHeads heads) {
        return due.stream()
                .<KeyEvent>map(
                        key -> new KeyEvent.EntryDeleted(key, heads.headOf(key).version() + 1, true))
                .toList();
    }
}
