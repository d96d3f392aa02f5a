package io.statehouse.proto.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.PublicKey;
import java.util.Arrays;

/** Wraps a PKCS #1 (RSA) or SEC 1 (EC) private key in PKCS #8, the only encoding that the JDK reads. */
final class Pkcs8 {
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final int LONG_FORM = 0x80;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private Pkcs8() {}

    /** Returns the DER of a PrivateKeyInfo (RFC 5208) with the algorithm and curve of the public key. */
    static byte[] wrap(byte[] privateKey, PublicKey publicKey) {
        return element(SEQUENCE, VERSION_0, algorithm(publicKey.getEncoded()), element(OCTET_STRING, privateKey));
    }

    /** Returns the AlgorithmIdentifier, which is the first element of a SubjectPublicKeyInfo. */
    private static byte[] algorithm(byte[] publicKeyInfo) {
        int start = contentStart(publicKeyInfo, 0);
        int content = contentStart(publicKeyInfo, start);
        int length = content == start + 2
                ? publicKeyInfo[start + 1]
                : new BigInteger(1, Arrays.copyOfRange(publicKeyInfo, start + 2, content)).intValueExact();
        return Arrays.copyOfRange(publicKeyInfo, start, content + length);
    }

    private static int contentStart(byte[] der, int element) {
        int first = Byte.toUnsignedInt(der[element + 1]);
        return element + 2 + (first < LONG_FORM ? 0 : first - LONG_FORM);
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        var der = new ByteArrayOutputStream();
        der.write(tag);
        int lengthBytes = 1;
        if (length >= LONG_FORM) {
            lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            der.write(LONG_FORM + lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            der.write(length >>> (i * Byte.SIZE));
        }
        Arrays.stream(parts).forEach(der::writeBytes);
        return der.toByteArray();
    }
}
