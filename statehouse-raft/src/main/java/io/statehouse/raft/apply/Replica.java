package io.statehouse.raft.apply;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.LogException;
import io.statehouse.raft.LogObserver;
import io.statehouse.raft.StateCopy;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.raft.propose.CommitStage;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.command.BulkCommit;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.storage.RocksStore;
import io.statehouse.statemachine.storage.Scrub;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The applied state of this member: its position, the calls that wait for it, and how much of it is durable.
 *
 * <p>Entries are applied sequentially on the Ratis thread that delivers them. A failure stops the process, because the
 * entry may be partly applied and later entries must not build on it.
 */
public final class Replica {
    private final LiveState live = new LiveState();
    private final Halt halt;
    private final LogObserver observer;
    private final int featureLevelMax;
    private final AppliedWaiters commits;
    private final ScopeWaiters scopes;
    private final AppliedWaiters entries;
    private final AtomicReference<Durable> flushed = new AtomicReference<>(Durable.NOTHING);
    private final AtomicReference<Durable> published = new AtomicReference<>(Durable.NOTHING);

    /** Whether a snapshot has been installed but not yet opened. */
    private volatile boolean isReloadExpected;

    private volatile boolean isApplyingBulk;

    /** Accessed only by the thread that starts or reloads the replica. */
    private Path database = Path.of("");

    private volatile BiConsumer<LoggedBatch, List<Reply>> onApplied = (batch, replies) -> {};

    /** The position up to which the state survives a crash. */
    public record Durable(LogPosition position, CommitTs commitTs) {
        static final Durable NOTHING = new Durable(LogPosition.NONE, CommitTs.ZERO);

        Durable or(Durable other) {
            return other.position.compareTo(position) > 0 ? other : this;
        }
    }

    public Replica(Halt halt, Executor repliesThread) {
        this(halt, repliesThread, LogObserver.NONE, FeatureLevel.LATEST);
    }

    /** Creates a replica that supports feature levels up to {@code featureLevelMax}. */
    public Replica(Halt halt, Executor repliesThread, LogObserver observer, int featureLevelMax) {
        this.halt = halt;
        this.observer = observer;
        this.featureLevelMax = featureLevelMax;
        this.commits = new AppliedWaiters(CommitTs.ZERO.value(), repliesThread);
        this.scopes = new ScopeWaiters(commits, repliesThread);
        this.entries = new AppliedWaiters(LogPosition.NONE.index(), repliesThread);
    }

    /** Sets the listener that receives each batch and its replies on the apply thread. */
    public void onApplied(BiConsumer<LoggedBatch, List<Reply>> listener) {
        onApplied = listener;
    }

    /** Opens the current database at startup. */
    public LogPosition open(SnapshotDirectory directory) {
        database = directory.requireCurrent();
        live.replace(() -> directory.open(database));
        return resume();
    }

    /**
     * Resumes from the current database, which may be a newly installed snapshot. Applying must be paused.
     *
     * <p>The state never moves backward, because a reader may already have been told that an entry is applied. A
     * snapshot that is older than the applied state is therefore discarded.
     */
    public LogPosition reload(SnapshotDirectory directory) {
        Path present = database;
        Path successor = directory.requireCurrent();
        if (successor.equals(present)) {
            makeDurable();
            return resume();
        }
        var candidate = directory.open(successor);
        boolean isNewer = candidate.applied().compareTo(query(StateMachine::applied)) >= 0;
        if (isNewer) {
            database = successor;
            live.replace(() -> candidate);
        } else {
            candidate.close();
            makeDurable();
            directory.switchBack(successor, present);
        }
        var position = resume();
        directory.retireAllBut(database);
        return position;
    }

    /**
     * Closes and reopens the scrubbed database, which replaces its MANIFEST and info logs. Apply and reads wait meanwhile.
     *
     * @return false if it has a reader that closing would fail, or is no longer the open one
     */
    public boolean reopen(SnapshotDirectory directory, Path scrubbed, Scrub scrub) {
        try {
            // Checked first without the lock, so that polling does not stall commits.
            return !scrub.hasReaders()
                    && live.replaceIf(() -> !scrub.isAbandoned() && !scrub.hasReaders(), () -> {
                        scrub.deleteInfoLogs();
                        return directory.open(scrubbed);
                    });
        } catch (RuntimeException | Error e) {
            halt.now(ExitCode.STORAGE_FAILED, "cannot reopen the database after an erasure", e);
            throw e;
        }
    }

    /** Records that a snapshot is installed. Ratis must reload soon, because it accepts no entries until then. */
    public void expectReload() {
        isReloadExpected = true;
    }

    /** Reverts {@code expectReload} when no snapshot was installed after all. */
    public void expectNoReload() {
        isReloadExpected = false;
    }

    /** Returns whether an installed snapshot is waiting to be opened. The log after it must not be purged. */
    public boolean isReloadExpected() {
        return isReloadExpected;
    }

    private LogPosition resume() {
        isReloadExpected = false;
        var now = query(state -> new Durable(state.applied(), state.view().at()));
        flushed.set(now);
        published.set(now);
        entries.advance(now.position.index());
        scopes.jump(now.commitTs);
        live.setPaused(false);
        return now.position;
    }

    /** Applies an entry. Returns false if it was dropped because a snapshot that includes it is about to be loaded. */
    public boolean apply(LogPosition position, ByteBuffer entry) {
        int bytes = entry.remaining();
        long began = System.nanoTime();
        var stage = CommitStage.atIndex(CommitStage.APPLY, position.index());
        try {
            var batch = LogCodec.decode(entry);
            requireKnown(batch, featureLevelMax);
            isApplyingBulk = hasBulkCommit(batch);
            var applied = live.execute(position, batch);
            if (applied == null) {
                return false;
            }
            entries.advance(position.index());
            scopes.advance(applied);
            stage.commands = batch.commands().size();
            stage.bytes = bytes;
            stage.commit();
            observer.applied(stage.commands, System.nanoTime() - began);
            onApplied.accept(batch, applied.replies());
            return true;
        } catch (RuntimeException | Error e) {
            ExitCode code = isDatabaseBroken() ? ExitCode.STORAGE_FAILED : ExitCode.STATE_UNTRUSTED;
            halt.now(code, "cannot apply log index " + position.index(), e);
            throw e;
        } finally {
            isApplyingBulk = false;
        }
    }

    /** Returns whether the entry that is being applied holds a bulk commit, which takes far longer than any other. */
    public boolean isApplyingBulk() {
        return isApplyingBulk;
    }

    private static boolean hasBulkCommit(LoggedBatch batch) {
        for (Command command : batch.commands()) {
            if (command instanceof BulkCommit) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the database failed in the background, in which case the entry is not the cause. */
    private boolean isDatabaseBroken() {
        try {
            return live.query(state -> {
                state.requireHealthy();
                return false;
            });
        } catch (RuntimeException e) {
            return e instanceof StoreFailedException;
        }
    }

    /** Skips an entry that is internal to Ratis. */
    public boolean pass(LogPosition position) {
        try {
            if (!live.skip(position)) {
                return false;
            }
            entries.advance(position.index());
            return true;
        } catch (RuntimeException | Error e) {
            halt.now(ExitCode.STATE_UNTRUSTED, "cannot skip log index " + position.index(), e);
            throw e;
        }
    }

    public <T> T query(Function<StateMachine, T> question) {
        try {
            return live.query(question);
        } catch (StoreFailedException e) {
            halt.now(ExitCode.STORAGE_FAILED, "cannot read the state", e);
            throw e;
        }
    }

    /** Stops the process when the database failed in the background. */
    public void requireHealthy() {
        var _ = query(state -> {
            state.requireHealthy();
            return state.applied();
        });
    }

    /** Flushes the applied state to disk. {@link #publish} then reports the new durable position. */
    public Durable makeDurable() {
        long began = System.nanoTime();
        var stage = CommitStage.atIndex(CommitStage.FLUSH, entries.reached());
        try {
            var durable = live.query(state -> {
                var commitTs = state.view().at();
                var now = new Durable(state.makeDurable(), commitTs);
                return flushed.accumulateAndGet(now, Durable::or);
            });
            stage.commit();
            observer.flushed(System.nanoTime() - began);
            return durable;
        } catch (StoreFailedException e) {
            halt.now(ExitCode.STORAGE_FAILED, "cannot flush the state to disk", e);
            throw e;
        }
    }

    /** Writes a checkpoint of the current state to a new directory, and verifies all of it. */
    public void checkpoint(Path target) {
        link(target);
        verify(target, RocksStore::verify);
    }

    private void link(Path target) {
        query(state -> {
            var position = state.makeDurable();
            state.checkpoint(target);
            return position;
        });
    }

    private void verify(Path copied, Consumer<Path> verifier) {
        try {
            verifier.accept(copied);
        } catch (StoreFailedException e) {
            throw damaged(e);
        }
    }

    /** Halts the replica: a checkpoint shares its files with the live database, which is therefore damaged too. */
    private StoreFailedException damaged(StoreFailedException copy) {
        halt.now(ExitCode.STORAGE_FAILED, "the state on this disk is damaged", copy);
        return copy;
    }

    /** Returns a verified copy of the current state for transfer. Blocks while the whole state is read. */
    public StateCopy copy(SnapshotDirectory directory) throws IOException {
        return copy(directory, this::checkpoint, file -> {});
    }

    /** Returns a copy that verifies each file just before it is read, for readers that would otherwise time out. */
    public StateCopy copyFileByFile(SnapshotDirectory directory) throws IOException {
        return copy(directory, this::link, file -> verify(file, RocksStore::verifyFile));
    }

    private StateCopy copy(SnapshotDirectory directory, Consumer<Path> writer, Consumer<Path> verifier)
            throws IOException {
        Path target = directory.newCheckpoint();
        StateCopy copy = null;
        try {
            writer.accept(target);
            copy = StateCopy.of(target, progressOf(target, directory), verifier);
            return copy;
        } finally {
            if (copy == null) {
                SnapshotDirectory.remove(target);
            }
        }
    }

    private Applied progressOf(Path copied, SnapshotDirectory directory) {
        try {
            return directory.progressOf(copied);
        } catch (StoreFailedException e) {
            throw damaged(e);
        }
    }

    /** Reports the last flushed position to Ratis as durable. */
    public void publish() {
        published.accumulateAndGet(flushed.get(), Durable::or);
    }

    public Durable durable() {
        return published.get();
    }

    public void pause() {
        live.setPaused(true);
    }

    public AppliedWaiters commits() {
        return commits;
    }

    public ScopeWaiters scopes() {
        return scopes;
    }

    public AppliedWaiters entries() {
        return entries;
    }

    public void close(LogException reason) {
        commits.failAll(reason);
        entries.failAll(reason);
        live.close();
    }

    /** Rejects commands above this member's feature level, as the decoder of an earlier release would. */
    private static void requireKnown(LoggedBatch batch, int most) {
        if (most >= FeatureLevel.LATEST) {
            // Every command that decodes is supported, so skip a check that every member would pay per command.
            return;
        }
        for (Command command : batch.commands()) {
            if (command.neededLevel() > most) {
                throw new StoreFailedException("the log contains a command of feature level " + command.neededLevel()
                        + ", but this member supports at most " + most);
            }
        }
    }
}
