package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.RestoreCodec;
import io.statehouse.statemachine.command.BulkCommit;
import io.statehouse.statemachine.command.CheckDigest;
import io.statehouse.statemachine.command.ClientCommand;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.CreateToken;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ExpireDue;
import io.statehouse.statemachine.command.MarkFounding;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.RecordCleanup;
import io.statehouse.statemachine.command.ReleaseNewRuns;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.Reserve;
import io.statehouse.statemachine.command.ResetLogTime;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.command.ResumeDeletion;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.RevokeToken;
import io.statehouse.statemachine.command.SetHorizon;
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
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.journal.Journal;
import io.statehouse.statemachine.ledger.Fingerprints;
import io.statehouse.statemachine.ledger.ReplyLedger;
import io.statehouse.statemachine.part.PartUploads;
import io.statehouse.statemachine.project.DeferredDeletions;
import io.statehouse.statemachine.quota.Quotas;
import io.statehouse.statemachine.retention.HistoryRetention;
import io.statehouse.statemachine.retention.InheritedDeadlines;
import io.statehouse.statemachine.retention.JournalRewrites;
import io.statehouse.statemachine.retention.KeyExpirations;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.Applied.Trimming;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.Fingerprint;
import io.statehouse.statemachine.state.Horizon;
import io.statehouse.statemachine.state.KeptReply;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.state.RestoreMark;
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
import java.util.function.UnaryOperator;

/** Executes the commands of one log entry in order, writing to one unit and tracking the progress after each. */
final class Execution {
    private final RequestRules rules;
    private final Decider decider;
    private final ReplyLedger ledger;
    private final PartUploads parts;
    private final WriteUnit unit;
    private final PendingHeads heads;
    private final ReplyReads replyReads;
    private final CommitWriter writer;
    private final BackgroundSteps background;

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
        this.parts = memory.parts();
        this.unit = unit;
        this.heads = new PendingHeads(unit, memory.cache(), applied.featureLevel());
        this.replyReads = new ReplyReads(ledger, heads.agentChanges(), unit);
        this.writer = new CommitWriter(memory, stamp, unit, heads, rewrites, applied, commits);
        this.background = new BackgroundSteps(writer, memory.deadlines(), stamp, unit, heads);
    }

    List<Reply> execute(List<Command> commands) {
        List<Reply> replies = new ArrayList<>(commands.size());
        for (Command command : commands) {
            replies.add(execute(command));
            boolean _ = writer.sweepReplies();
        }
        return replies;
    }

    /** Returns the store's progress, including the commands executed so far. */
    Applied applied() {
        return writer.applied();
    }

    DeferredDeletions deferredDeletions() {
        return writer.deferredDeletions();
    }

    Eraser eraser() {
        return writer.eraser();
    }

    Eraser eraser(ErasureBudget work) {
        return writer.eraser(work);
    }

    void mark(RestoreMark mark) {
        RestoreCodec.write(mark, unit);
    }

    /** Commits a transaction of a restore. Quotas do not apply, nothing expires before it, and no reply is stored. */
    Reply commitOffline(CommitTransaction commit) {
        CommitPoint point = writer.nextPoint();
        Decision decision = decider.decide(commit, point, heads);
        if (decision.reply() instanceof Reply.Committed) {
            writer.commit(new CommittedTransaction(
                    point.commitTs(),
                    point.wallMillis(),
                    commit.txnId(),
                    decision.events(),
                    List.of(),
                    commit.origin(),
                    commit.owner()));
        }
        return decision.reply();
    }

    private Reply execute(Command command) {
        background.expireDue(command instanceof ExpireDue || command instanceof RetainDue);
        parts.expire(writer.applied().logWallMillis(), unit);
        return switch (command) {
            case StorePart part -> store(part);
            case CheckDigest check -> compare(check);
            case ExpireDue due -> new Reply.Done();
            case RetainDue due -> background.retain();
            case RaiseFeatureLevel raise -> raise(raise);
            case RecordCleanup cleanup -> {
                Cleanups.record(cleanup.progress(), unit);
                yield new Reply.Done();
            }
            case MarkFounding found -> {
                Applied now = writer.applied();
                Reply _ = changeMark(mark -> mark.withFounding(found.founding(), now.commitTs(), now.logWallMillis()));
                yield new Reply.Done();
            }
            case ResetLogTime reset -> background.reset();
            case BulkCommit bulk -> replyTo(bulk);
            case ClientCommand requested -> replyTo(requested);
        };
    }

    private Reply store(StorePart part) {
        long quotaBytes = writer.applied().quotas() == 0
                ? 0
                : Quotas.find(unit, part.namespace()).quota().bytesMax();
        return parts.store(part, writer.applied().logWallMillis(), quotaBytes, unit);
    }

    Reply raise(RaiseFeatureLevel raise) {
        if (raise.level() > writer.applied().featureLevel()) {
            writer.renewBudget(raise.level());
            heads.learnFeatureLevel(raise.level());
        }
        if (writer.applied().featureLevel() < FeatureLevel.INHERITED_EXPIRY
                && raise.level() >= FeatureLevel.INHERITED_EXPIRY) {
            Timelines.all(unit)
                    .forEach(timeline -> InheritedDeadlines.schedule(
                            timeline, writer.applied().commitTs(), unit));
        }
        writer.advance(writer.applied().withFeatureLevel(raise.level()));
        return new Reply.Done();
    }

    private Reply set(SetRetention set) {
        Trimming after = HistoryRetention.set(set, writer.applied().trimming(), unit);
        if (after.namespaces() > Limits.RETENTION_NAMESPACES_MAX) {
            return new Reply.LimitExceeded(
                    "retentionNamespacesMax", Limits.RETENTION_NAMESPACES_MAX, after.namespaces());
        }
        writer.advance(writer.applied().with(after));
        return new Reply.RetentionSet();
    }

    private Reply set(SetQuota set) {
        long namespaces = Quotas.set(set, writer.applied().quotas(), unit);
        if (namespaces > Limits.QUOTA_NAMESPACES_MAX) {
            return new Reply.LimitExceeded("quotaNamespacesMax", Limits.QUOTA_NAMESPACES_MAX, namespaces);
        }
        writer.advance(writer.applied().withQuotas(namespaces));
        return new Reply.RetentionSet();
    }

    private Reply set(SetHorizon set) {
        if (writer.applied().featureLevel() < set.featureLevel()) {
            return new Reply.Invalid("horizon", "requires feature level " + set.featureLevel());
        }
        Horizon before = HorizonCodec.read(unit);
        if (before.ageMillis() != set.ageMillis()) {
            HorizonCodec.write(before.withAge(set.ageMillis()), unit);
        }
        return new Reply.RetentionSet();
    }

    private Reply changeMark(UnaryOperator<RestoreMark> change) {
        RestoreMark before = RestoreCodec.read(unit);
        RestoreMark after = change.apply(before);
        if (!after.equals(before)) {
            mark(after);
        }
        return new Reply.RetentionSet();
    }

    private Reply compare(CheckDigest check) {
        if (check.commitTs().isAfter(writer.applied().commitTs())) {
            throw new DivergedException(check.commitTs(), check.digest(), null);
        }
        StateDigest here = Journal.digestAt(check.commitTs(), unit);
        if (here != null && !here.equals(check.digest())) {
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
        Reply known = replyReads.replyToRetry(command, requested, writer.applied());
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
        Applied now = writer.applied();
        boolean isForGood = reply instanceof Reply.Aborted && now.featureLevel() >= FeatureLevel.PERMANENT_ABORTS;
        KeptReply kept = new KeptReply(requested, now.logWallMillis(), reply, isForGood);
        writer.advance(now.with(ledger.keep(command.txnId(), kept, now.ledgerSweep(), unit)));
        return reply;
    }

    private Reply commit(CommitTransaction commit) {
        Reply postponed = replyReads.refusalOfConditions(commit, writer.applied());
        if (postponed != null) {
            return postponed;
        }
        CommitPoint point = writer.nextPoint();
        Decision decision = withParts(withinQuotas(decider.decide(commit, point, heads), commit.reserve()));
        if (decision.reply() instanceof Reply.Committed) {
            if (commit.reserve() != Reserve.NONE && writer.applied().quotas() > 0) {
                Quotas.overdraw(decision.events(), unit);
            }
            writer.commit(new CommittedTransaction(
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
        CommitPoint point = writer.nextPoint();
        return switch (setting) {
            case CreateTimeline create -> create(create, point);
            case DeleteTimeline delete -> take(new TimelineChanges(point, unit).delete(delete));
            case SetRetention set -> set(set);
            case SetQuota set -> set(set);
            case SetHorizon set -> set(set);
            case ResumeDeletion resume -> changeMark(mark -> mark.withDeletionSuspended(false));
            case ReleaseNewRuns release -> changeMark(RestoreMark::withNewRunsReleased);
            case Erase erase -> erase(erase);
            case CreateToken create ->
                Tokens.create(create.token().madeAt(writer.applied().logWallMillis()), unit);
            case RevokeToken revoke -> Tokens.revoke(revoke, unit);
        };
    }

    private Reply erase(Erase erase) {
        return writer.applied().featureLevel() >= erase.featureLevel()
                ? writer.eraser().begin(erase)
                : new Reply.Invalid("erase", "requires feature level " + erase.featureLevel());
    }

    private Reply create(CreateTimeline create, CommitPoint point) {
        TimelineChanges.Outcome outcome = new TimelineChanges(point, unit).create(create);
        LiveTimeline made = outcome.commit() == null ? null : Timelines.find(unit, create.namespace(), create.name());
        if (made != null && writer.applied().featureLevel() >= FeatureLevel.INHERITED_EXPIRY) {
            InheritedDeadlines.schedule(made, writer.applied().commitTs(), unit);
        }
        return take(outcome);
    }

    private Reply take(TimelineChanges.Outcome change) {
        CommittedTransaction commit = change.commit();
        if (commit != null) {
            writer.commit(commit);
        }
        return change.reply();
    }

    private static boolean isOfThisAttemptOnly(Reply reply) {
        return reply instanceof Reply.PartsMissing
                || (reply instanceof Reply.LimitExceeded limit && limit.isTransient());
    }

    private Decision withParts(Decision decision) {
        Key lacking = parts.firstWithMissingPart(decision.events(), unit);
        return lacking == null ? decision : Decision.refused(new Reply.PartsMissing(lacking));
    }

    private Decision withinQuotas(Decision decision, Reserve reserve) {
        if (writer.applied().quotas() == 0 || decision.events().isEmpty()) {
            return decision;
        }
        Reply passed = Quotas.firstExceeded(decision.events(), reserve, unit);
        return passed == null ? decision : Decision.refused(passed);
    }
}
