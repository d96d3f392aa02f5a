package io.statehouse.cluster.chaos.cases;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Io;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Harm;
import io.statehouse.cluster.chaos.scenario.Plan;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.verdict.Acceptance;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.chaos.workload.RecordedClient;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WatchResponse;
import io.statehouse.proto.v1.WatchServiceGrpc;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.KeyOperation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Faults in which clients send too many or too large requests, or stop reading. */
final class ClientFaults {
    private static final int FLOOD_VALUE_BYTES = 1_000;
    private static final int FLOOD_KEYS = 100;

    /** The log's length is counted in entries, and concurrent commits share an entry. */
    private static final int WRITERS = 4;

    private static final String MEMORY = "memory of a node with stuck readers";
    private static final String FLAT = "flat";

    /** The memory of the node that served stalled readers did not grow. */
    static final Acceptance MEMORY_STAYS_FLAT = Demands.saw(MEMORY, FLAT);

    private static final int READERS = 300;
    private static final Duration READERS_SETTLE = Duration.ofSeconds(5);
    private static final Duration READERS_HOLD = Duration.ofSeconds(15);
    private static final long KIB_PER_READER_MAX = 256;

    private static final String ANSWERS = "answers at the limits";
    private static final String EXACT = "as documented";

    /** Every request at or above a limit got the expected response. */
    static final Acceptance LIMITS_ARE_EXACT = Demands.saw(ANSWERS, EXACT);

    private static final String FITS = "Committed";
    private static final String TOO_LARGE = "LIMIT_EXCEEDED: ";
    private static final Duration REST = Duration.ofSeconds(2);
    private static final int KEY_BYTES_MAX = 1 << 10;
    private static final int OPERATIONS_MAX = 1_000;
    private static final int BULK_OPERATIONS_MAX = 50_000;
    private static final int WAY_TOO_LARGE_BYTES = 6 << 20;
    private static final Set<String> TOO_BUSY = Set.of("UNAVAILABLE", "OVERLOADED");
    private static final Agent AGENT = new Agent(Agent.DEFAULT_NAMESPACE, "huge");

    private ClientFaults() {}

    /** Starts many more callers than the cluster can serve. Each pauses for {@code between} after a response. */
    static Fault flood(int callers, Duration between) {
        return new Fault("flood of " + callers + " callers", scene -> {
            long before = scene.tally().commits();
            Runnable end = pour(scene, callers, between);
            return new Harm(
                    "all nodes",
                    () -> {
                        long commits = scene.tally().commits() - before;
                        return commits >= callers ? commits + " commits since it began" : null;
                    },
                    end);
        });
    }

    /** Writes log entries until a condition holds that needs many of them, such as a log purge. */
    static void writeUntil(Scene scene, String what, Duration atMost, Supplier<Boolean> condition) {
        Runnable end = pour(scene, WRITERS, Duration.ZERO);
        try {
            Await.until(what, atMost, condition);
        } finally {
            end.run();
        }
    }

    /** Starts writers that pause for {@code between} after each response, and returns an action that stops them. */
    private static Runnable pour(Scene scene, int callers, Duration between) {
        var isStopping = new AtomicBoolean();
        List<Thread> threads = IntStream.range(0, callers)
                .mapToObj(caller -> Thread.ofPlatform()
                        .name("flood-" + caller)
                        .daemon()
                        .start(() -> write(scene, caller, between, isStopping)))
                .toList();
        return () -> {
            isStopping.set(true);
            threads.forEach(Await::end);
        };
    }

    private static void write(Scene scene, int caller, Duration between, AtomicBoolean isStopping) {
        var agent = new Agent(Agent.DEFAULT_NAMESPACE, "flood-" + caller);
        var value = text(FLOOD_VALUE_BYTES);
        try (RecordedClient client = scene.hireClient()) {
            for (int i = 0; !isStopping.get(); i++) {
                var put = new KeyOperation.Put(agent.key("key-" + i % FLOOD_KEYS), value);
                var _ = client.commit(client.newId(), List.of(put), List.of());
                Await.pause(between);
            }
        }
    }

    /** Opens watches that read one message and then stall. A server that buffered for them would keep growing. */
    static Plan stuckReaders() {
        return scene -> {
            var node = Victim.FOLLOWER.pick(scene);
            scene.strike(new Fault(READERS + " stuck readers", same -> readers(same, node)), READERS_HOLD);
            scene.rest(READERS_SETTLE);
        };
    }

    private static Harm readers(Scene scene, NodeProcess node) {
        var channel = Grpc.newChannelBuilder(node.api(), InsecureChannelCredentials.create())
                .build();
        var opened = new AtomicInteger();
        var calls =
                IntStream.range(0, READERS).mapToObj(_ -> open(channel, opened)).toList();
        long before = resident(node);
        return new Harm(
                node.id(), () -> opened.get() == READERS ? "all " + READERS + " streams have begun" : null, () -> {
                    long grown = resident(node) - before;
                    boolean isFlat = grown <= READERS * KIB_PER_READER_MAX;
                    scene.marks().seen(MEMORY, isFlat ? FLAT : "grew by " + grown + " KiB");
                    calls.forEach(call -> call.cancel("enough", null));
                    channel.shutdownNow();
                });
    }

    private static ClientCall<WatchRequest, WatchResponse> open(ManagedChannel channel, AtomicInteger opened) {
        ClientCall<WatchRequest, WatchResponse> call =
                channel.newCall(WatchServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(WatchResponse message) {
                        // The reader requests no further message.
                        opened.incrementAndGet();
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(
                WatchRequest.newBuilder().setNamespace("default").setStartTs(1).build());
        call.halfClose();
        return call;
    }

    private static long resident(NodeProcess node) {
        return Io.read(() -> Files.readString(Path.of("/proc/" + node.pid() + "/status")))
                .lines()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElse(0);
    }

    /**
     * Sends requests at the size limit, which must succeed, and just above it, which must be refused without effect and
     * with the limit's name.
     *
     * @param valueBytesMax the nodes' limit; it must be below the default, or larger values are accepted in parts
     */
    static Plan hugeRequests(int valueBytesMax) {
        return scene -> {
            try (var client = scene.hireClient()) {
                do {
                    ask(scene, client, "value at its limit", FITS, put("value", valueBytesMax));
                    ask(scene, client, "value above its limit", TOO_LARGE, put("value", valueBytesMax + 1));
                    ask(scene, client, "value far above", TOO_LARGE, put("value", WAY_TOO_LARGE_BYTES));
                    ask(scene, client, "key at its limit", FITS, put("k".repeat(KEY_BYTES_MAX), 10));
                    ask(scene, client, "key above its limit", TOO_LARGE, put("k".repeat(KEY_BYTES_MAX + 1), 10));
                    ask(scene, client, "operations at their limit", FITS, puts(OPERATIONS_MAX));
                    ask(scene, client, "operations in a bulk commit", FITS, puts(OPERATIONS_MAX + 1));
                    ask(scene, client, "operations above the bulk limit", TOO_LARGE, puts(BULK_OPERATIONS_MAX + 1));
                    scene.rest(REST);
                } while (!scene.isOver());
            }
        };
    }

    private static void ask(
            Scene scene, RecordedClient client, String what, String expected, List<KeyOperation> operations) {
        var answer = new AtomicReference<@Nullable Response>();
        var fault = new Fault(what, same -> {
            answer.set(client.commit(client.newId(), operations, List.of()));
            return new Harm(
                    operations.size() + " operations",
                    () -> isAnswer(answer.get()) ? "answered " + shown(answer.get()) : null,
                    () -> {});
        });
        scene.strike(fault, Duration.ZERO);
        // Otherwise the limit was not exercised, and the run is inconclusive.
        if (isAnswer(answer.get())) {
            String shown = shown(answer.get());
            scene.marks().seen(ANSWERS, shown.startsWith(expected) ? EXACT : what + " was answered " + shown);
        }
    }

    /** Returns whether the response concerns the request, and not an overloaded cluster. */
    private static boolean isAnswer(@Nullable Response answer) {
        return answer != null && !(answer instanceof Response.Refused refused && TOO_BUSY.contains(refused.code()));
    }

    private static String shown(@Nullable Response answer) {
        return answer instanceof Response.Refused refused
                ? refused.code() + ": " + refused.message()
                : answer == null ? "nothing" : answer.getClass().getSimpleName();
    }

    private static List<KeyOperation> put(String name, int bytes) {
        return List.of(new KeyOperation.Put(AGENT.key(name), text(bytes)));
    }

    private static List<KeyOperation> puts(int count) {
        List<KeyOperation> operations = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            operations.addAll(put("key-" + number, 10));
        }
        return operations;
    }

    /** Returns a JSON string of this size in bytes, including its quotes. */
    private static JsonBytes text(int bytes) {
        String json = "\"" + "x".repeat(bytes - 2) + "\"";
        return JsonBytes.ofTrusted(json.getBytes(StandardCharsets.UTF_8));
    }
}
