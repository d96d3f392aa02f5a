package io.statehouse.node.admin;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Subject;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.CallerRefusals;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.node.service.StateService;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CreateToken;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RevokeToken;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Creates, lists and revokes tokens. A caller manages only tokens of namespaces in which it is admin. */
public final class TokenService {
    /** A hex SHA-256 that matches no known secret, so that a retry gets its recorded result and revokes nothing. */
    private static final String UNMATCHABLE_SECRET = "0".repeat(64);

    private static final int EXPIRED_BATCH_SIZE = 100;

    private final StateService state;
    private final ReplicatedLog log;
    private final AccessPolicy policy;

    public TokenService(StateService state, StateService.Node node) {
        this.state = state;
        this.log = node.log();
        this.policy = node.policy();
    }

    /** Creates a token. Idempotent per transaction id; a rejection fails the future. */
    public CompletableFuture<Void> create(CallContext caller, CreateToken create) {
        policy.require(caller, Role.ADMIN, null);
        // Catch up first: revocations that this node has not yet applied may have freed capacity.
        return state.fresh(caller, ReadPoint.NOW).thenCompose(ignored -> createNow(caller, create));
    }

    private CompletableFuture<Void> createNow(CallContext caller, CreateToken create) {
        create.token().grants().forEach(grant -> policy.require(caller, Role.ADMIN, grant.namespace()));
        CreateToken owned = new CreateToken(state.owners().administered(caller, create.txnId()), create.token());
        if (isUsed(owned.txnId())) {
            return propose(caller, Subject.made(create.token()), owned);
        }
        List<AccessToken> all = log.query(StateMachine::tokens);
        long now = log.logTime().millis();
        List<AccessToken> active =
                all.stream().filter(token -> token.isActive(now)).toList();
        requireRoom(caller, active);
        CompletableFuture<Void> room = all.size() < Limits.TOKENS_MAX
                ? CompletableFuture.completedFuture(null)
                : forgetExpired(caller, all, now);
        return room.thenCompose(free -> propose(caller, Subject.made(create.token()), owned));
    }

    /** Limits a caller to its fair share of the cluster's tokens, unless it is an admin of all namespaces. */
    private void requireRoom(CallContext caller, List<AccessToken> active) {
        if (policy.permits(caller, Role.ADMIN, Grant.EVERYWHERE)) {
            return;
        }
        long own = active.stream().filter(token -> mayRevoke(caller, token)).count();
        long free = (long) Limits.TOKENS_MAX - active.size();
        if (own > 0 && own >= FairShareLimiter.TIMES_FREE * free) {
            throw CallerRefusals.tokens(own, active.size(), Limits.TOKENS_MAX);
        }
    }

    private boolean mayRevoke(CallContext caller, AccessToken token) {
        return token.grants().stream().allMatch(grant -> policy.permits(caller, Role.ADMIN, grant.namespace()));
    }

    /** Deletes expired tokens, which count towards the limit as long as they are stored. */
    private CompletableFuture<Void> forgetExpired(CallContext caller, List<AccessToken> all, long nowMillis) {
        if (log.query(StateMachine::featureLevel) < FeatureLevel.NAMED_REVOCATIONS) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.allOf(all.stream()
                .filter(token -> !token.isActive(nowMillis))
                .limit(EXPIRED_BATCH_SIZE)
                .map(token -> {
                    TxnId id = new TxnId("expired-" + token.createdMillis() + "-" + token.secretSha256());
                    TxnId owned = state.owners().administered(caller, id);
                    return propose(
                            caller, Subject.expired(token), new RevokeToken(owned, token.name(), token.secretSha256()));
                })
                .toArray(CompletableFuture[]::new));
    }

    /** Revokes the token that currently has the name, never a later one. A rejection fails the future. */
    public CompletableFuture<Void> revoke(CallContext caller, RevokeToken revoke) {
        policy.require(caller, Role.ADMIN, null);
        return state.fresh(caller, ReadPoint.NOW).thenCompose(ignored -> {
            AccessToken token = log.query(machine -> Optional.ofNullable(machine.token(revoke.name())))
                    .orElse(null);
            TxnId id = state.owners().administered(caller, revoke.txnId());
            boolean isNamed = log.query(StateMachine::featureLevel) >= FeatureLevel.NAMED_REVOCATIONS;
            // Check the id after reading the token: an earlier attempt may have revoked the token, whose grants are
            // needed to authorize the request.
            if (isNamed && isUsed(id)) {
                RevokeToken again = new RevokeToken(id, revoke.name(), UNMATCHABLE_SECRET);
                return propose(caller, Subject.revoked(revoke.name(), null), again);
            }
            // A caller that may not see the token gets the same answer whether it exists or not.
            List<Grant> grants = token == null ? List.of(new Grant(Role.ADMIN, Grant.EVERYWHERE)) : token.grants();
            grants.forEach(grant -> policy.require(caller, Role.ADMIN, grant.namespace()));
            String which = token == null || !isNamed ? "" : token.secretSha256();
            return propose(caller, Subject.revoked(revoke.name(), token), new RevokeToken(id, revoke.name(), which));
        });
    }

    private boolean isUsed(TxnId id) {
        return log.query(machine -> machine.fate(id) != null);
    }

    private CompletableFuture<Void> propose(CallContext caller, Subject subject, Command command) {
        return policy.administered(caller, command.txnId(), subject)
                .thenComposeAsync(written -> log.propose(command), caller.threads())
                .thenAccept(reply -> {
                    if (!(reply instanceof Reply.TokensChanged)) {
                        throw Refusals.of(command.txnId(), reply);
                    }
                });
    }

    /** Returns the log time, against which token expiry is checked. */
    public long logMillis() {
        return log.logTime().millis();
    }

    /** Lists the tokens that the caller may revoke. */
    public CompletableFuture<List<AccessToken>> list(CallContext caller) {
        policy.require(caller, Role.ADMIN, null);
        return state.fresh(caller, ReadPoint.NOW).thenApply(ignored -> {
            policy.require(caller, Role.ADMIN, null);
            return log.query(machine -> machine.tokens().stream()
                    .filter(token -> mayRevoke(caller, token))
                    .toList());
        });
    }
}
