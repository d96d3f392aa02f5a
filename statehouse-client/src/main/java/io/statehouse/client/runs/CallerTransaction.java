package io.statehouse.client.runs;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** Spring is not a dependency, but its transactions are the usual way to undo an effect whose result is stored. */
final class CallerTransaction {
    private static final @Nullable Method IN_TRANSACTION = probe();

    private CallerTransaction() {}

    static void warnIfActive(String name) {
        try {
            if (IN_TRANSACTION != null && Boolean.TRUE.equals(IN_TRANSACTION.invoke(null))) {
                Journals.warnOnce(
                        "transaction " + name,
                        name + " was called inside a transaction, and its result is"
                                + " stored even if that is rolled back; unless its effect is external, call it outside the"
                                + " transaction, or use @Guarded of statehouse-spring-boot-starter");
            }
        } catch (ReflectiveOperationException failure) {
            Journals.LOG.log(System.Logger.Level.DEBUG, "the transaction cannot be read", failure);
        }
    }

    private static @Nullable Method probe() {
        try {
            return Class.forName("org.springframework.transaction.support.TransactionSynchronizationManager")
                    .getMethod("isActualTransactionActive");
        } catch (ReflectiveOperationException absent) {
            return null;
        }
    }
}
