package io.statehouse.node;

import io.statehouse.node.config.ConfigException;
import io.statehouse.node.config.NodeConfig;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Listening;
import io.statehouse.raft.StartRefusedException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates an exception during startup into an exit code and a one-line explanation. */
final class StartFailure {
    private StartFailure() {}

    /** Returns null if the failure is not one that an operator can fix, so that its stack trace is needed. */
    static @Nullable StartRefusedException explain(NodeConfig config, Exception failure) {
        if (failure instanceof StartRefusedException refusal) {
            return refusal;
        }
        if (failure instanceof ConfigException) {
            return new StartRefusedException(ExitCode.BAD_CONFIGURATION, String.valueOf(failure.getMessage()), failure);
        }
        if (isCausedBy(failure, BindException.class) || isCausedBy(failure, UnresolvedAddressException.class)) {
            return new StartRefusedException(ExitCode.ALREADY_RUNNING, whyNotBound(config, failure), failure);
        }
        return isCausedBy(failure, IOException.class)
                ? new StartRefusedException(ExitCode.STORAGE_FAILED, Refusals.line(failure), failure)
                : null;
    }

    private static String whyNotBound(NodeConfig config, Exception failure) {
        for (HostPort address : List.of(config.apiAddress(), config.httpAddress())) {
            @Nullable InetAddress resolved = address.resolve().getAddress();
            if (resolved == null) {
                return "the host name of " + address + " does not resolve";
            }
            if (!isOfThisMachine(resolved)) {
                return address
                        + " is not an address of this machine; STATEHOUSE_ADDR is a node's listen address, and"
                        + " STATEHOUSE_ADDRESS lists the nodes that clients connect to";
            }
        }
        String cause = Refusals.line(failure);
        if (cause.contains("Permission denied")) {
            return failure.getMessage() + ", " + Listening.NO_PERMISSION;
        }
        return cause.contains("already in use") ? failure.getMessage() + ", it is in use" : cause;
    }

    /** Only used to explain a failure, since some systems can bind addresses that no interface has. */
    private static boolean isOfThisMachine(InetAddress address) {
        try {
            return address.isAnyLocalAddress()
                    || address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return true;
        }
    }

    private static boolean isCausedBy(Throwable failure, Class<? extends Exception> kind) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (kind.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }
}
