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
 * Where the certificates of one side of a connection lie, all as PEM.
 *
 * @param certificate its own certificate, then those that lead to the authority
 * @param key the private key of the first certificate, unencrypted
 * @param authorities the certificates of those who may vouch for the other side; null = those that Java brings
 */
public record TlsFiles(Path certificate, Path key, @Nullable Path authorities) {
    /**
     * When the first certificate of the chain, as it lies there now, ceases to be valid.
     *
     * @throws IOException when the files cannot be used together, so that a node goes on with an earlier certificate
     */
    public Instant validUntil() throws IOException, GeneralSecurityException {
        if (authorities != null) {
            List<X509Certificate> unused = Pem.certificates(authorities);
        }
        return Pem.identity(certificate, key).chain().stream()
                .map(each -> each.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow(() -> new GeneralSecurityException(certificate + " contains no certificate"));
    }

    /** What others will have against the certificate now; empty when it is in force. */
    Optional<String> complaint() throws IOException {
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
