package io.statehouse.cli.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.statehouse.cli.input.UsageError;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Computes the symmetric ({@code v1}) signatures of the Standard Webhooks specification. */
final class WebhookSigner {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int KEY_BYTES_MIN = 24;
    private static final String REMEDY = "; generate one with: echo whsec_$(openssl rand -base64 32)";

    private final SecretKeySpec key;

    /** @param secret base64, optionally prefixed with {@code whsec_} */
    WebhookSigner(String secret) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(secret.strip().replaceFirst("^whsec_", ""));
        } catch (IllegalArgumentException e) {
            throw new UsageError("the webhook secret is not base64" + REMEDY, e);
        }
        if (bytes.length < KEY_BYTES_MIN) {
            throw new UsageError(
                    "the webhook secret is " + bytes.length + " bytes; the minimum is " + KEY_BYTES_MIN + REMEDY);
        }
        key = new SecretKeySpec(bytes, ALGORITHM);
    }

    /** Returns the value of the {@code webhook-signature} header. */
    String sign(String id, long unixSeconds, byte[] body) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update((id + "." + unixSeconds + ".").getBytes(UTF_8));
            return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(body));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }
}
