package io.statehouse.proto.tls;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The cause of a failed TLS handshake, derived from JDK, Netty and OpenSSL exceptions, whose messages name neither the
 * file nor the setting to change.
 *
 * @param detail a certificate's date or names, if relevant; otherwise empty
 */
public record TlsFault(Kind kind, String detail) {
    private static final int CAUSES_MAX = 16;
    private static final Pattern NAMES = Pattern.compile("subjectAlternativeNames=\\[([^\\]]*)]");

    /** The kind of handshake failure. */
    public enum Kind {
        /** The peer does not use TLS. */
        NO_TLS,
        /** The peer's certificate is signed by an untrusted CA. */
        UNKNOWN_AUTHORITY,
        /** The peer's certificate is for other hosts. */
        OTHER_HOST,
        /** The peer's certificate has expired. */
        EXPIRED,
        /** The peer's certificate is not valid yet. */
        NOT_YET_VALID,
        /** The peer requires a client certificate and received no usable one. */
        CERTIFICATE_WANTED,
        /** The peer rejected this side's certificate. */
        CERTIFICATE_REFUSED
    }

    /**
     * The names to use in messages on this side.
     *
     * @param other the peer, such as "the node"
     * @param authority the setting for the trusted CA
     * @param certificate the settings for this side's certificate and key
     */
    public record Names(String other, String authority, String certificate) {}

    /** Classifies a failure. Returns empty if it is not a recognized TLS failure. */
    public static Optional<TlsFault> of(Throwable failure) {
        Optional<TlsFault> found = Optional.empty();
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++) {
            Optional<TlsFault> fault = describe(cause);
            // A deeper cause is more specific: for example, an expired certificate also fails validation.
            found = fault.isPresent() && !isSame(found, fault) ? fault : found;
            cause = cause.getCause();
        }
        return found;
    }

    private static boolean isSame(Optional<TlsFault> one, Optional<TlsFault> other) {
        return one.map(TlsFault::kind).equals(other.map(TlsFault::kind));
    }

    private static Optional<TlsFault> describe(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof CertificateExpiredException) {
            return fault(Kind.EXPIRED, message);
        }
        if (cause instanceof CertificateNotYetValidException) {
            return fault(Kind.NOT_YET_VALID, message);
        }
        if (message.startsWith("No subject alternative") || message.startsWith("No name matching")) {
            Matcher names = NAMES.matcher(message);
            return fault(Kind.OTHER_HOST, names.find() ? hosts(names.group(1)) : message);
        }
        // The signature check fails when two CAs have the same name.
        boolean isUnknown = cause instanceof CertPathBuilderException
                || (cause instanceof CertPathValidatorException
                        && (message.contains("trust anchor") || message.contains("signature check failed")));
        if (isUnknown) {
            return fault(Kind.UNKNOWN_AUTHORITY, "");
        }
        // Match by simple name, because the jars contain Netty under three package names.
        if (cause.getClass().getSimpleName().equals("NotSslRecordException")
                || message.startsWith("Unsupported or unrecognized SSL message")) {
            return fault(Kind.NO_TLS, "");
        }
        return alert(message.toUpperCase(Locale.ROOT));
    }

    private static String hosts(String names) {
        return Arrays.stream(names.split(", "))
                .filter(name -> !name.startsWith("URI:"))
                .map(name -> name.substring(name.indexOf(':') + 1))
                .collect(Collectors.joining(", "));
    }

    /** Classifies the peer's TLS alert, such as "Received fatal alert: bad_certificate" or OpenSSL's equivalent. */
    private static Optional<TlsFault> alert(String message) {
        if (!message.contains("ALERT")) {
            return Optional.empty();
        }
        if (message.contains("CERTIFICATE_REQUIRED") || message.contains("BAD_CERTIFICATE")) {
            return fault(Kind.CERTIFICATE_WANTED, "");
        }
        boolean isRefused = message.contains("CERTIFICATE_UNKNOWN")
                || message.contains("CERTIFICATE_EXPIRED")
                || message.contains("UNSUPPORTED_CERTIFICATE")
                || message.contains("UNKNOWN_CA");
        return isRefused ? fault(Kind.CERTIFICATE_REFUSED, "") : Optional.empty();
    }

    private static Optional<TlsFault> fault(Kind kind, String detail) {
        return Optional.of(new TlsFault(kind, detail));
    }

    /** Returns one line with the cause and the remedy, without the address. */
    public String describe(Names names) {
        String certificate = "the certificate of " + names.other();
        return switch (kind) {
            case NO_TLS ->
                names.other()
                        + " does not use TLS on this port; remove the TLS settings here, or give it a certificate";
            case UNKNOWN_AUTHORITY ->
                certificate + " is signed by an untrusted CA; specify the CA certificate with " + names.authority();
            case OTHER_HOST ->
                certificate + " is for other names (" + detail
                        + "); connect by one of them, or issue a certificate for this name";
            case EXPIRED -> certificate + " has expired (" + detail + "); renew it, or correct this machine's clock";
            case NOT_YET_VALID -> certificate + " is not valid yet (" + detail + "); check the clocks of both machines";
            case CERTIFICATE_WANTED ->
                names.other()
                        + " requires a client certificate and received no usable one; specify a certificate and its"
                        + " key with " + names.certificate();
            case CERTIFICATE_REFUSED ->
                names.other() + " rejected the certificate from " + names.certificate()
                        + ": it has expired, or is signed by a CA that is not trusted there";
        };
    }
}
