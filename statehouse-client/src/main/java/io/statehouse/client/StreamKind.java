package io.statehouse.client;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.CommitStreamServiceGrpc;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.ReadStreamServiceGrpc;
import io.statehouse.proto.v1.StatehouseError;
import io.statehouse.proto.v1.StreamedAnswer;
import io.statehouse.proto.v1.StreamedCommit;
import io.statehouse.proto.v1.StreamedRead;
import io.statehouse.proto.v1.StreamedReadAnswer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Describes how one kind of request and its response are wrapped in the messages of a multiplexed stream.
 *
 * @param <Q> the request of the equivalent unary call
 * @param <R> the response of that call
 * @param <S> a stream message to the node
 * @param <A> a stream message from the node
 * @param name a plural noun for error messages
 * @param number extracts the number of the request that a message responds to
 * @param response extracts the response, or null if the message is an error
 */
record StreamKind<Q extends MessageLite, R, S, A>(
        String name,
        MethodDescriptor<S, A> method,
        Encoder<Q, S> request,
        ToLongFunction<A> number,
        Decoder<A, R> response,
        Function<A, StatehouseError> error) {
    /** Commits, which carry transaction ids and are sent to the leader. */
    static final StreamKind<CommitRequest, CommitResponse, StreamedCommit, StreamedAnswer> COMMITS = new StreamKind<>(
            "commits",
            CommitStreamServiceGrpc.getCommitStreamMethod(),
            (number, commit, timeoutMillis) -> StreamedCommit.newBuilder()
                    .setNumber(number)
                    .setCommit(commit)
                    .setTimeoutMs(timeoutMillis)
                    .build(),
            StreamedAnswer::getNumber,
            result -> result.hasCommitted() ? result.getCommitted() : null,
            StreamedAnswer::getError);

    /** Reads of single keys. */
    static final StreamKind<GetStateRequest, GetStateResponse, StreamedRead, StreamedReadAnswer> READS =
            new StreamKind<>(
                    "reads",
                    ReadStreamServiceGrpc.getReadStreamMethod(),
                    (number, get, timeoutMillis) -> StreamedRead.newBuilder()
                            .setNumber(number)
                            .setGet(get)
                            .setTimeoutMs(timeoutMillis)
                            .build(),
                    StreamedReadAnswer::getNumber,
                    result -> result.hasState() ? result.getState() : null,
                    StreamedReadAnswer::getError);

    /** Wraps a request in a stream message. */
    interface Encoder<Q, S> {
        S encode(long number, Q request, int timeoutMillis);
    }

    /** Extracts the response from a stream message. */
    interface Decoder<A, R> {
        @Nullable
        R decode(A result);
    }
}
