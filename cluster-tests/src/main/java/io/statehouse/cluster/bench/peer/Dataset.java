package io.statehouse.cluster.bench.peer;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** The agents, keys and values of the comparison, the same for every system. */
final class Dataset {
    static final int AGENTS = 64;
    static final int KEYS_PER_AGENT = 64;
    static final int VALUES = 64;
    static final int VALUE_BYTES = 256;

    /** The agent whose history is read. */
    static final String HISTORY_AGENT = "historian";

    static final int EVENTS = 10_000;

    private static final int WRITERS = 64;
    private static final int HISTORY_KEYS = 100;

    private static final List<String> TEXTS =
            IntStream.range(0, VALUES).mapToObj(Dataset::randomValue).toList();

    private Dataset() {}

    static String value(int number) {
        return TEXTS.get(number % VALUES);
    }

    static String agent(int number) {
        return "agent-" + number;
    }

    static String key(int number) {
        return "key-" + number;
    }

    /** The key of an event of the history. */
    static String historyKey(int event) {
        return key(event % HISTORY_KEYS);
    }

    /** Performs the write for one number. */
    interface Writing {
        void write(PeerConnection connection, int number) throws Exception;
    }

    /** Performs the write for every number below the count, over several concurrent connections. */
    static void forEach(int count, Callable<PeerConnection> connections, Writing writing) {
        var next = new AtomicInteger();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> writers = IntStream.range(0, WRITERS)
                    .<Future<?>>mapToObj(_ -> threads.submit(() -> {
                        try (PeerConnection connection = connections.call()) {
                            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                                writing.write(connection, i);
                            }
                        }
                        return null;
                    }))
                    .toList();
            for (Future<?> writer : writers) {
                writer.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a store could not be filled: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a store was filled", e);
        }
    }

    /** Returns a JSON object of {@value #VALUE_BYTES} bytes that differs for each seed and does not compress trivially. */
    private static String randomValue(int seed) {
        var text = new StringBuilder("{\"d\":\"");
        String end = "\"}";
        new SplittableRandom(seed)
                .ints(VALUE_BYTES - text.length() - end.length(), 'a', 'z' + 1)
                .forEach(text::appendCodePoint);
        return text.append(end).toString();
    }
}
