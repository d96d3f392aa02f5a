package io.statehouse.node.caller;

import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import java.io.IOException;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides who a caller is and whether it may do something; every call asks it first.
 *
 * <p>Which role a call needs stands beside it in the contract: {@code option (access)}.
 */
public interface AccessPolicy {
    /** Every caller has every role. */
    AccessPolicy OPEN = new AccessPolicy() {
        @Override
        public Authority admit(Arrival arrival) {
            return new Authority("", "", "", arrival);
        }

        @Override
        public boolean permits(CallContext caller, Role role, @Nullable String namespace) {
            return true;
        }

        @Override
        public void require(CallContext caller, Role role, @Nullable String namespace, About about) {}
    };

    /**
     * A call that arrives.
     *
     * @param rpc the full name of its method
     * @param authorization the header of that name; null = there is none
     * @param peer where it comes from
     * @param trace what it is called in the logs
     */
    record Arrival(String rpc, @Nullable String authorization, String peer, Trace trace) {
        /** Without the header, which is a secret. */
        @Override
        public String toString() {
            return rpc + " from " + peer;
        }
    }

    /**
     * What a request is about, as far as it is written down when it is denied.
     *
     * @param txnId the id it came under; null = none
     * @param key what it would have changed or read; null = none, or not one alone
     */
    record About(@Nullable TxnId txnId, @Nullable Key key) {
        /** Not known yet. */
        public static final About NOTHING = new About(null, null);
    }

    /** Returns who calls, or throws a {@link ServiceException} that says what is missing. */
    Authority admit(Arrival arrival);

    /** Whom a call will be charged to if it is admitted; asked before, to know whose turn it is. */
    default String account(Arrival arrival) {
        return admit(arrival).account();
    }

    /**
     * Whether a caller has a role in a namespace.
     *
     * @param namespace {@code *} = in all of them; null = in some, and what it then sees is looked at by itself
     */
    boolean permits(CallContext caller, Role role, @Nullable String namespace);

    /** The data directory is this node's: what is written down may be kept there. Before this every call is refused. */
    default void start() throws IOException {}

    /** Writes down what was held back of what was denied; a timer calls it. */
    default void flush() {}

    /** Nothing more is written down on the disk. */
    default void stop() {}

    /** Returns when it is so, or throws a {@link ServiceException} that says what is missing. */
    default void require(CallContext caller, Role role, @Nullable String namespace) {
        require(caller, role, namespace, About.NOTHING);
    }

    /** The same of a request that is known by then. */
    void require(CallContext caller, Role role, @Nullable String namespace, About about);

    /** Whether callers must show a token. */
    default boolean requiresTokens() {
        return false;
    }

    /** Returns the token that authenticated the caller, or null if there is none or it was revoked. */
    default @Nullable AccessToken tokenOf(Authority authority) {
        return null;
    }

    /** Where a caller has a role; {@code *} = in all namespaces. */
    default SortedSet<String> namespaces(CallContext caller, Role role) {
        return new TreeSet<>(Set.of(Grant.EVERYWHERE));
    }

    /** Whether a call is written down before it is done. */
    default boolean isAudited(String rpc) {
        return false;
    }

    /** Completes when it is written down that such a call was let in; fails with a {@link ServiceException} when that cannot be. */
    default CompletableFuture<Void> admitted(CallContext caller) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * The same of what is administered by it.
     *
     * @param id under which it is done; null = under none
     */
    default CompletableFuture<Void> administered(CallContext caller, @Nullable TxnId id, Subject subject) {
        return CompletableFuture.completedFuture(null);
    }
}
