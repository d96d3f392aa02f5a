package io.statehouse.cli.credentials;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.SignInClient;
import java.util.List;
import java.util.Locale;

/**
 * A saved sign-in, without its bearer token.
 *
 * @param fingerprint identifies the cluster
 * @param addresses the only addresses for which the tokens may be used, each with its scheme
 * @param renewMillis when to renew the bearer token, by this machine's clock
 */
record Login(
        String fingerprint,
        List<String> addresses,
        String name,
        String refreshToken,
        long renewMillis,
        long expiresMillis) {
    static Login of(String fingerprint, List<String> addresses, SignInClient.Tokens tokens) {
        long now = System.currentTimeMillis();
        long life = tokens.life().toMillis();
        return new Login(fingerprint, addresses, tokens.name(), tokens.refreshToken(), now + life * 3 / 4, now + life);
    }

    /** Includes the scheme, so that tokens obtained over TLS are never sent in plaintext. */
    static List<String> addressesOf(ClientOptions options) {
        String scheme = options.access().tls() == null ? "grpc://" : "grpcs://";
        return options.endpoints().stream()
                .map(endpoint -> scheme
                        + endpoint.substring(endpoint.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT))
                .sorted()
                .toList();
    }

    boolean needsRenewal() {
        return !refreshToken.isEmpty() && System.currentTimeMillis() >= renewMillis;
    }

    boolean isExpired() {
        return System.currentTimeMillis() >= expiresMillis;
    }

    @Override
    public String toString() {
        return name + " at " + addresses;
    }
}
