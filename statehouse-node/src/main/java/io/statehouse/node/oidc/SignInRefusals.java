package io.statehouse.node.oidc;

import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The errors for callers that present a JWT. */
final class SignInRefusals {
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
}
