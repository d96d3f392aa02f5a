package io.statehouse.node.oidc;

import io.statehouse.node.caller.Person;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The errors for callers that present a JWT. */
final class SignInRefusals {
    private static final int GROUPS_SHOWN_MAX = 5;
    private static final int GROUP_CHARS_MAX = 64;

    private SignInRefusals() {}

    static ServiceException invalid(String reason) {
        return new ServiceException(ErrorKind.UNAUTHENTICATED, "the sign-in token is refused: " + reason, Map.of());
    }

    static ServiceException unavailable(@Nullable String failure) {
        return Refusals.notReady(
                failure == null
                        ? "this node is loading the identity provider's keys"
                        : "the identity provider is unavailable: " + failure);
    }

    /** Lists the groups, because the provider may spell them differently from oidc.grants: as paths or as ids. */
    static ServiceException noAccess(Person person, String claim) {
        String reason = person.groups().isEmpty()
                ? "the provider sent no groups in the claim '" + claim + "' (oidc.groups.claim)"
                : "oidc.grants maps none of their groups (" + abridged(person.groups()) + ")";
        return denied(person, reason + "; ask an administrator for access");
    }

    static ServiceException groupOverage(Person person) {
        return denied(
                person,
                "the provider left their groups out of the token, as Entra ID does above 200 groups (group overage);"
                        + " ask an administrator to send only the groups assigned to the application,"
                        + " or to use app roles (oidc.groups.claim = roles)");
    }

    private static ServiceException denied(Person person, String reason) {
        return new ServiceException(ErrorKind.PERMISSION_DENIED, person.name() + " has no access: " + reason, Map.of());
    }

    private static String abridged(List<String> groups) {
        String shown = groups.stream()
                .limit(GROUPS_SHOWN_MAX)
                .map(group -> group.length() > GROUP_CHARS_MAX ? group.substring(0, GROUP_CHARS_MAX) + "..." : group)
                .collect(Collectors.joining(", "));
        return groups.size() > GROUPS_SHOWN_MAX
                ? shown + " and " + (groups.size() - GROUPS_SHOWN_MAX) + " more"
                : shown;
    }
}
