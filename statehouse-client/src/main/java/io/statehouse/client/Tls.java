package io.statehouse.client;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files for TLS connections.
 *
 * @param authorities the CA certificates to trust, or null for the JDK's default trust store
 * @param certificate the client certificate for mutual TLS, or null for none
 * @param key the certificate's unencrypted private key, or null if there is no certificate
 */
public record Tls(
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key) {
    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if only one of {@code certificate} and {@code key} is given
     */
    public Tls {
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException("a certificate and its key must be given together");
        }
    }

    /**
     * {@return a configuration that trusts the given CAs and presents no client certificate}
     *
     * @param authorities the PEM file of CA certificates
     */
    public static Tls of(Path authorities) {
        return new Tls(authorities, null, null);
    }
}
