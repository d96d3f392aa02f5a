package io.statehouse.node.caller;

/**
 * The authenticated caller and its incoming call.
 *
 * @param name the token's name; empty for an anonymous caller
 * @param secretSha256 the hash of the presented token, since another token may later reuse the name
 * @param shown the token itself, which is presented again when the call is forwarded
 */
public record Authority(String name, String secretSha256, String shown, AccessPolicy.Arrival arrival) {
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
