package io.statehouse.node.local;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Tells the launchers in the Python and TypeScript clients how to reach a local node. Launchers of other releases read
 * it too, so fields can only be added.
 *
 * @param address the gRPC address
 * @param token the access token; empty if the node requires none
 * @param handshake how to register as a user
 * @param isArchived whether the node has an {@code archive.url}
 */
public record Announcement(
        long pid, String address, String httpUrl, String token, Users.Handshake handshake, boolean isArchived) {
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
                "user_proof_prefix=" + LocalDirectory.proofPrefix(pid),
                "archived=" + isArchived,
                "");
    }

    /**
     * Returns a script that points {@code statehousectl} and the clients at the node. A copy of the script fails instead.
     *
     * @param directory the real path of the directory that holds the script
     */
    String toShell(Path directory) {
        String quoted = "'" + directory.toString().replace("'", "'\\''") + "'";
        // Bash and zsh tell a sourced script its path. Other shells keep the file open, which Linux shows.
        return String.format(Locale.ROOT, """
                _statehouse_own=%s
                _statehouse_env="${BASH_SOURCE:-$0}"
                [ -n "${BASH_VERSION:-}${ZSH_VERSION:-}" ] ||
                  _statehouse_env="$(readlink /proc/$$/fd/* 2>/dev/null | sed -n '\\|/local/env$|p')"
                if [ -n "$_statehouse_env" ] && [ -e "${_statehouse_env%%env}lock" ] && [ -e "$_statehouse_own" ] &&
                  ! [ "${_statehouse_env%%env}." -ef "$_statehouse_own" ]; then
                echo "statehouse: $_statehouse_env was copied from $_statehouse_own; open the copy with local() first" >&2
                unset _statehouse_own _statehouse_env
                false
                else
                unset _statehouse_own _statehouse_env
                export STATEHOUSE_ADDRESS='%s' STATEHOUSE_HTTP_URL='%s' STATEHOUSE_TOKEN='%s'
                fi
                """, quoted, address, httpUrl, token);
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
                            fields.getProperty("user_response", "")),
                    Boolean.parseBoolean(fields.getProperty("archived", "")));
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
