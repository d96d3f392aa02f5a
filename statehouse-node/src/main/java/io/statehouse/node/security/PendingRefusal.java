package io.statehouse.node.security;

import io.statehouse.node.error.ServiceException;
import java.util.concurrent.CompletableFuture;

/** Signals that a call is refused, with an error that is known only after a wait that this thread must not make. */
public final class PendingRefusal extends RuntimeException {
    private final transient CompletableFuture<ServiceException> error;

    PendingRefusal(CompletableFuture<ServiceException> error) {
        super("the token is being checked", null, false, false);
        this.error = error;
    }

    /** Returns the error for the caller. The future completes normally, in bounded time. */
    public CompletableFuture<ServiceException> error() {
        return error;
    }
}
