package io.statehouse.node.config;

import io.statehouse.proto.address.HostPort;
import java.util.regex.Pattern;

/** Parses configured addresses and reports errors with the name of the setting. */
public final class Addresses {
    private static final Pattern PORT_ALONE = Pattern.compile("\\*?:[0-9]+");
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9.:%-]+");

    private Addresses() {}

    static HostPort of(Settings settings, Setting setting) {
        return parse(settings.name(setting), settings.text(setting));
    }

    static HostPort parse(String name, String text) {
        if (text.indexOf(',') >= 0) {
            throw new ConfigException(name + " must be one HOST:PORT, not a list: " + text
                    + "; STATEHOUSE_ADDRESS lists the nodes that clients connect to");
        }
        if (PORT_ALONE.matcher(text).matches()) {
            throw new ConfigException(name + " has no host: " + text + "; use 0.0.0.0"
                    + text.substring(text.indexOf(':')) + " to listen on all addresses of this machine");
        }
        try {
            return HostPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(name + ": " + e.getMessage(), e);
        }
    }

    /** Parses an address that other members connect to. gRPC and Ratis reject host names containing {@code _}. */
    public static HostPort ofMember(String name, String text) {
        HostPort address = parse(name, text);
        if (!HOST_NAME.matcher(address.host()).matches()) {
            throw new ConfigException(name + ": " + address.host()
                    + " is not a host name: only letters, digits, - and . are allowed; rename the host or use"
                    + " its IP address");
        }
        return address;
    }
}
