package io.statehouse.node.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.statehouse.node.config.NodeOidc;
import io.statehouse.node.config.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** An OpenID Connect provider on loopback that publishes its keys and signs any claims. */
public final class MockIssuer implements AutoCloseable {
    public static final String CLIENT_ID = "statehouse";

    private final HttpServer server;
    private final String issuer;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, HttpHandler> handlers = new ConcurrentHashMap<>();
    private final List<JWK> keys = new CopyOnWriteArrayList<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger keyRequests = new AtomicInteger();
    private volatile boolean isDown;

    public MockIssuer() {
        this("127.0.0.1", null);
    }

    /** Listens on loopback whatever host its URLs name, with TLS if a context is given. */
    public MockIssuer(String host, @Nullable SSLContext tls) {
        try {
            server = tls == null ? HttpServer.create() : HttpsServer.create();
            if (server instanceof HttpsServer secure) {
                secure.setHttpsConfigurator(new HttpsConfigurator(tls));
            }
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            issuer = (tls == null ? "http://" : "https://") + host + ":"
                    + server.getAddress().getPort();
            keys.add(new RSAKeyGenerator(2048).keyID("first").generate());
        } catch (IOException | JOSEException e) {
            throw new IllegalStateException(e);
        }
        handle(NodeOidc.DISCOVERY, exchange -> respond(exchange, 200, discovery()));
        handle("/keys", exchange -> {
            keyRequests.incrementAndGet();
            respond(exchange, 200, new JWKSet(List.copyOf(keys)).toString());
        });
        server.createContext("/", this::serve);
        server.setExecutor(threads);
        server.start();
    }

    public String issuer() {
        return issuer;
    }

    /** Returns the modifiable settings of a node that trusts this issuer. */
    public Map<Setting, String> settings(String grants) {
        return new EnumMap<>(Map.of(
                Setting.AUTH,
                "true",
                Setting.OIDC_ISSUER,
                issuer(),
                Setting.OIDC_CLIENT_ID,
                CLIENT_ID,
                Setting.OIDC_GRANTS,
                grants));
    }

    /** Returns claims that are valid for an hour. */
    public JWTClaimsSet.Builder claims(String email, String... groups) {
        return new JWTClaimsSet.Builder()
                .issuer(issuer())
                .audience(CLIENT_ID)
                .subject("id-" + email)
                .expirationTime(Date.from(Instant.now().plus(Duration.ofHours(1))))
                .claim("email", email)
                .claim("email_verified", true)
                .claim("groups", List.of(groups));
    }

    public String token(String email, String... groups) {
        return sign(claims(email, groups));
    }

    /** Signs with the newest key. */
    public String sign(JWTClaimsSet.Builder claims) {
        return sign(claims, UnaryOperator.identity());
    }

    /** Signs with the newest key and a modified header. */
    public String sign(JWTClaimsSet.Builder claims, UnaryOperator<JWSHeader.Builder> change) {
        JWK key = keys.getLast();
        var header = new JWSHeader.Builder(key instanceof RSAKey ? JWSAlgorithm.RS256 : JWSAlgorithm.ES256)
                .keyID(key.getKeyID());
        var jwt = new SignedJWT(change.apply(header).build(), claims.build());
        try {
            jwt.sign(key instanceof RSAKey rsa ? new RSASSASigner(rsa) : new ECDSASigner(key.toECKey()));
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
        return jwt.serialize();
    }

    public JWK publicKey() {
        return keys.getLast().toPublicJWK();
    }

    /** Publishes a new key and signs with it from now on. */
    public void rotate() {
        try {
            keys.add(new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate());
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    public void withdrawOldestKey() {
        keys.removeFirst();
    }

    /** While down, every request gets status 503. */
    public void setDown(boolean down) {
        isDown = down;
    }

    public int requests() {
        return requests.get();
    }

    public int keyRequests() {
        return keyRequests.get();
    }

    /** Adds or replaces the handler of a path. */
    public void handle(String path, HttpHandler handler) {
        handlers.put(path, handler);
    }

    public static void respond(HttpExchange exchange, int status, String json) throws IOException {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        try (var out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    String discovery() {
        return """
                {"issuer": "@", "jwks_uri": "@/keys", "authorization_endpoint": "@/authorize", "token_endpoint": "@/token",
                 "device_authorization_endpoint": "@/device", "end_session_endpoint": "@/logout",
                 "revocation_endpoint": "@/revoke"}""".replace("@", issuer());
    }

    private void serve(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        try (exchange) {
            HttpHandler handler = handlers.get(exchange.getRequestURI().getPath());
            if (isDown || handler == null) {
                respond(exchange, isDown ? 503 : 404, "{}");
            } else {
                handler.handle(exchange);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
