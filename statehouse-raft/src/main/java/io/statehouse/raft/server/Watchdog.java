package io.statehouse.raft.server;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Members;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.apply.Replica;
import io.statehouse.raft.membership.RemovalDetector;
import io.statehouse.raft.propose.GroupCommit;
import io.statehouse.statemachine.apply.StateMachine;
import java.time.Duration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a process whose replica has stopped making progress, so that a supervisor restarts it.
 *
 * <p>Every limit counts checks and not elapsed time, so a pause of the whole process counts as one check.
 */
final class Watchdog extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
    private static final Duration EVERY = Duration.ofSeconds(1);

    /** Consecutive checks allowed without apply progress while entries are committed. */
    private static final int APPLY_CHECKS_MAX = 10;

    /** Additional checks allowed for a bulk commit or its erasure. Writing the rows shows no activity, and a restart would repeat it. */
    private static final int BULK_CHECKS_MAX = 300;

    /** Consecutive checks allowed without flush progress. A slow, busy disk may need many seconds. */
    private static final int FLUSH_CHECKS_MAX = 30;

    /**
     * Consecutive checks allowed while an installed snapshot is not opened. Ratis opens it when the leader repeats its
     * install request. A new leader whose log reaches back far enough never does, and Ratis accepts no entries
     * meanwhile. A restart opens it.
     */
    private static final int RELOAD_CHECKS_MAX = 30;

    private final RaftServer.Division division;
    private final Replica replica;
    private final GroupCommit proposals;
    private final RemovalDetector removal;
    private final Halt halt;
    private final StallDetector apply = new StallDetector(APPLY_CHECKS_MAX);
    private final StallDetector bulk = new StallDetector(BULK_CHECKS_MAX);
    private final StallDetector flush = new StallDetector(FLUSH_CHECKS_MAX);
    private final StallDetector reload = new StallDetector(RELOAD_CHECKS_MAX);
    private long lastActivity;

    Watchdog(RaftServer.Division division, Replica replica, GroupCommit proposals, RemovalDetector removal, Halt halt) {
        super(Members.name(division.getId()) + "-watchdog", EVERY, EVERY);
        this.division = division;
        this.replica = replica;
        this.proposals = proposals;
        this.removal = removal;
        this.halt = halt;
    }

    @Override
    protected void poll() {
        try {
            // Halts on a background disk failure, which no write may otherwise reveal for a long time.
            replica.requireHealthy();
            checkMember();
        } catch (LogException.Unavailable e) {
            LOG.debug("watchdog check skipped, the state is closed", e);
        } catch (RuntimeException | Error e) {
            halt.now(ExitCode.ZOMBIE, "the watchdog cannot check the replica", e);
        }
    }

    private void checkMember() {
        if (!division.getInfo().isAlive()) {
            // The watchdog may notice this before Ratis notifies the state machine.
            removal.end();
        } else if (!proposals.isAlive()) {
            halt.now(ExitCode.ZOMBIE, "a thread of this replica has died", null);
        } else if (reload.isFound(replica.isReloadExpected())) {
            halt.now(ExitCode.ZOMBIE, "an installed snapshot was not opened", null);
        } else {
            checkProgress();
        }
    }

    private void checkProgress() {
        RaftLog log = division.getRaftLog();
        long applied = replica.entries().reached();
        long committed = log.getLastCommittedIndex();
        long activity = replica.query(StateMachine::activity);
        if (activity != lastActivity) {
            // An entry from an earlier release may take minutes, and a restart would only repeat it.
            apply.reset();
            lastActivity = activity;
        }
        boolean isLarge = replica.isApplyingBulk() || replica.query(StateMachine::isWritingLargeEntry);
        if (isLarge && !bulk.isFound(applied, committed)) {
            apply.reset();
        }
        if (apply.isFound(applied, committed)) {
            String found = "apply has been stuck at index " + applied + " for " + APPLY_CHECKS_MAX * EVERY.toSeconds()
                    + " seconds while " + committed + " is committed";
            if (replica.query(StateMachine::storeStatistics).isWriteStalled()) {
                // A restart would repeat the compaction that writes are waiting for, so it would never finish.
                apply.reset();
                LOG.warn("{}: writes are stalled until compaction catches up", found);
            } else {
                halt.now(ExitCode.ZOMBIE, found, null);
            }
        }
        if (!leadsOthers()) {
            flush.reset();
        } else if (flush.isFound(log.getFlushIndex(), log.getNextIndex() - 1)) {
            halt.now(
                    ExitCode.STORAGE_FAILED,
                    "this leader has completed no fsync for " + FLUSH_CHECKS_MAX * EVERY.toSeconds()
                            + " seconds, and the other members can continue without it",
                    null);
        }
    }

    /** A leader with a hung disk commits nothing but stays leader, because heartbeats need no disk. */
    private boolean leadsOthers() {
        return division.getInfo().isLeader()
                && division.getRaftConf().getCurrentPeers().size() > 1;
    }
}
