package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.ValueHome;
import io.statehouse.statemachine.command.BulkCommit;
import io.statehouse.statemachine.command.CheckDigest;
import io.statehouse.statemachine.command.ClientCommand;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.CreateToken;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ExpireDue;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.RecordCleanup;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResetLogTime;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.RevokeToken;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.command.SettingCommand;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.command.StorePart;
import io.statehouse.statemachine.decide.Decider;
import io.statehouse.statemachine.decide.Decision;
import io.statehouse.statemachine.decide.RequestRules;
import io.statehouse.statemachine.erasure.Cleanups;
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
import io.statehouse.statemachine.ledger.Fingerprints;
import io.statehouse.statemachine.ledger.ReplyLedger;
import io.statehouse.statemachine.part.PartUploads;
import io.statehouse.statemachine.part.Parts;
import io.statehouse.statemachine.project.DeferredDeletions;
import io.statehouse.statemachine.project.KeyIndexer;
import io.statehouse.statemachine.project.Projector;
import io.statehouse.statemachine.quota.Quotas;
import io.statehouse.statemachine.retention.DeletedTimelines;
import io.statehouse.statemachine.retention.Erasure;
import io.statehouse.statemachine.retention.HistoryRetention;
import io.statehouse.statemachine.retention.InheritedDeadlines;
import io.statehouse.statemachine.retention.JournalRewrites;
import io.statehouse.statemachine.retention.KeyExpirations;
import io.statehouse.statemachine.retention.RenewedDeadlines;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.Applied.Trimming;
import io.statehouse.statemachine.state.CommitHashes;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.Fingerprint;
import io.statehouse.statemachine.state.KeptReply;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.timeline.TimelineChanges;
import io.statehouse.statemachine.token.Tokens;
import io.statehouse.statemachine.view.HeadCache;
import io.statehouse.statemachine.view.PendingHeads;
import io.statehouse.statemachine.view.Timelines;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Executes the commands of one log entry in order, writing to one unit and tracking the progress after each. */
final class Execution {
    /** Limits the expiry work before each command. A backlog of deadlines is spread over many commands. */
    private static final int EXPIRED_PER_COMMAND_MAX = 64;

    private static final int EXPIRED_BY_TICK_MAX = 1_000;

    /** The most erased versions whose parts are released per commit and per tick. */
    private static final int RELEASED_PER_COMMIT_MAX = 1;

    private static final int RELEASED_BY_TICK_MAX = 8;

    private static final int TIMELINES_ENDED_BY_TICK_MAX = 64;
    /**
     * Log time is reset only if it is further ahead than this. Otherwise a clock correction during a reset would
     * restart the reset.
     */
    private static final long AHEAD_MAX_MILLIS = 10_000;

    private final RequestRules rules;
    private final Decider decider;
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

    /** The state that the apply thread keeps in memory between batches. */
    record Memory(Limits limits, ReplyLedger ledger, KeyExpirations deadlines, PartUploads parts, HeadCache cache) {
        Memory(Limits limits, Store store) {
            this(
                    limits,
                    new ReplyLedger(limits, store),
                    new KeyExpirations(),
                    new PartUploads(limits, store),
                    new HeadCache());
        }
    }

    /**
     * Begins an entry.
     *
     * @param rewrites the layer through which {@code unit} reads the store
     * @param commits receives each commit
     */
    Execution(
            Memory memory,
            Stamp stamp,
            WriteUnit unit,
            JournalRewrites rewrites,
            Applied applied,
            Consumer<CommittedTransaction> commits) {
        this.rules = new RequestRules(memory.limits());
        this.decider = new Decider(memory.limits());
        this.ledger = memory.ledger();
        this.deadlines = memory.deadlines();
        this.parts = memory.parts();
        this.unit = unit;
        this.heads = new PendingHeads(unit, memory.cache(), applied.featureLevel());
        this.applied = applied.withLogTime(stamp.proposedWallMillis());
        this.stamp = stamp;
        this.commits = commits;
        this.rewrites = rewrites;
        this.budget = EntryBudget.at(applied.featureLevel());
    }

    List<Reply> execute(List<Command> commands) {
        List<Reply> replies = new ArrayList<>(commands.size());
        for (Command command : commands) {
            replies.add(execute(command));
            applied = applied.with(ledger.sweep(
                    applied.ledgerSweep(), applied.commitTs(), applied.logWallMillis(), budget.sweep(), unit));
        }
        return replies;
    }

    /** Returns the store's progress, including the commands executed so far. */
    Applied applied() {
        return applied;
    }

    DeferredDeletions deferredDeletions() {
        return deferredDeletions;
    }

    private Reply execute(Command command) {
        boolean isTick = command instanceof ExpireDue || command instanceof RetainDue;
        expireDue(isTick ? EXPIRED_BY_TICK_MAX : EXPIRED_PER_COMMAND_MAX);
        parts.expire(applied.logWallMillis(), unit);
        return switch (command) {
            case StorePart part -> store(part);
            case CheckDigest check -> compare(check);
            case ExpireDue due -> new Reply.Done();
            case RetainDue due -> retain();
            case RaiseFeatureLevel raise -> raise(raise);
            case RecordCleanup cleanup -> {
                Cleanups.record(cleanup.progress(), unit);
                yield new Reply.Done();
            }
            case ResetLogTime reset -> reset();
            case BulkCommit bulk -> replyTo(bulk);
            case ClientCommand requested -> replyTo(requested);
        };
    }

    /** Deletes the keys that have expired by log time, in a separate commit before the command. */
    private void expireDue(int rowsMax) {
        List<Key> due = deadlines.takeDue(applied, rowsMax, budget.expiry(), heads, unit);
        if (!due.isEmpty()) {
            CommitPoint point = nextPoint();
            commit(new TxnId("expiry-" + point.commitTs()), Decider.expire(due, heads), point);
        }
    }

    private Reply store(StorePart part) {
        long quotaBytes = applied.quotas() == 0
                ? 0
                : Quotas.find(unit, part.namespace()).quota().bytesMax();
        return parts.store(part, applied.logWallMillis(), quotaBytes, unit);
    }

    private CommitPoint nextPoint() {
        return new CommitPoint(applied.commitTs().next(), applied.logWallMillis());
    }

    private Reply retain() {
        deleteEndedTimelines();
        new InheritedDeadlines(deadlines, heads, unit).step();
        applied = applied.with(retention().tick());
        Parts.dropReleased(applied.logWallMillis(), RELEASED_BY_TICK_MAX, budget.releasedParts(), unit);
        if (applied.quotas() > 0) {
            Quotas.tick(budget.quotaCount(), unit);
        }
        applied = applied.with(new DeletedTimelines(unit, erasure(), budget.timelineErasure()).tick());
        if (applied.featureLevel() >= FeatureLevel.ERASURE) {
            eraser().tick();
        }
        return new Reply.Done();
    }

    Eraser eraser() {
        return eraser(budget.erasure());
    }

    Eraser eraser(ErasureBudget work) {
        return new Eraser(new ErasureContext(unit, heads, rewrites, stamp.salt(), new ErasureCommitter()), work);
    }

    private HistoryRetention retention() {
        return new HistoryRetention(applied, unit, erasure(), budget.retention());
    }

    private Erasure erasure() {
        return new Erasure(applied.trimming(), applied.logWallMillis(), unit, rewrites);
    }

    private void deleteEndedTimelines() {
        for (int deleted = 0; deleted < TIMELINES_ENDED_BY_TICK_MAX; deleted++) {
            CommittedTransaction ended = new TimelineChanges(nextPoint(), unit).deleteEnded();
            if (ended == null) {
                return;
            }
            commit(ended);
        }
    }

    private Reply raise(RaiseFeatureLevel raise) {
        if (raise.level() > applied.featureLevel()) {
            budget = EntryBudget.at(raise.level());
            heads.learnFeatureLevel(raise.level());
        }
        if (applied.featureLevel() < FeatureLevel.INHERITED_EXPIRY && raise.level() >= FeatureLevel.INHERITED_EXPIRY) {
            Timelines.all(unit).forEach(timeline -> InheritedDeadlines.schedule(timeline, applied.commitTs(), unit));
        }
        applied = applied.withFeatureLevel(raise.level());
        return new Reply.Done();
    }

    /**
     * Resets log time and renews the deadlines that would now be too late. The first commit marks the point in the
     * journal where wall times drop. It and the commits of repeated commands contain the renewed keys.
     */
    private Reply reset() {
        boolean isAhead = applied.logWallMillis() - stamp.proposedWallMillis() > AHEAD_MAX_MILLIS;
        if (isAhead) {
            TimelineChanges.bringEndsForward(stamp.proposedWallMillis(), unit);
            applied = applied.withLogTimeReset(stamp.proposedWallMillis());
            RenewedDeadlines.begin(unit);
        }
        CommitPoint point = nextPoint();
        List<KeyEvent> renewed = RenewedDeadlines.next(point, heads, unit);
        if (isAhead || !renewed.isEmpty()) {
            TxnId id = isAhead ? LogTimeResets.idOf(point.commitTs()) : new TxnId("renewal-" + point.commitTs());
            commit(id, renewed, point);
        }
        return new Reply.Done();
    }

    private Reply set(SetRetention set) {
        Trimming after = HistoryRetention.set(set, applied.trimming(), unit);
        if (after.namespaces() > Limits.RETENTION_NAMESPACES_MAX) {
            return new Reply.LimitExceeded(
                    "retentionNamespacesMax", Limits.RETENTION_NAMESPACES_MAX, after.namespaces());
        }
        applied = applied.with(after);
        return new Reply.RetentionSet();
    }

    private Reply set(SetQuota set) {
        long namespaces = Quotas.set(set, applied.quotas(), unit);
        if (namespaces > Limits.QUOTA_NAMESPACES_MAX) {
            return new Reply.LimitExceeded("quotaNamespacesMax", Limits.QUOTA_NAMESPACES_MAX, namespaces);
        }
        applied = applied.withQuotas(namespaces);
        return new Reply.RetentionSet();
    }

    private Reply compare(CheckDigest check) {
        if (check.commitTs().isAfter(applied.commitTs())) {
            throw new DivergedException(check.commitTs(), check.digest(), null);
        }
        StateDigest here = Journal.digestAt(check.commitTs(), unit);
        if (!here.equals(check.digest())) {
            throw new DivergedException(check.commitTs(), check.digest(), here);
        }
        return new Reply.Done();
    }

    private Reply replyTo(BulkCommit bulk) {
        CommitTransaction commit = PartUploads.transaction(bulk, unit);
        if (commit == null) {
            return bulk.partsMissing();
        }
        Reply reply = replyTo(commit);
        if (!isOfThisAttemptOnly(reply)) {
            parts.decided(bulk, unit);
        }
        return reply;
    }

    private Reply replyTo(ClientCommand command) {
        Reply unusable = rules.firstViolation(command.txnId());
        if (unusable != null) {
            return unusable;
        }
        Fingerprint requested = Fingerprints.of(command);
        Reply known = ledger.answer(command, requested, applied, unit);
        if (known != null) {
            return known;
        }
        Reply reply = switch (command) {
            case CommitTransaction commit -> commit(commit);
            // The transaction has not committed; aborting it prevents a later commit.
            case ResolveTransaction resolve -> new Reply.Aborted();
            case SettingCommand setting -> set(setting);
        };
        if (isOfThisAttemptOnly(reply)) {
            // The refusal is transient (a budget is exhausted or parts are missing), so a retry must not get it from
            // the ledger.
            return reply;
        }
        if (command instanceof CommitTransaction commit) {
            parts.decided(commit, unit);
        }
        boolean isForGood = reply instanceof Reply.Aborted && applied.featureLevel() >= FeatureLevel.PERMANENT_ABORTS;
        KeptReply kept = new KeptReply(requested, applied.logWallMillis(), reply, isForGood);
        applied = applied.with(ledger.keep(command.txnId(), kept, applied.ledgerSweep(), unit));
        return reply;
    }

    private Reply commit(CommitTransaction commit) {
        CommitPoint point = nextPoint();
        Decision decision = withParts(withinQuotas(decider.decide(commit, point, heads)));
        if (decision.reply() instanceof Reply.Committed) {
            commit(new CommittedTransaction(
                    point.commitTs(),
                    point.wallMillis(),
                    commit.txnId(),
                    decision.events(),
                    commit.readSet(),
                    commit.origin(),
                    commit.owner()));
        }
        return decision.reply();
    }

    private Reply set(SettingCommand setting) {
        Reply broken = rules.firstViolation(setting);
        if (broken != null) {
            return broken;
        }
        CommitPoint point = nextPoint();
        return switch (setting) {
            case CreateTimeline create -> create(create, point);
            case DeleteTimeline delete -> take(new TimelineChanges(point, unit).delete(delete));
            case SetRetention set -> set(set);
            case SetQuota set -> set(set);
            case Erase erase -> erase(erase);
            case CreateToken create -> Tokens.create(create.token().madeAt(applied.logWallMillis()), unit);
            case RevokeToken revoke -> Tokens.revoke(revoke, unit);
        };
    }

    private Reply erase(Erase erase) {
        return applied.featureLevel() >= FeatureLevel.ERASURE
                ? eraser().begin(erase)
                : new Reply.Invalid("erase", "requires feature level " + FeatureLevel.ERASURE);
    }

    private Reply create(CreateTimeline create, CommitPoint point) {
        TimelineChanges.Outcome outcome = new TimelineChanges(point, unit).create(create);
        LiveTimeline made = outcome.commit() == null ? null : Timelines.find(unit, create.namespace(), create.name());
        if (made != null && applied.featureLevel() >= FeatureLevel.INHERITED_EXPIRY) {
            InheritedDeadlines.schedule(made, applied.commitTs(), unit);
        }
        return take(outcome);
    }

    private Reply take(TimelineChanges.Outcome change) {
        CommittedTransaction commit = change.commit();
        if (commit != null) {
            commit(commit);
        }
        return change.reply();
    }

    private static boolean isOfThisAttemptOnly(Reply reply) {
        return reply instanceof Reply.PartsMissing
                || (reply instanceof Reply.LimitExceeded limit
                        && (limit.limit().equals(Limits.ENTRY_EDIT_WORK)
                                || limit.limit().equals(Limits.RUNNING_ERASURES)));
    }

    private Decision withParts(Decision decision) {
        Key lacking = parts.firstWithMissingPart(decision.events(), unit);
        return lacking == null ? decision : Decision.refused(new Reply.PartsMissing(lacking));
    }

    private Decision withinQuotas(Decision decision) {
        if (applied.quotas() == 0 || decision.events().isEmpty()) {
            return decision;
        }
        Reply passed = Quotas.firstExceeded(decision.events(), unit);
        return passed == null ? decision : Decision.refused(passed);
    }

    /** Commits events that the state machine generated itself. */
    private void commit(TxnId id, List<KeyEvent> events, CommitPoint point) {
        commit(new CommittedTransaction(
                point.commitTs(), point.wallMillis(), id, events, List.of(), CommitOrigin.NONE));
    }

    private void commit(CommittedTransaction committed) {
        commit(committed, List.of());
    }

    private void commit(CommittedTransaction committed, List<Voucher> vouchers) {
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
            applied = applied.with(retention().follow(committed));
            Parts.dropReleased(applied.logWallMillis(), RELEASED_PER_COMMIT_MAX, budget.releasedParts(), unit);
        }
    }

    private final class ErasureCommitter implements ErasureContext.Committer {
        @Override
        public CommitPoint nextPoint() {
            return Execution.this.nextPoint();
        }

        @Override
        public void commit(CommittedTransaction commit, List<Voucher> vouchers) {
            Execution.this.commit(commit, vouchers);
        }

        @Override
        public void trim(StateDigest difference) {
            applied = applied.trimmedBy(difference);
        }
    }
}
