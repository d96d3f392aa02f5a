package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.RestoreCodec;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.decide.Decider;
import io.statehouse.statemachine.erasure.Erasures;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.part.Parts;
import io.statehouse.statemachine.quota.Quotas;
import io.statehouse.statemachine.retention.DeletedTimelines;
import io.statehouse.statemachine.retention.HistoryRetention;
import io.statehouse.statemachine.retention.HorizonStep;
import io.statehouse.statemachine.retention.InheritedDeadlines;
import io.statehouse.statemachine.retention.KeyExpirations;
import io.statehouse.statemachine.retention.RenewedDeadlines;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.Horizon;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.timeline.TimelineChanges;
import io.statehouse.statemachine.view.PendingHeads;
import java.util.List;

/** The steps of one log entry that no client requests: expiry, retention and other cleanup, and resets of log time. */
final class BackgroundSteps {
    /** Limits the expiry work before each command. A backlog of deadlines is spread over many commands. */
    private static final int EXPIRED_PER_COMMAND_MAX = 64;

    private static final int EXPIRED_BY_TICK_MAX = 1_000;

    /** The most erased versions whose parts are released per tick. */
    private static final int RELEASED_BY_TICK_MAX = 8;

    private static final int TIMELINES_ENDED_BY_TICK_MAX = 64;
    private static final int SWEEPS_BY_TICK_MAX = 1_000;
    /**
     * Log time is reset only if it is further ahead than this. Otherwise a clock correction during a reset would
     * restart the reset.
     */
    private static final long AHEAD_MAX_MILLIS = 10_000;

    private final CommitWriter writer;
    private final KeyExpirations deadlines;
    private final Stamp stamp;
    private final WriteUnit unit;
    private final PendingHeads heads;

    BackgroundSteps(CommitWriter writer, KeyExpirations deadlines, Stamp stamp, WriteUnit unit, PendingHeads heads) {
        this.writer = writer;
        this.deadlines = deadlines;
        this.stamp = stamp;
        this.unit = unit;
        this.heads = heads;
    }

    /** Returns whether {@link #retain} would find work at a time in epoch milliseconds. */
    static boolean isRetentionDue(Applied now, long wallMillis, Store store) {
        long logWallMillis = Math.max(wallMillis, now.logWallMillis());
        boolean mayDelete = !RestoreCodec.read(store).isDeletionSuspended();
        return (mayDelete
                        && now.trimming().namespaces() > 0
                        && HistoryRetention.isDue(store, now.featureLevel(), logWallMillis))
                || Parts.isReleaseDue(store, logWallMillis)
                || (now.quotas() > 0 && Quotas.isDue(store))
                || DeletedTimelines.isDue(store)
                || (mayDelete && HorizonStep.isDue(store, logWallMillis))
                || new Erasures(store).isAnyRunning()
                || InheritedDeadlines.isDue(store)
                || TimelineChanges.isEndDue(store, logWallMillis);
    }

    /** Deletes the keys that have expired by log time, in a separate commit before the command. */
    void expireDue(boolean isTick) {
        int rowsMax = isTick ? EXPIRED_BY_TICK_MAX : EXPIRED_PER_COMMAND_MAX;
        List<Key> due =
                deadlines.takeDue(writer.applied(), rowsMax, writer.budget().expiry(), heads, unit);
        if (!due.isEmpty()) {
            CommitPoint point = writer.nextPoint();
            writer.commit(new TxnId("expiry-" + point.commitTs()), Decider.expire(due, heads), point);
        }
    }

    Reply retain() {
        deleteEndedTimelines();
        new InheritedDeadlines(deadlines, heads, unit).step();
        if (!writer.isDeletionSuspended()) {
            writer.advance(writer.applied().with(writer.retention().tick()));
        }
        Parts.dropReleased(
                writer.applied().logWallMillis(),
                RELEASED_BY_TICK_MAX,
                writer.budget().releasedParts(),
                unit);
        if (writer.applied().quotas() > 0) {
            Quotas.tick(writer.budget().quotaCount(), unit);
        }
        writer.advance(writer.applied()
                .with(new DeletedTimelines(
                                unit, writer.erasure(), writer.budget().timelineErasure())
                        .tick()));
        if (writer.applied().featureLevel() >= FeatureLevel.ERASURE) {
            writer.eraser().tick();
        }
        advanceHorizon();
        return new Reply.Done();
    }

    /**
     * Resets log time and renews the deadlines that would now be too late. The first commit marks the point in the
     * journal where wall times drop. It and the commits of repeated commands contain the renewed keys.
     */
    Reply reset() {
        boolean isAhead = writer.applied().logWallMillis() - stamp.proposedWallMillis() > AHEAD_MAX_MILLIS;
        if (isAhead) {
            TimelineChanges.bringEndsForward(stamp.proposedWallMillis(), unit);
            writer.advance(writer.applied().withLogTimeReset(stamp.proposedWallMillis()));
            RenewedDeadlines.begin(unit);
        }
        CommitPoint point = writer.nextPoint();
        List<KeyEvent> renewed = RenewedDeadlines.next(point, heads, unit);
        if (isAhead || !renewed.isEmpty()) {
            TxnId id = isAhead ? LogTimeResets.idOf(point.commitTs()) : new TxnId("renewal-" + point.commitTs());
            writer.commit(id, renewed, point);
        }
        return new Reply.Done();
    }

    /** Waits for erasures, because the rows of a key that is losing its name cover only part of its history. */
    private void advanceHorizon() {
        Horizon before = HorizonCodec.read(unit);
        if (!before.isOn()
                || writer.isDeletionSuspended()
                || !writer.budget().horizon().hasRoom()
                || new Erasures(unit).isAnyRunning()) {
            return;
        }
        // The horizon follows the sweep, which otherwise advances only with traffic.
        Allowance sweeps = writer.budget().horizon().operations().share(SWEEPS_BY_TICK_MAX);
        while (sweeps.hasRoom() && writer.sweepReplies()) {
            sweeps.spend(1);
        }
        writer.advance(writer.applied().with(writer.horizon().run()));
        if (!HorizonCodec.read(unit).equals(before)) {
            heads.forgetAll();
        }
    }

    private void deleteEndedTimelines() {
        for (int deleted = 0; deleted < TIMELINES_ENDED_BY_TICK_MAX; deleted++) {
            CommittedTransaction ended = new TimelineChanges(writer.nextPoint(), unit).deleteEnded();
            if (ended == null) {
                return;
            }
            writer.commit(ended);
        }
    }
}
