package io.statehouse.node.grpc.forward;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.grpc.mapping.EventMapper;
import io.statehouse.node.grpc.mapping.PartsMapper;
import io.statehouse.node.grpc.mapping.ResultMapper;
import io.statehouse.node.security.ApiTls;
import io.statehouse.node.service.PeerCalls;
import io.statehouse.node.service.TransactionOutcome;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.DeleteKey;
import io.statehouse.proto.v1.DeletePrefix;
import io.statehouse.proto.v1.DeletedKey;
import io.statehouse.proto.v1.PutIfAbsent;
import io.statehouse.proto.v1.ResolveTransactionRequest;
import io.statehouse.proto.v1.ResolveTransactionResponse;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.SumBound;
import io.statehouse.proto.v1.TouchKey;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.raft.Member;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.Reply;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Forwards leader-only operations through the client API, for at most one hop. */
public final class LeaderForwarding implements PeerCalls, AutoCloseable {
    private final PeerConnections peers;

    /** Creates the forwarder. If {@code tls} is set, connections to peers use TLS. */
    public LeaderForwarding(String self, NodeLimits limits, @Nullable ApiTls tls, Executor executor) {
        peers = new PeerConnections(self, limits, tls, executor);
    }

    public PeerConnections peers() {
        return peers;
    }

    @Override
    public CompletableFuture<Reply.Committed> commit(
            Member leader, CommitTransaction transaction, CallContext caller, OptionalLong forwardingKey) {
        var destination = new PeerConnections.Destination(leader, Calls.TO_LEADER, forwardingKey);
        return call(destination, StatehouseServiceGrpc.getCommitMethod(), request(transaction), caller)
                .thenApply(LeaderForwarding::committed);
    }

    @Override
    public CompletableFuture<TransactionOutcome> resolve(Member leader, TxnId id, CallContext caller) {
        ResolveTransactionRequest request =
                ResolveTransactionRequest.newBuilder().setTxnId(id.value()).build();
        return call(leader, StatehouseServiceGrpc.getResolveTransactionMethod(), request, caller)
                .thenApply(LeaderForwarding::fate);
    }

    @Override
    public void close() {
        peers.close();
    }

    /** Forwards a call unchanged. */
    <Q extends Message, R> CompletableFuture<R> call(
            Member leader, MethodDescriptor<Q, R> method, Q request, CallContext caller) {
        return call(new PeerConnections.Destination(leader, Calls.TO_LEADER), method, request, caller);
    }

    private <Q extends Message, R> CompletableFuture<R> call(
            PeerConnections.Destination destination, MethodDescriptor<Q, R> method, Q request, CallContext caller) {
        return peers.call(destination, method, request, caller)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(translate(Refusals.unwrap(failure))));
    }

    private static Throwable translate(Throwable failure) {
        return failure instanceof PeerConnections.PeerLost lost ? lost.translate() : failure;
    }

    /** Rebuilds the request without optional fields: the original may be at the size limit, so it must not grow. */
    private static CommitRequest request(CommitTransaction command) {
        Transaction.Builder transaction = Transaction.newBuilder();
        if (!command.origin().equals(CommitOrigin.NONE)) {
            transaction.setOrigin(EventMapper.origin(command.origin()));
        }
        command.operations().forEach(operation -> transaction.addOperations(operation(operation)));
        command.conditions().forEach(condition -> transaction.addConditions(condition(condition)));
        command.readSet()
                .forEach(read -> transaction.addReadSet(
                        EventMapper.readRecord(read).toBuilder().setNamespace(namespace(read.key()))));
        return CommitRequest.newBuilder()
                .setTxnId(command.txnId().value())
                .setTransaction(transaction)
                .build();
    }

    private static String namespace(Key key) {
        String namespace = key.agent().namespace();
        return namespace.equals(Agent.DEFAULT_NAMESPACE) ? "" : namespace;
    }

    private static TransactionOperation operation(KeyOperation operation) {
        TransactionOperation.Builder message = TransactionOperation.newBuilder()
                .setTimeline(operation.key().agent().timeline().id())
                .setNamespace(namespace(operation.key()))
                .setAgentId(operation.key().agent().id())
                .setKey(operation.key().name());
        return switch (operation) {
            case KeyOperation.Put put ->
                withLifetime(
                                put.lifetime(),
                                put.value().isInParts()
                                        ? message.setParts(PartsMapper.parts(put.value()))
                                        : message.setJson(ResultMapper.bytes(put.value())))
                        .build();
            case KeyOperation.Append append ->
                withLifetime(
                                append.lifetime(),
                                append.value().isInParts()
                                        ? message.setAppendParts(PartsMapper.parts(append.value()))
                                        : message.setAppend(ResultMapper.bytes(append.value())))
                        .build();
            case KeyOperation.Edit edit -> operation(edit, message).build();
            case KeyOperation.PutIfAbsent put ->
                withLifetime(put.lifetime(), message.setPutIfAbsent(content(put.value())))
                        .build();
            case KeyOperation.Touch touch ->
                withLifetime(touch.lifetime(), message.setTouch(TouchKey.getDefaultInstance()))
                        .build();
            case KeyOperation.DeletePrefix all ->
                message.setDeletePrefix(DeletePrefix.getDefaultInstance()).build();
            case KeyOperation.Delete delete ->
                message.setDelete(DeleteKey.getDefaultInstance()).build();
        };
    }

    private static PutIfAbsent.Builder content(JsonBytes value) {
        return value.isInParts()
                ? PutIfAbsent.newBuilder().setParts(PartsMapper.parts(value))
                : PutIfAbsent.newBuilder().setJson(ResultMapper.bytes(value));
    }

    private static TransactionOperation.Builder operation(
            KeyOperation.Edit edit, TransactionOperation.Builder message) {
        ByteString argument = ResultMapper.bytes(edit.argument());
        return switch (edit.change()) {
            case ADD -> message.setAdd(argument);
            case MERGE_PATCH -> message.setMergePatch(argument);
            case JSON_PATCH -> message.setJsonPatch(argument);
        };
    }

    private static TransactionOperation.Builder withLifetime(Lifetime lifetime, TransactionOperation.Builder message) {
        return switch (lifetime) {
            case Lifetime.Unbounded unbounded -> message;
            case Lifetime.Lasting lasting -> message.setTtlMs(lasting.millis());
            case Lifetime.Until until -> message.setExpiresMs(until.wallMillis());
        };
    }

    private static io.statehouse.proto.v1.Condition condition(CommitCondition condition) {
        io.statehouse.proto.v1.Condition.Builder message = io.statehouse.proto.v1.Condition.newBuilder()
                .setTimeline(condition.key().agent().timeline().id())
                .setNamespace(namespace(condition.key()))
                .setAgentId(condition.key().agent().id())
                .setKey(condition.key().name());
        return switch (condition) {
            case CommitCondition.VersionEquals equals ->
                message.setVersionEquals(equals.version()).build();
            case CommitCondition.Exists exists -> message.setExists(true).build();
            case CommitCondition.Absent absent -> message.setExists(false).build();
            case CommitCondition.UnchangedSince since ->
                message.setUnchangedSince(since.commitTs().value()).build();
            case CommitCondition.SumAtMost bound ->
                message.setSumAtMost(SumBound.newBuilder()
                                .addAllFields(bound.fields())
                                .setMax(bound.max()))
                        .build();
            case CommitCondition.AgentUnchangedSince since ->
                message.setAgentUnchangedSince(since.commitTs().value()).build();
        };
    }

    private static Reply.Committed committed(CommitResponse response) {
        return new Reply.Committed(
                new CommitTs(response.getCommitTs()),
                response.getWallTimeMs(),
                response.getVersionsList(),
                deleted(response.getDeletedList()),
                response.getReplayed());
    }

    private static List<Reply.DeletedKey> deleted(List<DeletedKey> wire) {
        return wire.stream()
                .map(deleted -> new Reply.DeletedKey(
                        ApiMapper.key(
                                deleted.getTimeline(), deleted.getNamespace(), deleted.getAgentId(), deleted.getKey()),
                        deleted.getVersion()))
                .toList();
    }

    private static TransactionOutcome fate(ResolveTransactionResponse response) {
        if (!response.getChanged().isEmpty()) {
            return new TransactionOutcome.Administered(response.getChanged());
        }
        return switch (response.getStatus()) {
            case TRANSACTION_STATUS_COMMITTED ->
                new TransactionOutcome.Committed(new Reply.Committed(
                        new CommitTs(response.getCommitTs()),
                        response.getWallTimeMs(),
                        response.getVersionsList(),
                        deleted(response.getDeletedList()),
                        true));
            case TRANSACTION_STATUS_ABORTED -> new TransactionOutcome.Aborted();
            case TRANSACTION_STATUS_REFUSED ->
                new TransactionOutcome.Refused(StatusMapper.fromError(response.getRefusal()));
            case TRANSACTION_STATUS_STAGED -> new TransactionOutcome.Staged();
            case TRANSACTION_STATUS_UNKNOWN, UNRECOGNIZED -> new TransactionOutcome.Unknown();
        };
    }
}
