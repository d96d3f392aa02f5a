package io.statehouse.node.proxy;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects the proxy for a request from {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}. Lower-case names take precedence. */
public record ProxyRules(Map<String, String> environment) {
    private static final Pattern AUTHORITY =
            Pattern.compile("(?:(?<user>.*)@)?(?<host>\\[.+]|[^:@]+)(?::(?<port>[0-9]{1,5}))?");
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]{1,5})");
    private static final Pattern ADDRESS =
            Pattern.compile("(?:(?:25[0-5]|2[0-4][0-9]|1?[0-9]{1,2})(?:\\.(?!$)|$)){4}|[0-9a-f]*:[0-9a-f:.]*");
    private static final Pattern NETWORK = Pattern.compile("(.+)/([0-9]{1,3})");
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;
    private static final int PORT_MAX = 65_535;

    /**
     * An HTTP proxy.
     *
     * @param userInfo {@code USER:PASSWORD}, or null
     */
    public record Server(String host, int port, @Nullable String userInfo) {
        /** Returns the proxy without resolving its name. */
        public Proxy toProxy() {
            return new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(host, port));
        }

        /** Omits the credentials. */
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    /** Returns the rules of this process. */
    public static ProxyRules ofProcess() {
        return of(System.getenv());
    }

    /** Returns the rules of an environment. Java's proxy properties, which libraries apply themselves, override it. */
    public static ProxyRules of(Map<String, String> environment) {
        boolean isOverridden =
                System.getProperty("http.proxyHost") != null || System.getProperty("https.proxyHost") != null;
        return new ProxyRules(isOverridden ? Map.of() : environment);
    }

    /** Returns whether a variable names a proxy. */
    public boolean isConfigured() {
        return variable("https_proxy", "http_proxy") != null;
    }

    /**
     * Returns null for a direct connection. Without {@code HTTPS_PROXY}, {@code HTTP_PROXY} also applies to HTTPS, as in the AWS SDK.
     *
     * @throws IOException if the variable that applies is not the URL of an HTTP proxy
     */
    public @Nullable Server select(URI target) throws IOException {
        boolean isTls = "https".equalsIgnoreCase(target.getScheme());
        String name = isTls ? variable("https_proxy", "http_proxy") : variable("http_proxy");
        int port = target.getPort() >= 0 ? target.getPort() : isTls ? HTTPS_PORT : HTTP_PORT;
        return name == null || isExempt(bare(String.valueOf(target.getHost())), port) ? null : parse(name);
    }

    /** Returns the first of the variables that is set, in either case. */
    @Nullable
    String variable(String... names) {
        return Stream.of(names)
                .flatMap(name -> Stream.of(name, name.toUpperCase(Locale.ROOT)))
                .filter(name -> !value(name).isEmpty())
                .findFirst()
                .orElse(null);
    }

    private String value(String name) {
        return environment.getOrDefault(name, "").strip();
    }

    private Server parse(String name) throws IOException {
        String text = value(name);
        try {
            var url = new URI(text.contains("://") ? text : "http://" + text);
            // Unlike getHost, the authority allows the underscores of container names.
            Matcher server = AUTHORITY.matcher(Objects.requireNonNullElse(url.getAuthority(), ""));
            if (!"http".equalsIgnoreCase(url.getScheme()) || !server.matches()) {
                throw invalid(name);
            }
            int port = server.group("port") == null ? HTTP_PORT : Integer.parseInt(server.group("port"));
            if (port > PORT_MAX) {
                throw invalid(name);
            }
            return new Server(bare(server.group("host")), port, server.group("user"));
        } catch (URISyntaxException e) {
            throw invalid(name);
        }
    }

    /** The value may contain a password, so the message omits it. */
    private static IOException invalid(String name) {
        return new IOException(name + " is not the URL of an HTTP proxy, such as http://proxy.example.com:3128;"
                + " special characters in a password must be percent-encoded");
    }

    private boolean isExempt(String host, int port) {
        String name = variable("no_proxy");
        return name != null
                && Stream.of(value(name).split("[,|\\s]+", -1)).anyMatch(entry -> matches(entry, host, port));
    }

    private static boolean matches(String entry, String host, int port) {
        Matcher withPort = HOST_AND_PORT.matcher(entry);
        if (withPort.matches()) {
            return Integer.parseInt(withPort.group(2)) == port && matches(bare(withPort.group(1)), host, port);
        }
        Matcher network = NETWORK.matcher(entry);
        if (network.matches()) {
            return isInNetwork(host, bare(network.group(1)), Integer.parseInt(network.group(2)));
        }
        String domain = bare(entry).replaceFirst("^\\*?\\.", "");
        if (domain.contains("*")) {
            List<String> parts =
                    Stream.of(domain.split("\\*", -1)).map(Pattern::quote).toList();
            return host.matches(String.join(".*", parts));
        }
        return !domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain));
    }

    /** Compares literal addresses only, and so never looks up a name. */
    private static boolean isInNetwork(String host, String network, int prefixBits) {
        if (!ADDRESS.matcher(host).matches() || !ADDRESS.matcher(network).matches()) {
            return false;
        }
        try {
            byte[] address = InetAddress.getByName(host).getAddress();
            byte[] base = InetAddress.getByName(network).getAddress();
            BigInteger difference = new BigInteger(1, address).xor(new BigInteger(1, base));
            return address.length == base.length && difference.bitLength() <= address.length * Byte.SIZE - prefixBits;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Returns a host in lower case, without the brackets of an IPv6 address or a final dot. */
    private static String bare(String host) {
        return host.toLowerCase(Locale.ROOT).replaceAll("^\\[|[\\].]$", "");
    }
}
