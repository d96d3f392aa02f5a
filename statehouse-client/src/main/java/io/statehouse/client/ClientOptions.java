package io.statehouse.client;

import io.statehouse.proto.text.AmbiguousAmountException;
import io.statehouse.proto.text.Amounts;
import io.statehouse.proto.text.Quotes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The immutable configuration of a client: endpoints, timeouts, retries and credentials. Start with {@link #of} or
 * {@link #fromEnvironment}, then derive modified copies. Each method that returns a copy throws
 * {@link IllegalArgumentException} if the new value is out of range.
 *
 * @param endpoints the nodes' addresses, each as {@code host:port}. One is enough, but listing all improves
 *     availability. An {@code https://} prefix on any of them enables TLS, with the JDK's trust store unless
 *     {@code access} configures TLS
 * @param namespace the namespace for calls that do not specify one
 * @param actor the actor recorded for commits that do not specify one, or empty for none
 * @param callTimeout the timeout of a call, including all retries; for a stream, it restarts with each event
 * @param tryTimeout the timeout of one attempt, which keeps an unresponsive node from using up the call timeout
 * @param streamIdleTimeout how long a replay waits for its next event before failing over
 * @param pageSize the number of items per page of a listing, from 1 to 1,000
 * @param answerBytesMax the maximum response size, in bytes
 * @param retry the backoff and retry limits
 * @param observer the listener notified of every attempt and call
 * @param access the TLS configuration and credentials
 * @param transport the transport
 * @param connectTimeout how long a call keeps trying while no node accepts a connection, or null to use the call
 *     timeout
 * @param memberDiscovery whether to learn the other members' addresses from a responding node and use them when no
 *     configured endpoint is reachable; discovery is skipped if a token is used without TLS
 */
public record ClientOptions(
        List<String> endpoints,
        String namespace,
        String actor,
        Duration callTimeout,
        Duration tryTimeout,
        Duration streamIdleTimeout,
        int pageSize,
        int answerBytesMax,
        RetryPolicy retry,
        CallObserver observer,
        Access access,
        Transport transport,
        @Nullable Duration connectTimeout,
        boolean memberDiscovery) {
    /** The default endpoint. */
    public static final String ENDPOINT_DEFAULT = "localhost:" + NodeAddress.PORT_DEFAULT;

    /** The default namespace. */
    public static final String NAMESPACE_DEFAULT = "default";

    /** The maximum number of endpoints. */
    public static final int ENDPOINTS_MAX = 64;

    private static final ClientOptions DEFAULT = new ClientOptions(
            List.of(ENDPOINT_DEFAULT),
            NAMESPACE_DEFAULT,
            "",
            Duration.ofSeconds(10),
            Duration.ofSeconds(2),
            Duration.ofSeconds(30),
            500,
            64 << 20,
            RetryPolicy.DEFAULT,
            CallObserver.NONE,
            Access.OPEN,
            Transport.SHARED_THREADS,
            null,
            true);

    /** A node also reads this variable, as its listen address. */
    private static final String LISTEN_VARIABLE = "STATEHOUSE_ADDR";

    private static final List<String> ADDRESS_VARIABLES =
            List.of("STATEHOUSE_ADDRESS", LISTEN_VARIABLE, "STATEHOUSE_URL");

    /**
     * Validates the options and normalizes each endpoint to {@code host:port} or {@code https://host:port}.
     *
     * @throws IllegalArgumentException if an endpoint is malformed, the namespace is empty, or a count, size or timeout
     *     is out of range
     */
    public ClientOptions {
        endpoints = NodeAddress.parseList(String.join(",", endpoints));
        if (endpoints.isEmpty() || endpoints.size() > ENDPOINTS_MAX) {
            throw new IllegalArgumentException("a client needs 1 to " + ENDPOINTS_MAX + " endpoints");
        }
        if (access.tls() == null && endpoints.stream().anyMatch(NodeAddress::requiresTls)) {
            access = access.tls(new Tls(null, null, null));
        }
        if (namespace.isEmpty()) {
            throw new IllegalArgumentException("namespace is empty");
        }
        requirePositive(callTimeout, "callTimeout");
        requirePositive(tryTimeout, "tryTimeout");
        requirePositive(streamIdleTimeout, "streamIdleTimeout");
        if (connectTimeout != null) {
            requirePositive(connectTimeout, "connectTimeout");
        }
        if (pageSize < 1 || pageSize > Range.PAGE_SIZE_MAX) {
            throw new IllegalArgumentException("pageSize is " + pageSize + "; it must be 1 to " + Range.PAGE_SIZE_MAX);
        }
        if (answerBytesMax < 1) {
            throw new IllegalArgumentException("answerBytesMax is " + answerBytesMax + "; it must be positive");
        }
    }

    /**
     * Creates options with member discovery enabled and no separate connect timeout.
     *
     * @param endpoints the nodes' addresses, each as {@code host:port}. One is enough, but listing all improves
     *     availability. An {@code https://} prefix on any of them enables TLS, with the JDK's trust store unless
     *     {@code access} configures TLS
     * @param namespace the namespace for calls that do not specify one
     * @param actor the actor recorded for commits that do not specify one, or empty for none
     * @param callTimeout the timeout of a call, including all retries; for a stream, it restarts with each event
     * @param tryTimeout the timeout of one attempt, which keeps an unresponsive node from using up the call timeout
     * @param streamIdleTimeout how long a replay waits for its next event before failing over
     * @param pageSize the number of items per page of a listing, from 1 to 1,000
     * @param answerBytesMax the maximum response size, in bytes
     * @param retry the backoff and retry limits
     * @param observer the listener notified of every attempt and call
     * @param access the TLS configuration and credentials
     * @param transport the transport
     */
    public ClientOptions(
            List<String> endpoints,
            String namespace,
            String actor,
            Duration callTimeout,
            Duration tryTimeout,
            Duration streamIdleTimeout,
            int pageSize,
            int answerBytesMax,
            RetryPolicy retry,
            CallObserver observer,
            Access access,
            Transport transport) {
        this(
                endpoints,
                namespace,
                actor,
                callTimeout,
                tryTimeout,
                streamIdleTimeout,
                pageSize,
                answerBytesMax,
                retry,
                observer,
                access,
                transport,
                null,
                true);
    }

    /**
     * {@return the default options for the given endpoints}
     *
     * @param endpoints comma-separated {@code host:port} addresses; the port defaults to 50051
     * @throws IllegalArgumentException if an endpoint is malformed
     */
    public static ClientOptions of(String endpoints) {
        return DEFAULT.endpoints(List.of(endpoints));
    }

    /**
     * {@return the default options, overridden by environment variables that are set and not blank}
     *
     * <p>The endpoints come from the first of {@code STATEHOUSE_ADDRESS}, {@code STATEHOUSE_ADDR} and
     * {@code STATEHOUSE_URL} that is set, as comma-separated {@code host:port} addresses. {@code STATEHOUSE_NAMESPACE}
     * sets the namespace, and {@code STATEHOUSE_TIMEOUT} sets the call timeout in seconds (decimals are allowed). See
     * {@link Access#fromEnvironment} for TLS and tokens.
     *
     * @param environment the variables, such as {@code System.getenv()}
     * @throws IllegalArgumentException if a variable is invalid; the message names it
     */
    public static ClientOptions fromEnvironment(Map<String, String> environment) {
        ClientOptions options = DEFAULT.access(Access.fromEnvironment(environment));
        for (String variable : ADDRESS_VARIABLES) {
            String address = present(environment, variable);
            if (address != null) {
                options = options.endpoints(variable, address);
                break;
            }
        }
        String namespace = present(environment, "STATEHOUSE_NAMESPACE");
        if (namespace != null) {
            options = options.namespace(namespace);
        }
        String timeout = present(environment, "STATEHOUSE_TIMEOUT");
        return timeout == null ? options : options.callTimeout(seconds(timeout));
    }

    private ClientOptions endpoints(String variable, String addresses) {
        try {
            return endpoints(List.of(addresses));
        } catch (IllegalArgumentException e) {
            String other = variable.equals(LISTEN_VARIABLE)
                    ? "; this is also a node's listen address: list the nodes to connect to in STATEHOUSE_ADDRESS"
                    : "";
            throw new IllegalArgumentException(variable + ": " + e.getMessage() + other, e);
        }
    }

    /**
     * {@return a copy with the given endpoints}
     *
     * @param hostsAndPorts 1 to 64 addresses, each as {@code host:port}
     */
    public ClientOptions endpoints(List<String> hostsAndPorts) {
        return with(parts -> parts.endpoints = hostsAndPorts);
    }

    /**
     * {@return a copy with the given default namespace}
     *
     * @param name the namespace, which must not be empty
     */
    public ClientOptions namespace(String name) {
        return with(parts -> parts.namespace = name);
    }

    /**
     * {@return a copy with the given default actor}
     *
     * @param name the actor, or empty for none
     */
    public ClientOptions actor(String name) {
        return with(parts -> parts.actor = name);
    }

    /**
     * {@return a copy with the given timeout for a call, including its retries}
     *
     * @param time a positive duration; the default is 10 seconds
     */
    public ClientOptions callTimeout(Duration time) {
        return with(parts -> parts.callTimeout = time);
    }

    /**
     * {@return a copy with the given timeout for one attempt}
     *
     * @param time a positive duration; the default is 2 seconds
     */
    public ClientOptions tryTimeout(Duration time) {
        return with(parts -> parts.tryTimeout = time);
    }

    /**
     * {@return a copy with the given idle timeout for streams}
     *
     * @param time a positive duration; the default is 30 seconds
     */
    public ClientOptions streamIdleTimeout(Duration time) {
        return with(parts -> parts.streamIdleTimeout = time);
    }

    /**
     * {@return a copy with the given page size for listings}
     *
     * @param names the items per page, from 1 to 1,000; the default is 500
     */
    public ClientOptions pageSize(int names) {
        return with(parts -> parts.pageSize = names);
    }

    /**
     * {@return a copy with the given maximum response size}
     *
     * @param bytes a positive number of bytes; the default is 64 MiB
     */
    public ClientOptions answerBytesMax(int bytes) {
        return with(parts -> parts.answerBytesMax = bytes);
    }

    /**
     * {@return a copy with the given retry policy}
     *
     * @param policy the backoff and retry limits
     */
    public ClientOptions retry(RetryPolicy policy) {
        return with(parts -> parts.retry = policy);
    }

    /**
     * {@return a copy with the given observer}
     *
     * @param listener the listener notified of every attempt and call
     */
    public ClientOptions observer(CallObserver listener) {
        return with(parts -> parts.observer = listener);
    }

    /**
     * {@return a copy with the given TLS configuration and credentials}
     *
     * @param given the TLS configuration and credentials
     */
    public ClientOptions access(Access given) {
        return with(parts -> parts.access = given);
    }

    /**
     * {@return a copy with the given transport}
     *
     * @param carrier the transport; the default is {@link Transport#SHARED_THREADS}
     */
    public ClientOptions transport(Transport carrier) {
        return with(parts -> parts.transport = carrier);
    }

    /**
     * {@return a copy that limits how long a call keeps trying while no node accepts a connection}
     *
     * @param time a positive duration
     */
    public ClientOptions connectTimeout(Duration time) {
        return with(parts -> parts.connectTimeout = time);
    }

    /**
     * {@return a copy with member discovery enabled or disabled} Disable it when connecting through a tunnel or port
     * forward.
     *
     * @param isOn whether to learn the other members' addresses; the default is true
     */
    public ClientOptions memberDiscovery(boolean isOn) {
        return with(parts -> parts.memberDiscovery = isOn);
    }

    private ClientOptions with(Consumer<Parts> change) {
        var parts = new Parts(this);
        change.accept(parts);
        return parts.together();
    }

    List<NodeAddress> parsedEndpoints() {
        return endpoints.stream().map(NodeAddress::parse).toList();
    }

    private static void requirePositive(Duration time, String name) {
        if (time.isNegative() || time.isZero()) {
            throw new IllegalArgumentException(name + " is " + time + "; it must be positive");
        }
    }

    static @Nullable String present(Map<String, String> environment, String variable) {
        String value = environment.get(variable);
        String text = value == null ? "" : Quotes.without(value);
        return text.isEmpty() ? null : text;
    }

    private static Duration seconds(String text) {
        try {
            return Amounts.duration(text, "s")
                    .filter(time -> !time.isZero())
                    .orElseThrow(() -> new IllegalArgumentException("STATEHOUSE_TIMEOUT is '" + text
                            + "'; it must be a positive number of seconds, such as 2.5"));
        } catch (AmbiguousAmountException e) {
            throw new IllegalArgumentException("STATEHOUSE_TIMEOUT: " + e.getMessage(), e);
        }
    }

    /** A mutable copy of the options, used to change one of them. */
    private static final class Parts {
        private List<String> endpoints;
        private String namespace;
        private String actor;
        private Duration callTimeout;
        private Duration tryTimeout;
        private Duration streamIdleTimeout;
        private int pageSize;
        private int answerBytesMax;
        private RetryPolicy retry;
        private CallObserver observer;
        private Access access;
        private Transport transport;
        private @Nullable Duration connectTimeout;
        private boolean memberDiscovery;

        private Parts(ClientOptions from) {
            endpoints = from.endpoints;
            namespace = from.namespace;
            actor = from.actor;
            callTimeout = from.callTimeout;
            tryTimeout = from.tryTimeout;
            streamIdleTimeout = from.streamIdleTimeout;
            pageSize = from.pageSize;
            answerBytesMax = from.answerBytesMax;
            retry = from.retry;
            observer = from.observer;
            access = from.access;
            transport = from.transport;
            connectTimeout = from.connectTimeout;
            memberDiscovery = from.memberDiscovery;
        }

        private ClientOptions together() {
            return new ClientOptions(
                    endpoints,
                    namespace,
                    actor,
                    callTimeout,
                    tryTimeout,
                    streamIdleTimeout,
                    pageSize,
                    answerBytesMax,
                    retry,
                    observer,
                    access,
                    transport,
                    connectTimeout,
                    memberDiscovery);
        }
    }
}
