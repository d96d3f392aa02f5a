package io.statehouse.client.runs;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Infers runs for bindings that report only steps. A run starts at a step. It ends at a response without tool calls, a
 * pause, a model error, the next request that ends in a user message, or after one idle lease period.
 */
final class InferredRuns {
    private final Settings settings;
    private final Journals journals;
    private final Map<String, Inferred> bySession = new HashMap<>();

    /** A run, and the steps that keep it alive. */
    final class Inferred {
        final Ownership ownership;

        private final AtomicInteger steps = new AtomicInteger();
        private volatile long idleSince = System.nanoTime();

        private Inferred(Ownership ownership) {
            this.ownership = ownership;
            ownership.droppedWhen(() -> steps.get() == 0
                    && System.nanoTime() - idleSince > settings.lease().toNanos());
        }

        void beginStep() {
            steps.incrementAndGet();
        }

        /** @param error the exception that ends the run, if any */
        void endStep(boolean isLast, @Nullable Throwable error) {
            idleSince = System.nanoTime();
            if (steps.decrementAndGet() > 0) {
                return;
            }
            if (error != null) {
                ownership.releaseQuietly(error);
            } else if (isLast || !ownership.pauses.isEmpty()) {
                ownership.complete();
            }
        }
    }

    InferredRuns(Settings settings, Journals journals) {
        this.settings = settings;
        this.journals = journals;
    }

    /** Returns the run to which the session's next step belongs. */
    Inferred next(Run run, String sessionId, RunOptions options, boolean startsTurn) {
        Inferred previous;
        Inferred next;
        synchronized (this) {
            bySession.values().removeIf(one -> one.ownership.isReleased());
            previous = bySession.get(sessionId);
            if (previous != null && !startsTurn) {
                return previous;
            }
            next = new Inferred(new Ownership(settings, journals.get(sessionId), options));
            bySession.put(sessionId, next);
        }
        if (previous != null && previous.steps.get() == 0) {
            interrupt(run, previous.ownership);
        }
        return next;
    }

    /** An unanswered run counts as failed, so that the same message continues it instead of repeating its tools. */
    private static void interrupt(Run run, Ownership ownership) {
        synchronized (ownership.journal) {
            Log log = ownership.journal.log();
            List<RunEvent> turn = log.lastTurn(run.lane);
            boolean isAnswered = !turn.isEmpty() && run.hasReturnedDirectly(log, turn.get(turn.size() - 1));
            ownership.release(isAnswered ? null : new CancellationException("the turn ended without an answer"));
        }
    }
}
