package io.statehouse.client;

import io.statehouse.proto.address.HostPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** The address of a node's API. */
record NodeAddress(String host, int port) {
    static final int PORT_DEFAULT = 50_051;

    /** Prefix of an address that requires TLS. */
    private static final String TLS_SCHEME = "https://";

    private static final Pattern TLS_PREFIX = Pattern.compile("^(https|grpcs)://", Pattern.CASE_INSENSITIVE);
    private static final Pattern SCHEME = Pattern.compile("^[a-zA-Z][a-zA-Z0-9+.-]*://");

    /** Accepts an IPv6 address with or without brackets. */
    NodeAddress {
        host = new HostPort(host, port).host();
    }

    /** Parses a host with an optional scheme and port. A trailing {@code /} is ignored. */
    static NodeAddress parse(String text) {
        String address = SCHEME.matcher(text.strip()).replaceFirst("").replaceFirst("/$", "");
        HostPort parsed;
        try {
            parsed = HostPort.parse(address, PORT_DEFAULT);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "endpoint '" + text + "' is not of the form host:port: " + e.getMessage(), e);
        }
        if (parsed.port() == 0) {
            throw new IllegalArgumentException("endpoint '" + text + "' has port 0; it must be 1 to 65535");
        }
        if (!isCallable(parsed)) {
            throw new IllegalArgumentException("endpoint '" + text
                    + "' has a host that gRPC does not accept; use an IP address, or a host name of letters,"
                    + " digits and - whose last label starts with a letter");
        }
        return new NodeAddress(parsed.host(), parsed.port());
    }

    /** Describes a failed attempt at this address. If it is the default and nothing listens, says how to start a node. */
    String describe(AttemptFailure failure) {
        boolean isDefault = port == PORT_DEFAULT && (host.equals("localhost") || host.equals("127.0.0.1"));
        boolean isVacant = isDefault && failure.message().startsWith("connection refused");
        return this + ": " + failure.message() + (isVacant ? "; start a node with: statehoused dev" : "");
    }

    /** Whether gRPC accepts the host. gRPC itself throws only on the first call, and a retry on another node hides that error. */
    private static boolean isCallable(HostPort address) {
        try {
            return new URI("//" + address).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** Parses a comma-separated list and removes duplicates. Addresses that require TLS keep a TLS scheme. */
    static List<String> parseList(String text) {
        return Arrays.stream(text.split(",", -1))
                .filter(part -> !part.isBlank())
                .map(part -> (requiresTls(part) ? TLS_SCHEME : "") + parse(part).called())
                .distinct()
                .toList();
    }

    /**
     * Replaces a wildcard listen address, as in a node's STATEHOUSE_ADDR, with localhost, because no certificate is
     * valid for 0.0.0.0.
     */
    private NodeAddress called() {
        return new HostPort(host, port).isWildcard() ? new NodeAddress("localhost", port) : this;
    }

    static boolean requiresTls(String text) {
        return TLS_PREFIX.matcher(text.strip()).find();
    }

    @Override
    public String toString() {
        return new HostPort(host, port).toString();
    }
}
