package io.statehouse.node.caller;

import io.statehouse.proto.text.GrantText;
import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The audit description of what an administrative call changes, as space-separated {@code name=value} parts. It
 * contains names, grants and limits, but never a secret.
 */
public record Subject(String text) {
    private static final int SHOWN_FIRST = '!';
    private static final int SHOWN_LAST = '~';

    /** The grant separator, the closing quote and the escape character. */
    private static final String ESCAPED = ",\"\\";

    /** Creates a subject with one part. */
    public static Subject of(String name, String value) {
        return new Subject(name + "=" + word(value));
    }

    /** Returns this subject with one more numeric part. */
    public Subject and(String name, long value) {
        return new Subject(text + " " + name + "=" + value);
    }

    /** Returns this subject with one more part. */
    public Subject and(String name, String value) {
        return new Subject(text + " " + name + "=" + word(value));
    }

    /** Returns this subject with the SHA-256 of a text, which lets an auditor search for a name that the log must not reveal. */
    public Subject andHashOf(String name, String secret) {
        return and(name + "_sha256", sha256(secret));
    }

    /** Returns the hash under which the audit log refers to a key. */
    public static String hashOf(Key key) {
        return sha256(key.agent().namespace() + "\n" + key.agent().id() + "\n" + key.name());
    }

    private static String sha256(String text) {
        return HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Describes the creation of a token. */
    public static Subject made(AccessToken token) {
        String expires = token.expiresMillis() == 0 ? "never" : Instant.ofEpochMilli(token.expiresMillis()) + "";
        return new Subject("token=" + word(token.name()) + " grants=" + grants(token.grants()) + " expires=" + expires);
    }

    /** Describes a revocation, including the token's grants. The token is null if none has the name. */
    public static Subject revoked(String name, @Nullable AccessToken token) {
        return new Subject(
                "token=" + word(name) + " revoked_grants=" + (token == null ? "none" : grants(token.grants())));
    }

    /** An expired token that is deleted to make room for another. */
    public static Subject expired(AccessToken token) {
        return new Subject("expired_token=" + word(token.name()) + " grants=" + grants(token.grants()));
    }

    /** Describes a leadership transfer; an empty id means any other member. */
    public static Subject leader(String memberId) {
        return of("leader", memberId.isEmpty() ? "any" : memberId);
    }

    private static String grants(List<Grant> grants) {
        return grants.stream()
                .map(grant -> new GrantText(
                                grant.role().name().toLowerCase(Locale.ROOT),
                                word(grant.namespace()),
                                grant.tools().stream().map(Subject::word).toList())
                        .toString())
                .collect(Collectors.joining(","));
    }

    /** Escapes arbitrary text, such as a namespace, into a single unambiguous word. */
    static String word(String text) {
        StringBuilder word = new StringBuilder(text.length());
        for (int index = 0; index < text.length(); index++) {
            char next = text.charAt(index);
            boolean isShown = next >= SHOWN_FIRST && next <= SHOWN_LAST && ESCAPED.indexOf(next) < 0;
            word.append(isShown ? String.valueOf(next) : String.format(Locale.ROOT, "\\u%04x", (int) next));
        }
        return word.toString();
    }
}
