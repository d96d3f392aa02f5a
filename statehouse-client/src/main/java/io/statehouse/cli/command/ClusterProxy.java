package io.statehouse.cli.command;

import io.statehouse.cli.input.UsageError;
import io.statehouse.proto.proxy.HttpsProxy;
import io.statehouse.proto.proxy.ProxyPassword;
import io.statehouse.proto.proxy.ProxyRules;
import java.io.IOException;
import java.net.Authenticator;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/** Applies {@code HTTPS_PROXY} to connections to nodes. gRPC takes its proxy from the JVM's defaults. */
final class ClusterProxy {
    private ClusterProxy() {}

    /** Installs the proxy if one of the TLS endpoints needs it, and returns its hint for errors, or an empty string. */
    static String install(HttpsProxy proxy, List<String> endpoints) {
        for (String endpoint : endpoints) {
            try {
                var target = new URI("https://" + endpoint);
                ProxyRules.Server server = proxy.serverFor(target);
                if (server != null) {
                    ProxySelector.setDefault(proxy);
                    if (server.userInfo() != null) {
                        Authenticator.setDefault(new ProxyPassword(server.userInfo()));
                    }
                    return proxy.hint(target);
                }
            } catch (URISyntaxException e) {
                // gRPC connects directly to an address that is not valid in a URI.
            } catch (IOException e) {
                throw new UsageError(e.getMessage() + "; to connect directly, add " + endpoint + " to NO_PROXY", e);
            }
        }
        return "";
    }
}
