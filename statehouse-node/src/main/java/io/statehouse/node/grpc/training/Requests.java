package io.statehouse.node.grpc.training;

import com.google.protobuf.ByteString;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.Condition;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.ScanPrefixRequest;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.ValueFormat;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** Builds the parts of requests on the keys of one agent. */
record Requests(String agent) {
    static final String NAMESPACE = "warm";
    static final ReadOptions OPTIONS = ReadOptions.newBuilder()
            .setFormat(ValueFormat.VALUE_FORMAT_DATA)
            .setParts(true)
            .build();

    static Requests ofNewAgent() {
        return new Requests(newId());
    }

    /** Returns a version 7 UUID, as clients do, because the reply ledger has a faster path for those. */
    static String newId() {
        var random = ThreadLocalRandom.current();
        long timeAndVersion = System.currentTimeMillis() << 16 | 0x7000 | random.nextInt(0x1000);
        return new UUID(timeAndVersion, Long.MIN_VALUE | random.nextLong() >>> 2).toString();
    }

    static CommitRequest commit(Transaction.Builder transaction) {
        return CommitRequest.newBuilder()
                .setTxnId(newId())
                .setTransaction(transaction)
                .build();
    }

    TransactionOperation.Builder operation(String key) {
        return TransactionOperation.newBuilder()
                .setNamespace(NAMESPACE)
                .setAgentId(agent)
                .setKey(key);
    }

    TransactionOperation.Builder put(String key, String json) {
        return operation(key).setJson(ByteString.copyFromUtf8(json));
    }

    Condition.Builder condition(String key) {
        return Condition.newBuilder().setNamespace(NAMESPACE).setAgentId(agent).setKey(key);
    }

    GetStateRequest.Builder get(String key) {
        return GetStateRequest.newBuilder()
                .setNamespace(NAMESPACE)
                .setAgentId(agent)
                .setKey(key);
    }

    ScanPrefixRequest.Builder scan(String prefix) {
        return ScanPrefixRequest.newBuilder()
                .setNamespace(NAMESPACE)
                .setAgentId(agent)
                .setPrefix(prefix);
    }
}
