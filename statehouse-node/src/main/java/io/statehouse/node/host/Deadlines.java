package io.statehouse.node.host;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.failure.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocks a waiter thread no longer than its caller waits. */
public final class Deadlines {
    private Deadlines() {}

    /** Waits for the future until the caller's deadline. All failures are thrown as {@link ServiceException}. */
    @SuppressWarnings("try") // the resource is only closed
    public static <T> T await(CallContext caller, CompletableFuture<T> future, boolean mayBeApplied) {
        try (var idle = WaiterThreads.idle()) {
            return future.get(caller.timeLeft().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw Failures.of(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw mayBeApplied
                    ? Refusals.outcomeUnknown("timed out waiting for a response")
                    : Refusals.notReady("timed out waiting for a response");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw mayBeApplied
                    ? Refusals.outcomeUnknown("this node is stopping")
                    : Refusals.notReady("this node is stopping");
        }
    }
}
