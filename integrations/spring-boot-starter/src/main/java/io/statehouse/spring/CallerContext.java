package io.statehouse.spring;

import org.jspecify.annotations.Nullable;

/**
 * As a bean, carries the tenant and the user of a caller's thread to the background call that finishes its {@link Guarded} call.
 *
 * <p>They are stored as the labels {@code caller_tenant} and {@code caller}. A background call for which this bean reports other
 * values fails before its effect.
 */
public interface CallerContext {
    /** {@return the tenant of the current thread, or null if it has none} Each tenant has its own keys. */
    default @Nullable String tenant() {
        return null;
    }

    /** {@return the name of the current thread's user, or null if it has none} A tenant's users share its keys. */
    default @Nullable String user() {
        return null;
    }

    /**
     * Runs a background call on the current thread, with all the thread-local state that its caller had.
     *
     * @param tenant the caller's {@link #tenant}
     * @param user the caller's {@link #user}
     * @param call the call, including its transaction and {@code reconcile}
     */
    void runAs(@Nullable String tenant, @Nullable String user, Runnable call);
}
