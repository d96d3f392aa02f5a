package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.StreamObserver;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.grpc.mapping.ResultMapper;
import io.statehouse.node.grpc.stream.CallStream;
import io.statehouse.node.grpc.stream.OpenStreams;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.StateService;
import io.statehouse.proto.v1.AgentResponse;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.CommitStreamServiceGrpc;
import io.statehouse.proto.v1.StreamedAnswer;
import io.statehouse.proto.v1.StreamedCommit;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.command.CommitTransaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Handles the bidirectional stream that multiplexes commits and the frequent agent methods. */
record CommitStreamEndpoint(
        StateService state, ReplicatedLog log, ApiMapper api, StreamedMethods methods, OpenStreams streams)
        implements CommitStreamServiceGrpc.AsyncService {
    private static final int BATCH_MAX = 32;

    @Override
    public StreamObserver<StreamedCommit> commitStream(StreamObserver<StreamedAnswer> observer) {
        CallContext caller = Calls.caller();
        return streams.start(
                new CallStream<>(observer, (request, stream) -> take(caller, request, stream), caller.threads()));
    }

    private void take(CallContext caller, StreamedCommit message, CallStream<StreamedCommit, StreamedAnswer> stream) {
        List<StreamedCommit> batch = message.getBatchList();
        if (message.getSerializedSize() == 0) {
            stream.respond(StreamedAnswer.newBuilder()
                    .addAllMethods(StreamedMethods.NAMES)
                    .build());
        } else if (batch.isEmpty() || batch.size() > BATCH_MAX || message.hasCommit() || message.hasExecute()) {
            // An invalid batch is refused as one request.
            serve(caller, message, stream);
        } else {
            stream.expectMoreResponses(batch.size() - 1);
            log.proposeTogether(() -> batch.forEach(request -> serve(caller, request, stream)));
        }
    }

    private void serve(CallContext caller, StreamedCommit request, CallStream<StreamedCommit, StreamedAnswer> stream) {
        long arrived = System.nanoTime();
        long number = request.getNumber();
        var _ = begin(caller, request, stream).whenComplete((response, failure) -> {
            StreamedAnswer result = response(number, response, failure);
            streams.ended(
                    request.hasExecute() ? "Execute" : "Commit", arrived, result.hasError() ? result.getError() : null);
            if (stream.isQuiet()) {
                stream.respondInline(List.of(result));
            } else {
                stream.respond(result);
            }
        });
    }

    private CompletableFuture<StreamedAnswer.Builder> begin(
            CallContext caller, StreamedCommit request, CallStream<StreamedCommit, StreamedAnswer> stream) {
        long bytes = (long) request.getSerializedSize() + CallStream.REQUEST_BYTES;
        String account = caller.authority().account();
        try {
            streams.requestBytes().take(account, bytes);
        } catch (ServiceException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
        return dispatch(caller, request, stream)
                .whenComplete((response, failure) -> streams.requestBytes().release(account, bytes));
    }

    private CompletableFuture<StreamedAnswer.Builder> dispatch(
            CallContext caller, StreamedCommit request, CallStream<StreamedCommit, StreamedAnswer> stream) {
        try {
            stream.requireNotEnding();
            LimitGuard.atMost("streamedBatchMax", BATCH_MAX, request.getBatchCount());
            if (request.getBatchCount() > 0) {
                throw Refusals.invalid("batch", "cannot be nested or combined with commit or execute");
            }
            return request.hasExecute()
                    ? execute(caller, request, stream).thenApply(StreamedAnswer.newBuilder()::setExecuted)
                    : commit(caller, request, stream).thenApply(StreamedAnswer.newBuilder()::setCommitted);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<CommitResponse> commit(
            CallContext caller, StreamedCommit request, CallStream<StreamedCommit, StreamedAnswer> stream) {
        if (!request.getCommit().hasTransaction()) {
            throw Refusals.invalid("transaction", "is not set");
        }
        CallContext committer = streams.caller(caller, request.getTimeoutMs());
        CommitTransaction transaction = api.transaction(request.getCommit());
        return (stream.isQuiet() ? state.commitInline(committer, transaction) : state.commit(committer, transaction))
                .thenApply(ResultMapper::commit);
    }

    private CompletableFuture<AgentResponse> execute(
            CallContext caller, StreamedCommit request, CallStream<StreamedCommit, StreamedAnswer> stream) {
        if (request.hasCommit()) {
            throw Refusals.invalid("execute", "cannot be combined with commit");
        }
        stream.requireRoom();
        long deadline = streams.caller(caller, request.getTimeoutMs()).deadlineNanos();
        // Unlike a commit, it keeps the stream's hop, so it can continue with the next leader.
        var context = new CallContext(caller.authority(), caller.hop(), deadline, caller.hangUp(), caller.threads());
        return methods.execute(context, request.getExecute());
    }

    private static StreamedAnswer response(
            long number, StreamedAnswer.@Nullable Builder response, @Nullable Throwable failure) {
        if (response != null) {
            return response.setNumber(number).build();
        }
        return StreamedAnswer.newBuilder()
                .setNumber(number)
                .setError(StatusMapper.toError(failure == null ? new NullPointerException("no response") : failure))
                .build();
    }
}
