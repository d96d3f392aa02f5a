package io.statehouse.raft.server;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.Members;
import io.statehouse.raft.apply.Replica;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.raft.propose.BatchInFlight;
import io.statehouse.statemachine.LogPosition;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards Ratis's callbacks to the components that handle them. See docs/design/replication.md for the contract. */
final class RatisStateMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(RatisStateMachine.class);

    private final RunningMember member;
    private final Replica replica;
    private final SnapshotDirectory directory;
    private final Halt halt;

    RatisStateMachine(RunningMember member, Replica replica, SnapshotDirectory directory, Halt halt) {
        this.member = member;
        this.replica = replica;
        this.directory = directory;
        this.halt = halt;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        // The state is already open, because the log had to be verified against it.
        getLifeCycle().startAndTransition(() -> resumeAt(replica.durable().position()));
    }

    private void resumeAt(LogPosition position) {
        setLastAppliedTermIndex(TermIndex.valueOf(position.term(), position.index()));
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setStateMachineContext(member.proposals.find(request.getCallId()))
                .build();
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) throws IOException {
        if (transaction.getStateMachineContext() instanceof BatchInFlight batch) {
            // Ratis holds the server's lock, so this is the entry's term. It steps down after the exception, which
            // occurs only if this member lost and regained leadership while the batch was being submitted.
            if (!batch.allows(member.division().getInfo().getCurrentTerm())) {
                throw new IOException("a command is based on a read of an earlier term");
            }
            batch.enterLog();
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        var position = new LogPosition(entry.getTerm(), entry.getIndex());
        if (replica.apply(position, entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer())) {
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        if (replica.pass(new LogPosition(term, index))) {
            super.notifyTermIndexUpdated(term, index);
        }
    }

    /** Returns the last durable position, without files: followers fetch a checkpoint over the peer link instead. */
    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        var position = replica.durable().position();
        // Null makes Ratis replay its log from the beginning.
        return position.index() < 0 ? null : new FileListSnapshotInfo(List.of(), position.term(), position.index());
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex firstInLog) {
        // Not looked up in the configuration: a new member has none before its first snapshot.
        var leader =
                ProtoUtils.toRaftPeer(role.getFollowerInfo().getLeaderInfo().getId());
        return member.fetchSnapshot(Members.member(leader), firstInLog);
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        replica.pause();
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() {
        getLifeCycle().startAndTransition(() -> resumeAt(replica.reload(directory)));
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        LOG.info("leader changed member={} leader={}", self.getPeerId(), leader);
    }

    @Override
    public void notifyLeaderReady() {
        member.onLeaderReady();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        member.onNotLeader();
    }

    @Override
    public CompletableFuture<Void> truncate(long fromIndex) {
        member.guard.recordTruncation(fromIndex);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        halt.now(ExitCode.STORAGE_FAILED, "the Raft log cannot be written", cause);
    }

    /** Handles an uncaught exception in one of this member's Ratis threads. */
    void onThreadFailed(Thread thread, Throwable cause) {
        if (isAlive()) {
            halt.now(ExitCode.ZOMBIE, "a Ratis thread failed: " + thread.getName(), cause);
        } else {
            LOG.info("a Ratis thread failed while the replica was being closed: {}", thread.getName(), cause);
        }
    }

    /** Returns false during shutdown, when Ratis closes the log and other parts that its threads may still use. */
    private boolean isAlive() {
        try {
            return getServer().join().getDivision(getGroupId()).getInfo().isAlive();
        } catch (IOException e) {
            LOG.debug("Ratis has removed the replica", e);
            return false;
        }
    }

    @Override
    public void close() {
        getLifeCycle().checkStateAndClose(member::onClosed);
    }
}
