package io.statehouse.spring;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The node that runs inside the application for {@code statehouse.local} and for tests. It starts at its first use. */
final class LocalNode implements AutoCloseable {
    /** Called by reflection, because the node does not belong in a deployed application. */
    private static final String NODE = "io.statehouse.node.EmbeddedStatehouse";

    /** The namespace of this application context under {@link AutoConfigureStatehouse}. */
    final String testNamespace = "test-" + UUID.randomUUID();

    private final StatehouseSettings settings;
    private final Environment environment;
    private @Nullable AutoCloseable node;

    LocalNode(StatehouseSettings settings, Environment environment) {
        this.settings = settings;
        this.environment = environment;
    }

    synchronized String address() {
        String shared = settings.test() ? environment.getProperty("statehouse.test-address") : null;
        if (shared != null) {
            return shared;
        }
        if (node == null) {
            node = start();
            LogFactory.getLog(LocalNode.class)
                    .info("The Statehouse dashboard is at http://127.0.0.1:" + read(node, "httpPort") + "/ui/");
        }
        return read(node, "address");
    }

    synchronized Optional<Integer> httpPort() {
        return Optional.ofNullable(node).map(running -> Integer.valueOf(read(running, "httpPort")));
    }

    @Override
    public synchronized void close() {
        try {
            if (node != null) {
                node.close();
            }
        } catch (Exception failure) {
            ReflectionUtils.rethrowRuntimeException(failure);
        }
    }

    private AutoCloseable start() {
        Class<?> type;
        try {
            type = Class.forName(NODE);
        } catch (ClassNotFoundException | UnsupportedClassVersionError absent) {
            throw new IllegalStateException(
                    "A node inside the application needs the dependency io.statehouse:statehouse-node; add it, or set statehouse.addresses",
                    absent);
        }
        Assert.state(
                ClassUtils.isPresent("io.netty.channel.MultiThreadIoEventLoopGroup", type.getClassLoader()),
                "A node inside the application needs Netty 4.2, but Spring Boot 3 manages 4.1; set the build property netty.version to 4.2.22.Final, or set statehouse.addresses");
        if (environment.getProperty("logging.level.org.apache.ratis") == null) {
            LoggingSystem.get(type.getClassLoader()).setLogLevel("org.apache.ratis", LogLevel.WARN);
        }
        Object started = settings.test()
                ? ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, "inMemory"), null)
                : ReflectionUtils.invokeMethod(
                        ClassUtils.getMethod(type, "at", Path.class),
                        null,
                        Path.of(Objects.requireNonNull(settings.local())).toAbsolutePath());
        return (AutoCloseable) Objects.requireNonNull(started);
    }

    private static String read(Object running, String accessor) {
        return String.valueOf(
                ReflectionUtils.invokeMethod(ClassUtils.getMethod(running.getClass(), accessor), running));
    }
}
