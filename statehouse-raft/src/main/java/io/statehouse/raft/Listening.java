package io.statehouse.raft;

import io.statehouse.proto.address.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** The result of checking whether a server can bind an address. */
public enum Listening {
    POSSIBLE,
    PORT_IN_USE,
    NOT_PERMITTED,
    /** The host name does not resolve, or resolves to another machine. DNS may be stale. */
    NOT_THIS_MACHINE;

    /** The text that follows the address in an error message for {@link #NOT_PERMITTED}. */
    public static final String NO_PERMISSION =
            "permission denied; a port below 1024 needs root or CAP_NET_BIND_SERVICE";

    /** Resolves the host name again and tries to bind the address. */
    public static Listening at(HostPort address) {
        InetSocketAddress resolved = address.resolve();
        Listening found = probe(resolved);
        boolean isOurs = !resolved.isUnresolved() && probe(new InetSocketAddress(resolved.getAddress(), 0)) == POSSIBLE;
        return found == POSSIBLE || isOurs ? found : NOT_THIS_MACHINE;
    }

    private static Listening probe(InetSocketAddress address) {
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
            return POSSIBLE;
        } catch (IOException e) {
            return String.valueOf(e.getMessage()).contains("Permission denied") ? NOT_PERMITTED : PORT_IN_USE;
        }
    }
}
