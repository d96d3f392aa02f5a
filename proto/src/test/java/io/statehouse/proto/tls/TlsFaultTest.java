package io.statehouse.proto.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** What real nodes and clients throw is looked at by TlsMistakesTest; here is what they cannot be brought to. */
class TlsFaultTest {
    private static final TlsFault.Names NAMES = new TlsFault.Names("the node", "--tls-ca", "--tls-cert");

    private static TlsFault.Kind kindOf(Throwable cause) {
        var failure = new SSLHandshakeException("General OpenSslEngine problem");
        failure.initCause(cause);
        return TlsFault.of(new IOException(failure)).map(TlsFault::kind).orElse(null);
    }

    @Test
    void theDeepestCauseCounts() {
        var invalid =
                new CertPathValidatorException("validity check failed", new CertificateExpiredException("NotAfter: x"));

        assertThat(kindOf(invalid)).isEqualTo(TlsFault.Kind.EXPIRED);
        assertThat(kindOf(new CertificateNotYetValidException("NotBefore: x"))).isEqualTo(TlsFault.Kind.NOT_YET_VALID);
        assertThat(kindOf(new CertPathValidatorException("signature check failed")))
                .isEqualTo(TlsFault.Kind.UNKNOWN_AUTHORITY);
    }

    @Test
    void aCertificateForOthersNamesThemAndNoUri() {
        var failure = new CertificateException(
                "No subject alternative names matching IP address 10.0.0.1 found for"
                        + " peerHost=10.0.0.1 in the chain: 1. subjectAlternativeNames=[URI:urn:statehouse:node:n1, DNS:n1, IP:::1], CN=n1.",
                new CertificateException("No subject alternative names matching IP address 10.0.0.1 found"));

        assertThat(TlsFault.of(failure)).hasValue(new TlsFault(TlsFault.Kind.OTHER_HOST, "n1, ::1"));
        assertThat(TlsFault.of(failure).orElseThrow().describe(NAMES))
                .contains("(n1, ::1)")
                .hasLineCount(1);
    }

    @Test
    void alertsOfJavaAndOfOpenSslAreTheSame() {
        assertThat(kindOf(new SSLException("Received fatal alert: certificate_required")))
                .isEqualTo(TlsFault.Kind.CERTIFICATE_WANTED);
        assertThat(kindOf(new SSLException(
                        "error:10000416:SSL routines:OPENSSL_internal:SSLV3_ALERT_CERTIFICATE_UNKNOWN")))
                .isEqualTo(TlsFault.Kind.CERTIFICATE_REFUSED);
        assertThat(kindOf(new SSLException("Received fatal alert: unknown_ca")))
                .isEqualTo(TlsFault.Kind.CERTIFICATE_REFUSED);
    }

    @Test
    void anythingElseIsNoFaultOfTls() {
        assertThat(TlsFault.of(new IOException("Connection reset by peer"))).isEmpty();
        assertThat(TlsFault.of(new SSLException("Received fatal alert: close_notify")))
                .isEmpty();
    }
}
