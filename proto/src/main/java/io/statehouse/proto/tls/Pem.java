package io.statehouse.proto.tls;

import io.statehouse.proto.file.FileProblem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads certificates and unencrypted PKCS #8, PKCS #1 or SEC 1 keys from PEM files, in any order and text encoding. */
public final class Pem {
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([^-]*)-----END \\1PRIVATE KEY-----");
    private static final Pattern LOCKED = Pattern.compile("BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED");
    private static final Pattern OTHER_KEY = Pattern.compile("-----BEGIN [A-Z]+ PRIVATE KEY-----");
    private static final int LINE_CHARACTERS = 64;
    private static final byte[] PROBE = "statehouse".getBytes(StandardCharsets.US_ASCII);

    private Pem() {}

    /**
     * A certificate chain with its private key.
     *
     * @param chain the certificate, followed by its issuers
     * @param key the certificate's private key
     */
    public record Identity(List<X509Certificate> chain, PrivateKey key) {
        public Identity {
            chain = List.copyOf(chain);
        }

        /** Returns the key as PKCS #8 PEM, in the same format as {@link #text}. */
        public String keyText() {
            return block("PRIVATE KEY", key.getEncoded());
        }
    }

    /**
     * Returns the certificates in a file, in order.
     *
     * @throws PemException if the file contains none or cannot be read
     */
    public static List<X509Certificate> certificates(Path file) throws PemException {
        byte[] bytes = read(file);
        String text = new String(bytes, StandardCharsets.US_ASCII);
        List<X509Certificate> found = new ArrayList<>();
        try {
            Matcher blocks = CERTIFICATE.matcher(text);
            while (blocks.find()) {
                found.add(certificate(blocks.group().getBytes(StandardCharsets.US_ASCII)));
            }
            if (found.isEmpty() && !text.contains("-----BEGIN")) {
                // Not PEM, so try DER.
                found.add(certificate(bytes));
            }
        } catch (CertificateException e) {
            throw new PemException(
                    file + " contains no readable certificate; inspect it with: openssl x509 -in " + file
                            + " -noout -text",
                    e);
        }
        if (found.isEmpty()) {
            boolean isKey = text.contains("PRIVATE KEY-----");
            throw new PemException(
                    file + " contains no certificate" + (isKey ? " but a key; are the two files swapped?" : ""));
        }
        return List.copyOf(found);
    }

    private static X509Certificate certificate(byte[] encoded) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }

    /**
     * Loads a key and the certificate that matches it, wherever that is in the file.
     *
     * @throws PemException if a file has the wrong contents, or the key matches no certificate
     */
    public static Identity identity(Path certificate, Path key) throws PemException {
        List<X509Certificate> certificates = certificates(certificate);
        Function<PublicKey, byte[]> encoding = key(key);
        for (X509Certificate each : certificates) {
            PrivateKey found = keyOf(each.getPublicKey(), encoding.apply(each.getPublicKey()));
            if (found != null) {
                return new Identity(chain(each, certificates), found);
            }
        }
        throw new PemException(key + " is not the key of the certificate " + certificate + "; use a matching pair");
    }

    /** Builds a chain by following the issuers from a certificate. */
    private static List<X509Certificate> chain(X509Certificate first, List<X509Certificate> all) {
        List<X509Certificate> chain = new ArrayList<>(List.of(first));
        for (X509Certificate last = first; last != null; ) {
            var issuer = last.getIssuerX500Principal();
            last = all.stream()
                    .filter(each -> each.getSubjectX500Principal().equals(issuer) && !chain.contains(each))
                    .findFirst()
                    .orElse(null);
            if (last != null) {
                chain.add(last);
            }
        }
        return chain;
    }

    /** Reads a private key. The function encodes it as PKCS #8, given its public key. */
    private static Function<PublicKey, byte[]> key(Path file) throws PemException {
        String text = new String(read(file), StandardCharsets.US_ASCII);
        Matcher key = KEY.matcher(text);
        if (LOCKED.matcher(text).find()) {
            throw new PemException(
                    file + " is encrypted with a password, which is not supported; decrypt it with: openssl pkey -in "
                            + file + " -out NEW");
        }
        if (!key.find()) {
            boolean isOther = OTHER_KEY.matcher(text).find();
            throw new PemException(
                    isOther
                            ? file + " contains a key that is truncated, or is not PKCS #8, PKCS #1 (RSA) or SEC 1 (EC)"
                            : file + " contains no key (-----BEGIN PRIVATE KEY-----)"
                                    + (text.contains("BEGIN CERTIFICATE")
                                            ? " but a certificate; are the two files swapped?"
                                            : ""));
        }
        try {
            byte[] der = Base64.getMimeDecoder().decode(key.group(2));
            boolean isPkcs8 = key.group(1).isEmpty();
            return publicKey -> isPkcs8 ? der : Pkcs8.wrap(der, publicKey);
        } catch (IllegalArgumentException e) {
            throw new PemException(file + " contains an unreadable key; was it copied completely?", e);
        }
    }

    /** Decodes a private key. Returns null if it does not match the public key. */
    private static @Nullable PrivateKey keyOf(PublicKey of, byte[] encoded) {
        try {
            PrivateKey key =
                    KeyFactory.getInstance(of.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            return isPair(key, of) ? key : null;
        } catch (GeneralSecurityException e) {
            return null;
        }
    }

    private static boolean isPair(PrivateKey key, PublicKey of) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (of.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> of.getAlgorithm();
                });
        signature.initSign(key);
        signature.update(PROBE);
        byte[] signed = signature.sign();
        signature.initVerify(of);
        signature.update(PROBE);
        return signature.verify(signed);
    }

    /** Reads a file. For PEM, strips what editors add: byte-order marks, UTF-16 zero bytes and trailing blanks. */
    private static byte[] read(Path file) throws PemException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new PemException("there is no file " + file, e);
        } catch (AccessDeniedException e) {
            throw new PemException(
                    file + " is not readable by the user " + FileProblem.user()
                            + "; chown or chmod it and its parent directories",
                    e);
        } catch (IOException e) {
            throw new PemException(file + " cannot be read: " + FileProblem.of(e), e);
        }
        String text =
                new String(bytes, StandardCharsets.ISO_8859_1).replaceAll("[^\\t\\n\\r -~]|[ \\t]+(?=[\\r\\n])", "");
        return text.contains("-----BEGIN") ? text.getBytes(StandardCharsets.US_ASCII) : bytes;
    }

    /** Encodes certificates as standard PEM. */
    public static String text(List<X509Certificate> certificates) {
        var text = new StringBuilder();
        for (X509Certificate each : certificates) {
            try {
                text.append(block("CERTIFICATE", each.getEncoded()));
            } catch (CertificateException e) {
                throw new IllegalStateException("cannot encode a certificate or key that was just parsed", e);
            }
        }
        return text.toString();
    }

    private static String block(String what, byte[] encoded) {
        String lines = Base64.getMimeEncoder(LINE_CHARACTERS, new byte[] {'\n'}).encodeToString(encoded);
        return "-----BEGIN " + what + "-----\n" + lines + "\n-----END " + what + "-----\n";
    }
}
