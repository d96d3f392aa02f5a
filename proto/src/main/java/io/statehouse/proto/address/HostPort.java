package io.statehouse.proto.address;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A host and port. All parsing and formatting of addresses goes through this record.
 *
 * @param host a name, an IPv4 address, or an IPv6 address without brackets and with its scope id, if any
 * @param port 0 to 65535; for a listening server, 0 means any free port
 */
public record HostPort(String host, int port) {
    private static final int PORT_MAX = 65_535;
    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

    /** Matches text with a character that delimits the host in an address list or a URL. */
    private static final Pattern NO_HOST = Pattern.compile(".*[\\s/?#@,=*\\[\\]\\\\].*");

    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}");

    /**
     * Accepts an IPv6 address with or without brackets. Converts a name to lower case and drops its trailing dot, so
     * that all spellings are equal and match the name in certificates.
     */
    public HostPort {
        boolean isBracketed = host.length() > 1 && host.startsWith("[") && host.endsWith("]");
        host = isBracketed ? host.substring(1, host.length() - 1) : host;
        if (!isIpv6(host)) {
            String name = host.toLowerCase(Locale.ROOT);
            host = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
        }
        if (host.isEmpty()) {
            throw new IllegalArgumentException("an address has no host");
        }
        if (NO_HOST.matcher(host).matches() || ((isBracketed || isIpv6(host)) && !isIpv6Address(host))) {
            throw new IllegalArgumentException("'" + host + "' is neither a host name nor an IP address");
        }
        if (port < 0 || port > PORT_MAX) {
            throw new IllegalArgumentException("port " + port + " is not between 0 and " + PORT_MAX);
        }
    }

    /** Parses {@code name:port}, {@code 10.0.0.1:port}, {@code [::1]:port} or {@code ::1:port}. */
    public static HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        String port = text.substring(colon + 1).strip();
        if (colon < 1 || !PORT.matcher(port).matches()) {
            throw new IllegalArgumentException("'" + text + "' is not HOST:PORT");
        }
        return new HostPort(text.substring(0, colon).strip(), Integer.parseInt(port));
    }

    /** Parses an address whose port is optional. */
    public static HostPort parse(String text, int portWhenAbsent) {
        boolean isHost = text.startsWith("[") ? text.endsWith("]") : isIpv6Address(text) || !text.contains(":");
        if (!isHost) {
            return parse(text);
        }
        int colon = text.lastIndexOf(':');
        if (isIpv6(text)
                && !text.startsWith("[")
                && PORT.matcher(text.substring(colon + 1)).matches()
                && isIpv6Address(text.substring(0, colon))) {
            throw new IllegalArgumentException(
                    "'" + text + "' is ambiguous, because it may end with a port; write the IPv6 address as [" + text
                            + "] or [" + text.substring(0, colon) + "]" + text.substring(colon));
        }
        return new HostPort(text, portWhenAbsent);
    }

    /** Removes the port, if any, from text such as {@code /10.0.0.1:50051}, and leaves the rest unchanged. */
    public static String withoutPort(String text) {
        int colon = text.lastIndexOf(':');
        boolean hasPort = colon >= 0
                && !isIpv6Address(text)
                && PORT.matcher(text.substring(colon + 1)).matches();
        return hasPort ? text.substring(0, colon) : text;
    }

    /** Returns whether the host is {@code localhost} or a loopback address, without a DNS lookup. */
    public boolean isLoopback() {
        return host.equals("localhost") || isAddress(InetAddress::isLoopbackAddress);
    }

    /** Returns whether the host is the wildcard address, which a server can bind but a client cannot connect to. */
    public boolean isWildcard() {
        return isAddress(InetAddress::isAnyLocalAddress);
    }

    /** Returns whether the address is unusable from other machines on any network. */
    public boolean isOfOwnMachine() {
        return isLoopback() || isWildcard();
    }

    /** Returns the socket address, resolving the host name if necessary. */
    public InetSocketAddress resolve() {
        return new InetSocketAddress(host, port);
    }

    private boolean isAddress(Predicate<InetAddress> kind) {
        try {
            // An IP literal causes no DNS lookup.
            return (isIpv6(host) || IPV4.matcher(host).matches())
                    && kind.test(InetAddress.getByName(withoutScope(host)));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static boolean isIpv6(String host) {
        return host.contains(":");
    }

    private static boolean isIpv6Address(String host) {
        if (!isIpv6(host)) {
            return false;
        }
        try {
            // Brackets force parsing as a literal, with no DNS lookup. The scope need not exist on this machine.
            InetAddress.getByName("[" + withoutScope(host) + "]");
            return true;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static String withoutScope(String host) {
        int percent = host.indexOf('%');
        return percent < 0 ? host : host.substring(0, percent);
    }

    /** Returns {@code host:port} with an IPv6 address in brackets, the form that gRPC accepts. */
    @Override
    public String toString() {
        return (isIpv6(host) ? "[" + host + "]" : host) + ":" + port;
    }
}
