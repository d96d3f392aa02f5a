package io.statehouse.cluster.bench.peer;

import static io.statehouse.cluster.bench.peer.EtcdMessage.messages;
import static io.statehouse.cluster.bench.peer.EtcdMessage.number;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Ports;
import io.statehouse.cluster.Shell;
import io.statehouse.cluster.bench.load.Caller;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A three-node etcd cluster with default settings. Requests go directly to the leader, which avoids forwarding. */
final class EtcdPeer extends ConnectedPeer implements Peer.Replicated {
    private static final int SIZE = 3;
    private static final Duration READY_MAX = Duration.ofSeconds(30);
    private static final Duration STATUS_MAX = Duration.ofMillis(500);
    private static final Duration BETWEEN_TRIES = Duration.ofMillis(20);
    private static final int HEARTBEATS_PER_ELECTION = 10;
    private static final int ANSWER_BYTES_MAX = 64 << 20;
    private static final int ANSWERS_AHEAD = 16;
    // The maximum that etcd recommends. A long run would exceed the default of 2 GiB.
    private static final long BACKEND_BYTES_MAX = 8L << 30;

    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> PUT = method("KV/Put", MethodType.UNARY);
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> RANGE =
            method("KV/Range", MethodType.UNARY);
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> TXN = method("KV/Txn", MethodType.UNARY);
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> STATUS =
            method("Maintenance/Status", MethodType.UNARY);
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> WATCH =
            method("Watch/Watch", MethodType.BIDI_STREAMING);

    private final Duration callMax;
    private final List<ServerProcess> processes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private volatile int leader;

    EtcdPeer(Setup setup) {
        callMax = setup.callMax();
        int first = Ports.freeRun(2 * SIZE);
        for (int i = 0; i < SIZE; i++) {
            Path data = setup.directory().resolve("etcd-" + i);
            processes.add(new ServerProcess(data, command(data, i, first, setup.electionMillis())));
            channels.add(Grpc.newChannelBuilderForAddress("127.0.0.1", first + i, InsecureChannelCredentials.create())
                    .maxInboundMessageSize(ANSWER_BYTES_MAX)
                    .disableRetry()
                    // The benchmarks' response callbacks never block.
                    .executor(Runnable::run)
                    .build());
        }
        try {
            processes.forEach(ServerProcess::start);
            leader = awaitLeader();
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private static List<String> command(Path data, int member, int first, int electionMillis) {
        String client = "http://127.0.0.1:" + (first + member);
        String peer = "http://127.0.0.1:" + (first + SIZE + member);
        String members = IntStream.range(0, SIZE)
                .mapToObj(i -> "e" + i + "=http://127.0.0.1:" + (first + SIZE + i))
                .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(List.of(
                PeerKind.ETCD.program("etcd"),
                "--name=e" + member,
                "--data-dir=" + data,
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=" + members,
                "--initial-cluster-token=statehouse-bench",
                "--quota-backend-bytes=" + BACKEND_BYTES_MAX,
                "--logger=zap",
                "--log-level=error"));
        if (electionMillis > 0) {
            command.add("--election-timeout=" + electionMillis);
            command.add("--heartbeat-interval=" + electionMillis / HEARTBEATS_PER_ELECTION);
        }
        return command;
    }

    private static MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method(String name, MethodType type) {
        var marshaller = new EtcdMessage.OnTheWire();
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setFullMethodName("etcdserverpb." + name)
                .setType(type)
                .build();
    }

    private UnknownFieldSet call(
            int member, MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method, UnknownFieldSet request) {
        return call(member, method, request, callMax);
    }

    private UnknownFieldSet call(
            int member,
            MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method,
            UnknownFieldSet request,
            Duration timeout) {
        var options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return ClientCalls.blockingUnaryCall(channel(member), method, options, request);
    }

    /** Returns a channel that reconnects immediately, as Statehouse's client does, without gRPC's backoff. */
    private ManagedChannel channel(int member) {
        ManagedChannel channel = channels.get(member);
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.enterIdle();
        }
        return channel;
    }

    private int awaitLeader() {
        return Await.value(
                "etcd has a leader",
                READY_MAX,
                () -> IntStream.range(0, SIZE)
                        .filter(member -> {
                            UnknownFieldSet status = status(member);
                            // Compare the leader's id with that of the responding member.
                            return status != null
                                    && number(status, 4)
                                            == number(messages(status, 1).getFirst(), 2);
                        })
                        .boxed()
                        .findFirst()
                        .orElse(null));
    }

    private @Nullable UnknownFieldSet status(int member) {
        processes.get(member).requireAlive();
        try {
            return call(member, STATUS, EtcdMessage.of(), STATUS_MAX);
        } catch (StatusRuntimeException e) {
            return null;
        }
    }

    @Override
    public String version() {
        String version = Shell.run(PeerKind.ETCD.program("etcd"), "--version");
        return version.lines().findFirst().orElse("etcd").replace("Version: ", "");
    }

    @Override
    void prepare() {
        leader = awaitLeader();
    }

    @Override
    PeerConnection connect() {
        return new Connection();
    }

    private static String key(String agent, String key) {
        return "/" + agent + "/" + key;
    }

    /** {@code RequestOp} with a {@code PutRequest}. */
    private static UnknownFieldSet putOperation(String key, String value) {
        return EtcdMessage.of(2, EtcdMessage.of(1, key, 2, value));
    }

    private final class Connection implements PeerConnection {
        @Override
        public void put(String agent, String key, String value) {
            UnknownFieldSet _ = call(leader, PUT, EtcdMessage.of(1, key(agent, key), 2, value));
        }

        @Override
        public void get(String agent, String key) {
            int found = EtcdMessage.count(call(leader, RANGE, EtcdMessage.of(1, key(agent, key))), 2);
            if (found != 1) {
                throw new IllegalStateException("etcd answered " + found + " keys where there is one");
            }
        }

        @Override
        public long replay(String agent) throws InterruptedException {
            // The revision at which the first key of the history was created.
            var first = call(leader, RANGE, EtcdMessage.of(1, key(agent, Dataset.historyKey(0))));
            long events = 0;
            try (var watch = new Watch(agent, number(messages(first, 2).getFirst(), 2))) {
                while (events < Dataset.EVENTS) {
                    events += EtcdMessage.count(watch.next(callMax), Watch.EVENTS);
                }
            }
            return events;
        }

        @Override
        public long putBoth(String agent, long version, String value) {
            String first = key(agent, "a");
            // Compares the key's modification revision: target MOD, the key and the revision.
            var request = EtcdMessage.of(
                    1,
                    EtcdMessage.of(2, 2, 3, first, 6, version),
                    2,
                    putOperation(first, value),
                    2,
                    putOperation(key(agent, "b"), value));
            var answer = call(leader, TXN, request);
            if (number(answer, 2) == 0) {
                throw new IllegalStateException("etcd saw another revision than the caller, who is alone");
            }
            return number(messages(answer, 1).getFirst(), 3);
        }
    }

    /** A watch of all keys of an agent. */
    private final class Watch implements ClientResponseObserver<UnknownFieldSet, UnknownFieldSet>, AutoCloseable {
        static final int EVENTS = 11;

        private final BlockingQueue<UnknownFieldSet> answers = new LinkedBlockingQueue<>();
        private @Nullable ClientCallStreamObserver<UnknownFieldSet> stream;
        private volatile @Nullable Throwable failure;

        /**
         * @param revision the revision of the first event
         */
        Watch(String agent, long revision) throws InterruptedException {
            String prefix = key(agent, "");
            byte[] end = prefix.getBytes(StandardCharsets.UTF_8);
            end[end.length - 1]++;
            var create = EtcdMessage.of(1, prefix, 2, new String(end, StandardCharsets.UTF_8), 3, revision);
            ClientCalls.asyncBidiStreamingCall(channel(leader).newCall(WATCH, CallOptions.DEFAULT), this)
                    .onNext(EtcdMessage.of(1, create));
            // The first response confirms that the watch has started.
            UnknownFieldSet _ = next(callMax);
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<UnknownFieldSet> requests) {
            stream = requests;
            requests.disableAutoRequestWithInitial(ANSWERS_AHEAD);
        }

        @Override
        public void onNext(UnknownFieldSet answer) {
            answers.add(answer);
            if (stream != null) {
                stream.request(1);
            }
        }

        @Override
        public void onError(Throwable cause) {
            failure = cause;
        }

        @Override
        public void onCompleted() {
            failure = new IllegalStateException("etcd has ended the watch");
        }

        UnknownFieldSet next(Duration atMost) throws InterruptedException {
            UnknownFieldSet answer = answers.poll(atMost.toMillis(), TimeUnit.MILLISECONDS);
            if (answer == null) {
                throw new IllegalStateException("etcd told nothing for " + atMost, failure);
            }
            return answer;
        }

        @Override
        public void close() {
            if (stream != null) {
                stream.cancel("nobody listens any more", null);
            }
        }
    }

    /** Fails over to the next node when one does not respond, since etcd does not report the leader. */
    @Override
    public Caller writer(int number) {
        var request = EtcdMessage.of(1, key("writer-" + number, "key"), 2, Dataset.value(0));
        int[] member = {number % SIZE};
        return () -> {
            try {
                UnknownFieldSet _ = call(member[0], PUT, request);
                return 1;
            } catch (StatusRuntimeException e) {
                member[0] = (member[0] + 1) % SIZE;
                Await.pause(BETWEEN_TRIES);
                throw e;
            }
        };
    }

    @Override
    public void killLeader() {
        leader = awaitLeader();
        processes.get(leader).kill();
    }

    @Override
    public void restart() {
        processes.get(leader).start();
        for (int i = 0; i < SIZE; i++) {
            int member = i;
            Await.until("etcd member " + member + " serves", READY_MAX, () -> {
                UnknownFieldSet status = status(member);
                return status != null && number(status, 4) != 0;
            });
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        processes.forEach(ServerProcess::kill);
    }
}
