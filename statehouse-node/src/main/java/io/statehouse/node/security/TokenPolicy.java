package io.statehouse.node.security;

import io.statehouse.node.audit.AuditPlace;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Person;
import io.statehouse.node.caller.Subject;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.oidc.OidcProvider;
import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.LogException;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Requires tokens: a call is allowed only if its token grants it.
 *
 * <p>Tokens are stored in the replicated state. They are looked up on every check and never cached, so a revoked token
 * fails the next check, even in the middle of a stream. A JWT of the identity provider is verified on admission, and
 * its expiry on every check.
 */
public final class TokenPolicy implements AccessPolicy {
    private static final String BOOTSTRAP = "bootstrap";
    private static final String BOOTSTRAP_CALLS = "statehouse.v1.AccessService/";
    private static final String NO_SECRET = "";

    private final ReplicatedLog log;
    private final UnknownTokens unknownTokens;
    private final String bootstrapSha256;
    private final AccessToken admin;
    private final boolean separatesDuties;
    private final InstantSource clock;
    private final @Nullable AuditPlace place;
    private final AuditLog audit = new AuditLog();
    private final @Nullable Persons persons;
    private volatile boolean hasStarted;

    /**
     * Creates a policy that uses the tokens in the log's state.
     *
     * @param bootstrap a secret that may create and revoke tokens; empty if there is none
     * @param admin an admin whose token is not stored
     * @param separatesDuties whether callers are barred from deciding their own requests
     * @param clock provides the timestamps of audit lines
     * @param place the location of the audit files; null to audit only to the process log
     * @param provider null if people cannot sign in
     */
    public TokenPolicy(
            ReplicatedLog log,
            String bootstrap,
            ConfiguredAdmin admin,
            boolean separatesDuties,
            InstantSource clock,
            @Nullable AuditPlace place,
            @Nullable OidcProvider provider) {
        this.persons = provider == null ? null : new Persons(provider, audit);
        this.log = log;
        this.unknownTokens = new UnknownTokens(log);
        this.separatesDuties = separatesDuties;
        this.clock = clock;
        this.place = place;
        this.bootstrapSha256 = bootstrap.isEmpty() ? NO_SECRET : TokenText.sha256(bootstrap);
        this.admin = admin.token();
    }

    @Override
    public Authority admit(Arrival arrival) {
        ProtoAccessRules.Rule rule = ProtoAccessRules.of(arrival.rpc());
        Role role = rule.role();
        if (role == null) {
            return new Authority("", NO_SECRET, "", arrival);
        }
        if (!hasStarted) {
            // The HTTP port opens before the audit log does.
            throw new LogException.Unavailable("this node is starting", null);
        }
        Authority authority = authenticate(arrival);
        if (authority == null && persons != null) {
            authority = persons.authenticate(arrival);
        }
        if (authority == null) {
            audit.denied("", arrival, "no known token", About.NOTHING);
            TokenText shown = TokenText.parse(arrival.authorization());
            throw shown == null || shown.name().isEmpty()
                    ? Refusals.unauthenticated()
                    : unknownTokens.refusal(() -> authenticate(arrival) != null);
        }
        String where = rule.scope() == ProtoAccessRules.Scope.EVERYWHERE ? Grant.EVERYWHERE : null;
        var caller = new CallContext(authority, CallContext.Hop.FREE, Long.MAX_VALUE);
        if (!permits(caller, role, where)
                && !(ProtoAccessRules.admitsApprovers(arrival) && permits(caller, Role.APPROVER, null))) {
            throw denial(authority, role, where, About.NOTHING);
        }
        return authority;
    }

    /** Returns the token's account. Calls without a valid token share their host's account across all connections. */
    @Override
    public String account(Arrival arrival) {
        Authority authority = authenticate(arrival);
        if (authority == null && persons != null) {
            authority = persons.recall(arrival);
        }
        return authority == null ? "host " + HostPort.withoutPort(arrival.peer()) : authority.account();
    }

    private @Nullable Authority authenticate(Arrival arrival) {
        TokenText shown = TokenText.parse(arrival.authorization());
        if (shown == null) {
            return null;
        }
        if (shown.name().isEmpty() && isSame(admin.secretSha256(), shown.secretSha256())) {
            return new Authority(admin.name(), shown.secretSha256(), shown.text(), arrival);
        }
        if (shown.name().isEmpty()) {
            return isSame(bootstrapSha256, shown.secretSha256())
                            && arrival.rpc().startsWith(BOOTSTRAP_CALLS)
                    ? new Authority(BOOTSTRAP, bootstrapSha256, shown.text(), arrival)
                    : null;
        }
        AccessToken token = log.query(machine -> Optional.ofNullable(machine.token(shown.name())))
                .orElse(null);
        // Compare even if no token has this name, so that the check takes the same time.
        boolean isKnown = isSame(token == null ? NO_SECRET : token.secretSha256(), shown.secretSha256());
        return isKnown && token != null && isActive(token)
                ? new Authority(shown.name(), shown.secretSha256(), shown.text(), arrival)
                : null;
    }

    /**
     * Checks expiry by log time, so that a node with a wrong clock neither rejects valid tokens nor accepts expired
     * ones.
     */
    private boolean isActive(AccessToken token) {
        return token.expiresMillis() == 0 || token.isActive(log.logTime().millis());
    }

    /** Compares in constant time. */
    private static boolean isSame(String kept, String shown) {
        byte[] secret = kept.getBytes(StandardCharsets.US_ASCII);
        return MessageDigest.isEqual(secret, shown.getBytes(StandardCharsets.US_ASCII)) && secret.length > 0;
    }

    @Override
    public boolean permits(CallContext caller, Role role, @Nullable String namespace) {
        List<Grant> grants = grants(caller.authority());
        return namespace == null
                ? grants.stream().anyMatch(grant -> grant.role().includes(role))
                : grants.stream().anyMatch(grant -> grant.covers(role, namespace));
    }

    @Override
    public void require(CallContext caller, Role role, @Nullable String namespace, About about) {
        if (!permits(caller, role, namespace)) {
            throw denial(caller.authority(), role, namespace, about);
        }
    }

    private ServiceException denial(Authority authority, Role role, @Nullable String namespace, About about) {
        Person person = authority.person();
        if (person != null && persons != null) {
            // A stream that outlives its JWT ends with the error that leads to a new sign-in.
            persons.provider().requireActive(person);
        }
        String missing = role + " in " + (namespace == null ? "any namespace" : namespace);
        audit.denied(authority.audited(), authority.arrival(), missing, about);
        return Refusals.denied(role, namespace);
    }

    @Override
    public void requireApprover(CallContext caller, String namespace, String tool) {
        Authority authority = caller.authority();
        if (grants(authority).stream().noneMatch(grant -> grant.approves(tool, namespace))) {
            require(caller, Role.APPROVER, namespace);
            audit.denied(
                    authority.audited(), authority.arrival(), "APPROVER of the tool in " + namespace, About.NOTHING);
            throw Refusals.deniedTool(tool, namespace);
        }
    }

    @Override
    public boolean separatesDuties() {
        return separatesDuties;
    }

    @Override
    public boolean verifiesPersons() {
        return persons != null;
    }

    @Override
    public boolean requiresTokens() {
        return true;
    }

    @Override
    public SortedSet<String> namespaces(CallContext caller, Role role) {
        return grants(caller.authority()).stream()
                .filter(grant -> grant.role().includes(role))
                .map(Grant::namespace)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public boolean isAudited(String rpc) {
        Role role = ProtoAccessRules.of(rpc).role();
        return role != null && role.includes(Role.OPERATOR);
    }

    @Override
    public CompletableFuture<Void> admitted(CallContext caller) {
        Arrival arrival = caller.authority().arrival();
        return audit.admitted(
                caller.authority().audited(),
                arrival,
                ProtoAccessRules.of(arrival.rpc()).isRead());
    }

    @Override
    public CompletableFuture<Void> administered(CallContext caller, @Nullable TxnId id, Subject subject) {
        return audit.administered(
                caller.authority().audited(), caller.authority().arrival(), id, subject);
    }

    @Override
    public void start() throws IOException {
        if (place != null) {
            audit.keep(place, clock);
        }
        hasStarted = true;
    }

    @Override
    public void flush() {
        audit.flush();
    }

    @Override
    public void stop() {
        audit.close();
    }

    private List<Grant> grants(Authority authority) {
        Person person = authority.person();
        if (person != null) {
            return persons != null && persons.provider().isActive(person) ? person.grants() : List.of();
        }
        if (authority.name().equals(BOOTSTRAP)) {
            return List.of(new Grant(Role.ADMIN, Grant.EVERYWHERE));
        }
        AccessToken token = tokenOf(authority);
        return token != null && isActive(token) ? token.grants() : List.of();
    }

    @Override
    public @Nullable AccessToken tokenOf(Authority authority) {
        Person person = authority.person();
        if (person != null) {
            return new AccessToken(authority.name(), NO_SECRET, person.grants(), "", person.expiresMillis(), 0);
        }
        if (authority.name().equals(admin.name()) && isSame(admin.secretSha256(), authority.secretSha256())) {
            return admin;
        }
        // The name may have been reused by another token since authentication.
        return log.query(machine -> Optional.ofNullable(machine.token(authority.name())))
                .filter(token -> isSame(token.secretSha256(), authority.secretSha256()))
                .orElse(null);
    }
}
