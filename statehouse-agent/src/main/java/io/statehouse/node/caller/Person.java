package io.statehouse.node.caller;

import io.statehouse.statemachine.Grant;
import java.text.Normalizer;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A caller whose identity the OpenID Connect provider has verified.
 *
 * @param subject the provider's permanent id of the person, whose name may change
 * @param grants empty if none of the groups is mapped
 */
public record Person(String name, String subject, List<String> groups, List<Grant> grants, long expiresMillis) {
    /** Marks a verified name in records. The name of a token cannot contain a colon. */
    public static final String PREFIX = "oidc:";

    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Z}\\p{M}]");

    public Person {
        groups = List.copyOf(groups);
        grants = List.copyOf(grants);
    }

    /** Returns the name under which this person's actions are recorded. */
    public String recordedName() {
        return PREFIX + name;
    }

    /** Returns whether a name begins with the prefix, ignoring case, width, accents and invisible characters. */
    public static boolean looksVerified(String name) {
        return INVISIBLE
                .matcher(Normalizer.normalize(name, Normalizer.Form.NFKD))
                .replaceAll("")
                .regionMatches(true, 0, PREFIX, 0, PREFIX.length());
    }
}
