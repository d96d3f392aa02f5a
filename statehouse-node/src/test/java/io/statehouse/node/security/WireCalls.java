package io.statehouse.node.security;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.statehouse.proto.v1.AccessGrant;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.ActivityServiceGrpc;
import io.statehouse.proto.v1.AdminServiceGrpc;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.CallerServiceGrpc;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.CommitBulkRequest;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitStreamServiceGrpc;
import io.statehouse.proto.v1.CreateTokenRequest;
import io.statehouse.proto.v1.DiffRequest;
import io.statehouse.proto.v1.DiffSide;
import io.statehouse.proto.v1.ErasureServiceGrpc;
import io.statehouse.proto.v1.ExplainRequest;
import io.statehouse.proto.v1.GetCommitRequest;
import io.statehouse.proto.v1.GetPartRequest;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStatesRequest;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.LargeValueServiceGrpc;
import io.statehouse.proto.v1.McpRequest;
import io.statehouse.proto.v1.McpServiceGrpc;
import io.statehouse.proto.v1.MemberServiceGrpc;
import io.statehouse.proto.v1.PutPartRequest;
import io.statehouse.proto.v1.QuotaServiceGrpc;
import io.statehouse.proto.v1.ReadStreamServiceGrpc;
import io.statehouse.proto.v1.RevertRequest;
import io.statehouse.proto.v1.RevokeTokenRequest;
import io.statehouse.proto.v1.SignInServiceGrpc;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.StreamedAnswer;
import io.statehouse.proto.v1.StreamedCommit;
import io.statehouse.proto.v1.StreamedRead;
import io.statehouse.proto.v1.StreamedReadAnswer;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.VersionRef;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WatchServiceGrpc;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** Every call of the contract, as the descriptors have it, and a request of each that is about one namespace. */
final class WireCalls {
    private static final List<ServiceDescriptor> SERVICES = List.of(
            StatehouseServiceGrpc.getServiceDescriptor(),
            HistoryServiceGrpc.getServiceDescriptor(),
            WatchServiceGrpc.getServiceDescriptor(),
            CommitStreamServiceGrpc.getServiceDescriptor(),
            ReadStreamServiceGrpc.getServiceDescriptor(),
            ClusterServiceGrpc.getServiceDescriptor(),
            AdminServiceGrpc.getServiceDescriptor(),
            AccessServiceGrpc.getServiceDescriptor(),
            AgentServiceGrpc.getServiceDescriptor(),
            QuotaServiceGrpc.getServiceDescriptor(),
            ErasureServiceGrpc.getServiceDescriptor(),
            LargeValueServiceGrpc.getServiceDescriptor(),
            TimelineServiceGrpc.getServiceDescriptor(),
            ActivityServiceGrpc.getServiceDescriptor(),
            CallerServiceGrpc.getServiceDescriptor(),
            SignInServiceGrpc.getServiceDescriptor(),
            McpServiceGrpc.getServiceDescriptor(),
            MemberServiceGrpc.getServiceDescriptor(),
            ServerReflectionGrpc.getServiceDescriptor());

    private WireCalls() {}

    static Stream<MethodDescriptor<?, ?>> all() {
        return SERVICES.stream().flatMap(service -> service.getMethods().stream());
    }

    /** A sound request, different each time, about key k of agent ada in the namespace. */
    static byte[] request(MethodDescriptor<?, ?> method, String namespace) {
        return message(method, namespace).toByteArray();
    }

    /** The same as a message that has all fields of the call's request. */
    static Message parsed(MethodDescriptor<?, ?> method, String namespace) throws InvalidProtocolBufferException {
        return method.getFullMethodName().startsWith("grpc.")
                ? message(method, namespace)
                : DynamicMessage.parseFrom(inputOf(method), request(method, namespace));
    }

    private static Message message(MethodDescriptor<?, ?> method, String namespace) {
        String id = UUID.randomUUID().toString();
        return switch (String.valueOf(method.getBareMethodName())) {
            case "Commit" -> commit(namespace, id);
            case "CommitStream" ->
                StreamedCommit.newBuilder()
                        .setNumber(1)
                        .setCommit(commit(namespace, id))
                        .build();
            case "ReadStream" -> read(namespace);
            case "GetStates" ->
                GetStatesRequest.newBuilder().addGets(read(namespace).getGet()).build();
            case "Diff" ->
                DiffRequest.newBuilder()
                        .setBefore(DiffSide.newBuilder().setNamespace(namespace).setAgentId("ada"))
                        .setAfter(DiffSide.newBuilder().setNamespace(namespace).setAgentId("ada"))
                        .build();
            case "Explain" ->
                ExplainRequest.newBuilder().setVersion(version(namespace)).build();
            case "GetCommit" ->
                GetCommitRequest.newBuilder().setVersion(version(namespace)).build();
            case "Revert" ->
                RevertRequest.newBuilder()
                        .setNamespace(namespace)
                        .setAgentId("ada")
                        .setKey("k")
                        .setToVersion(1)
                        .setTxnId(id)
                        .build();
            case "Query", "Execute" -> agent(namespace, id);
            case "HandleMcp" -> ping(namespace);
            case "GetPart" -> getPart(namespace);
            case "CommitBulk" ->
                CommitBulkRequest.newBuilder()
                        .setTxnId(id)
                        .setNamespace(namespace)
                        .addSha256(ByteString.copyFrom(new byte[32]))
                        .build();
            case "PutPart" -> putPart(namespace, id);
            case "CreateToken" -> createToken(namespace, id);
            case "RevokeToken" ->
                RevokeTokenRequest.newBuilder()
                        .setName("victim-" + namespace)
                        .setTxnId(id)
                        .build();
            case "Watch" ->
                WatchRequest.newBuilder()
                        .setNamespace(namespace)
                        .setProgressIntervalMs(100)
                        .setStartTs(1)
                        .build();
            default -> generic(inputOf(method), namespace, id);
        };
    }

    /** Of what all timelines share: it could be answered without a look at any. */
    private static AgentRequest agent(String namespace, String id) {
        return AgentRequest.newBuilder()
                .setNamespace(namespace)
                .setMethod("lease.get")
                .setParams(ByteString.copyFromUtf8("{\"resource\":\"k\"}"))
                .setTxnId(id)
                .build();
    }

    private static McpRequest ping(String namespace) {
        return McpRequest.newBuilder()
                .setNamespace(namespace)
                .setJson(ByteString.copyFromUtf8("{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"ping\"}"))
                .build();
    }

    private static GetPartRequest getPart(String namespace) {
        return GetPartRequest.newBuilder()
                .setNamespace(namespace)
                .setSha256(ByteString.copyFrom(new byte[32]))
                .build();
    }

    private static PutPartRequest putPart(String namespace, String id) {
        return PutPartRequest.newBuilder()
                .setNamespace(namespace)
                .setContent(ByteString.copyFromUtf8(id))
                .build();
    }

    private static VersionRef.Builder version(String namespace) {
        return VersionRef.newBuilder()
                .setNamespace(namespace)
                .setAgentId("ada")
                .setKey("k")
                .setVersion(1);
    }

    private static StreamedRead read(String namespace) {
        return StreamedRead.newBuilder()
                .setNumber(1)
                .setGet(GetStateRequest.newBuilder()
                        .setNamespace(namespace)
                        .setAgentId("ada")
                        .setKey("k"))
                .build();
    }

    private static CreateTokenRequest createToken(String namespace, String id) {
        return CreateTokenRequest.newBuilder()
                .setName("t" + id)
                .setSecretSha256(TokenText.sha256(id))
                .addGrants(AccessGrant.newBuilder()
                        .setRole(AccessRole.ACCESS_ROLE_READER)
                        .setNamespace(namespace))
                .setTxnId(id)
                .build();
    }

    private static CommitRequest commit(String namespace, String id) {
        return CommitRequest.newBuilder()
                .setTxnId(id)
                .setTransaction(Transaction.newBuilder()
                        .addOperations(TransactionOperation.newBuilder()
                                .setNamespace(namespace)
                                .setAgentId("ada")
                                .setKey("k")
                                .setJson(ByteString.copyFromUtf8("1"))))
                .build();
    }

    private static Message generic(Descriptor input, String namespace, String id) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(input);
        set(message, "namespace", namespace);
        set(message, "agent_id", "ada");
        set(message, "key", "k");
        set(message, "txn_id", id);
        return message.build();
    }

    private static void set(DynamicMessage.Builder message, String name, String text) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
        if (field != null) {
            message.setField(field, text);
        }
    }

    private static Descriptor inputOf(MethodDescriptor<?, ?> method) {
        return ((ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor()))
                .getMethodDescriptor()
                .getInputType();
    }

    /** The code of the error that a message of a stream of many requests carries; empty when it carries none. */
    static String errorIn(MethodDescriptor<?, ?> method, byte[] answer) {
        try {
            return switch (String.valueOf(method.getBareMethodName())) {
                case "CommitStream" -> {
                    var commit = StreamedAnswer.parseFrom(answer);
                    yield commit.hasError() ? commit.getError().getCode().name() : "";
                }
                case "ReadStream" -> {
                    var read = StreamedReadAnswer.parseFrom(answer);
                    yield read.hasError() ? read.getError().getCode().name() : "";
                }
                default -> "";
            };
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }
}
