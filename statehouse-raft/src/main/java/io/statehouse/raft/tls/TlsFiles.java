package io.statehouse.raft.tls;

import io.statehouse.proto.tls.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files for one side of a TLS connection.
 *
 * @param certificate this side's certificate, followed by any intermediates
 * @param key the certificate's unencrypted private key
 * @param authorities the CA certificates trusted for the other side, or null for the JDK's default trust store
 */
public record TlsFiles(Path certificate, Path key, @Nullable Path authorities) {
    /**
     * Reads the files and returns the earliest expiry in the certificate chain.
     *
     * @throws IOException if the files are unusable together, in which case a node keeps its previous certificate
     */
    public Instant validUntil() throws IOException, GeneralSecurityException {
        if (authorities != null) {
            List<X509Certificate> _ = Pem.certificates(authorities);
        }
        return Pem.identity(certificate, key).chain().stream()
                .map(each -> each.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow(() -> new GeneralSecurityException(certificate + " contains no certificate"));
    }

    /** Returns a warning if the certificate has expired or is not valid yet. */
    Optional<String> validityWarning() throws IOException {
        X509Certificate own = Pem.identity(certificate, key).chain().get(0);
        try {
            own.checkValidity();
            return Optional.empty();
        } catch (CertificateExpiredException e) {
            return Optional.of("the certificate " + certificate + " expired at "
                    + own.getNotAfter().toInstant()
                    + ", so peers reject it; replace the file (no restart is needed), or correct this machine's"
                    + " clock");
        } catch (CertificateNotYetValidException e) {
            return Optional.of("the certificate " + certificate + " is not valid before "
                    + own.getNotBefore().toInstant() + ", so peers reject it; correct this machine's clock");
        }
    }
}
