package io.statehouse.raft.cleanup;

import io.statehouse.raft.LogException;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.apply.TimedCommands;
import io.statehouse.raft.cleanup.CleanupStatus.Phase;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.command.CleanupProgress;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.RecordCleanup;
import io.statehouse.statemachine.command.Reply;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs on the leader while an erasure receipt is open: polls the members' {@link Scrubber}s, starts them, and logs their progress. */
public final class CleanupCoordinator extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(CleanupCoordinator.class);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final long COMMIT_TIMEOUT_SECONDS = 10;

    private final TimedCommands.Watched leader;
    private final Cluster cluster;
    private final InstantSource clock;
    private final Function<Command, CompletableFuture<Reply>> log;

    /** Erasures that finished up to this commit do not wait for the interval. Not carried over to a new leader. */
    private volatile CommitTs urgentThrough = CommitTs.ZERO;

    /** This field and the next are accessed only by the task's thread. */
    private CleanupRound previous = CleanupRound.NONE;

    private long rounds;

    /** The coordinator's access to the members. */
    public interface Cluster {
        /** Returns a call to {@link Scrubber#respond} for each member, by peer id. A call fails if it times out. */
        Map<String, Function<byte[], CompletableFuture<byte[]>>> scrubbers();

        boolean isJoining();
    }

    public CleanupCoordinator(
            String memberId,
            TimedCommands.Watched leader,
            Cluster cluster,
            InstantSource clock,
            Function<Command, CompletableFuture<Reply>> log) {
        super(memberId + "-cleanup", POLL, POLL);
        this.leader = leader;
        this.cluster = cluster;
        this.clock = clock;
        this.log = log;
    }

    /** Starts the cleanup of all erasures that have finished, on all members at once. */
    public void cleanAllNow() {
        urgentThrough = lastFinished();
    }

    @Override
    protected void poll() {
        CleanupRound before = previous;
        previous = CleanupRound.NONE;
        try {
            if (leader.isLeading()) {
                coordinate(before);
            }
        } catch (LogException | ExecutionException | TimeoutException e) {
            LOG.debug("the progress of the disk cleanup was not logged", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn("coordinating the disk cleanup failed and will be retried", e);
        }
    }

    private void coordinate(CleanupRound before) throws InterruptedException, ExecutionException, TimeoutException {
        CommitTs last = lastFinished();
        CleanupProgress stored = leader.query(state -> state.cleanups().latest());
        if (stored.isClosed(last)) {
            return;
        }
        // Read before the configuration, so that a node admitted in between appears in at least one of the two.
        boolean isJoining = cluster.isJoining();
        var scrubbers = cluster.scrubbers();
        var round = new CleanupRound(scrubbers.keySet(), statuses(scrubbers), isJoining);
        previous = round;
        Duration interval = CleanupRound.interval(
                leader.query(state -> state.storeStatistics().fileBytes()));
        for (String member : round.due(last, urgentThrough, interval, clock.millis(), rounds++)) {
            // The next poll shows whether it has started.
            var _ = Objects.requireNonNull(scrubbers.get(member)).apply(Scrubber.request(last));
        }
        CleanupProgress progress = round.progress(before, stored, last);
        // A member cannot purge its last log entry, so on an idle cluster this entry is what lets it finish.
        if (!progress.equals(stored) || round.isAny(Phase.NEXT_ENTRY)) {
            var _ = log.apply(new RecordCleanup(progress)).get(COMMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private CommitTs lastFinished() {
        return leader.query(state -> state.erasures().lastFinished());
    }

    private static SortedMap<String, CleanupStatus> statuses(
            Map<String, Function<byte[], CompletableFuture<byte[]>>> scrubbers) throws InterruptedException {
        Map<String, CompletableFuture<byte[]>> calls = new TreeMap<>();
        scrubbers.forEach((member, call) -> calls.put(member, call.apply(Scrubber.request(CommitTs.ZERO))));
        SortedMap<String, CleanupStatus> responses = new TreeMap<>();
        for (var call : calls.entrySet()) {
            try {
                responses.put(
                        call.getKey(), CleanupStatus.decode(call.getValue().get()));
            } catch (ExecutionException e) {
                LOG.debug("member {} did not report its disk cleanup", call.getKey(), e);
            }
        }
        return responses;
    }
}
