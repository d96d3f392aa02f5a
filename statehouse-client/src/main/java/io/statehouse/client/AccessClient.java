package io.statehouse.client;

import io.statehouse.proto.file.Checksums;
import io.statehouse.proto.v1.AccessGrant;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.CallerServiceGrpc;
import io.statehouse.proto.v1.CreateTokenRequest;
import io.statehouse.proto.v1.GetCallerRequest;
import io.statehouse.proto.v1.GetCallerResponse;
import io.statehouse.proto.v1.ListTokensRequest;
import io.statehouse.proto.v1.ListTokensResponse;
import io.statehouse.proto.v1.RevokeTokenRequest;
import io.statehouse.proto.v1.TokenInfo;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Manages access tokens. Obtain an instance from {@link StatehouseClient#access()}. It shares that client's connections
 * and is closed with it.
 *
 * <p>Calls throw {@link StatehouseException} on failure. Creating or revoking a token is refused with
 * {@code PERMISSION_DENIED} unless the caller is an admin of every namespace that the token covers.
 */
public final class AccessClient {
    private static final int SECRET_BYTES = 32;

    private final CallSender caller;
    private final UuidV7 ids;

    AccessClient(CallSender caller, UuidV7 ids) {
        this.caller = caller;
        this.ids = ids;
    }

    /**
     * Creates a token that does not expire. The secret is generated locally and only its hash is sent to the server, so
     * it cannot be retrieved later.
     *
     * @param name the token's name: up to 63 characters from {@code a-z 0-9 _ -}
     * @param grants the roles that the token grants
     * @return the token, for use with {@link Access#token(String)}
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
     */
    public String createToken(String name, List<TokenGrant> grants) {
        return createToken(name, grants, Duration.ZERO);
    }

    /**
     * Creates a token with a limited lifetime; see {@link #createToken(String, List)}.
     *
     * @param name the token's name: up to 63 characters from {@code a-z 0-9 _ -}
     * @param grants the roles that the token grants
     * @param life the lifetime, measured from now by the cluster's clock, or zero for no expiry
     * @return the token, for use with {@link Access#token(String)}
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
     */
    public String createToken(String name, List<TokenGrant> grants, Duration life) {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        String id = ids.next();
        var request = CreateTokenRequest.newBuilder()
                .setName(name)
                .setSecretSha256(sha256(secret))
                .addAllGrants(grants.stream().map(AccessClient::wire).toList())
                .setTxnId(id)
                .setExpiresTimeMs(life.isZero() ? 0 : clusterMillis() + life.toMillis())
                .build();
        caller.await(caller.write(AccessServiceGrpc.getCreateTokenMethod(), request, id), id);
        return "sh1." + name + "." + secret;
    }

    /**
     * Revokes a token. For an admin of all namespaces, revoking a token that does not exist is not an error.
     *
     * @param name the token's name
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
     */
    public void revokeToken(String name) {
        String id = ids.next();
        var request = RevokeTokenRequest.newBuilder().setName(name).setTxnId(id).build();
        caller.await(caller.write(AccessServiceGrpc.getRevokeTokenMethod(), request, id), id);
    }

    /**
     * {@return the quota and usage of a namespace}
     *
     * @param namespace the namespace
     * @deprecated use {@link StatehouseClient#quotas()}
     */
    @Deprecated
    public NamespaceQuota quota(String namespace) {
        return new QuotaClient(caller, ids).get(namespace);
    }

    /**
     * Sets the quota of a namespace.
     *
     * @param namespace the namespace
     * @param bytesMax the limit on stored bytes, or 0 for none
     * @param agentsMax the limit on agents, or 0 for none
     * @param operationsPerSecondMax the limit on operations per second, or 0 for none
     * @deprecated use {@link StatehouseClient#quotas()}
     */
    @Deprecated
    public void setQuota(String namespace, long bytesMax, long agentsMax, long operationsPerSecondMax) {
        new QuotaClient(caller, ids).set(namespace, bytesMax, agentsMax, operationsPerSecondMax);
    }

    /**
     * Returns the cluster's log time. An older release does not report it and expires tokens by its own clock, so the
     * local clock is used as an approximation.
     */
    private long clusterMillis() {
        long millis = list().getLogTimeMs();
        return millis == 0 ? System.currentTimeMillis() : millis;
    }

    private ListTokensResponse list() {
        return caller.await(
                caller.call(AccessServiceGrpc.getListTokensMethod(), ListTokensRequest.getDefaultInstance(), null));
    }

    /** {@return the tokens that the caller is allowed to revoke, sorted by name} */
    public List<Token> tokens() {
        return list().getTokensList().stream().map(AccessClient::token).toList();
    }

    /** {@return the metadata of this client's token, or null if the cluster does not require authentication} */
    public @Nullable Token own() {
        GetCallerResponse found = caller.await(
                caller.call(CallerServiceGrpc.getGetCallerMethod(), GetCallerRequest.getDefaultInstance(), null));
        return found.hasToken() ? token(found.getToken()) : null;
    }

    /** {@return the client that signs a person in through the cluster's identity provider} */
    public SignInClient signIn() {
        return new SignInClient(caller);
    }

    /**
     * The metadata of a token, without its secret.
     *
     * @param name the token's name
     * @param grants the roles that the token grants
     * @param createdBy the name of the token that created this one
     * @param createdMillis the creation time, in epoch milliseconds
     * @param expiresMillis the expiry time, in epoch milliseconds, or 0 if the token does not expire
     */
    public record Token(
            String name, List<TokenGrant> grants, String createdBy, long createdMillis, long expiresMillis) {
        /** Creates an instance with immutable copies of the given collections. */
        public Token {
            grants = List.copyOf(grants);
        }
    }

    private static Token token(TokenInfo info) {
        return new Token(
                info.getName(),
                info.getGrantsList().stream().map(AccessClient::grant).toList(),
                info.getCreatedBy(),
                info.getCreatedTimeMs(),
                info.getExpiresTimeMs());
    }

    private static AccessGrant wire(TokenGrant grant) {
        return AccessGrant.newBuilder()
                .setRole(AccessRole.valueOf("ACCESS_ROLE_" + grant.role().toUpperCase(Locale.ROOT)))
                .setNamespace(grant.namespace())
                .addAllTools(grant.tools())
                .build();
    }

    private static TokenGrant grant(AccessGrant grant) {
        String role = grant.getRole().name().replace("ACCESS_ROLE_", "").toLowerCase(Locale.ROOT);
        return new TokenGrant(
                TokenGrant.ROLES.contains(role) ? role : "unknown", grant.getNamespace(), grant.getToolsList());
    }

    private static String sha256(String secret) {
        byte[] hash = Checksums.sha256().digest(secret.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(hash);
    }
}
