package io.statehouse.node.proxy;

import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Supplies a user and password to a proxy, and never to the server behind it. */
public final class ProxyPassword extends Authenticator {
    private final String userAndPassword;

    /** Takes {@code USER:PASSWORD}, or a user alone. */
    public ProxyPassword(String userInfo) {
        this.userAndPassword = userInfo.contains(":") ? userInfo : userInfo + ":";
    }

    /** Lets the JDK send a password when it requests a tunnel. Call this before the process creates an HTTP client. */
    public static void allowForTunnels() {
        if (ProxyRules.ofProcess().isConfigured()) {
            System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
        }
    }

    /** Returns the value of a {@code Proxy-Authorization} header. */
    public String header() {
        return "Basic " + Base64.getEncoder().encodeToString(userAndPassword.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
        String[] parts = userAndPassword.split(":", 2);
        return getRequestorType() == RequestorType.PROXY
                ? new PasswordAuthentication(parts[0], parts[1].toCharArray())
                : null;
    }
}
