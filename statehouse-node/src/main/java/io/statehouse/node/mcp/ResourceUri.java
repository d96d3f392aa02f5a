package io.statehouse.node.mcp;

import io.statehouse.statemachine.Key;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The URI of an agent's state or of one of its keys, in the caller's namespace.
 *
 * @param key null for all keys
 */
record ResourceUri(String agent, @Nullable String key) {
    static final String START = "statehouse://agents/";

    /** Parses a URI, or returns null if it is not a Statehouse resource URI. */
    static @Nullable ResourceUri parse(String uri) {
        if (!uri.startsWith(START)) {
            return null;
        }
        String path = uri.substring(START.length());
        int slash = path.indexOf('/');
        try {
            return slash < 0
                    ? new ResourceUri(decoded(path), null)
                    : new ResourceUri(decoded(path.substring(0, slash)), decoded(path.substring(slash + 1)));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    static String of(String agent) {
        return START + encoded(agent);
    }

    static String of(Key key) {
        return of(key.agent().id()) + "/" + encoded(key.name()).replace("%2F", "/");
    }

    /** Percent-encodes the text. URLEncoder is for HTML forms and would encode a space as a plus sign. */
    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
