package io.statehouse.junit;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.node.EmbeddedCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * A JUnit extension that starts embedded nodes and injects clients into tests. Enable it with {@link StatehouseTest},
 * or register it in a field. With a static field, the nodes run for the whole class; with an instance field, each test
 * gets new nodes.
 */
public final class StatehouseExtension
        implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    /** Generous because the first call loads all of a node's classes, often on a machine with busy CPUs. */
    private static final Duration CALL_MAX = Duration.ofMinutes(1);

    private final int fixedCount;

    /** The number of running classes and tests, nested ones included. The nodes stop when it reaches zero. */
    private int users;

    private @Nullable Nodes nodes;
    private @Nullable StatehouseClient connection;

    /**
     * Creates an extension with the node count of the class's {@link StatehouseTest} annotation, or one node if there
     * is none.
     */
    public StatehouseExtension() {
        this(0);
    }

    private StatehouseExtension(int fixedCount) {
        this.fixedCount = fixedCount;
    }

    /**
     * {@return an extension to register in a field}
     *
     * @param nodes the number of nodes: 1 or 3
     * @throws IllegalArgumentException if the number is neither 1 nor 3
     */
    public static StatehouseExtension of(int nodes) {
        return new StatehouseExtension(Nodes.requireCount(nodes));
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        begin(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        begin(context);
    }

    private synchronized void begin(ExtensionContext context) {
        // Counted first, because JUnit runs the after callbacks even if this one fails.
        users++;
        if (nodes == null) {
            nodes = Nodes.start(fixedCount == 0 ? annotatedCount(context) : fixedCount);
            connection =
                    StatehouseClient.connect(ClientOptions.of(nodes.addresses()).callTimeout(CALL_MAX));
        }
    }

    private static int annotatedCount(ExtensionContext context) {
        for (Class<?> type = context.getRequiredTestClass(); type != null; type = type.getEnclosingClass()) {
            // Also finds it as a meta-annotation on a user's own annotation.
            Optional<StatehouseTest> annotation = AnnotationSupport.findAnnotation(type, StatehouseTest.class);
            if (annotation.isPresent()) {
                return annotation.get().nodes();
            }
        }
        return 1;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        end();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        end();
    }

    private synchronized void end() {
        users--;
        if (users > 0) {
            return;
        }
        StatehouseClient client = connection;
        Nodes started = nodes;
        connection = null;
        nodes = null;
        if (client != null) {
            client.close();
        }
        if (started != null) {
            started.stop().run();
        }
    }

    private static <T> T running(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("no nodes are running; call this only during the tests that use them");
        }
        return part;
    }

    /**
     * {@return a client for all nodes, in the namespace {@code default} and with a call timeout of one minute} The
     * extension closes it after the tests.
     *
     * @throws IllegalStateException if the nodes are not running
     */
    public synchronized StatehouseClient client() {
        return running(connection);
    }

    /**
     * {@return the comma-separated API addresses of all nodes}
     *
     * @throws IllegalStateException if the nodes are not running
     */
    public synchronized String addresses() {
        return running(nodes).addresses();
    }

    /**
     * {@return the three-node cluster, whose nodes a test can stop and restart}
     *
     * @throws IllegalStateException if the extension has only one node or the nodes are not running
     */
    public synchronized EmbeddedCluster cluster() {
        return running(nodes).cluster();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == StatehouseClient.class || type == StatehouseExtension.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (parameter.getParameter().getType() == StatehouseExtension.class) {
            return this;
        }
        StatehouseClient client = client();
        return context.getTestMethod().isPresent() ? client.inNamespace(namespace(context)) : client;
    }

    /** Returns a namespace that all callbacks of one test share. Each repetition of the test gets its own. */
    private static String namespace(ExtensionContext context) {
        return "test-" + UUID.nameUUIDFromBytes(context.getUniqueId().getBytes(StandardCharsets.UTF_8));
    }
}
