package io.statehouse.node.oidc;

import com.nimbusds.jwt.JWTClaimsSet;
import io.statehouse.node.caller.Person;
import io.statehouse.node.config.NodeOidc;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the claims of a token whose signature is valid, and maps them to a person. */
record Claims(NodeOidc config, JWTClaimsSet claims) {
    /** A new token must work although the provider's clock is slightly ahead. Expiry has no such allowance. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    /** With its prefix, a name must fit the author of a score. */
    private static final int NAME_BYTES_MAX = 250;

    private static final int SUBJECT_BYTES_MAX = 255;
    private static final String EMAIL = "email";

    Person person(String issuer, Instant now) {
        if (!issuer.equals(claims.getIssuer())) {
            throw SignInRefusals.invalid("its issuer is " + claims.getIssuer() + ", not " + issuer + " (oidc.issuer)");
        }
        if (config.audiences().stream().noneMatch(claims.getAudience()::contains)) {
            throw SignInRefusals.invalid("its audience " + claims.getAudience()
                    + " is not in oidc.client.id or oidc.audience; send the ID token that was issued for Statehouse");
        }
        if (claims.getExpirationTime() == null) {
            throw SignInRefusals.invalid("it has no expiry (exp)");
        }
        if (claims.getNotBeforeTime() != null
                && claims.getNotBeforeTime().toInstant().isAfter(now.plus(CLOCK_SKEW))) {
            throw SignInRefusals.invalid(
                    "it is not valid before " + claims.getNotBeforeTime().toInstant() + "; check the node's clock");
        }
        requireVerifiedEmail();
        List<String> groups = groups();
        return new Person(
                text(config.nameClaim(), NAME_BYTES_MAX, "; add it at the provider, or change oidc.name.claim"),
                text("sub", SUBJECT_BYTES_MAX, ""),
                groups,
                groups.stream()
                        .flatMap(group -> config.grants().getOrDefault(group, List.of()).stream())
                        .distinct()
                        .toList(),
                claims.getExpirationTime().toInstant().toEpochMilli());
    }

    /** People can often enter any address. Some providers omit the flag, which is tolerated for a name but not for grants. */
    private void requireVerifiedEmail() {
        Object flag = claims.getClaim("email_verified");
        boolean isNeeded = config.groupsClaim().equals(EMAIL)
                || (flag != null && config.nameClaim().equals(EMAIL));
        if (isNeeded && !String.valueOf(flag).equals("true")) {
            throw SignInRefusals.invalid("its email address is not verified; verify it at the provider");
        }
    }

    private String text(String claim, int bytesMax, String remedy) {
        if (!(find(claims.getClaims(), claim) instanceof String text) || text.isBlank()) {
            throw SignInRefusals.invalid("it has no claim " + claim + remedy);
        }
        if (text.getBytes(StandardCharsets.UTF_8).length > bytesMax) {
            throw SignInRefusals.invalid("its claim " + claim + " is longer than " + bytesMax + " bytes");
        }
        return text;
    }

    private List<String> groups() {
        Object value = find(claims.getClaims(), config.groupsClaim());
        Stream<?> items = value instanceof List<?> list ? list.stream() : Stream.ofNullable(value);
        return items.filter(String.class::isInstance).map(String.class::cast).toList();
    }

    /** Tries the whole name first, because custom claims are often named by a URL. */
    private static @Nullable Object find(Map<?, ?> members, String path) {
        int dot = path.indexOf('.');
        return !members.containsKey(path) && dot > 0 && members.get(path.substring(0, dot)) instanceof Map<?, ?> nested
                ? find(nested, path.substring(dot + 1))
                : members.get(path);
    }
}
