package io.statehouse.node.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.sun.net.httpserver.HttpExchange;
import io.statehouse.statemachine.Sha256;
import java.io.IOException;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Adds the sign-in flows to a mock issuer, where one person confirms everything at once. Refresh tokens work once.
 * Codes can be replayed, so that tests show what Statehouse itself refuses.
 */
public final class MockSignIn {
    public static final String EMAIL = "dana@example.org";

    /** The parameters of every request, oldest first. */
    public final List<Map<String, String>> requests = new CopyOnWriteArrayList<>();

    /** The refresh tokens that are valid. */
    public final Set<String> refreshTokens = ConcurrentHashMap.newKeySet();

    /** The OAuth errors with which the next authorization or token requests fail. */
    public final Queue<String> errors = new ConcurrentLinkedQueue<>();

    public volatile String email = EMAIL;
    public volatile String group = "support";
    public volatile Duration life = Duration.ofHours(1);
    public volatile Duration tokenLatency = Duration.ZERO;
    public volatile @Nullable String forgedState;
    public volatile String lastRedirect = "";
    public volatile boolean renewsIdTokens = true;

    private final MockIssuer issuer;
    private final Map<String, Map<String, String>> codes = new ConcurrentHashMap<>();

    public MockSignIn(MockIssuer issuer) {
        this.issuer = issuer;
        issuer.handle("/authorize", this::authorize);
        issuer.handle("/token", this::token);
        issuer.handle("/device", exchange -> {
            var _ = parameters(exchange);
            respond(
                    exchange,
                    200,
                    Map.of(
                            "device_code",
                            "device",
                            "user_code",
                            "WDJB-MJHT",
                            "verification_uri",
                            issuer.issuer() + "/confirm",
                            "expires_in",
                            600,
                            "interval",
                            1));
        });
        issuer.handle("/revoke", exchange -> {
            refreshTokens.remove(parameters(exchange).get("token"));
            exchange.sendResponseHeaders(200, -1);
        });
    }

    /** Counts the token requests with a grant type. */
    public long count(String grantType) {
        return requests.stream()
                .filter(request -> grantType.equals(request.get("grant_type")))
                .count();
    }

    static String challenge(String verifier) {
        return Base64URL.encode(Sha256.of(verifier.getBytes(UTF_8))).toString();
    }

    private void authorize(HttpExchange exchange) throws IOException {
        Map<String, String> query = parameters(exchange);
        String code = UUID.randomUUID().toString();
        codes.put(code, query);
        String error = errors.poll();
        lastRedirect = query.get("redirect_uri") + "?state=" + (forgedState == null ? query.get("state") : forgedState)
                + (error == null ? "&code=" + code : "&error=" + error);
        exchange.getResponseHeaders().set("Location", lastRedirect);
        exchange.sendResponseHeaders(302, -1);
    }

    private void token(HttpExchange exchange) throws IOException {
        Map<String, String> form = parameters(exchange);
        LockSupport.parkNanos(tokenLatency.toNanos());
        Map<String, String> start = codes.getOrDefault(form.getOrDefault("code", ""), Map.of());
        boolean isValid = switch (form.getOrDefault("grant_type", "")) {
            case "authorization_code" ->
                "S256".equals(start.get("code_challenge_method"))
                        && challenge(form.getOrDefault("code_verifier", "")).equals(start.get("code_challenge"))
                        && Objects.equals(form.get("client_id"), start.get("client_id"))
                        && Objects.equals(form.get("redirect_uri"), start.get("redirect_uri"));
            case "refresh_token" -> refreshTokens.remove(form.get("refresh_token"));
            case "urn:ietf:params:oauth:grant-type:device_code" -> "device".equals(form.get("device_code"));
            default -> false;
        };
        String error = isValid ? errors.poll() : "invalid_grant";
        if (error != null) {
            respond(exchange, 400, Map.of("error", error));
            return;
        }
        String refreshToken = UUID.randomUUID().toString();
        refreshTokens.add(refreshToken);
        if (!renewsIdTokens && form.containsKey("refresh_token")) {
            respond(exchange, 200, Map.of("access_token", "opaque", "refresh_token", refreshToken));
            return;
        }
        var claims = issuer.claims(email, group)
                .audience(form.get("client_id"))
                .jwtID(UUID.randomUUID().toString())
                .claim("nonce", start.get("nonce"))
                .expirationTime(Date.from(Instant.now().plus(life)));
        respond(exchange, 200, Map.of("id_token", issuer.sign(claims), "refresh_token", refreshToken));
    }

    private Map<String, String> parameters(HttpExchange exchange) throws IOException {
        String query = exchange.getRequestURI().getRawQuery();
        String text = query == null ? new String(exchange.getRequestBody().readAllBytes(), UTF_8) : query;
        Map<String, String> parameters = Arrays.stream(text.split("&", -1))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> URLDecoder.decode(pair[1], UTF_8)));
        requests.add(parameters);
        return parameters;
    }

    private static void respond(HttpExchange exchange, int status, Map<String, ?> body) throws IOException {
        MockIssuer.respond(exchange, status, JSONObjectUtils.toJSONString(body));
    }
}
