package io.statehouse.node.security;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.Person;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.oidc.OidcProvider;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Authenticates callers that present a JWT, and audits the refusals. */
record Persons(OidcProvider provider, AuditLog audit) {
    private static final Duration KEY_WAIT = Duration.ofSeconds(2);

    /** Returns null if the call has no JWT. Throws if the JWT is invalid or grants nothing. */
    @Nullable
    Authority authenticate(AccessPolicy.Arrival arrival) {
        String jwt = TokenText.jwt(arrival.authorization());
        if (jwt == null) {
            return null;
        }
        Person person;
        try {
            // HTTP calls have their own virtual threads. gRPC calls share threads, so they get NOT_READY and are
            // retried.
            person = provider.verify(jwt, Thread.currentThread().isVirtual() ? KEY_WAIT : Duration.ZERO);
        } catch (ServiceException e) {
            if (e.kind() == ErrorKind.UNAUTHENTICATED) {
                audit.denied("", arrival, "no valid sign-in", AccessPolicy.About.NOTHING);
            }
            throw e;
        }
        Authority authority = authority(person, jwt, arrival);
        if (person.grants().isEmpty()) {
            audit.denied(authority.audited(), arrival, "no mapped group", AccessPolicy.About.NOTHING);
            throw provider.noAccess(person, jwt);
        }
        return authority;
    }

    /** Returns the caller if its JWT has been verified before and is still valid; checks no signature. */
    @Nullable
    Authority recall(AccessPolicy.Arrival arrival) {
        String jwt = TokenText.jwt(arrival.authorization());
        Person person = jwt == null ? null : provider.recall(jwt);
        return jwt == null || person == null || !provider.isActive(person) ? null : authority(person, jwt, arrival);
    }

    private static Authority authority(Person person, String jwt, AccessPolicy.Arrival arrival) {
        // The prefix keeps a token whose creator chose the same hash from sharing the person's staged transactions.
        return new Authority(
                person.recordedName(), Person.PREFIX + TokenText.sha256(person.subject()), jwt, arrival, person);
    }
}
