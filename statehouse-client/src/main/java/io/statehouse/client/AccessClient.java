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
 * The calls about access tokens. Got from {@link StatehouseClient#access()}, shares its connections and ends with it.
 *
 * <p>They throw {@link StatehouseException}; with PERMISSION_DENIED when the caller is not admin of all that a token grants.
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
     * Makes a token. Its secret is made here and the server hears its hash only, so this is the one time it is seen.
     *
     * @param name who shows it: a-z 0-9 _ -, at most 63
     * @return the token, to be given to {@link Access#token}
     */
    public String createToken(String name, List<TokenGrant> grants) {
        return createToken(name, grants, Duration.ZERO);
    }

    /**
     * The same of a token that expires.
     *
     * @param life from now, by the clocks of the cluster; zero = it does not expire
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

    /** Makes a token worthless. One that does not exist is no error for an admin of all namespaces. */
    public void revokeToken(String name) {
        String id = ids.next();
        var request = RevokeTokenRequest.newBuilder().setName(name).setTxnId(id).build();
        caller.await(caller.write(AccessServiceGrpc.getRevokeTokenMethod(), request, id), id);
    }

    /**
     * The quota of a namespace.
     *
     * @deprecated use {@link StatehouseClient#quotas()}
     */
    @Deprecated
    public NamespaceQuota quota(String namespace) {
        return new QuotaClient(caller, ids).get(namespace);
    }

    /**
     * Sets the quota of a namespace.
     *
     * @deprecated use {@link StatehouseClient#quotas()}
     */
    @Deprecated
    public void setQuota(String namespace, long bytesMax, long agentsMax, long operationsPerSecondMax) {
        new QuotaClient(caller, ids).set(namespace, bytesMax, agentsMax, operationsPerSecondMax);
    }

    /** A release that does not tell the time by which tokens expire goes by its own clock; then this one has to do. */
    private long clusterMillis() {
        long told = list().getLogTimeMs();
        return told == 0 ? System.currentTimeMillis() : told;
    }

    private ListTokensResponse list() {
        return caller.await(
                caller.ask(AccessServiceGrpc.getListTokensMethod(), ListTokensRequest.getDefaultInstance(), null));
    }

    /** The tokens that the caller could revoke, by name. */
    public List<Token> tokens() {
        return list().getTokensList().stream().map(AccessClient::token).toList();
    }

    /** The token that this client shows; null = the cluster asks for none. */
    public @Nullable Token own() {
        GetCallerResponse found = caller.await(
                caller.ask(CallerServiceGrpc.getGetCallerMethod(), GetCallerRequest.getDefaultInstance(), null));
        return found.hasToken() ? token(found.getToken()) : null;
    }

    /**
     * What is known of a token.
     *
     * @param createdBy the token by which it was made
     * @param createdMillis when, in milliseconds since 1970
     * @param expiresMillis from when on it is worth nothing, in milliseconds since 1970; 0 = it does not expire
     */
    public record Token(
            String name, List<TokenGrant> grants, String createdBy, long createdMillis, long expiresMillis) {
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
                .build();
    }

    private static TokenGrant grant(AccessGrant grant) {
        String role = grant.getRole().name().replace("ACCESS_ROLE_", "").toLowerCase(Locale.ROOT);
        return new TokenGrant(TokenGrant.ROLES.contains(role) ? role : "unknown", grant.getNamespace());
    }

    private static String sha256(String secret) {
        byte[] hash = Checksums.sha256().digest(secret.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(hash);
    }
}
