package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.NoTimelineException;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.AppliedCodec;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.PartCodec;
import io.statehouse.statemachine.codec.RestoreCodec;
import io.statehouse.statemachine.command.BulkCommit;
import io.statehouse.statemachine.command.ClientCommand;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResetLogTime;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.decide.RequestRules;
import io.statehouse.statemachine.erasure.Cleanups;
import io.statehouse.statemachine.erasure.ErasurePreview;
import io.statehouse.statemachine.erasure.Erasures;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.journal.Journal;
import io.statehouse.statemachine.journal.Provenance;
import io.statehouse.statemachine.ledger.Fingerprints;
import io.statehouse.statemachine.ledger.HollowIds;
import io.statehouse.statemachine.ledger.ReplyLedger;
import io.statehouse.statemachine.part.Parts;
import io.statehouse.statemachine.proof.Verification;
import io.statehouse.statemachine.quota.Quotas;
import io.statehouse.statemachine.rebuild.Backfill;
import io.statehouse.statemachine.retention.HorizonStep;
import io.statehouse.statemachine.retention.KeyExpirations;
import io.statehouse.statemachine.retention.RenewedDeadlines;
import io.statehouse.statemachine.space.StoreSpace;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.Horizon;
import io.statehouse.statemachine.state.KeptReply;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.state.RestoreMark;
import io.statehouse.statemachine.state.Retained;
import io.statehouse.statemachine.state.Usage;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Scrub;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.StoreStatistics;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.token.Tokens;
import io.statehouse.statemachine.view.Floors;
import io.statehouse.statemachine.view.HiddenRuns;
import io.statehouse.statemachine.view.StateView;
import io.statehouse.statemachine.view.Timelines;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the core: executes logged batches in order and serves reads of the resulting state.
 *
 * <p>One thread executes; any thread may read. A batch's rows are written atomically before {@link #progress} is
 * published, so a reader that starts from the published commit sees all of its rows and reads none beyond it. Every
 * failure not caused by the caller is a {@link StoreFailedException}, after which this object must not be used.
 */
public final class StateMachine implements AutoCloseable {
    private final Store store;
    private final RequestRules rules;
    private final Execution.Memory memory;
    private final Journal journal;
    private final Provenance provenance;
    private final EntryPublisher publisher;
    private final HiddenRuns hidden = new HiddenRuns();

    private StateMachine(Store store, Limits limits, Applied applied) {
        this.store = store;
        this.rules = new RequestRules(limits);
        this.memory = new Execution.Memory(limits, store);
        this.journal = new Journal(store, () -> progress().commitTs());
        this.provenance = new Provenance(store, journal, () -> progress().point());
        this.publisher = new EntryPublisher(store, memory, applied);
    }

    /** Opens the state in a store, which may be empty. The store is closed with this object, or if opening fails. */
    public static StateMachine open(Store store, Limits limits) {
        try {
            Backfill.run(store);
            return new StateMachine(store, limits, AppliedCodec.read(store));
        } catch (RuntimeException e) {
            closeAfter(e, store);
            throw e;
        }
    }

    private static void closeAfter(RuntimeException failure, Store store) {
        try {
            store.close();
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /**
     * Returns the last applied log position with its counters. The state includes that whole entry and nothing later.
     */
    public Applied progress() {
        return publisher.applied();
    }

    /** Returns the last applied log position. The state includes that whole entry and nothing later. */
    public LogPosition applied() {
        return progress().position();
    }

    /**
     * Applies a batch, writes its rows and position atomically, and returns one reply per command.
     *
     * <p>A batch at or below {@link #applied()} changes nothing; its replies come from the ledger.
     */
    public List<Reply> execute(LogPosition position, LoggedBatch batch) {
        return execute(position, batch, commit -> {});
    }

    /** Applies a batch and passes each new commit to {@code commits} before readers can see it. */
    public List<Reply> execute(LogPosition position, LoggedBatch batch, Consumer<CommittedTransaction> commits) {
        Applied before = progress();
        if (position.compareTo(before.position()) <= 0) {
            return batch.commands().stream()
                    .map(command -> repeat(command, before))
                    .toList();
        }
        return apply(position, batch.stamp(), commits, execution -> execution.execute(batch.commands()));
    }

    /** Runs work as one entry at a position, and publishes the result. */
    <T> T apply(
            LogPosition position, Stamp stamp, Consumer<CommittedTransaction> commits, Function<Execution, T> work) {
        return publisher.apply(position, stamp, commits, work);
    }

    /** Returns a number that keeps rising while an entry is being applied, however long the entry takes. */
    public long activity() {
        return publisher.activity();
    }

    /** Returns whether an entry with very many rows is being written. {@link #activity} does not rise meanwhile. */
    public boolean isWritingLargeEntry() {
        return publisher.isWritingLargeEntry();
    }

    /** Records the position of a log entry that carries no commands. */
    public void skip(LogPosition position) {
        publisher.skip(position);
    }

    /** Returns the original reply to a command that was already executed. */
    private Reply repeat(Command command, Applied now) {
        if (command instanceof BulkCommit) {
            // Its parts were freed when it was decided, so there is no fingerprint to compare.
            Reply kept = fate(command.txnId());
            return kept == null ? memory.ledger().forgotten(now.logWallMillis()) : kept;
        }
        if (!(command instanceof ClientCommand asked)) {
            return new Reply.Done();
        }
        Reply unusable = rules.firstViolation(command.txnId());
        if (unusable != null) {
            return unusable;
        }
        Reply known = memory.ledger().answer(asked, Fingerprints.of(asked), now, store);
        return known == null ? memory.ledger().forgotten(now.logWallMillis()) : known;
    }

    /** Returns a view of the current state. */
    public StateView view() {
        CommitPoint point = progress().point();
        return new StateView(store, hidden, point.commitTs(), point::wallMillis);
    }

    /** Returns a view of the state at a commit. The caller must check that the commit is not in the future. */
    public StateView viewAt(CommitTs at) {
        Applied now = progress();
        if (at.isAfter(now.commitTs())) {
            throw new IllegalArgumentException("commit " + at + " is later than the latest commit, " + now.commitTs());
        }
        return new StateView(store, hidden, at, () -> journal.wallMillis(at));
    }

    /** Returns a view of the state at the last commit at or before a time in epoch milliseconds. */
    public StateView viewAtWall(long wallMillis) {
        return viewAt(journal.latestAt(wallMillis));
    }

    public Journal journal() {
        return journal;
    }

    public Erasures erasures() {
        return new Erasures(store);
    }

    public Cleanups cleanups() {
        return new Cleanups(store);
    }

    /** Begins to remove the rows that applied entries have deleted or overwritten from the files of the store. */
    public Scrub scrub(Map<Table, List<KeyRange>> ranges) {
        synchronized (publisher.wholeEntry()) {
            return store.scrub(ranges);
        }
    }

    /** Counts what an erasure would remove now. The work is bounded, but may take seconds. */
    public ErasurePreview previewErasure(ErasureScope scope) {
        return ErasurePreview.of(scope, progress().commitTs(), store);
    }

    /** Returns the queries that link versions to the transactions that wrote and read them. */
    public Provenance provenance() {
        return provenance;
    }

    /**
     * Starts verifying the journal from a commit onward, its hash chain and the derived state. The verification uses a
     * snapshot, so batches can be applied meanwhile.
     */
    public Verification verify(CommitTs from) {
        synchronized (publisher.wholeEntry()) {
            return Verification.begin(store.snapshot(), from);
        }
    }

    /** Returns the reply stored under a transaction id, or null if there is none. */
    public @Nullable Reply fate(TxnId txnId) {
        if (rules.firstViolation(txnId) != null) {
            return null;
        }
        KeptReply kept = memory.ledger().fate(txnId, progress().logWallMillis(), store);
        return kept == null ? null : ReplyLedger.repeated(kept.reply());
    }

    /** Returns the head of the SHA-256 chain over all events so far. */
    public byte[] chainHash() {
        return progress().chainHash().clone();
    }

    /** Returns the order-independent 128-bit hash of all version rows. Replicas agree on it at the same commit_ts. */
    public byte[] digest() {
        return progress().digest().toBytes();
    }

    /**
     * Returns when the next key or uncommitted part expires, in epoch milliseconds, or {@link Long#MAX_VALUE} if
     * nothing will expire.
     */
    public long nextDeadlineMillis() {
        return Math.min(KeyExpirations.next(store), memory.parts().nextMillis());
    }

    /** Returns a part of a large value, or null if no version or pending upload holds it. */
    public byte @Nullable [] part(String namespace, PartId part) {
        return Parts.find(new PartCodec.Place(namespace, part), store);
    }

    /** Returns the active {@link FeatureLevel}. */
    public int featureLevel() {
        return progress().featureLevel();
    }

    /** Returns a namespace's retention policy and the oldest commit at which one of its timelines can be read. */
    public Retained retention(TimelineId timeline, String namespace) {
        return Floors.find(store, timeline, namespace).from(Floors.oldest(store, timeline, namespace));
    }

    /** Returns the namespaces whose conversations expire, each with its idle time in milliseconds. */
    public SortedMap<String, Long> idleTimes() {
        return Floors.idleTimes(store);
    }

    /** Returns the timeline with this name, or null if the namespace has none. Main is never returned. */
    public @Nullable LiveTimeline timeline(String namespace, String name) {
        return Timelines.find(store, namespace, name);
    }

    /** Returns a timeline other than main. Throws {@link NoTimelineException} if the namespace does not have it. */
    public LiveTimeline timeline(TimelineId timeline, String namespace) {
        LiveTimeline found = Timelines.find(store, timeline);
        if (found == null || !found.namespace().equals(namespace)) {
            throw new NoTimelineException(timeline, namespace);
        }
        return found;
    }

    /** Returns all timelines except main, in creation order. */
    public List<LiveTimeline> timelines() {
        return Timelines.all(store);
    }

    /** Returns the last timeline number that was assigned, in any namespace; 0 = none. */
    public int lastTimeline() {
        return Timelines.lastNumber(store);
    }

    /** Returns a namespace's timelines except main, ordered by name. */
    public List<LiveTimeline> timelines(String namespace) {
        return Timelines.all(store, namespace);
    }

    public RestoreMark restoreMark() {
        return RestoreCodec.read(store);
    }

    /** Returns the retention policies that have a rule, by namespace. */
    public SortedMap<String, RetentionLimits> retentionPolicies() {
        return Floors.policies(store);
    }

    public Horizon horizon() {
        return HorizonCodec.read(store);
    }

    /** Returns whether the horizon has commits left to visit at the current log time. */
    public boolean isHorizonDue() {
        return HorizonStep.isDue(store, logWallMillis());
    }

    /** Returns whether an id may have belonged to a hollow commit. */
    public boolean mayBeHollow(TxnId id) {
        return HollowIds.refusal(id, store) != null;
    }

    public Usage usage(String namespace) {
        return Quotas.find(store, namespace);
    }

    /**
     * Returns the usage of each namespace that has or had a quota, by name. There are at most
     * {@link Limits#QUOTA_NAMESPACES_MAX}.
     */
    public SortedMap<String, Usage> usages() {
        return hasQuotas() ? Quotas.usages(store) : Collections.emptySortedMap();
    }

    /** Returns whether any namespace has or had a quota. If not, quota lookups can be skipped. */
    public boolean hasQuotas() {
        return progress().quotas() > 0;
    }

    public @Nullable AccessToken token(String name) {
        return Tokens.find(store, name);
    }

    public List<AccessToken> tokens() {
        return Tokens.all(store);
    }

    /**
     * Returns whether background work is due at a log time in epoch milliseconds: retention, counting a namespace for
     * its quota, deleting a timeline or continuing an erasure.
     */
    public boolean isRetentionDue(long wallMillis) {
        return BackgroundSteps.isRetentionDue(progress(), wallMillis, store);
    }

    /** Returns the log time of the last applied entry, in epoch milliseconds. */
    public long logWallMillis() {
        return progress().logWallMillis();
    }

    /**
     * Returns whether a reset of log time left deadlines that are too late. Repeating {@link ResetLogTime} renews them.
     */
    public boolean hasDeadlinesToRenew() {
        return RenewedDeadlines.isInProgress(store);
    }

    /** Throws if the store has failed in the background. Writes detect this too, but an idle replica has none. */
    public void requireHealthy() {
        store.requireHealthy();
    }

    public StoreSpace space() {
        return new StoreSpace(store, view().at());
    }

    public StoreStatistics storeStatistics() {
        return store.statistics();
    }

    /** Flushes everything applied so far and returns the position that will survive a crash. Blocks. */
    public LogPosition makeDurable() {
        LogPosition reached = progress().position();
        return store.flush() ? reached : LogPosition.NONE;
    }

    /** Writes a consistent copy of the durable state to a new directory, using hard links where possible. */
    public void checkpoint(Path directory) {
        synchronized (publisher.wholeEntry()) {
            store.checkpoint(directory);
        }
    }

    /** Flushes and closes the store. No reads are allowed during or after this call. */
    @Override
    public void close() {
        store.close();
    }
}
