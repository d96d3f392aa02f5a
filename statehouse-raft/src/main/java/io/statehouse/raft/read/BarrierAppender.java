package io.statehouse.raft.read;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.util.TimeDuration;

/** Ratis's log appender for one follower, with on-demand heartbeats and a backoff when the follower is down. */
public final class BarrierAppender extends GrpcLogAppender {
    /** No heartbeat is requested. Lower than every call id. */
    private static final long NONE = -1;

    /** Retries back off once a follower has not responded for this long. */
    private static final long SILENT_AFTER_MILLIS = 500;

    private static final long PAUSE_MILLIS = 50;

    /** If no append carries the commit index within this time, send it in a heartbeat. */
    private static final long ANNOUNCE_COMMIT_AFTER_MILLIS = 10;

    /** A heartbeat is pending until a request with at least this call id has been sent. */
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

    /** Suppresses wakeups for a follower's commit index, and for the end of a reply if there is nothing to send. */
    @Override
    public void notifyLogAppender() {
        boolean isReplyProcessed = registry.takeReplyProcessed();
        if (!registry.isQuiet() && (!isReplyProcessed || !isRunning() || shouldSendAppendEntries())) {
            super.notifyLogAppender();
        }
    }

    /**
     * Returns the last entry that the follower is known to have on disk. A follower acknowledges an entry only once,
     * and if that response is lost, Ratis considers the entry missing until the next append. The follower's commit
     * index, which every heartbeat response carries, covers this case.
     */
    public long heldIndex() {
        return Math.max(getFollower().getMatchIndex(), getFollower().getCommitIndex());
    }

    /**
     * Avoids a snapshot loop. Ratis requests a snapshot install when the log starts exactly at the follower's next
     * entry, because the preceding term is purged. The follower responds that it needs none, and Ratis repeats the
     * request forever. After that response it can append without the term.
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

    /** Sends a new heartbeat immediately. */
    void sendFresh() {
        wantedCall.accumulateAndGet(getCallId(), Math::max);
        triggerHeartbeat();
    }

    /**
     * Adds a pause where Ratis would spin: when retrying a lagging follower, when a follower that needs a snapshot is
     * down, and after a lost stream until the next heartbeat is due. New entries end the pause.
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
     * Sends the commit index early. Appends normally carry it. If there are none to send and the follower has
     * acknowledged everything, a heartbeat carries it shortly after the last request instead of at the regular
     * interval.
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
        // The commit index may advance soon.
        boolean isWaiting =
                isAnnounced || getFollower().getMatchIndex() + 1 < getFollower().getNextIndex();
        long sinceLast = getFollower().getLastRpcSendTime().elapsedTimeMs();
        return isWaiting ? ANNOUNCE_COMMIT_AFTER_MILLIS : Math.max(0, ANNOUNCE_COMMIT_AFTER_MILLIS - sinceLast);
    }

    /**
     * Hooks into the opening of a new stream, the only time that Ratis calls this. Ratis holds the lock that guards the
     * next index, and has already discarded the previous stream's unacknowledged requests.
     */
    @Override
    protected TimeDuration getWaitTimeMin() {
        sendLastAgainIfUnanswered();
        return super.getWaitTimeMin();
    }

    /**
     * Resends the last entry if it is unacknowledged. A heartbeat detects missing entries, but not a lost
     * acknowledgment. The next entry would recover it, but that entry may be waiting for this one to commit.
     */
    private void sendLastAgainIfUnanswered() {
        FollowerInfo follower = getFollower();
        long last = getRaftLog().getNextIndex() - 1;
        // A follower rejects an entry that it knows to be committed.
        long settled = Math.max(follower.getMatchIndex(), getRaftLog().getLastCommittedIndex());
        if (settled < last && follower.getNextIndex() > last && !hasPendingDataRequests()) {
            follower.setNextIndex(last);
        }
    }

    @Override
    protected void resetHeartbeatTrigger() {
        super.resetHeartbeatTrigger();
        // Ratis resets the trigger after assigning a call id. A heartbeat requested between the two steps would be lost
        // until the next regular one.
        if (getCallId() <= wantedCall.get()) {
            triggerHeartbeat();
        }
    }
}
