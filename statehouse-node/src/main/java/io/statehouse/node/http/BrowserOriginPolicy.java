package io.statehouse.node.http;

import io.statehouse.proto.text.Printable;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Decides which web pages may call this node, using headers that a page cannot forge.
 *
 * <p>Any site can send requests to this port, and can point its own DNS name at it. The Host header must therefore name this
 * node, and the Origin must be this node or one that the operator allows.
 *
 * @param hosts host names accepted in addition to IP addresses and localhost; {@code *.x} matches any subdomain of x
 * @param origins allowed origins in lowercase; {@code *} allows all, and {@code null} allows local files
 */
record BrowserOriginPolicy(List<String> hosts, List<String> origins) {
    private static final Pattern IP_LITERAL =
            Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[0-9a-fA-F:.]+(%[^]]+)?]");
    private static final Pattern PORT = Pattern.compile(":[0-9]{1,5}$");
    private static final String ANY = "*";

    /** Response headers that cross-origin pages may read. */
    private static final String EXPOSED_HEADERS =
            "connect-content-encoding, retry-after, statehouse-leader, trailer-statehouse-trace";

    /** Adds CORS headers to an allowed request and returns true, or responds with 403 and returns false. */
    boolean admit(Request request, Response response, Callback callback) {
        String host = request.getHeaders().get(HttpHeader.HOST);
        String origin = request.getHeaders().get(HttpHeader.ORIGIN);
        if (!isOurs(host)) {
            refuse(
                    response,
                    callback,
                    "the Host '" + Printable.of(String.valueOf(host))
                            + "' is not allowed; use an IP address, or add the name to http.hosts (STATEHOUSE_HTTP_HOSTS)\n");
            return false;
        }
        if (!isAllowed(origin, host)) {
            refuse(
                    response,
                    callback,
                    "the Origin '" + Printable.of(String.valueOf(origin))
                            + "' is not allowed; add it to http.origins (STATEHOUSE_HTTP_ORIGINS)\n");
            return false;
        }
        if (origin != null) {
            response.getHeaders().put("Access-Control-Allow-Origin", origin);
            response.getHeaders().put("Access-Control-Expose-Headers", EXPOSED_HEADERS);
            response.getHeaders().put(HttpHeader.VARY, "Origin");
        }
        return true;
    }

    private static void refuse(Response response, Callback callback, String why) {
        RpcPage.refuseUnread(response, callback, HttpStatus.FORBIDDEN_403, why);
    }

    /** Whether a Host header names this node, which protects against DNS rebinding. */
    boolean isOurs(@Nullable String host) {
        if (host == null || host.isEmpty()) {
            return false;
        }
        // A fully qualified name may end with a dot.
        String name =
                PORT.matcher(host).replaceFirst("").toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        return IP_LITERAL.matcher(name).matches()
                || name.equals("localhost")
                || name.endsWith(".localhost")
                || hosts.stream().anyMatch(ours -> isNamed(name, ours));
    }

    private static boolean isNamed(String name, String host) {
        return host.startsWith("*.") ? name.endsWith(host.substring(1)) : name.equals(host);
    }

    /** Whether the origin may call. A request without the header does not come from another site. */
    boolean isAllowed(@Nullable String origin, @Nullable String host) {
        return origin == null
                || origins.contains(ANY)
                || origins.contains(origin.toLowerCase(Locale.ROOT))
                || isOwn(origin, host);
    }

    /** Whether a page of this node sent the request. Fetch metadata covers a proxy that rewrites the Host header. */
    static boolean isFromOwnPage(Request request) {
        return isOwn(
                        request.getHeaders().get(HttpHeader.ORIGIN),
                        request.getHeaders().get(HttpHeader.HOST))
                || "same-origin".equals(request.getHeaders().get("Sec-Fetch-Site"));
    }

    private static boolean isOwn(@Nullable String origin, @Nullable String host) {
        return ("http://" + host).equals(origin) || ("https://" + host).equals(origin);
    }
}
