package io.statehouse.node.security;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.CallerServiceGrpc;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.GetCallerRequest;
import io.statehouse.proto.v1.GetCallerResponse;
import io.statehouse.proto.v1.Origin;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import java.time.Duration;
import java.util.UUID;

/** Calls agent methods in the namespace {@code shop}. JSON is written with single quotes in both directions. */
record ShopCaller(Channel channel) {
    static ShopCaller of(Channel channel, String token) {
        var caller = new ShopCaller(channel).with("authorization", "Bearer " + token);
        // The node may not have the token or the provider's keys yet.
        await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> caller.own().hasToken());
        return caller;
    }

    ShopCaller with(String header, String text) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), text);
        return new ShopCaller(
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    GetCallerResponse own() {
        return CallerServiceGrpc.newBlockingStub(channel).getCaller(GetCallerRequest.getDefaultInstance());
    }

    String call(String method, String params) {
        var request = AgentRequest.newBuilder()
                .setNamespace("shop")
                .setMethod(method)
                .setParams(ByteString.copyFromUtf8(params.replace('\'', '"')));
        return AgentServiceGrpc.newBlockingStub(channel)
                .execute(request.build())
                .getResult()
                .toStringUtf8()
                .replace('"', '\'');
    }

    /** Creates a pending approval, an unknown outcome and a session, all with the same id. */
    void prepare(String id, String tool) {
        call("approval.request", "{'id':'%s','action':'%s','arguments':{}}".formatted(id, tool));
        call("tools.claim", "{'key':'%s','tool':'%s','input':{},'holder':'worker'}".formatted(id, tool));
        call("tools.finish", "{'key':'%s','token':1,'outcome':'unknown'}".formatted(id));
        call("events.create_session", "{'id':'%s'}".formatted(id));
    }

    String approve(String id, String by) {
        return call("approval.decide", "{'id':'%s','decision':'approved','by':'%s'}".formatted(id, by));
    }

    String settle(String id, String by) {
        return call("tools.reconcile", "{'key':'%s','outcome':'failed','by':'%s'}".formatted(id, by));
    }

    String score(String id, String by) {
        return call("runs.score", "{'session_id':'%s','name':'quality','value':1,'author':'%s'}".formatted(id, by));
    }

    void put(String agent, Origin.Builder origin) {
        commit(Transaction.newBuilder().setOrigin(origin).addOperations(operation(agent, "k", "1")));
    }

    /** Puts a value that expires unless {@code ttlMillis} is 0. */
    void put(String agent, String key, String json, long ttlMillis) {
        commit(Transaction.newBuilder()
                .addOperations(operation(agent, key, json).setTtlMs(ttlMillis)));
    }

    void commit(Transaction.Builder transaction) {
        var _ = StatehouseServiceGrpc.newBlockingStub(channel)
                .commit(CommitRequest.newBuilder()
                        .setTxnId(UUID.randomUUID().toString())
                        .setTransaction(transaction)
                        .build());
    }

    private static TransactionOperation.Builder operation(String agent, String key, String json) {
        return TransactionOperation.newBuilder()
                .setNamespace("shop")
                .setAgentId(agent)
                .setKey(key)
                .setJson(ByteString.copyFromUtf8(json.replace('\'', '"')));
    }
}
