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
 * Proposes the leader's periodic commands: digest checks, and the expiry and retention that are due when there are no
 * writes to advance log time.
 */
public final class TimedCommands extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(TimedCommands.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The maximum delay between a commit and a digest check: half the time allowed for detecting divergence. */
    private static final Duration DIGEST_EVERY = Duration.ofSeconds(5);

    private static final long DIGEST_EVERY_ENTRIES = 1_000;

    private final InstantSource clock;
    private final Watched watched;
    private final Consumer<Command> log;

    /** The state of the last digest check, and its time. Accessed only by the task's thread. */
    private Applied checked = Applied.NOTHING;

    private long checkedNanos = System.nanoTime();

    /** The member that this task monitors. */
    public interface Watched {
        boolean isLeading();

        <T> T query(Function<StateMachine, T> question);
    }

    /**
     * Creates the task, which does nothing until it is started.
     *
     * @param log proposes a command; the outcome is ignored, because a later poll proposes an equivalent one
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
                // Log time also queries the state, so read it before the query and never inside it.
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
            // An uncaught exception would cancel the task, and keys would then expire only on writes.
            LOG.warn("the check of expiry, retention and digests failed; it will be retried", e);
        }
    }

    /** Proposes a digest check, on which a replica stops if its rows differ. Proposes none without new commits. */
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
