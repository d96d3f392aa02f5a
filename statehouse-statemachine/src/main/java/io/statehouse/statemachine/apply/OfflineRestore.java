package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.state.RestoreMark;
import java.util.List;
import java.util.function.Consumer;

/**
 * Changes a restored state before any node uses it.
 *
 * <p>Each change depends only on the state, so members that are restored separately stay identical. The log position and log time do
 * not change.
 */
public final class OfflineRestore {
    private static final CommitOrigin ORIGIN =
            new CommitOrigin("statehouse", "", List.of(new CommitOrigin.Label("statehouse.restore", "carried")));

    private OfflineRestore() {}

    /** Suspends deletion if the state has a rule that deletes. Commits trigger retention, so this precedes those of the restore. */
    public static void suspendDeletion(StateMachine state) {
        boolean hasRules =
                !state.retentionPolicies().isEmpty() || state.horizon().isOn();
        step(state, execution -> execution.mark(state.restoreMark().withDeletionSuspended(hasRules)));
    }

    /** Commits operations that fit one transaction. */
    public static void commit(StateMachine state, List<KeyOperation> operations) {
        requireLevel(state);
        var id = new TxnId("restore-" + state.progress().commitTs().next());
        step(state, execution -> {
            Reply reply = execution.commitOffline(new CommitTransaction(id, operations, List.of(), List.of(), ORIGIN));
            if (!(reply instanceof Reply.Committed)) {
                throw new StoreFailedException("a commit of the restore was refused: " + reply);
            }
        });
    }

    /** Marks all commits so far as restored, and holds new runs, because no source can prove that it has the last commit. */
    public static void mark(StateMachine state) {
        requireLevel(state);
        RestoreMark before = state.restoreMark();
        var mark = new RestoreMark(
                before.number() + 1,
                state.progress().commitTs(),
                state.logWallMillis(),
                before.isDeletionSuspended(),
                true,
                null);
        step(state, execution -> execution.mark(mark));
    }

    /** An earlier release would ignore the mark, so it must refuse the store. */
    private static void requireLevel(StateMachine state) {
        if (state.featureLevel() < FeatureLevel.RESTORE_MARKS) {
            step(state, execution -> execution.raise(new RaiseFeatureLevel(FeatureLevel.RESTORE_MARKS)));
        }
    }

    static void step(StateMachine state, Consumer<Execution> work) {
        Stamp stamp = new Stamp(state.logWallMillis(), state.chainHash());
        boolean _ = state.apply(state.applied(), stamp, commit -> {}, execution -> {
            work.accept(execution);
            return true;
        });
    }
}
