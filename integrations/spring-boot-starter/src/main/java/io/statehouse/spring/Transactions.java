package io.statehouse.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** Reads Spring's transactions, if the application has them. */
final class Transactions {
    private static final boolean IS_PRESENT = ClassUtils.isPresent(
            "org.springframework.transaction.interceptor.TransactionInterceptor", Transactions.class.getClassLoader());

    private static final boolean HAS_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.ConnectionHolder", Transactions.class.getClassLoader());

    /** The end of a transaction. */
    enum End {
        COMMITTED,
        ROLLED_BACK,
        UNKNOWN
    }

    private Transactions() {}

    static boolean isActive() {
        return IS_PRESENT && TransactionSynchronizationManager.isActualTransactionActive();
    }

    static boolean isTransactional(Advisor advisor) {
        return IS_PRESENT && advisor.getAdvice() instanceof TransactionInterceptor;
    }

    /** Returns whether a method suspends its caller's transaction, so that its own work is committed when it returns. */
    static boolean isIndependent(Advised proxy, Method method) {
        return IS_PRESENT && Linked.isIndependent(proxy, method);
    }

    /** @throws IllegalStateException if the method's own transaction would commit after one of its safe errors */
    static void requireRollbacks(Advised proxy, GuardedMethod method) {
        if (IS_PRESENT && !method.annotation.external()) {
            Linked.requireRollbacks(proxy, method);
        }
    }

    /** Tells the listener how the current transaction ends. */
    static void watch(Consumer<End> listener) {
        if (isActive()) {
            Linked.watch(listener);
        }
    }

    /** Loaded only if the classes are present. */
    private static final class Linked {
        private static final Set<Integer> BEGINNING = Set.of(
                TransactionDefinition.PROPAGATION_REQUIRED,
                TransactionDefinition.PROPAGATION_REQUIRES_NEW,
                TransactionDefinition.PROPAGATION_NESTED);

        static boolean isIndependent(Advised proxy, Method method) {
            TransactionAttribute attribute = attributeOf(proxy, method);
            return attribute != null
                    && Set.of(
                                    TransactionDefinition.PROPAGATION_REQUIRES_NEW,
                                    TransactionDefinition.PROPAGATION_NOT_SUPPORTED)
                            .contains(attribute.getPropagationBehavior());
        }

        static void requireRollbacks(Advised proxy, GuardedMethod method) {
            TransactionAttribute attribute = attributeOf(proxy, method.method);
            if (attribute == null || !BEGINNING.contains(attribute.getPropagationBehavior())) {
                return;
            }
            for (Class<? extends Exception> type : method.annotation.safeErrors()) {
                // The rules only answer for an instance. The subclasses of a safe error are checked when they are
                // thrown.
                Assert.state(
                        Modifier.isAbstract(type.getModifiers())
                                || attribute.rollbackOn(new SpringObjenesis().newInstance(type)),
                        "Cannot guard " + method + ": its transaction commits after the safe error "
                                + type.getSimpleName() + ", so a repeat would have the effect again; list that in"
                                + " rollbackFor, or declare external = true if the effect is outside the transaction");
            }
        }

        private static @Nullable TransactionAttribute attributeOf(Advised proxy, Method method) {
            for (Advisor advisor : proxy.getAdvisors()) {
                if (advisor.getAdvice() instanceof TransactionInterceptor interceptor) {
                    TransactionAttributeSource source = interceptor.getTransactionAttributeSource();
                    return source == null ? null : source.getTransactionAttribute(method, proxy.getTargetClass());
                }
            }
            return null;
        }

        static void watch(Consumer<End> listener) {
            if (TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean isReadOnly) {
                        if (HAS_JDBC) {
                            Jdbc.requireNotAborted();
                        }
                    }

                    @Override
                    public void afterCompletion(int status) {
                        listener.accept(
                                switch (status) {
                                    case STATUS_COMMITTED -> End.COMMITTED;
                                    case STATUS_ROLLED_BACK -> End.ROLLED_BACK;
                                    default -> End.UNKNOWN;
                                });
                    }
                });
            }
        }
    }

    /** Loaded only if the classes are present. */
    private static final class Jdbc {
        /** After a failed statement that the method has caught, PostgreSQL turns the commit into a rollback without an error. */
        static void requireNotAborted() {
            for (Object resource :
                    TransactionSynchronizationManager.getResourceMap().values()) {
                if (resource instanceof ConnectionHolder holder && holder.getConnectionHandle() != null) {
                    try {
                        probe(holder.getConnection());
                    } catch (SQLException aborted) {
                        throw new UnexpectedRollbackException("the database has aborted the transaction", aborted);
                    }
                }
            }
        }

        private static void probe(Connection connection) throws SQLException {
            if (connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute("select 1");
                }
            }
        }
    }
}
