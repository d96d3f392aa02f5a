package io.statehouse.node.caller;

/**
 * The authenticated caller and the call that it came by.
 *
 * @param name of the token; empty = an anonymous caller
 * @param secretSha256 of the token that was shown: another one may have its name later
 * @param shown the token itself, to be shown to the node that a call is sent on to
 */
public record Authority(String name, String secretSha256, String shown, AccessPolicy.Arrival arrival) {
    /** The account that the call is charged to: the token, or the connection where there is none. */
    public String account() {
        return name.isEmpty() ? "connection " + arrival.peer() : "token " + name;
    }

    /** Never the token. */
    @Override
    public String toString() {
        return (name.isEmpty() ? "nobody" : name) + " by " + arrival;
    }
}
