package io.statehouse.node.grpc.training;

import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransferLeadershipRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Calls a node as clients and adapters do, so that its AOT cache holds the classes and profiles of those paths.
 *
 * <p>The arguments are the seconds per phase, the node's gRPC and HTTP addresses, and {@code ID=ADDRESS} of the member
 * that leads in each phase. Without members there is one phase. {@code STATEHOUSE_TOKEN} may hold a token.
 */
public final class TrainingLoad {
    private static final int WRITERS = 16;
    private static final int WRITES_PER_AGENT = 20;
    private static final int KEYS = 8;
    private static final String VALUE = '"' + "0123456789abcdef".repeat(16) + '"';

    private final GrpcTransport node;
    private final Transport http;

    TrainingLoad(GrpcTransport node, Transport http) {
        this.node = node;
        this.http = http;
    }

    public static void main(String[] arguments) {
        Duration phase = Duration.ofSeconds(Long.parseLong(arguments[0]));
        String token = System.getenv().getOrDefault("STATEHOUSE_TOKEN", "");
        List<String> leaders = List.of(arguments).subList(3, arguments.length);
        try (var node = new GrpcTransport(arguments[1], token)) {
            var load = new TrainingLoad(node, new HttpTransport(arguments[2], token));
            if (leaders.isEmpty()) {
                load.run(node, phase);
            }
            for (String member : leaders) {
                int equals = member.indexOf('=');
                try (var leader = new GrpcTransport(member.substring(equals + 1), token)) {
                    node.call(
                            ClusterServiceGrpc.getTransferLeadershipMethod(),
                            TransferLeadershipRequest.newBuilder()
                                    .setNodeId(member.substring(0, equals))
                                    .build());
                    load.run(leader, phase);
                }
            }
        }
    }

    /**
     * Runs one phase, with every workload at least once. Few callers make many log entries, which trains the code that
     * runs once per entry; many callers then train the code that batches.
     */
    void run(GrpcTransport leader, Duration phase) {
        var streams = new StreamTransport(node, leader);
        Duration third = phase.dividedBy(3);
        repeat(
                phase.minus(third),
                List.of(() -> new Conversation(streams).run(), () -> new Conversation(http).run(), () -> {
                    new Conversation(node).run();
                    new AgentSession(node).run();
                }));
        repeat(third, Collections.nCopies(WRITERS, () -> putAndGet(streams)));
    }

    private static void putAndGet(Transport transport) {
        Requests requests = Requests.ofNewAgent();
        for (int write = 0; write < WRITES_PER_AGENT; write++) {
            String key = "key-" + write % KEYS;
            transport.call(
                    StatehouseServiceGrpc.getCommitMethod(),
                    Requests.commit(Transaction.newBuilder().addOperations(requests.put(key, VALUE))));
            if (write % 2 == 0) {
                transport.call(
                        StatehouseServiceGrpc.getGetStateMethod(),
                        requests.get(key).setOptions(Requests.OPTIONS).build());
            }
        }
    }

    /** Repeats each workload on its own thread until the time has passed. Throws if one fails. */
    private static void repeat(Duration time, List<Runnable> workloads) {
        long end = System.nanoTime() + time.toNanos();
        Executor threads = task -> Thread.ofPlatform().name("training").daemon().start(task);
        workloads.stream()
                .map(workload -> CompletableFuture.runAsync(() -> repeatUntil(end, workload), threads))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void repeatUntil(long endNanos, Runnable workload) {
        do {
            workload.run();
        } while (System.nanoTime() - endNanos < 0);
    }
}
