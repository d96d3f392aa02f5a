package io.statehouse.examples;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The environment of an example: the cluster, the simulated latency and the console. */
final class ExampleEnvironment {
    /** Long enough for an election, with room to spare. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private static final String PAUSE = "EXAMPLES_PAUSE_MS";
    private static final long PAUSE_DEFAULT_MILLIS = 200;

    private ExampleEnvironment() {}

    /** Connects to the cluster at {@code $STATEHOUSE_ADDRESS}. */
    static StatehouseClient connect() {
        return StatehouseClient.connect(
                ClientOptions.fromEnvironment(System.getenv()).callTimeout(CALL_TIMEOUT));
    }

    /** Returns the namespace from {@code $STATEHOUSE_NAMESPACE}. */
    static String namespace() {
        return ClientOptions.fromEnvironment(System.getenv()).namespace();
    }

    /** Sleeps for {@code $EXAMPLES_PAUSE_MS} to simulate the latency of a model or a mail server. */
    static void pause() {
        String given = System.getenv(PAUSE);
        long millis = given == null ? PAUSE_DEFAULT_MILLIS : Long.parseLong(given);
        try {
            boolean _ = new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static void say(String line) {
        System.out.println(line);
        System.out.flush();
    }
}
