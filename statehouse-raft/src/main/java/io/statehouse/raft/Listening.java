package io.statehouse.raft;

import io.statehouse.proto.address.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Whether a server could listen at an address. */
public enum Listening {
    POSSIBLE,
    PORT_IN_USE,
    NOT_PERMITTED,
    /** The host has no address, or one of another machine: its name may not be up to date yet. */
    NOT_THIS_MACHINE;

    /** What is to be said behind the address of {@link #NOT_PERMITTED}. */
    public static final String NO_PERMISSION =
            "permission denied; a port below 1024 needs root or CAP_NET_BIND_SERVICE";

    /** Resolves the host name anew and tries. */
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
