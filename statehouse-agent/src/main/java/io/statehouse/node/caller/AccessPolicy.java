package io.statehouse.node.caller;

import io.statehouse.node.error.Refusals;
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
 * Authenticates and authorizes callers; every call is checked here first.
 *
 * <p>The contract declares the role that each method requires with {@code option (access)}.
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
     * An incoming call.
     *
     * @param rpc the full method name
     * @param authorization the authorization header, or null if absent
     * @param peer the remote address
     * @param trace identifies the call in logs
     * @param hasForwardingKey whether the call presents a forwarding key, which is checked after admission
     */
    record Arrival(String rpc, @Nullable String authorization, String peer, Trace trace, boolean hasForwardingKey) {
        public Arrival(String rpc, @Nullable String authorization, String peer, Trace trace) {
            this(rpc, authorization, peer, trace, false);
        }

        /** Omits the authorization header, which is a secret. */
        @Override
        public String toString() {
            return rpc + " from " + peer;
        }
    }

    /**
     * The request details that are logged when access is denied.
     *
     * @param txnId the request's transaction id, or null
     * @param key the key that it would have read or written; null unless there is exactly one
     */
    record About(@Nullable TxnId txnId, @Nullable Key key) {
        /** No details are known yet. */
        public static final About NOTHING = new About(null, null);
    }

    /** Authenticates the caller, or throws a {@link ServiceException} that says what is missing. */
    Authority admit(Arrival arrival);

    /** Returns the account that the call will be charged to. Called before admission, for fair scheduling. */
    default String account(Arrival arrival) {
        return admit(arrival).account();
    }

    /**
     * Returns whether the caller has the role in the namespace.
     *
     * @param namespace {@code *} for all namespaces; null for at least one, in which case the results must be checked
     *     separately
     */
    boolean permits(CallContext caller, Role role, @Nullable String namespace);

    /** Opens the audit log once this node owns the data directory. Until then every call is rejected. */
    default void start() throws IOException {}

    /** Writes deferred records of denied calls. Called periodically. */
    default void flush() {}

    /** Stops writing the audit log to disk. */
    default void stop() {}

    /** Throws a {@link ServiceException} that names the missing role unless the caller has it. */
    default void require(CallContext caller, Role role, @Nullable String namespace) {
        require(caller, role, namespace, About.NOTHING);
    }

    /** Requires a role, and logs the given request details if access is denied. */
    void require(CallContext caller, Role role, @Nullable String namespace, About about);

    /** Throws unless the caller may decide on calls of the tool. */
    default void requireApprover(CallContext caller, String namespace, String tool) {}

    /** Returns whether the caller who has requested an approval is barred from deciding it. */
    default boolean separatesDuties() {
        return false;
    }

    /** Returns whether people can sign in, which reserves the names that begin with {@link Person#PREFIX}. */
    default boolean verifiesPersons() {
        return false;
    }

    /** Throws if a name that the caller chose would pass as another person's verified name. */
    default void requireUnreserved(CallContext caller, String field, String name) {
        if (verifiesPersons() && !name.equals(caller.authority().name()) && Person.looksVerified(name)) {
            throw Refusals.invalid(
                    field,
                    "begins with " + Person.PREFIX + ", which marks a verified person; remove the prefix, or sign in");
        }
    }

    /** Returns whether callers must present a token. */
    default boolean requiresTokens() {
        return false;
    }

    /** Returns the token that authenticated the caller, or null if there is none or it was revoked. */
    default @Nullable AccessToken tokenOf(Authority authority) {
        return null;
    }

    /** Returns the namespaces in which the caller has the role; {@code *} means all. */
    default SortedSet<String> namespaces(CallContext caller, Role role) {
        return new TreeSet<>(Set.of(Grant.EVERYWHERE));
    }

    /** Returns whether calls to the method are recorded in the audit log before they run. */
    default boolean isAudited(String rpc) {
        return false;
    }

    /**
     * Records the admission of an audited call. Completes when the record is written, or fails with a {@link
     * ServiceException}.
     */
    default CompletableFuture<Void> admitted(CallContext caller) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Records what an administrative call changes. Completes when the record is written, or fails with a {@link
     * ServiceException}.
     *
     * @param id the call's transaction id, or null
     */
    default CompletableFuture<Void> administered(CallContext caller, @Nullable TxnId id, Subject subject) {
        return CompletableFuture.completedFuture(null);
    }
}
