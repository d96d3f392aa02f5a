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
 * How a client finds the cluster and how patient it is. Start from {@link #of} or {@link #fromEnvironment} and change it
 * with the methods named like the parts.
 *
 * @param endpoints where nodes are reached, each {@code host:port}; one is enough, all are better. With {@code https://} before
 *     one of them TLS is used, and without other {@code access} the authorities of Java's trust store are trusted
 * @param namespace the namespace of every call that names none
 * @param actor who commits, where a commit does not say; "" = not said
 * @param callTimeout the time a call has, all its tries together; longer for a stream, which starts it anew with every event
 * @param tryTimeout the time one try at one endpoint has, so that a silent node does not eat the whole call
 * @param streamIdleTimeout how long a replay waits for its next event before it turns to another node
 * @param pageSize names per page of a listing, 1 to 1000
 * @param answerBytesMax the largest answer the client takes, in bytes
 * @param retry how it waits between tries
 * @param observer hears of every try and call
 * @param access how the connections are protected and who calls
 * @param transport what carries the calls
 * @param connectTimeout how long a call goes on while no node accepts a connection; null = as long as the call may take
 * @param memberDiscovery whether the client learns the addresses of the other members from one that answers (but never with
 *     a token and without TLS), and turns to
 *     them when none of its own endpoints can be reached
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
    /** Where a client looks when nothing else is said. */
    public static final String ENDPOINT_DEFAULT = "localhost:" + NodeAddress.PORT_DEFAULT;

    /** The namespace of a client that names none. */
    public static final String NAMESPACE_DEFAULT = "default";

    /** The most endpoints a client takes. */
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

    /** For a node it is where it listens. */
    private static final String LISTEN_VARIABLE = "STATEHOUSE_ADDR";

    private static final List<String> ADDRESS_VARIABLES =
            List.of("STATEHOUSE_ADDRESS", LISTEN_VARIABLE, "STATEHOUSE_URL");

    /** Checks every part and brings the endpoints into the form {@code host:port} or {@code https://host:port}. */
    public ClientOptions {
        endpoints = NodeAddress.parseList(String.join(",", endpoints));
        if (endpoints.isEmpty() || endpoints.size() > ENDPOINTS_MAX) {
            throw new IllegalArgumentException("a client needs 1 to " + ENDPOINTS_MAX + " endpoints");
        }
        if (access.tls() == null && endpoints.stream().anyMatch(NodeAddress::asksForTls)) {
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

    /** The same with the defaults of {@link #connectTimeout} and {@link #memberDiscovery}. */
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

    /** The defaults, for these endpoints: {@code host:port}, several separated by commas; the port defaults to 50051. */
    public static ClientOptions of(String endpoints) {
        return DEFAULT.endpoints(List.of(endpoints));
    }

    /**
     * The defaults, changed by the variables that are set and not blank: {@code STATEHOUSE_ADDRESS},
     * {@code STATEHOUSE_ADDR} or {@code STATEHOUSE_URL} (the first of them that is set; {@code host:port}, several
     * separated by commas), {@code STATEHOUSE_NAMESPACE}, {@code STATEHOUSE_TIMEOUT} (seconds, decimals allowed), and those
     * of {@link Access#fromEnvironment}.
     *
     * @param environment the variables, such as {@code System.getenv()}
     * @throws IllegalArgumentException if one of them cannot be read; the message names it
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
                    ? "; it is the address on which a node listens, too: name the nodes to call in STATEHOUSE_ADDRESS"
                    : "";
            throw new IllegalArgumentException(variable + ": " + e.getMessage() + other, e);
        }
    }

    /** With other endpoints. */
    public ClientOptions endpoints(List<String> hostsAndPorts) {
        return with(parts -> parts.endpoints = hostsAndPorts);
    }

    /** With another namespace. */
    public ClientOptions namespace(String name) {
        return with(parts -> parts.namespace = name);
    }

    /** With another actor. */
    public ClientOptions actor(String name) {
        return with(parts -> parts.actor = name);
    }

    /** With another time for a whole call. */
    public ClientOptions callTimeout(Duration time) {
        return with(parts -> parts.callTimeout = time);
    }

    /** With another time for one try. */
    public ClientOptions tryTimeout(Duration time) {
        return with(parts -> parts.tryTimeout = time);
    }

    /** With another longest wait for a replay's next event. */
    public ClientOptions streamIdleTimeout(Duration time) {
        return with(parts -> parts.streamIdleTimeout = time);
    }

    /** With pages of another size. */
    public ClientOptions pageSize(int names) {
        return with(parts -> parts.pageSize = names);
    }

    /** With another largest answer. */
    public ClientOptions answerBytesMax(int bytes) {
        return with(parts -> parts.answerBytesMax = bytes);
    }

    /** With other waits between tries. */
    public ClientOptions retry(RetryPolicy policy) {
        return with(parts -> parts.retry = policy);
    }

    /** With another observer. */
    public ClientOptions observer(CallObserver listener) {
        return with(parts -> parts.observer = listener);
    }

    /** With other access. */
    public ClientOptions access(Access given) {
        return with(parts -> parts.access = given);
    }

    /** With another transport. */
    public ClientOptions transport(Transport carrier) {
        return with(parts -> parts.transport = carrier);
    }

    /** With another longest search for a node that accepts a connection. */
    public ClientOptions connectTimeout(Duration time) {
        return with(parts -> parts.connectTimeout = time);
    }

    /** With or without learning the addresses of other members; without is right for tunnels and port-forwards. */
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
                    .orElseThrow(() -> new IllegalArgumentException(
                            "STATEHOUSE_TIMEOUT is '" + text + "'; it must be seconds such as 2.5, and more than 0"));
        } catch (AmbiguousAmountException e) {
            throw new IllegalArgumentException("STATEHOUSE_TIMEOUT: " + e.getMessage(), e);
        }
    }

    /** The options one by one, so that one of them can be changed. */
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
