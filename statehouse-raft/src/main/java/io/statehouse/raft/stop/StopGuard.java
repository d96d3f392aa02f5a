package io.statehouse.raft.stop;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.StopVerdict;
import io.statehouse.raft.stop.StopStatus.Intent;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays this member's stop until the others form a caught-up majority.
 *
 * <p>A member publishes STOPPING before the survey that lets it go. If n1 and n2 do so together, the later one sees the
 * other's intent. If both see it, both return to WAITING and retry with jitter. No coordinator is involved, so this
 * survives a leader change and works under a leader of an earlier release.
 */
public final class StopGuard {
    private static final Logger LOG = LoggerFactory.getLogger(StopGuard.class);
    private static final Duration RETRY_MIN = Duration.ofMillis(100);
    private static final Duration RETRY_MAX = Duration.ofMillis(500);

    /** An election or a paused member briefly looks like a cluster that is lost or shutting down. */
    private static final int GIVE_UP_ELECTION_TIMEOUTS = 10;

    private final Supplier<Survey> surveys;
    private final Duration giveUpAfter;
    private final RandomGenerator random;
    private volatile Intent intent = Intent.RUNNING;

    /** The latest survey for {@link #check}. Guarded by this. */
    private @Nullable CompletableFuture<Survey> shared;

    public StopGuard(Supplier<Survey> surveys, Duration electionTimeoutMax, RandomGenerator random) {
        this.random = random;
        this.surveys = surveys;
        this.giveUpAfter = electionTimeoutMax.multipliedBy(GIVE_UP_ELECTION_TIMEOUTS);
    }

    public Intent intent() {
        return intent;
    }

    /** Judges a stop without changing any intent. Callers need no token, so they share one survey at a time. */
    public synchronized CompletableFuture<StopVerdict> check(Set<String> memberIds) {
        if (shared == null || shared.isDone()) {
            shared = CompletableFuture.supplyAsync(surveys, Thread::startVirtualThread);
        }
        return shared.thenApply(survey -> survey.of(memberIds));
    }

    /** Blocks until this member may stop, waiting cannot help, or the timeout ends. The intent is then STOPPING. */
    public void prepare(Duration timeout) {
        try {
            if (timeout.isPositive()) {
                intent = Intent.WAITING;
                awaitTurn(timeout);
            }
        } finally {
            intent = Intent.STOPPING;
        }
    }

    private void awaitTurn(Duration timeout) {
        long began = System.nanoTime();
        long lastWorthWaiting = began;
        String logged = "";
        do {
            Survey survey = surveys.get();
            if (allowsStop(survey)) {
                intent = Intent.STOPPING;
                survey = surveys.get();
                if (allowsStop(survey)) {
                    return;
                }
                intent = Intent.WAITING;
            }
            long now = System.nanoTime();
            String reason = survey.ofSelf().reason();
            if (survey.isWorthWaiting()) {
                lastWorthWaiting = now;
            } else if (now - lastWorthWaiting > giveUpAfter.toNanos()) {
                LOG.info(
                        "not waiting any longer: {}",
                        survey.readIndex() == null ? reason : "every running member is stopping");
                return;
            }
            if (now - began > timeout.toNanos()) {
                LOG.warn("stopping after {} ms (shutdown.wait.ms), although {}", timeout.toMillis(), reason);
                return;
            }
            if (!reason.equals(logged)) {
                LOG.info("waiting to stop: {}", reason);
                logged = reason;
            }
        } while (ConditionWait.isOver(Duration.ofMillis(random.nextLong(RETRY_MIN.toMillis(), RETRY_MAX.toMillis()))));
    }

    private static boolean allowsStop(Survey survey) {
        return switch (survey.ofSelf().outcome()) {
            case SAFE, NO_REDUNDANCY -> true;
            case UNSAFE, NO_MAJORITY -> false;
        };
    }
}
