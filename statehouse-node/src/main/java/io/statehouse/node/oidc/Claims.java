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
        requireAuthorizedParty();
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

    /** Returns whether the provider replaced the groups with a marker, as Entra ID does if there are too many. */
    boolean hasGroupOverage() {
        return (claims.getClaim("_claim_names") instanceof Map<?, ?> names && names.containsKey(config.groupsClaim()))
                || (config.groupsClaim().equals("groups")
                        && String.valueOf(claims.getClaim("hasgroups")).equals("true"));
    }

    /**
     * Refuses another application's token that merely lists our client among its audiences. A token for an audience of
     * oidc.audience is exempt: access tokens for an API are meant to be issued to other clients.
     */
    private void requireAuthorizedParty() {
        List<String> clients =
                List.of(config.client().id(), config.deviceClient().id());
        List<String> others = claims.getAudience().stream()
                .filter(audience -> audience != null && !clients.contains(audience))
                .toList();
        if (others.isEmpty() || others.stream().anyMatch(config.audiences()::contains)) {
            return;
        }
        if (!(claims.getClaim("azp") instanceof String party)) {
            throw SignInRefusals.invalid("it has the other audiences " + others
                    + " and no authorized party (azp); remove them at the provider, or add one to oidc.audience");
        }
        if (!config.audiences().contains(party)) {
            throw SignInRefusals.invalid("it was issued to the client " + party
                    + " (azp); send a token that was issued for Statehouse, or add that client to oidc.audience");
        }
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

    /** A dot may separate two names or belong to one, as in {@code kubernetes.io.namespace}. The whole name wins. */
    private static @Nullable Object find(Map<?, ?> members, String path) {
        if (members.containsKey(path)) {
            return members.get(path);
        }
        Object found = null;
        for (int dot = path.indexOf('.'); dot >= 0 && found == null; dot = path.indexOf('.', dot + 1)) {
            if (members.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = find(nested, path.substring(dot + 1));
            }
        }
        return found;
    }
}
