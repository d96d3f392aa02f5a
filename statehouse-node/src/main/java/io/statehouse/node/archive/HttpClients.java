package io.statehouse.node.archive;

import io.statehouse.node.proxy.ProxyPassword;
import io.statehouse.node.proxy.ProxyRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/** Creates the AWS SDK's HTTP clients, which follow {@link ProxyRules}. The class is public because the SDK loads it by name. */
public final class HttpClients implements SdkHttpService {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

    /** The JDK reuses a connection only with the same authenticator. */
    private final Map<String, Authenticator> authenticators = new ConcurrentHashMap<>();

    /** Applies the proxy variables also to the clients that the SDK creates to fetch credentials from STS and SSO. */
    static void install() {
        if (ProxyRules.ofProcess().isConfigured()) {
            System.getProperties()
                    .putIfAbsent(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), HttpClients.class.getName());
            ProxyPassword.allowForTunnels();
        }
    }

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
        return ProxyRules.ofProcess().isConfigured()
                ? new Proxied()
                : UrlConnectionHttpClient.builder()
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(READ_TIMEOUT);
    }

    private HttpURLConnection open(URI target) {
        try {
            ProxyRules.Server server = ProxyRules.ofProcess().select(target);
            Proxy proxy = server == null ? Proxy.NO_PROXY : server.toProxy();
            var connection = (HttpURLConnection) target.toURL().openConnection(proxy);
            connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
            connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
            String userInfo = server == null ? null : server.userInfo();
            if (userInfo != null && "https".equalsIgnoreCase(target.getScheme())) {
                connection.setAuthenticator(authenticators.computeIfAbsent(userInfo, ProxyPassword::new));
            } else if (userInfo != null) {
                // A streamed upload cannot be repeated after a challenge.
                connection.setRequestProperty("Proxy-Authorization", new ProxyPassword(userInfo).header());
            }
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class Proxied implements SdkHttpClient.Builder<Proxied> {
        @Override
        public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
            return UrlConnectionHttpClient.create(HttpClients.this::open);
        }
    }
}
