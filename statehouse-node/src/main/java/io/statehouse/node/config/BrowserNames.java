package io.statehouse.node.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Normalizes configured hosts and origins to the form that browsers send. */
final class BrowserNames {
    private static final Pattern URL = Pattern.compile("([a-z][a-z0-9+.-]*)://([^/?#@\\s]+)([/?#]\\S*)?");
    private static final Pattern HOST = Pattern.compile("(\\*\\.)?[a-z0-9_-]+(\\.[a-z0-9_-]+)*|\\[?[0-9a-f:.]+]?");
    private static final Pattern PORT = Pattern.compile(":[0-9]{1,5}$");

    private BrowserNames() {}

    static List<String> parts(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
    }

    /** Returns the host without scheme, port and trailing dot, or empty if it is invalid. */
    static Optional<String> host(String text) {
        Matcher url = URL.matcher(text.toLowerCase(Locale.ROOT));
        String address = url.matches() ? url.group(2) : text.toLowerCase(Locale.ROOT);
        String host = PORT.matcher(address).replaceFirst("").replaceFirst("\\.$", "");
        return HOST.matcher(host).matches() ? Optional.of(host) : Optional.empty();
    }

    /** Returns the origin without path and default port, or empty if it is invalid. */
    static Optional<String> origin(String text) {
        if (text.equals("*") || text.equals("null")) {
            return Optional.of(text);
        }
        Matcher url = URL.matcher(text.toLowerCase(Locale.ROOT));
        if (!url.matches()) {
            return Optional.empty();
        }
        String defaultPort =
                url.group(1).equals("https") ? ":443" : url.group(1).equals("http") ? ":80" : "";
        String address = url.group(2);
        return Optional.of(url.group(1) + "://"
                + (!defaultPort.isEmpty() && address.endsWith(defaultPort)
                        ? address.substring(0, address.length() - defaultPort.length())
                        : address));
    }
}
