package io.statehouse.spring;

import io.statehouse.client.runs.GuardException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/**
 * Watches one call from inside all other advice, where the method begins and ends.
 *
 * <p>The advice between the guard and the method, such as a transaction, a validation or an aspect, must not change what the
 * ledger says. A failure before the method leaves the key free. A result counts only if the method has returned, with the
 * checked arguments, and its transaction has committed.
 */
final class MethodEntry {
    private static final String ATTRIBUTE = MethodEntry.class.getName();
    private static final String REMEDY = "; give that advice an order that puts it before the guard";

    /** The innermost advice of a guarded method. */
    static final MethodInterceptor ADVICE = invocation -> invocation instanceof ProxyMethodInvocation call
                    && call.getUserAttribute(ATTRIBUTE) instanceof MethodEntry entry
            ? entry.enter(call)
            : invocation.proceed();

    /** Carries a failure that came before the method past the guard, which then releases the key. */
    static final class NotEntered extends Exception {
        private static final long serialVersionUID = 1L;

        NotEntered(Throwable cause) {
            super(cause.toString(), cause);
        }
    }

    private final GuardedMethod method;
    private final Supplier<@Nullable Object[]> arguments;

    /** Also set when the call ends, so that advice that has deferred the method cannot run it after the claim. */
    private final AtomicBoolean isUsed = new AtomicBoolean();

    private volatile boolean hasReturned;
    private volatile @Nullable Exception thrown;
    private volatile Transactions.@Nullable End transaction;

    /** @param arguments returns a new copy of the checked arguments */
    MethodEntry(GuardedMethod method, Supplier<@Nullable Object[]> arguments) {
        this.method = method;
        this.arguments = arguments;
    }

    /** Calls the remaining advice and the method, and returns once its own transaction has committed. */
    @Nullable
    Object proceed(ProxyMethodInvocation invocation, boolean isWatched) throws Exception {
        Object result;
        try {
            invocation.setUserAttribute(ATTRIBUTE, this);
            result = invocation.invocableClone(arguments.get()).proceed();
        } catch (Exception failure) {
            throw isWatched ? classified(failure) : failure;
        } catch (Error failure) {
            throw failure;
        } catch (Throwable other) {
            throw new UndeclaredThrowableException(other);
        }
        if (isWatched && !hasReturned) {
            throw classified(Objects.requireNonNullElseGet(
                    thrown, () -> new GuardException("advice answered in place of " + method.name + REMEDY)));
        }
        if (transaction != null && transaction != Transactions.End.COMMITTED) {
            throw new GuardException(method.name + " returned a result, but its transaction did not commit");
        }
        if (result != null && Signature.isUnfinished(result.getClass())) {
            throw new GuardException(
                    method.name + " returned a " + result.getClass().getName() + Signature.UNFINISHED_REMEDY);
        }
        return result;
    }

    private Exception classified(Exception failure) {
        if (!isUsed.getAndSet(true)) {
            return new NotEntered(failure);
        }
        boolean isCommittedSafeError = transaction != null && method.isSafe(failure);
        if (transaction == Transactions.End.ROLLED_BACK || !(hasReturned || isCommittedSafeError)) {
            return failure;
        }
        // The effect has happened, so this must not match a safe error.
        var late = new GuardException(
                hasReturned
                        ? method.name + " returned a result, and its advice then threw " + failure
                        : "the transaction of " + method.name + " was not rolled back after " + failure
                                + "; list that in rollbackFor");
        late.initCause(failure);
        return late;
    }

    private @Nullable Object enter(ProxyMethodInvocation invocation) throws Throwable {
        @Nullable Object[] checked = arguments.get();
        String changed = changedArgument(checked, invocation);
        if (changed != null) {
            throw new GuardException("advice changed the argument " + changed + " of " + method.name + REMEDY);
        }
        if (isUsed.getAndSet(true)) {
            throw new GuardException("advice retried or deferred " + method.name + " under one claim" + REMEDY);
        }
        if (!method.annotation.external()) {
            Transactions.watch(end -> transaction = end);
        }
        try {
            Object result = invocation.proceed();
            hasReturned = true;
            warnOfChange(checked, invocation);
            return result;
        } catch (Exception failure) {
            thrown = failure;
            throw failure;
        }
    }

    private void warnOfChange(@Nullable Object[] checked, ProxyMethodInvocation invocation) {
        String changed = changedArgument(checked, invocation);
        if (changed != null) {
            LogFactory.getLog(MethodEntry.class)
                    .warn(method.name + " changed its copy of the argument " + changed
                            + ", which its caller does not see; return the change instead");
        }
    }

    private @Nullable String changedArgument(@Nullable Object[] checked, ProxyMethodInvocation invocation) {
        for (int index = 0; index < checked.length; index++) {
            Signature.Slot slot = method.signature.slots.get(index);
            if (!slot.isHandle()
                    && !Equivalence.ofArguments(checked[index], invocation.getArguments()[index])) {
                return slot.name();
            }
        }
        return null;
    }
}
