package io.statehouse.node.grpc.training;

import com.google.protobuf.ByteString;
import io.statehouse.proto.v1.DeleteKey;
import io.statehouse.proto.v1.GetStatesRequest;
import io.statehouse.proto.v1.Label;
import io.statehouse.proto.v1.ListOptions;
import io.statehouse.proto.v1.ListOrder;
import io.statehouse.proto.v1.Origin;
import io.statehouse.proto.v1.PutIfAbsent;
import io.statehouse.proto.v1.ReadRecord;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.Transaction;

/** Makes the calls of a framework adapter: loads a conversation, and saves a checkpoint after each step. */
final class Conversation {
    private static final int TURNS = 3;
    private static final int STEPS = 3;
    private static final String HEAD = "head";
    private static final String MESSAGE = "{\"role\":\"assistant\",\"content\":\""
            + "Le café is \\\"open\\\".\\n".repeat(20)
            + "\",\"tool_calls\":[{\"name\":\"search\",\"args\":{\"limit\":10,\"score\":0.5}}],\"name\":null,\"done\":true}";

    private final Transport transport;
    private final Requests requests = Requests.ofNewAgent();

    /** The number of checkpoints, which is also the version of the head. */
    private int checkpoints;

    Conversation(Transport transport) {
        this.transport = transport;
    }

    void run() {
        for (int turn = 0; turn < TURNS; turn++) {
            load();
            for (int step = 0; step < STEPS; step++) {
                saveCheckpoint();
                saveWrites();
            }
        }
        list();
    }

    private void load() {
        transport.call(
                StatehouseServiceGrpc.getGetStatesMethod(),
                GetStatesRequest.newBuilder()
                        .addGets(requests.get(HEAD))
                        .addScans(requests.scan("writes/" + checkpoints + "/"))
                        .setFollow("keys")
                        .setOptions(Requests.OPTIONS)
                        .build());
    }

    private void saveCheckpoint() {
        String checkpoint = "checkpoint/" + (checkpoints + 1);
        String head = "{\"keys\":[\"" + checkpoint + "\",[\"messages/0\",\"messages/1\"]]}";
        commit(Transaction.newBuilder()
                .addOperations(requests.put(HEAD, head))
                .addOperations(requests.put(checkpoint, MESSAGE))
                .addOperations(requests.operation("messages").setAppend(ByteString.copyFromUtf8(MESSAGE)))
                .addOperations(new Requests("index").put(Requests.newId(), "[\"" + requests.agent() + "\"]"))
                .addConditions(requests.condition(HEAD).setVersionEquals(checkpoints))
                .addConditions(requests.condition(checkpoint).setExists(false))
                .addReadSet(ReadRecord.newBuilder()
                        .setNamespace(Requests.NAMESPACE)
                        .setAgentId(requests.agent())
                        .setKey(HEAD)
                        .setVersion(checkpoints))
                .setOrigin(Origin.newBuilder()
                        .setActor("worker")
                        .addLabels(Label.newBuilder().setName("step").setValue(Integer.toString(checkpoints)))));
        checkpoints++;
    }

    private void saveWrites() {
        String prefix = "writes/" + checkpoints + "/";
        commit(Transaction.newBuilder()
                .addOperations(requests.operation(prefix + "0")
                        .setPutIfAbsent(PutIfAbsent.newBuilder().setJson(ByteString.copyFromUtf8(MESSAGE))))
                .addOperations(requests.put(prefix + "1", "null"))
                .addOperations(requests.operation("writes/" + (checkpoints - 1) + "/1")
                        .setDelete(DeleteKey.getDefaultInstance()))
                .addConditions(requests.condition(HEAD).setExists(true)));
    }

    private void list() {
        transport.call(
                StatehouseServiceGrpc.getGetStateMethod(),
                requests.get(HEAD).setOptions(Requests.OPTIONS).build());
        transport.call(
                StatehouseServiceGrpc.getScanPrefixMethod(),
                requests.scan("checkpoint/")
                        .setList(ListOptions.newBuilder()
                                .setOrder(ListOrder.LIST_ORDER_LAST_KEY)
                                .setLimit(STEPS))
                        .setOptions(Requests.OPTIONS)
                        .build());
    }

    private void commit(Transaction.Builder transaction) {
        transport.call(StatehouseServiceGrpc.getCommitMethod(), Requests.commit(transaction));
    }
}
