package io.statehouse.node.security;

import io.statehouse.statemachine.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A token as presented by a caller: {@code sh1.NAME.SECRET}; any other text is a secret without a name.
 *
 * @param text the complete token
 */
record TokenText(String name, String secretSha256, String text) {
    private static final String BEARER = "Bearer ";
    private static final String FORMAT = "sh1.";
    private static final int CHARACTERS_MAX = 512;

    /** Parses an Authorization header, or returns null if it holds no well-formed bearer token. */
    static @Nullable TokenText parse(@Nullable String authorization) {
        if (authorization == null
                || authorization.length() > CHARACTERS_MAX
                || !authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return null;
        }
        String text = authorization.substring(BEARER.length()).strip();
        if (!text.startsWith(FORMAT)) {
            return new TokenText("", sha256(text), text);
        }
        int end = text.indexOf('.', FORMAT.length());
        return end <= FORMAT.length()
                ? null
                : new TokenText(text.substring(FORMAT.length(), end), sha256(text.substring(end + 1)), text);
    }

    /** Returns the bearer token of an Authorization header if it has the dots of a JWT and is not a Statehouse token; else null. */
    static @Nullable String jwt(@Nullable String authorization) {
        if (authorization == null || !authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return null;
        }
        String text = authorization.substring(BEARER.length()).strip();
        return text.startsWith(FORMAT) || text.indexOf('.') == text.lastIndexOf('.') ? null : text;
    }

    static String sha256(String secret) {
        return HexFormat.of().formatHex(Sha256.of(secret.getBytes(StandardCharsets.UTF_8)));
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "token " + name;
    }
}
