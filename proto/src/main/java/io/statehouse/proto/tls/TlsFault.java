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
 * Why a TLS connection did not come about, read from what Java's own TLS, Netty and OpenSSL throw: their words name neither the
 * file nor the setting that is to be changed.
 *
 * @param detail a date or the names of a certificate, where they matter; empty otherwise
 */
public record TlsFault(Kind kind, String detail) {
    private static final int CAUSES_MAX = 16;
    private static final Pattern NAMES = Pattern.compile("subjectAlternativeNames=\\[([^\\]]*)]");

    /** What two sides did not agree about. */
    public enum Kind {
        /** The other side does not speak TLS. */
        NO_TLS,
        /** Its certificate is of an authority that is not trusted here. */
        UNKNOWN_AUTHORITY,
        /** Its certificate is for other hosts. */
        OTHER_HOST,
        /** Its certificate has expired. */
        EXPIRED,
        /** Its certificate is not valid yet. */
        NOT_YET_VALID,
        /** It asks for a certificate and was shown none. */
        CERTIFICATE_WANTED,
        /** It does not accept the certificate that it was shown. */
        CERTIFICATE_REFUSED
    }

    /**
     * How things are called on this side.
     *
     * @param other who is spoken to: "the node"
     * @param authority the setting that names the authority that is trusted
     * @param certificate the settings that name the own certificate and its key
     */
    public record Names(String other, String authority, String certificate) {}

    /** Empty when the failure is of another kind. */
    public static Optional<TlsFault> of(Throwable failure) {
        Optional<TlsFault> found = Optional.empty();
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++) {
            Optional<TlsFault> fault = describe(cause);
            // A cause further down says more: a certificate that has expired is one that cannot be validated.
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
        // A signature fails where two authorities have one name.
        boolean isUnknown = cause instanceof CertPathBuilderException
                || (cause instanceof CertPathValidatorException
                        && (message.contains("trust anchor") || message.contains("signature check failed")));
        if (isUnknown) {
            return fault(Kind.UNKNOWN_AUTHORITY, "");
        }
        // Netty stands in the jars under three names.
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

    /** What the other side said before it closed the connection: "Received fatal alert: bad_certificate", or OpenSSL's words. */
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

    /** The cause and what to do, without the address, in one line. */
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
