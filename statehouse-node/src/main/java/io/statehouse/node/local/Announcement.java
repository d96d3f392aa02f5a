package io.statehouse.node.local;

import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Tells the launchers in the Python and TypeScript clients how to reach a local node. Launchers of other releases read
 * it too, so fields can only be added.
 *
 * @param address the gRPC address
 * @param token the access token; empty if the node requires none
 * @param handshake how to register as a user
 */
public record Announcement(long pid, String address, String httpUrl, String token, Users.Handshake handshake) {
    /** The token is in the fragment, which browsers do not send. */
    public String dashboardUrl() {
        return httpUrl + "/ui/" + (token.isEmpty() ? "" : "#token=" + token);
    }

    /** Returns the published form, one {@code name=value} per line. */
    String toText() {
        return String.join(
                "\n",
                "pid=" + pid,
                "address=" + address,
                "http_url=" + httpUrl,
                "dashboard_url=" + dashboardUrl(),
                "token=" + token,
                "user_port=" + handshake.port(),
                "user_request=" + handshake.request(),
                "user_response=" + handshake.response(),
                "");
    }

    /** Returns a script that points {@code statehousectl} and the clients at the node. */
    String toShell() {
        return "export STATEHOUSE_ADDRESS='" + address + "' STATEHOUSE_HTTP_URL='" + httpUrl + "' STATEHOUSE_TOKEN='"
                + token + "'\n";
    }

    /** Returns null if the text is empty or damaged. */
    static @Nullable Announcement parse(String text) throws IOException {
        var fields = new Properties();
        try {
            fields.load(new StringReader(text));
            return new Announcement(
                    Long.parseLong(fields.getProperty("pid", "")),
                    fields.getProperty("address", ""),
                    fields.getProperty("http_url", ""),
                    fields.getProperty("token", ""),
                    new Users.Handshake(
                            Integer.parseInt(fields.getProperty("user_port", "")),
                            fields.getProperty("user_request", ""),
                            fields.getProperty("user_response", "")));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "process " + pid + " at " + address;
    }
}
