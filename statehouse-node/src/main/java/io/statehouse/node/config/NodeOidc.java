package io.statehouse.node.config;

import io.statehouse.proto.address.HostPort;
import io.statehouse.proto.tls.Pem;
import io.statehouse.proto.tls.PemException;
import io.statehouse.statemachine.Grant;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The OpenID Connect settings of a node.
 *
 * @param deviceClient the client of the device flow; the same as {@code client} unless a second one is configured
 * @param audiences a token must name at least one of these
 * @param grants the grants of each group
 * @param authorities the CAs of the provider's certificate; empty for the JDK's
 */
public record NodeOidc(
        String issuer,
        Client client,
        Client deviceClient,
        String scopes,
        Set<String> audiences,
        String nameClaim,
        String groupsClaim,
        Map<String, List<Grant>> grants,
        List<X509Certificate> authorities) {
    /** The path of the discovery document below the issuer's URL. */
    public static final String DISCOVERY = "/.well-known/openid-configuration";

    /**
     * A client that is registered at the provider.
     *
     * @param secret empty for a public client
     */
    public record Client(String id, String secret) {
        /** Omits the secret. */
        @Override
        public String toString() {
            return id;
        }
    }

    /** Returns whether a URL uses https, or http on loopback. */
    public static boolean isSecure(URI url) {
        return url.getHost() != null
                && url.getUserInfo() == null
                && ("https".equals(url.getScheme())
                        || ("http".equals(url.getScheme()) && new HostPort(url.getHost(), 0).isLoopback()));
    }

    static @Nullable NodeOidc from(Settings settings) {
        for (Setting setting : Setting.values()) {
            if (setting.key().startsWith("oidc.") && !settings.text(setting).equals(setting.fallback())) {
                requireWith(settings, setting, Setting.OIDC_ISSUER);
            }
        }
        if (settings.text(Setting.OIDC_ISSUER).isEmpty()) {
            return null;
        }
        if (!settings.isOn(Setting.AUTH)) {
            throw new ConfigException(
                    settings.name(Setting.OIDC_ISSUER) + " is set, but auth is off; turn it on, or remove the issuer");
        }
        List.of(Setting.OIDC_CLIENT_ID, Setting.OIDC_GRANTS, Setting.OIDC_NAME_CLAIM, Setting.OIDC_GROUPS_CLAIM)
                .forEach(needed -> requireWith(settings, Setting.OIDC_ISSUER, needed));
        requireWith(settings, Setting.OIDC_DEVICE_CLIENT_SECRET, Setting.OIDC_DEVICE_CLIENT_ID);
        var client = new Client(settings.text(Setting.OIDC_CLIENT_ID), settings.text(Setting.OIDC_CLIENT_SECRET));
        String deviceId = settings.text(Setting.OIDC_DEVICE_CLIENT_ID);
        Client device =
                deviceId.isEmpty() ? client : new Client(deviceId, settings.text(Setting.OIDC_DEVICE_CLIENT_SECRET));
        return new NodeOidc(
                issuer(settings),
                client,
                device,
                Stream.concat(Stream.of("openid"), words(settings, Setting.OIDC_SCOPES))
                        .distinct()
                        .collect(Collectors.joining(" ")),
                Stream.concat(Stream.of(client.id(), device.id()), words(settings, Setting.OIDC_AUDIENCE))
                        .collect(Collectors.toUnmodifiableSet()),
                settings.text(Setting.OIDC_NAME_CLAIM),
                settings.text(Setting.OIDC_GROUPS_CLAIM),
                GroupGrants.from(settings),
                authorities(settings));
    }

    private static void requireWith(Settings settings, Setting given, Setting needed) {
        if (!settings.text(given).isEmpty() && settings.text(needed).isEmpty()) {
            throw new ConfigException(
                    settings.name(given) + " is set without " + needed.key() + "; set both or neither");
        }
    }

    private static String issuer(Settings settings) {
        String text = settings.text(Setting.OIDC_ISSUER);
        String given = settings.name(Setting.OIDC_ISSUER) + " is '" + text + "'";
        try {
            URI url = URI.create(text);
            if (!isSecure(url) || url.getQuery() != null || url.getFragment() != null) {
                throw new ConfigException(
                        given + "; use an https URL without a query (http is allowed only on loopback)");
            }
        } catch (IllegalArgumentException e) {
            throw new ConfigException(given + ", which is not a URL: " + e.getMessage());
        }
        // The consoles of providers display the URL of the discovery document.
        return text.endsWith(DISCOVERY) ? text.substring(0, text.length() - DISCOVERY.length()) : text;
    }

    private static Stream<String> words(Settings settings, Setting setting) {
        return Arrays.stream(settings.text(setting).split("[,\\s]+")).filter(word -> !word.isEmpty());
    }

    private static List<X509Certificate> authorities(Settings settings) {
        try {
            return settings.text(Setting.OIDC_CA).isEmpty()
                    ? List.of()
                    : Pem.certificates(settings.path(Setting.OIDC_CA));
        } catch (PemException e) {
            throw new ConfigException(settings.name(Setting.OIDC_CA) + ": " + e.getMessage());
        }
    }
}
