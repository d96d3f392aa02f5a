package io.statehouse.raft;

import io.statehouse.proto.address.HostPort;
import java.net.InetAddress;
import java.security.Security;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** How long this process caches resolved host names. */
public final class HostNames {
    private static final String TTL = "networkaddress.cache.ttl";
    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";
    private static final String SECONDS = "2";

    /** Name services take up to half a minute to publish a container. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private HostNames() {}

    /**
     * Has names resolved again after seconds, where Java and gRPC wait for half a minute each: a container that comes back has
     * another address. To be called before anything is resolved, by a process that is a node and nothing else.
     */
    public static void resolveAgainSoon() {
        if (Security.getProperty(TTL) == null) {
            Security.setProperty(TTL, SECONDS);
        }
        // Java's own configuration file sets it, so whether an operator has done so cannot be told.
        Security.setProperty(NEGATIVE_TTL, SECONDS);
        if (System.getProperty(TTL) == null) {
            System.setProperty(TTL, SECONDS);
        }
    }

    /** Waits for the name of an address at which this node is to listen, a minute at most: it may have been given it just now. */
    public static void await(HostPort own) {
        await(own, () -> !own.resolve().isUnresolved());
    }

    /**
     * Why other machines cannot reach a server at the address of a name, as on Debian, where the name of each machine leads to
     * 127.0.1.1; null = they can.
     */
    public static @Nullable String whyNotReachedByOthers(HostPort own) {
        InetAddress found = own.resolve().getAddress();
        return own.isLoopback() || found == null || !found.isLoopbackAddress()
                ? null
                : "this node's host name " + own.host() + " resolves to " + found.getHostAddress()
                        + ", which other machines cannot reach; correct /etc/hosts, or use the machine's IP address"
                        + " in STATEHOUSE_MEMBERS";
    }

    /** The same until the name leads to where it should, and not to where another container was. */
    public static void await(HostPort own, BooleanSupplier isRight) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        if (isRight.getAsBoolean()) {
            return;
        }
        // No constant: this class is used before the node knows how to log, which the first logger decides.
        LoggerFactory.getLogger(HostNames.class)
                .warn("waiting for this node's host name to resolve to an address of this machine host={}", own.host());
        boolean isWaiting = true;
        while (isWaiting) {
            isWaiting =
                    System.nanoTime() - deadline < 0 && ConditionWait.isOver(POLL_INTERVAL) && !isRight.getAsBoolean();
        }
    }
}
