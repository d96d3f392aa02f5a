package io.statehouse.client.runs;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the guarded calls that are made inside one tool call, on any thread, as far as they concern its claim.
 *
 * <p>The tool {@code pay} claims {@code pay/A} and calls the guarded function {@code pay}. If the function pauses, nothing has
 * happened, and the claim is released. If it has run under that claim, no later exception releases it.
 */
final class InnerCalls {
    private int running;
    private int sharedEffects;
    private boolean isOver;
    private @Nullable Exception harmless;

    /** Keeps the tool call from ending until {@link #leave}. */
    synchronized void enter() {
        running++;
    }

    synchronized void leave() {
        running--;
        notifyAll();
    }

    /** Ends the tool call once no function can be running under its claim. An interrupt does not end the wait. */
    synchronized void close() {
        boolean isInterrupted = false;
        while (running > 0) {
            try {
                wait();
            } catch (InterruptedException deferred) {
                isInterrupted = true;
            }
        }
        isOver = true;
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized boolean isOver() {
        return isOver;
    }

    /** Counts an execution under the tool call's claim: 1 when it starts, and -1 if it ends in a safe error. */
    synchronized void countSharedEffect(int change) {
        sharedEffects += change;
    }

    synchronized boolean mayHaveSharedEffect() {
        return sharedEffects > 0;
    }

    /** Notes an exception with which a function of the same name has left no effect that the ledger lacks. */
    synchronized void markHarmless(Exception error) {
        harmless = error;
    }

    synchronized boolean isHarmless(Exception error) {
        return harmless != null && Failures.causes(error).contains(harmless);
    }
}
