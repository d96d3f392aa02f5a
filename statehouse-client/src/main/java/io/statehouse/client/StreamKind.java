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
 * A kind of streamed request: how requests and answers are put into the messages of the stream.
 *
 * @param <Q> a request as a call of its own would carry it
 * @param <R> the response to that
 * @param <S> a message to the node
 * @param <A> a message of the node
 * @param name in the plural
 * @param number the number of the request that a message answers
 * @param response null when the answer is an error
 */
record StreamKind<Q extends MessageLite, R, S, A>(
        String name,
        MethodDescriptor<S, A> method,
        Encoder<Q, S> request,
        ToLongFunction<A> number,
        Decoder<A, R> response,
        Function<A, StatehouseError> error) {
    /** Sent to the leader, under transaction ids. */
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

    /** Puts a request into a message. */
    interface Encoder<Q, S> {
        S encode(long number, Q request, int timeoutMillis);
    }

    /** Takes a response out of a message. */
    interface Decoder<A, R> {
        @Nullable
        R decode(A result);
    }
}
