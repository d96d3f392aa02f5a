package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.statehouse.node.SharedCluster;
import io.statehouse.node.TestCluster;
import io.statehouse.node.TestNode;
import io.statehouse.node.contract.V1Client;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CreateTimelineRequest;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.ListAgentsRequest;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.ValueFormat;
import io.statehouse.proto.v1.WriteRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Every call of the contract × every node × a timeline: none of them takes it for main. */
@ExtendWith(SharedCluster.class)
class TimelineRoutesTest {
    private static final int NOT_THERE = 1_000_000;
    private static final int SECONDS_MAX = 30;
    /** That of the timeline, and what is refused before anybody looks for it: a write in no transaction, a commit at a follower. */
    private static final List<String> REFUSALS = List.of("timeline", "transaction not found", "is not the leader");

    private final String namespace = "routes-" + UUID.randomUUID();

    /** Which fields of a request are to name the timeline. */
    private enum Named {
        KEYS,
        OPTIONS
    }

    @Test
    void aTimelineThatIsNotThereIsRefusedByEveryCallThatCanNameOne() throws InvalidProtocolBufferException {
        try (TestNode node = TestNode.start()) {
            assertRefused(List.of(node));
        }
    }

    @Tag("cluster")
    @Test
    void neitherTheLeaderNorAFollowerTakesATimelineThatIsNotThereForMain(TestCluster cluster)
            throws InvalidProtocolBufferException {
        assertRefused(cluster.nodes());
    }

    /** A call that passed over the field would succeed. So does a new one that is not told of timelines, and has the field. */
    private void assertRefused(List<TestNode> nodes) throws InvalidProtocolBufferException {
        List<String> wrong = new ArrayList<>();
        int calls = 0;
        for (TestNode node : nodes) {
            var channel =
                    NettyChannelBuilder.forTarget(node.address()).usePlaintext().build();
            try {
                for (MethodDescriptor<?, ?> method : WireCalls.all().toList()) {
                    for (Named named : Named.values()) {
                        Message request = WireCalls.parsed(method, namespace);
                        Message placed = placed(request, named);
                        if (!placed.equals(request)) {
                            calls++;
                            String told = outcome(channel, method, placed.toByteArray());
                            if (REFUSALS.stream().noneMatch(told::contains)) {
                                wrong.add(method.getFullMethodName() + " with " + named + ": " + told);
                            }
                        }
                    }
                }
            } finally {
                channel.shutdownNow();
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(calls).isGreaterThan(nodes.size() * 15);
        try (V1Client client = new V1Client(nodes.getFirst().address(), namespace)) {
            assertThat(client.stub()
                            .listAgents(ListAgentsRequest.newBuilder()
                                    .setNamespace(namespace)
                                    .build())
                            .getAgentIdsList())
                    .isEmpty();
        }
    }

    private static Message placed(Message message, Named named) {
        Message.Builder placed = message.toBuilder();
        boolean isOptions = message.getDescriptorForType()
                .getFullName()
                .equals(ReadOptions.getDescriptor().getFullName());
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getName().equals("timeline") && isOptions == (named == Named.OPTIONS)) {
                placed.setField(field, NOT_THERE);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && field.isRepeated()) {
                // Some options are those of the whole request.
                for (int index = 0; named == Named.KEYS && index < message.getRepeatedFieldCount(field); index++) {
                    placed.setRepeatedField(
                            field, index, placed((Message) message.getRepeatedField(field, index), named));
                }
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && (message.hasField(field) || isReadOptions(field))) {
                Message part = (Message) message.getField(field);
                Message placedPart = placed(part, named);
                if (!placedPart.equals(part)) {
                    placed.setField(field, placedPart);
                }
            }
        }
        return placed.build();
    }

    private static boolean isReadOptions(FieldDescriptor field) {
        return field.getMessageType()
                .getFullName()
                .equals(ReadOptions.getDescriptor().getFullName());
    }

    /** What a call answers, or how it is refused. */
    private static String outcome(Channel channel, MethodDescriptor<?, ?> method, byte[] request) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
        Context.CancellableContext call = Context.current().withCancellation();
        Context before = call.attach();
        try {
            Iterator<byte[]> answers =
                    ClientCalls.blockingServerStreamingCall(channel, SecuredNode.raw(method), options, request);
            return answers.hasNext() ? new String(answers.next(), StandardCharsets.UTF_8) : "nothing";
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getStatus());
        } finally {
            call.detach(before);
            call.cancel(null);
        }
    }

    @Tag("cluster")
    @Test
    void whatIsWrittenOnATimelineThroughAnyNodeIsReadThereAndNowhereElse(TestCluster cluster) {
        int timeline = 0;
        for (TestNode node : cluster.nodes()) {
            try (V1Client client = new V1Client(node.address(), namespace)) {
                if (timeline == 0) {
                    put(client, 0, "main");
                    timeline = client.timelines()
                            .createTimeline(CreateTimelineRequest.newBuilder()
                                    .setNamespace(namespace)
                                    .setName("try")
                                    .setTxnId(UUID.randomUUID().toString())
                                    .build())
                            .getNumber();
                }
                put(client, timeline, "put by " + node.address());
                assertAllRead(cluster, timeline, "put by " + node.address());
                stage(client, timeline, "staged by " + node.address());
                assertAllRead(cluster, timeline, "staged by " + node.address());
            }
        }
    }

    private void assertAllRead(TestCluster cluster, int timeline, String text) {
        for (TestNode node : cluster.nodes()) {
            try (V1Client reader = new V1Client(node.address(), namespace)) {
                assertThat(get(reader, timeline)).isEqualTo("\"" + text + "\"");
                assertThat(get(reader, 0)).isEqualTo("\"main\"");
            }
        }
    }

    private void stage(V1Client client, int timeline, String text) {
        String txnId = client.begin();
        var _ = client.stub()
                .write(WriteRequest.newBuilder()
                        .setTxnId(txnId)
                        .setTimeline(timeline)
                        .setNamespace(namespace)
                        .setAgentId("ada")
                        .setKey("k")
                        .setJson(ByteString.copyFromUtf8("\"" + text + "\""))
                        .build());
        client.commit(txnId);
    }

    private void put(V1Client client, int timeline, String text) {
        var _ = client.stub()
                .commit(CommitRequest.newBuilder()
                        .setTxnId(UUID.randomUUID().toString())
                        .setTransaction(Transaction.newBuilder()
                                .addOperations(TransactionOperation.newBuilder()
                                        .setTimeline(timeline)
                                        .setNamespace(namespace)
                                        .setAgentId("ada")
                                        .setKey("k")
                                        .setJson(ByteString.copyFromUtf8("\"" + text + "\""))))
                        .build());
    }

    private String get(V1Client client, int timeline) {
        return client.stub()
                .getState(GetStateRequest.newBuilder()
                        .setNamespace(namespace)
                        .setAgentId("ada")
                        .setKey("k")
                        .setOptions(
                                ReadOptions.newBuilder().setTimeline(timeline).setFormat(ValueFormat.VALUE_FORMAT_JSON))
                        .build())
                .getJson()
                .toStringUtf8();
    }
}
