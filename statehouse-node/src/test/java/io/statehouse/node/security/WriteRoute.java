package io.statehouse.node.security;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.mcp.McpClient;
import io.statehouse.proto.v1.AbortRequest;
import io.statehouse.proto.v1.BeginTransactionRequest;
import io.statehouse.proto.v1.CommitBulkRequest;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitStreamServiceGrpc;
import io.statehouse.proto.v1.DeleteKey;
import io.statehouse.proto.v1.DeletePrefix;
import io.statehouse.proto.v1.DeleteRequest;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.LargeValueServiceGrpc;
import io.statehouse.proto.v1.MergeChoice;
import io.statehouse.proto.v1.MergeTimelineRequest;
import io.statehouse.proto.v1.Point;
import io.statehouse.proto.v1.PutIfAbsent;
import io.statehouse.proto.v1.PutPartRequest;
import io.statehouse.proto.v1.RevertRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.StreamedAnswer;
import io.statehouse.proto.v1.StreamedCommit;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import io.statehouse.proto.v1.TouchKey;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.WriteRequest;
import io.statehouse.statemachine.Sha256;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Every way in which a client can change a key that it names. Imports and Connect calls are commits like the first ones. */
enum WriteRoute {
    PUT,
    PUT_IF_ABSENT,
    APPEND,
    ADD,
    MERGE_PATCH,
    JSON_PATCH,
    TOUCH,
    DELETE,
    DELETE_PREFIX,
    STAGED_WRITE,
    STAGED_DELETE,
    COMMIT_STREAM,
    BULK_COMMIT,
    REVERT_KEY,
    REVERT_AGENT,
    TIMELINE_MERGE,
    MCP_REMEMBER,
    MCP_FORGET;

    static final String OK = "OK";
    static final String DENIED = "PERMISSION_DENIED";

    private static final ByteString VALUE = ByteString.copyFromUtf8("{\"n\":2}");

    /**
     * A caller and the key that it changes.
     *
     * @param timeline a timeline of the namespace
     * @param beforeTs a commit at which the key had no value
     */
    record Target(
            Channel channel, McpClient mcp, String namespace, String agent, String key, int timeline, long beforeTs) {
        TransactionOperation.Builder operation() {
            return TransactionOperation.newBuilder()
                    .setNamespace(namespace)
                    .setAgentId(agent)
                    .setKey(key);
        }
    }

    /** Changes the key and returns {@link #OK} or the code of the error. */
    String change(Target at) {
        try {
            return send(at);
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode().name();
        }
    }

    private String send(Target at) {
        return switch (this) {
            case PUT -> commit(at, at.operation().setJson(VALUE));
            case PUT_IF_ABSENT ->
                commit(
                        at,
                        at.operation().setPutIfAbsent(PutIfAbsent.newBuilder().setJson(VALUE)));
            case APPEND -> commit(at, at.operation().setAppend(VALUE));
            case ADD -> commit(at, at.operation().setAdd(VALUE));
            case MERGE_PATCH -> commit(at, at.operation().setMergePatch(VALUE));
            case JSON_PATCH ->
                commit(
                        at,
                        at.operation().setJsonPatch(ByteString.copyFromUtf8("[{\"op\":\"remove\",\"path\":\"/n\"}]")));
            case TOUCH ->
                commit(
                        at,
                        at.operation().setTouch(TouchKey.getDefaultInstance()).setTtlMs(600_000));
            case DELETE -> commit(at, at.operation().setDelete(DeleteKey.getDefaultInstance()));
            case DELETE_PREFIX ->
                commit(at, at.operation().setKey("").setDeletePrefix(DeletePrefix.getDefaultInstance()));
            case STAGED_WRITE, STAGED_DELETE -> staged(at);
            case COMMIT_STREAM -> streamed(at);
            case BULK_COMMIT -> bulk(at);
            case REVERT_KEY -> revert(at, at.key());
            case REVERT_AGENT -> revert(at, "");
            case TIMELINE_MERGE -> merge(at);
            case MCP_REMEMBER -> remember(at, "2");
            case MCP_FORGET -> remember(at, "null");
        };
    }

    private static String newId() {
        return UUID.randomUUID().toString();
    }

    private static CommitRequest request(TransactionOperation.Builder operation) {
        return CommitRequest.newBuilder()
                .setTxnId(newId())
                .setTransaction(Transaction.newBuilder().addOperations(operation))
                .build();
    }

    private static String commit(Target at, TransactionOperation.Builder operation) {
        var _ = StatehouseServiceGrpc.newBlockingStub(at.channel()).commit(request(operation));
        return OK;
    }

    private String staged(Target at) {
        var stub = StatehouseServiceGrpc.newBlockingStub(at.channel());
        String id = stub.beginTransaction(BeginTransactionRequest.getDefaultInstance())
                .getTxnId();
        try {
            var _ = this == STAGED_WRITE
                    ? stub.write(WriteRequest.newBuilder()
                            .setTxnId(id)
                            .setNamespace(at.namespace())
                            .setAgentId(at.agent())
                            .setKey(at.key())
                            .setJson(VALUE)
                            .build())
                    : stub.delete(DeleteRequest.newBuilder()
                            .setTxnId(id)
                            .setNamespace(at.namespace())
                            .setAgentId(at.agent())
                            .setKey(at.key())
                            .build());
            var unusedCommit =
                    stub.commit(CommitRequest.newBuilder().setTxnId(id).build());
            return OK;
        } finally {
            var _ = stub.abort(AbortRequest.newBuilder().setTxnId(id).build());
        }
    }

    private static String streamed(Target at) {
        var outcome = new CompletableFuture<String>();
        var stream = CommitStreamServiceGrpc.newStub(at.channel()).commitStream(new StreamObserver<>() {
            @Override
            public void onNext(StreamedAnswer answer) {
                outcome.complete(answer.hasError() ? answer.getError().getCode().name() : OK);
            }

            @Override
            public void onError(Throwable failure) {
                outcome.complete(Status.fromThrowable(failure).getCode().name());
            }

            @Override
            public void onCompleted() {}
        });
        stream.onNext(StreamedCommit.newBuilder()
                .setNumber(1)
                .setCommit(request(at.operation().setJson(VALUE)))
                .build());
        String code = outcome.orTimeout(1, TimeUnit.MINUTES).join();
        stream.onCompleted();
        return code;
    }

    private static String bulk(Target at) {
        var stub = LargeValueServiceGrpc.newBlockingStub(at.channel());
        CommitRequest commit = request(at.operation().setJson(VALUE));
        ByteString content = commit.getTransaction().toByteString();
        var _ = stub.putPart(PutPartRequest.newBuilder()
                .setNamespace(at.namespace())
                .setUpload(commit.getTxnId())
                .setUploadParts(1)
                .setContent(content)
                .build());
        var unusedCommit = stub.commitBulk(CommitBulkRequest.newBuilder()
                .setTxnId(commit.getTxnId())
                .setNamespace(at.namespace())
                .addSha256(ByteString.copyFrom(Sha256.of(content.toByteArray())))
                .build());
        return OK;
    }

    private static String revert(Target at, String key) {
        var _ = HistoryServiceGrpc.newBlockingStub(at.channel())
                .revert(RevertRequest.newBuilder()
                        .setTxnId(newId())
                        .setNamespace(at.namespace())
                        .setAgentId(at.agent())
                        .setKey(key)
                        .setTo(Point.newBuilder().setCommitTs(at.beforeTs()))
                        .build());
        return OK;
    }

    private static String merge(Target at) {
        commit(at, at.operation().setTimeline(at.timeline()).setJson(VALUE));
        var _ = TimelineServiceGrpc.newBlockingStub(at.channel())
                .mergeTimeline(MergeTimelineRequest.newBuilder()
                        .setTxnId(newId())
                        .setNamespace(at.namespace())
                        .setNumber(at.timeline())
                        .setConflicts(MergeChoice.MERGE_CHOICE_THEIRS)
                        .build());
        return OK;
    }

    private static String remember(Target at, String value) {
        String arguments = "{\"agent\":\"" + at.agent() + "\",\"key\":\"" + at.key() + "\",\"value\":" + value + "}";
        var response = at.mcp().ask("tools/call", "remember", "\"name\":\"remember\",\"arguments\":" + arguments);
        if (response.body().contains("\"isError\":false")) {
            return OK;
        }
        return response.statusCode() == 403 || response.body().contains(DENIED) ? DENIED : response.body();
    }
}
