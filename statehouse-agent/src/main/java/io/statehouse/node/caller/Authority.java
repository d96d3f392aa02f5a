package io.statehouse.node.caller;

import org.jspecify.annotations.Nullable;

/**
 * The authenticated caller and its incoming call.
 *
 * @param name the token's name, or a person's recorded name; empty for an anonymous caller
 * @param secretSha256 the hash of the presented token, since another token may later reuse the name; for a person, the
 *     hash of the subject, which survives a renewal of the token
 * @param shown the token itself, which is presented again when the call is forwarded
 * @param person null unless the caller signed in with OpenID Connect
 */
public record Authority(
        String name,
        String secretSha256,
        String shown,
        AccessPolicy.Arrival arrival,
        @Nullable Person person) {
    /** Creates a caller that is not a verified person. */
    public Authority(String name, String secretSha256, String shown, AccessPolicy.Arrival arrival) {
        this(name, secretSha256, shown, arrival, null);
    }

    /** Identifies the caller in the audit log. */
    public String audited() {
        return person == null ? name : Subject.word(name) + " sub=" + Subject.word(person.subject());
    }

    /** The account that the call is charged to: the token, or the connection where there is none. */
    public String account() {
        return name.isEmpty() ? "connection " + arrival.peer() : "token " + name;
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return (name.isEmpty() ? "nobody" : name) + " by " + arrival;
    }
}
