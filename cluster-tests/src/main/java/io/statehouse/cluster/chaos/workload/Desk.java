package io.statehouse.cluster.chaos.workload;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.stub.AbstractStub;
import io.statehouse.cluster.check.history.AnsweredBy;
import io.statehouse.cluster.check.history.HistoryLine;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The resources of one workload process.
 *
 * @param client a client of all nodes
 * @param byNode one client pinned to each node
 * @param addresses the nodes' addresses
 * @param channels channels to the same nodes, for calls that the Java client lacks
 * @param recorder records those calls
 * @param random the process's random generator
 * @param isOver whether the traffic should stop
 */
record Desk(
        int process,
        RecordedClient client,
        List<RecordedClient> byNode,
        List<String> addresses,
        List<ManagedChannel> channels,
        Recorder recorder,
        RandomGenerator random,
        BooleanSupplier isOver)
        implements AutoCloseable {
    /** Returns true with the given probability. */
    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    RecordedClient anyNode() {
        return byNode.get(random.nextInt(byNode.size()));
    }

    /** Returns either the client of all nodes or one pinned to a node. */
    RecordedClient anyClient() {
        return chance(50) ? client : anyNode();
    }

    /** Commits under a new id. */
    @Nullable
    Response commit(List<KeyOperation> operations, CommitCondition... conditions) {
        return client.commit(client.newId(), operations, List.of(conditions));
    }

    /** Calls a method of the agent layer under a new id. */
    @Nullable
    Response execute(String method, Map<String, ?> params) {
        return anyClient().execute(client.newId(), method, params);
    }

    /** Returns a stub of the published contract for any node. */
    <S extends AbstractStub<S>> S stub(Function<Channel, S> service, Duration callMax) {
        return service.apply(channels.get(random.nextInt(channels.size())))
                .withDeadlineAfter(callMax.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Records a call made through such a stub. */
    @Nullable
    Response record(Request request, Supplier<Response> call) {
        return recorder.record(request, () -> AnsweredBy.UNKNOWN, call);
    }

    void write(HistoryLine line) {
        recorder.history().write(line);
    }

    /** Returns the time on the history's clock. */
    long now() {
        return recorder.history().nanos();
    }

    /** Returns a new stream id for the history. */
    long nextId() {
        return recorder.history().nextId();
    }

    @Override
    public void close() {
        client.close();
        byNode.forEach(RecordedClient::close);
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
