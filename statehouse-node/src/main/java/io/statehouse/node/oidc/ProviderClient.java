package io.statehouse.node.oidc;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.statehouse.node.config.NodeOidc;
import io.statehouse.node.proxy.HttpsProxy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The HTTP client for the provider, which downloads its discovery document and signing keys. */
final class ProviderClient implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int BODY_BYTES_MAX = 1 << 20;

    private static final String JSON = "application/json";
    private static final String KEY_SET = "application/jwk-set+json, " + JSON;

    private final HttpsProxy proxy = new HttpsProxy(System.getenv());
    private final String issuer;
    private final HttpClient http;

    /**
     * The documents that a provider publishes.
     *
     * @param issuer as the provider spells it in tokens
     */
    record Published(String issuer, Map<String, Object> discovery, JWKSet keys) {}

    record Response(int status, String body) {}

    ProviderClient(NodeOidc config) {
        issuer = withoutSlash(config.issuer());
        HttpClient.Builder builder =
                proxy.newClient().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
        http = (config.authorities().isEmpty() ? builder : builder.sslContext(trusting(config.authorities()))).build();
    }

    /** Throws unless the provider serves its discovery document now. */
    void probe() throws IOException {
        var _ = get(URI.create(issuer + NodeOidc.DISCOVERY), JSON);
    }

    /** Blocks for at most twice {@link #TIMEOUT}. */
    Published fetch() throws IOException {
        URI location = URI.create(issuer + NodeOidc.DISCOVERY);
        Map<String, Object> discovery = get(location, JSON);
        String named = String.valueOf(discovery.get("issuer"));
        if (!withoutSlash(named).equals(issuer)) {
            throw new IOException(location + " names the issuer " + named + "; oidc.issuer must be the same");
        }
        URI keys = endpoint(discovery, "jwks_uri");
        if (keys == null) {
            throw new IOException(location + " has no jwks_uri");
        }
        try {
            return new Published(
                    named, discovery, JWKSet.parse(get(keys, KEY_SET)).toPublicJWKSet());
        } catch (ParseException e) {
            throw new IOException(keys + " is not a key set: " + e.getMessage(), e);
        }
    }

    static @Nullable URI endpoint(Map<String, Object> discovery, String name) throws IOException {
        try {
            URI url = JSONObjectUtils.getURI(discovery, name);
            if (url != null && !NodeOidc.isSecure(url)) {
                throw new IOException("its " + name + " " + url + " does not use https");
            }
            return url;
        } catch (ParseException | IllegalArgumentException e) {
            throw new IOException("its " + name + " is not a URL", e);
        }
    }

    private Map<String, Object> get(URI url, String mediaTypes) throws IOException {
        Response response = send(HttpRequest.newBuilder(url).header("Accept", mediaTypes));
        if (response.status() != HttpURLConnection.HTTP_OK) {
            throw new IOException(unexpected(url, response));
        }
        try {
            return JSONObjectUtils.parse(response.body());
        } catch (ParseException e) {
            throw new IOException(url + " did not return a JSON object", e);
        }
    }

    /** Blocks for at most {@link #TIMEOUT}, and follows no redirects. */
    Response send(HttpRequest.Builder builder) throws IOException {
        HttpRequest request = proxy.authorize(builder);
        URI url = request.uri();
        var body = new ByteArrayOutputStream();
        // A request's own timeout ends with the response headers.
        var response = http.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part ->
                        part.filter(bytes -> body.size() <= BODY_BYTES_MAX).ifPresent(body::writeBytes)));
        try {
            int status = response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).statusCode();
            if (body.size() > BODY_BYTES_MAX) {
                throw new IOException(url + " returned more than " + BODY_BYTES_MAX + " bytes");
            }
            return new Response(status, body.toString(StandardCharsets.UTF_8));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ConnectException) {
                // The JDK's client gives this exception no message.
                throw new IOException("the node cannot connect to " + url + proxy.hint(url), e);
            }
            String remedy = e.getCause() instanceof SSLException ? "; for a private CA, set oidc.ca" : "";
            throw new IOException("cannot read " + url + ": " + e.getCause() + remedy + proxy.hint(url), e);
        } catch (TimeoutException e) {
            throw new IOException(url + " did not respond within " + TIMEOUT.toSeconds() + " s" + proxy.hint(url), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reading " + url, e);
        } finally {
            response.cancel(true);
        }
    }

    /** Describes a status that the caller cannot use, which may be the proxy's. */
    String unexpected(URI url, Response response) {
        return url + " returned HTTP status " + response.status() + proxy.hint(url);
    }

    private static String withoutSlash(String url) {
        return url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
    }

    private static SSLContext trusting(List<X509Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry("ca" + store.size(), authority);
            }
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot use the certificates of oidc.ca", e);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
