package io.statehouse.raft;

import io.statehouse.proto.address.HostPort;
import java.net.InetAddress;
import java.security.Security;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Configures host name caching and waits for this node's own name to resolve. */
public final class HostNames {
    private static final String TTL = "networkaddress.cache.ttl";
    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";
    private static final String SECONDS = "2";

    /** DNS can take up to 30 seconds to publish a container's name. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private HostNames() {}

    /**
     * Shortens the DNS caches of Java and gRPC from 30 seconds each, because a restarted container has a new address.
     * Call it before any name is resolved, and only in a process that is dedicated to a node.
     */
    public static void resolveAgainSoon() {
        if (Security.getProperty(TTL) == null) {
            Security.setProperty(TTL, SECONDS);
        }
        // The JDK's own configuration file sets this property, so an operator's override cannot be detected.
        Security.setProperty(NEGATIVE_TTL, SECONDS);
        if (System.getProperty(TTL) == null) {
            System.setProperty(TTL, SECONDS);
        }
    }

    /** Waits up to a minute for this node's listen address to resolve, since the name may be newly assigned. */
    public static void await(HostPort own) {
        await(own, () -> !own.resolve().isUnresolved());
    }

    /**
     * Returns why other machines cannot reach a server bound to this host name, or null if they can. On Debian, for
     * example, a machine's own name resolves to 127.0.1.1.
     */
    public static @Nullable String whyNotReachedByOthers(HostPort own) {
        InetAddress found = own.resolve().getAddress();
        return own.isLoopback() || found == null || !found.isLoopbackAddress()
                ? null
                : "this node's host name " + own.host() + " resolves to " + found.getHostAddress()
                        + ", which other machines cannot reach; correct /etc/hosts, or use the machine's IP address"
                        + " in STATEHOUSE_MEMBERS";
    }

    /** Waits up to a minute until {@code isRight} holds; the name may still resolve to an earlier container. */
    public static void await(HostPort own, BooleanSupplier isRight) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        if (isRight.getAsBoolean()) {
            return;
        }
        // No static logger: this class is loaded before logging is configured, and the first logger fixes the
        // configuration.
        LoggerFactory.getLogger(HostNames.class)
                .warn("waiting for this node's host name to resolve to an address of this machine host={}", own.host());
        boolean isWaiting = true;
        while (isWaiting) {
            isWaiting =
                    System.nanoTime() - deadline < 0 && ConditionWait.isOver(POLL_INTERVAL) && !isRight.getAsBoolean();
        }
    }
}
