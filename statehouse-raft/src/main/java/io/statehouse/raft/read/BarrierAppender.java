package io.statehouse.raft.read;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.util.TimeDuration;

/** The appender of Ratis to one follower, with heartbeats on request and a pause between tries at a follower that is down. */
public final class BarrierAppender extends GrpcLogAppender {
    /** No call wanted: smaller than every call id. */
    private static final long NONE = -1;

    /** A follower that has not answered for so long is not tried without a pause. */
    private static final long SILENT_AFTER_MILLIS = 500;

    private static final long PAUSE_MILLIS = 50;

    /** When no entry has taken it along by then, a follower is told by itself up to where is committed. */
    private static final long ANNOUNCE_COMMIT_AFTER_MILLIS = 10;

    /** The earliest call that has to go out as a heartbeat soon. */
    private final AtomicLong wantedCall = new AtomicLong(NONE);

    private final AppenderRegistry registry;
    private final AnnouncedCommit announced;

    BarrierAppender(
            RaftServer.Division division, LeaderState leader, FollowerInfo follower, AppenderRegistry registry) {
        this(division, leader, follower, registry, new AnnouncedCommit());
    }

    private BarrierAppender(
            RaftServer.Division division,
            LeaderState leader,
            FollowerInfo follower,
            AppenderRegistry registry,
            AnnouncedCommit announced) {
        super(division, new ObservedLeader(leader, registry, announced), follower);
        this.registry = registry;
        this.announced = announced;
    }

    /** Neither what a follower has committed nor the end of its answer is a reason to wake, unless there is something to send. */
    @Override
    public void notifyLogAppender() {
        boolean isReplyOver = registry.takeReplyIsOver();
        if (!registry.isQuiet() && (!isReplyOver || !isRunning() || shouldSendAppendEntries())) {
            super.notifyLogAppender();
        }
    }

    /**
     * The last entry that the follower is known to have on its disk. It acknowledges an entry once, and if that is lost, Ratis
     * takes the entry to be missing until there is a new one. What it has committed it tells with every heartbeat.
     */
    public long heldIndex() {
        return Math.max(getFollower().getMatchIndex(), getFollower().getCommitIndex());
    }

    /**
     * Ratis asks for a snapshot when the log starts exactly at the follower's next entry, because the term before it is purged. The
     * follower answers that it needs none, and Ratis asks again for ever. After that answer it can append without the term.
     */
    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
        FollowerInfo follower = getFollower();
        long next = follower.getNextIndex();
        boolean isAdjacent = follower.hasAttemptedToInstallSnapshot()
                && next == follower.getSnapshotIndex() + 1
                && next == getRaftLog().getStartIndex();
        return !isAdjacent && super.shouldInstallSnapshot(hasSnapshot);
    }

    /** Sends a request now. */
    void sendFresh() {
        wantedCall.accumulateAndGet(getCallId(), Math::max);
        triggerHeartbeat();
    }

    /**
     * Ratis tries a follower that is behind as fast as the processor can; one that is down and needs a snapshot, at every
     * turn with nothing to send; and after every lost stream it turns without a pause, sending nothing, until the next
     * heartbeat is due. New entries end the pause.
     */
    @Override
    public long getWaitTimeMs() {
        long defaultWait = super.getWaitTimeMs();
        long useful = hasAppendEntries() ? defaultWait : Math.max(defaultWait, getHeartbeatWaitTimeMs());
        return isSilent() ? Math.max(PAUSE_MILLIS, useful) : useful;
    }

    private boolean isSilent() {
        return getFollower().getLastRpcResponseTime().elapsedTimeMs() > SILENT_AFTER_MILLIS;
    }

    /**
     * Entries take along up to where is committed. With none to send, and when the follower has answered all that was sent, a
     * heartbeat does, not at its next turn but a little after whatever was sent last.
     */
    @Override
    public long getHeartbeatWaitTimeMs() {
        long defaultWait = super.getHeartbeatWaitTimeMs();
        return hasAppendEntries() || isSilent() ? defaultWait : Math.min(defaultWait, millisUntilAnnouncement());
    }

    private long millisUntilAnnouncement() {
        long committed = getRaftLog().getLastCommittedIndex();
        boolean isAnnounced = announced.covers(committed);
        if (isAnnounced && getRaftLog().getNextIndex() == committed + 1) {
            return Long.MAX_VALUE;
        }
        // There may soon be something to tell.
        boolean isWaiting =
                isAnnounced || getFollower().getMatchIndex() + 1 < getFollower().getNextIndex();
        long sinceLast = getFollower().getLastRpcSendTime().elapsedTimeMs();
        return isWaiting ? ANNOUNCE_COMMIT_AFTER_MILLIS : Math.max(0, ANNOUNCE_COMMIT_AFTER_MILLIS - sinceLast);
    }

    /**
     * Ratis calls this only when it opens a new stream to the follower, under the lock that guards the next index. By then it
     * has forgotten which requests the last stream left without an answer.
     */
    @Override
    protected TimeDuration getWaitTimeMin() {
        sendLastAgainIfUnanswered();
        return super.getWaitTimeMin();
    }

    /**
     * A heartbeat finds entries that the follower lacks, but not an acknowledgement that was lost. The next entry would bring
     * it, and that one may have to wait until this one is committed.
     */
    private void sendLastAgainIfUnanswered() {
        FollowerInfo follower = getFollower();
        long last = getRaftLog().getNextIndex() - 1;
        // A follower refuses an entry that it knows to be committed.
        long settled = Math.max(follower.getMatchIndex(), getRaftLog().getLastCommittedIndex());
        if (settled < last && follower.getNextIndex() > last && !hasPendingDataRequests()) {
            follower.setNextIndex(last);
        }
    }

    @Override
    protected void resetHeartbeatTrigger() {
        super.resetHeartbeatTrigger();
        // Ratis resets the trigger after it has numbered a request. A heartbeat that was asked for between the two
        // would be forgotten until the next regular one.
        if (getCallId() <= wantedCall.get()) {
            triggerHeartbeat();
        }
    }
}
