package io.statehouse.raft.apply;

import io.statehouse.raft.LogException;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CheckDigest;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.ExpireDue;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.state.Applied;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs commands of the leader itself: digests, and the passing of time when a key is about to expire or retention has history to
 * delete and there are no writes.
 */
public final class TimedCommands extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(TimedCommands.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** A digest is logged at the latest so long after a commit: half of the time within which a divergence must be found. */
    private static final Duration DIGEST_EVERY = Duration.ofSeconds(5);

    private static final long DIGEST_EVERY_ENTRIES = 1_000;

    private final InstantSource clock;
    private final Watched watched;
    private final Consumer<Command> log;

    /** The state whose digest was logged last, and when; only the thread uses them. */
    private Applied checked = Applied.NOTHING;

    private long checkedNanos = System.nanoTime();

    /** The member that is looked after. */
    public interface Watched {
        boolean isLeading();

        <T> T query(Function<StateMachine, T> question);
    }

    /**
     * Looks after a member once it is started.
     *
     * @param log takes a command; whether it gets into the log is not of interest, the next one is like it
     */
    public TimedCommands(String memberId, InstantSource clock, Watched watched, Consumer<Command> log) {
        super(memberId + "-upkeep", POLL_INTERVAL, POLL_INTERVAL);
        this.clock = clock;
        this.watched = watched;
        this.log = log;
    }

    @Override
    protected void poll() {
        try {
            if (watched.isLeading()) {
                logDigest(watched.query(StateMachine::progress));
                // Log time asks the state too, so it is read before the query and never inside.
                long now = clock.millis();
                if (watched.query(StateMachine::nextDeadlineMillis) <= now) {
                    log.accept(new ExpireDue());
                }
                if (watched.query(machine -> machine.isRetentionDue(now))) {
                    log.accept(new RetainDue());
                }
            }
        } catch (LogException e) {
            LOG.debug("skipped the check of expiry, retention and digests", e);
        } catch (RuntimeException e) {
            // An exception that left would end all looks: no key would expire without a write.
            LOG.warn("the check of expiry, retention and digests failed; it will be retried", e);
        }
    }

    /** By it every replica checks its own rows, and stops if they differ. Nothing is logged while nothing is committed. */
    private void logDigest(Applied applied) {
        long now = System.nanoTime();
        boolean isDue = now - checkedNanos >= DIGEST_EVERY.toNanos()
                || applied.position().index() - checked.position().index() >= DIGEST_EVERY_ENTRIES;
        if (isDue && applied.commitTs().isAfter(checked.commitTs())) {
            checked = applied;
            checkedNanos = now;
            log.accept(new CheckDigest(applied.commitTs(), applied.digest()));
        }
    }
}
