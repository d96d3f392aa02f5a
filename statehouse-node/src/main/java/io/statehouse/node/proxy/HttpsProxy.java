package io.statehouse.node.proxy;

import io.statehouse.proto.address.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tunnels TLS connections through the proxy in {@code HTTPS_PROXY}, unless {@code NO_PROXY} lists their host. Plaintext
 * would expose tokens to the proxy, and loopback would mean the proxy's machine, so both stay direct.
 */
public final class HttpsProxy extends ProxySelector {
    private final ProxyRules rules;

    /** Reads the variables of an environment. */
    public HttpsProxy(Map<String, String> environment) {
        this.rules = ProxyRules.of(environment);
    }

    /**
     * Returns null for a direct connection.
     *
     * @throws IOException if the variable applies and is not the URL of an HTTP proxy
     */
    public ProxyRules.@Nullable Server serverFor(URI target) throws IOException {
        boolean isEligible = isConfigured()
                && "https".equalsIgnoreCase(target.getScheme())
                && target.getHost() != null
                && !new HostPort(target.getHost(), 0).isOfOwnMachine();
        return isEligible ? rules.select(target) : null;
    }

    /** Returns a builder of clients that use this proxy. Pass their requests through {@link #authorize}. */
    public HttpClient.Builder newClient() {
        return isConfigured() ? HttpClient.newBuilder().proxy(this) : HttpClient.newBuilder();
    }

    /**
     * Builds a request with the proxy's password, which the JDK sends only to the proxy. An authenticator would also
     * intercept the server's own 401 responses.
     *
     * @throws IOException as {@link #serverFor} does
     */
    public HttpRequest authorize(HttpRequest.Builder request) throws IOException {
        ProxyRules.Server server = serverFor(request.build().uri());
        if (server != null && server.userInfo() != null) {
            request.setHeader("Proxy-Authorization", new ProxyPassword(server.userInfo()).header());
        }
        return request.build();
    }

    /** Returns a suffix for error messages that names the proxy, or an empty string if none is used. */
    public String hint(URI target) {
        try {
            ProxyRules.Server server = serverFor(target);
            return server == null
                    ? ""
                    : "; the connection uses the proxy " + server + " (HTTPS_PROXY); to connect directly, add "
                            + target.getHost() + " to NO_PROXY";
        } catch (IOException e) {
            return "; " + e.getMessage();
        }
    }

    @Override
    public List<Proxy> select(URI target) {
        try {
            ProxyRules.Server server = serverFor(target);
            return List.of(server == null ? Proxy.NO_PROXY : server.toProxy());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void connectFailed(URI target, SocketAddress proxy, IOException failure) {
        // There is no other proxy to select, and the caller reports the failure.
    }

    private boolean isConfigured() {
        return rules.variable("https_proxy") != null;
    }
}
