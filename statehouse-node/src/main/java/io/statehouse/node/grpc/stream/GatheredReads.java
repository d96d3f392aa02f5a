package io.statehouse.node.grpc.stream;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.mapping.BatchRead;
import io.statehouse.node.grpc.mapping.StateReads;
import io.statehouse.node.service.StateService;
import io.statehouse.proto.v1.Consistency;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.StreamedRead;
import io.statehouse.proto.v1.StreamedReadAnswer;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.NoTimelineException;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;

/**
 * Batches the reads of one stream: while one batch waits for leadership confirmation, the next one accumulates.
 *
 * <p>A single read starts immediately, and concurrent reads share one wait, one view of the state and one thread
 * handoff. Only linearizable reads of the latest state are accepted, because other reads gain nothing from batching.
 */
public final class GatheredReads implements CallStream.Handler<StreamedRead, StreamedReadAnswer> {
    /** Reading pauses when this many bytes of responses are queued, until the caller consumes them. */
    static final long RESPONSE_BYTES_MAX = 4L << 20;

    /** A GetStates can read much and return little, so only this many run before the thread is yielded. */
    private static final int GET_STATES_MAX = 16;

    private static final String GET_STATE = "GetState";
    private static final String GET_STATES = "GetStates";

    private final StateService state;
    private final StateReads reads;
    private final OpenStreams streams;
    private final CallContext caller;

    // Guarded by this. Bounded by the stream's in-flight limit; the request messages themselves are not retained.
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private boolean isAwaitingReadIndex;
    private boolean isOver;

    /**
     * A queued read.
     *
     * @param rpc the equivalent unary method
     * @param bytes charged to the caller until the read is answered
     */
    private record Waiting(long number, String rpc, Query query, CallContext caller, long arrivedNanos, long bytes) {}

    /** Executes a validated read. */
    private interface Query {
        StreamedReadAnswer.Builder run(StateView view);
    }

    public GatheredReads(StateService state, StateReads reads, OpenStreams streams, CallContext caller) {
        this.state = state;
        this.reads = reads;
        this.streams = streams;
        this.caller = caller;
    }

    @Override
    public void take(StreamedRead read, CallStream<StreamedRead, StreamedReadAnswer> stream) {
        if (read.getSerializedSize() == 0) {
            stream.respond(StreamedReadAnswer.getDefaultInstance());
            return;
        }
        long arrived = System.nanoTime();
        String rpc = read.hasStates() ? GET_STATES : GET_STATE;
        try {
            stream.requireNotEnding();
            CallContext reader = streams.caller(caller, read.getTimeoutMs());
            Query query = read.hasStates() ? getStates(reader, read) : getState(reader, read.getGet());
            long bytes = (long) read.getSerializedSize() + CallStream.REQUEST_BYTES;
            streams.requestBytes().take(account(), bytes);
            await(new Waiting(read.getNumber(), rpc, query, reader, arrived, bytes));
        } catch (ServiceException e) {
            StreamedReadAnswer refusal = failed(read.getNumber(), e);
            streams.ended(rpc, arrived, refusal.getError());
            stream.respond(refusal);
            return;
        }
        readNext(stream);
    }

    private Query getState(CallContext reader, GetStateRequest request) {
        requireOfThePresent(request.getOptions(), GET_STATE);
        StateReads.Place place = reads.place(request);
        return view -> {
            GetStateResponse response = reads.find(reader, place, view);
            // A message above the client's size limit would fail the stream and all its reads.
            int bytesMax = streams.limits().responseBytesMax();
            if (response.getSerializedSize() > bytesMax) {
                throw Refusals.limitExceeded("responseBytesMax", bytesMax, response.getSerializedSize());
            }
            return StreamedReadAnswer.newBuilder().setState(response);
        };
    }

    private Query getStates(CallContext reader, StreamedRead read) {
        if (read.hasGet()) {
            throw Refusals.invalid("states", "cannot be combined with get");
        }
        requireOfThePresent(read.getStates().getOptions(), GET_STATES);
        BatchRead batch = reads.batch(reader, read.getStates());
        return view -> StreamedReadAnswer.newBuilder().setStates(reads.find(reader, batch, view));
    }

    private String account() {
        return caller.authority().account();
    }

    private synchronized void await(Waiting read) {
        if (isOver) {
            streams.requestBytes().release(account(), read.bytes);
        } else {
            waiting.add(read);
        }
    }

    private static void requireOfThePresent(ReadOptions options, String rpc) {
        if (!options.getTxnId().isEmpty()) {
            throw Refusals.invalid(
                    "options.txn_id", "a read stream does not support reads in a staged transaction; use " + rpc);
        }
        if (options.getConsistency() != Consistency.CONSISTENCY_LINEARIZABLE
                || options.getAtCase() != ReadOptions.AtCase.AT_NOT_SET) {
            throw Refusals.invalid(
                    "options", "a read stream supports only linearizable reads of the latest state; use " + rpc);
        }
    }

    /** Resumes reading, because the response queue has drained. */
    @Override
    public void sent(CallStream<StreamedRead, StreamedReadAnswer> stream) {
        readNext(stream);
    }

    @Override
    public synchronized void over() {
        isOver = true;
        release(waiting);
        waiting.clear();
    }

    private void release(Collection<Waiting> reads) {
        streams.requestBytes()
                .release(account(), reads.stream().mapToLong(Waiting::bytes).sum());
    }

    /**
     * Starts the next batch unless one is in flight. A read that arrives during a batch needs a later confirmation,
     * because it must see writes that completed after that batch started.
     */
    private void readNext(CallStream<StreamedRead, StreamedReadAnswer> stream) {
        List<Waiting> group;
        synchronized (this) {
            if (isAwaitingReadIndex
                    || waiting.isEmpty()
                    || stream.isOver()
                    || stream.responseBytes() >= RESPONSE_BYTES_MAX) {
                return;
            }
            isAwaitingReadIndex = true;
            group = List.copyOf(waiting);
            waiting.clear();
        }
        read(group, stream);
    }

    private void read(List<Waiting> group, CallStream<StreamedRead, StreamedReadAnswer> stream) {
        CallContext latestDeadline = group.get(0).caller();
        for (Waiting read : group) {
            latestDeadline =
                    latestDeadline.timeLeft().compareTo(read.caller().timeLeft()) < 0 ? read.caller() : latestDeadline;
        }
        try {
            var _ = state.read(latestDeadline, null, ReadPoint.NOW, view -> response(group, view, stream))
                    .whenComplete((responses, failure) -> {
                        if (failure == null) {
                            over(group, responses);
                            stream.respondInline(responses);
                            readNext(stream);
                        } else {
                            refused(group, failure, stream);
                        }
                    });
        } catch (ServiceException e) {
            refused(group, e, stream);
        }
    }

    /** Fails a batch. Responds through the executor, because this thread may have other waits to complete. */
    private void refused(List<Waiting> group, Throwable failure, CallStream<StreamedRead, StreamedReadAnswer> stream) {
        List<StreamedReadAnswer> responses =
                group.stream().map(read -> failed(read.number(), failure)).toList();
        over(group, responses);
        stream.respond(responses);
        readNext(stream);
    }

    /** Completes the first reads of the batch, one per response. The others remain queued. */
    private void over(List<Waiting> group, List<StreamedReadAnswer> responses) {
        synchronized (this) {
            isAwaitingReadIndex = false;
        }
        release(group.subList(0, responses.size()));
        for (int i = 0; i < responses.size(); i++) {
            StreamedReadAnswer result = responses.get(i);
            Waiting read = group.get(i);
            streams.ended(read.rpc(), read.arrivedNanos(), result.hasError() ? result.getError() : null);
        }
    }

    /** Executes reads until the response buffer is full, and requeues the rest ahead of later reads. */
    private List<StreamedReadAnswer> response(
            List<Waiting> group, StateView view, CallStream<StreamedRead, StreamedReadAnswer> stream) {
        List<StreamedReadAnswer> responses = new ArrayList<>(group.size());
        long room = RESPONSE_BYTES_MAX - stream.responseBytes();
        int read = 0;
        for (int heavy = 0; read < group.size() && room > 0 && heavy < GET_STATES_MAX; read++) {
            heavy += group.get(read).rpc().equals(GET_STATES) ? 1 : 0;
            StreamedReadAnswer result = response(group.get(read), view, stream);
            room -= result.getSerializedSize();
            responses.add(result);
        }
        waitOn(group.subList(read, group.size()));
        return responses;
    }

    private synchronized void waitOn(List<Waiting> left) {
        if (isOver) {
            release(left);
        } else {
            left.reversed().forEach(waiting::addFirst);
        }
    }

    /** Executes one read. Only refusals become error responses: an unreadable store must stop the node. */
    private StreamedReadAnswer response(
            Waiting read, StateView view, CallStream<StreamedRead, StreamedReadAnswer> stream) {
        try {
            stream.requireRoom();
            return read.query().run(view).setNumber(read.number()).build();
        } catch (ServiceException | CompactedException | NoTimelineException e) {
            return failed(read.number(), e);
        }
    }

    private static StreamedReadAnswer failed(long number, Throwable failure) {
        return StreamedReadAnswer.newBuilder()
                .setNumber(number)
                .setError(StatusMapper.toError(failure))
                .build();
    }
}
