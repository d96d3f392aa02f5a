package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.RestoreCodec;
import io.statehouse.statemachine.codec.ValueHome;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.erasure.Eraser;
import io.statehouse.statemachine.erasure.ErasureBudget;
import io.statehouse.statemachine.erasure.ErasureContext;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.EventSeal;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.event.Voucher;
import io.statehouse.statemachine.journal.HashChain;
import io.statehouse.statemachine.journal.Journal;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.ledger.ReplyLedger;
import io.statehouse.statemachine.part.PartUploads;
import io.statehouse.statemachine.part.Parts;
import io.statehouse.statemachine.project.DeferredDeletions;
import io.statehouse.statemachine.project.KeyIndexer;
import io.statehouse.statemachine.project.Projector;
import io.statehouse.statemachine.quota.Quotas;
import io.statehouse.statemachine.retention.Erasure;
import io.statehouse.statemachine.retention.HistoryRetention;
import io.statehouse.statemachine.retention.HorizonStep;
import io.statehouse.statemachine.retention.JournalRewrites;
import io.statehouse.statemachine.retention.KeyExpirations;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.CommitHashes;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.PendingHeads;
import java.util.List;
import java.util.function.Consumer;

/** Writes the commits of one log entry to its unit, and holds the progress and the budget that the entry's steps share. */
final class CommitWriter implements ErasureContext.Committer {
    /** The most erased versions whose parts are released per commit. */
    private static final int RELEASED_PER_COMMIT_MAX = 1;

    private final ReplyLedger ledger;
    private final KeyExpirations deadlines;
    private final PartUploads parts;
    private final WriteUnit unit;
    private final PendingHeads heads;
    private final Stamp stamp;
    private final Consumer<CommittedTransaction> commits;
    private final JournalRewrites rewrites;
    private final DeferredDeletions deferredDeletions = new DeferredDeletions();
    private Applied applied;
    private EntryBudget budget;

    CommitWriter(
            Execution.Memory memory,
            Stamp stamp,
            WriteUnit unit,
            PendingHeads heads,
            JournalRewrites rewrites,
            Applied applied,
            Consumer<CommittedTransaction> commits) {
        this.ledger = memory.ledger();
        this.deadlines = memory.deadlines();
        this.parts = memory.parts();
        this.unit = unit;
        this.heads = heads;
        this.applied = applied.withLogTime(stamp.proposedWallMillis());
        this.stamp = stamp;
        this.commits = commits;
        this.rewrites = rewrites;
        this.budget = EntryBudget.at(applied.featureLevel());
    }

    /** Returns the store's progress, including the commands executed so far. */
    Applied applied() {
        return applied;
    }

    /** Records progress other than a commit. */
    void advance(Applied after) {
        applied = after;
    }

    EntryBudget budget() {
        return budget;
    }

    /** Starts the budget of a feature level that this entry has raised. */
    void renewBudget(int featureLevel) {
        budget = EntryBudget.at(featureLevel);
    }

    DeferredDeletions deferredDeletions() {
        return deferredDeletions;
    }

    @Override
    public CommitPoint nextPoint() {
        return new CommitPoint(applied.commitTs().next(), applied.logWallMillis());
    }

    /** Commits events that the state machine generated itself. */
    void commit(TxnId id, List<KeyEvent> events, CommitPoint point) {
        commit(new CommittedTransaction(
                point.commitTs(), point.wallMillis(), id, events, List.of(), CommitOrigin.NONE));
    }

    void commit(CommittedTransaction committed) {
        commit(committed, List.of());
    }

    @Override
    public void commit(CommittedTransaction committed, List<Voucher> vouchers) {
        CommitPoint point = new CommitPoint(committed.commitTs(), committed.wallMillis());
        if (applied.quotas() > 0) {
            Quotas.follow(committed.events(), unit);
        }
        KeyIndexer.follow(committed, heads, deferredDeletions, unit);
        StateDigest rows = Projector.project(committed, unit, StateDigest.EMPTY, ValueHome.at(applied.featureLevel()));
        if (applied.featureLevel() >= FeatureLevel.BOUNDED_STEPS) {
            Projector.recordValueSizes(committed, unit);
        }
        EventSeal seal = HashChain.seal(stamp.salt(), point.commitTs(), applied.featureLevel(), vouchers);
        StateDigest increment = HashChain.increment(rows, seal.nonce());
        StateDigest digest = applied.digest().plus(increment);
        byte[] chain = Journal.append(committed, seal, new CommitHashes(applied.chainHash(), digest), unit);
        parts.committed(committed.events(), unit);
        heads.learn(committed);
        deadlines.keep(committed, unit);
        applied = applied.committed(point, chain, digest).trimmedBy(increment.minus(rows));
        commits.accept(committed);
        if (LogTimeResets.isReset(committed.txnId(), point.commitTs())) {
            ledger.onReset(point.wallMillis());
        }
        if (applied.trimming().namespaces() > 0) {
            if (!isDeletionSuspended()) {
                applied = applied.with(retention().follow(committed));
            }
            Parts.dropReleased(applied.logWallMillis(), RELEASED_PER_COMMIT_MAX, budget.releasedParts(), unit);
        }
    }

    @Override
    public void trim(StateDigest difference) {
        applied = applied.trimmedBy(difference);
    }

    Eraser eraser() {
        return eraser(budget.erasure());
    }

    Eraser eraser(ErasureBudget work) {
        return new Eraser(new ErasureContext(unit, heads, rewrites, stamp.salt(), this), work);
    }

    /** Removes a few expired replies from the ledger, and returns whether the sweep advanced. */
    boolean sweepReplies() {
        Applied.LedgerSweep before = applied.ledgerSweep();
        applied = applied.with(ledger.sweep(before, applied.commitTs(), applied.logWallMillis(), budget.sweep(), unit));
        return !applied.ledgerSweep().equals(before);
    }

    boolean isDeletionSuspended() {
        return RestoreCodec.read(unit).isDeletionSuspended();
    }

    HorizonStep horizon() {
        return new HorizonStep(applied, unit, rewrites, budget.horizon());
    }

    HistoryRetention retention() {
        return new HistoryRetention(applied, unit, erasure(), budget.retention());
    }

    Erasure erasure() {
        return new Erasure(applied.trimming(), applied.logWallMillis(), unit, rewrites);
    }
}
