package io.statehouse.node.expiry;

import io.statehouse.raft.ClusterView;
import io.statehouse.raft.LogException;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Reply;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the sweeps of all namespaces whose conversations expire, on the leader.
 *
 * <p>It keeps nothing on disk. Every commit is conditional on what it was planned from, so a new leader simply starts over.
 */
public final class IdleExpiry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IdleExpiry.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    /** How long one namespace is swept before the next takes its turn. */
    private static final Duration TURN = Duration.ofMillis(100);

    private final ReplicatedLog log;
    private final Supplier<TxnId> ids;
    private final IntConsumer expired;
    private final Thread thread =
            Thread.ofPlatform().name("statehouse-idle-expiry").daemon().unstarted(this::run);
    private final Map<String, NamespaceSweep> sweeps = new HashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** @param expired receives the number of conversations that each commit has removed */
    public IdleExpiry(ReplicatedLog log, Supplier<TxnId> ids, IntConsumer expired) {
        this.ids = ids;
        this.log = log;
        this.expired = expired;
    }

    public void start() {
        thread.start();
    }

    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
        try {
            thread.join(WAIT_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!closed.await(POLL.toMillis(), TimeUnit.MILLISECONDS)) {
                sweepWhileDue();
            }
        } catch (InterruptedException e) {
            LOG.debug("idle expiry stopped");
        }
    }

    private void sweepWhileDue() throws InterruptedException {
        try {
            boolean hasWorked = true;
            while (hasWorked && closed.getCount() > 0 && log.leadership().role() == ClusterView.Role.LEADER) {
                hasWorked = takeTurns();
            }
        } catch (ExecutionException | TimeoutException | LogException e) {
            LOG.debug("idle expiry is waiting for the log", e);
        } catch (RuntimeException e) {
            LOG.error("idle expiry failed; it will be retried", e);
        }
    }

    /** Returns whether any namespace had work. */
    private boolean takeTurns() throws InterruptedException, ExecutionException, TimeoutException {
        Map<String, Long> idleTimes =
                log.query(machine -> machine.restoreMark().isDeletionSuspended() ? Map.of() : machine.idleTimes());
        sweeps.keySet().retainAll(idleTimes.keySet());
        boolean hasWorked = false;
        for (Map.Entry<String, Long> policy : idleTimes.entrySet()) {
            NamespaceSweep sweep = sweeps.computeIfAbsent(
                    policy.getKey(), name -> new NamespaceSweep(name, IdleThreads.KEYS_MAX, ids));
            sweep.startIfDue(policy.getValue(), log.logTime().millis());
            if (sweep.isRunning()) {
                takeTurn(sweep);
                hasWorked = true;
            }
        }
        return hasWorked;
    }

    private void takeTurn(NamespaceSweep sweep) throws InterruptedException, ExecutionException, TimeoutException {
        // A new leader may not have applied the latest policy yet.
        log.awaitReadable().get(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        long began = System.nanoTime();
        while (sweep.isRunning() && System.nanoTime() - began < TURN.toNanos()) {
            Removal removal = log.query(machine -> Optional.ofNullable(sweep.next(machine)))
                    .orElse(null);
            if (removal != null) {
                Reply reply = log.propose(removal.transaction()).get(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
                if (reply instanceof Reply.Committed) {
                    expired.accept(removal.conversations());
                } else {
                    sweep.refused(reply);
                }
            }
        }
        // Callers get at least half of the time.
        boolean _ = closed.await(System.nanoTime() - began, TimeUnit.NANOSECONDS);
    }
}
