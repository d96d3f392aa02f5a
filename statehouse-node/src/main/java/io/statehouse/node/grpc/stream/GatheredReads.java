package io.statehouse.node.grpc.stream;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.mapping.StateReads;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.node.service.StateService;
import io.statehouse.proto.v1.Consistency;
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
 * Groups the reads of one stream: while one group waits for the leader to be confirmed, the next one forms.
 *
 * <p>So a lone read goes at once, and many share one wait, one look at the state and one change of threads. Only reads of the
 * present that see everything acknowledged before them are taken; the others gain nothing from company.
 */
public final class GatheredReads implements CallStream.Handler<StreamedRead, StreamedReadAnswer> {
    /** Answers that a caller does not take; at so many bytes the rest waits until it has taken them. */
    static final long RESPONSE_BYTES_MAX = 4L << 20;

    private final StateService state;
    private final StateReads reads;
    private final OpenStreams streams;
    private final CallContext caller;

    // Guarded by this. No more than the call takes ahead, and nothing of a request but what is kept here.
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private boolean isAsking;
    private boolean isOver;

    /** @param bytes charged to the caller until the read is answered */
    private record Waiting(long number, StateReads.Place place, CallContext caller, long arrivedNanos, long bytes) {}

    public GatheredReads(StateService state, StateReads reads, OpenStreams streams, CallContext caller) {
        this.state = state;
        this.reads = reads;
        this.streams = streams;
        this.caller = caller;
    }

    @Override
    public void take(StreamedRead read, CallStream<StreamedRead, StreamedReadAnswer> stream) {
        long arrived = System.nanoTime();
        try {
            stream.requireNotEnding();
            requireOfThePresent(read.getGet().getOptions());
            var place = reads.place(read.getGet());
            CallContext reader = streams.caller(caller, read.getTimeoutMs());
            long bytes = (long) read.getSerializedSize() + CallStream.REQUEST_BYTES;
            streams.requestBytes().take(account(), bytes);
            await(new Waiting(read.getNumber(), place, reader, arrived, bytes));
        } catch (ServiceException e) {
            StreamedReadAnswer refusal = failed(read.getNumber(), e);
            streams.ended("GetState", arrived, refusal.getError());
            stream.respond(refusal);
            return;
        }
        readNext(stream);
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

    private static void requireOfThePresent(ReadOptions options) {
        if (!options.getTxnId().isEmpty()) {
            throw Refusals.invalid(
                    "options.txn_id", "a read stream does not support reads in a staged transaction; use GetState");
        }
        if (options.getConsistency() != Consistency.CONSISTENCY_LINEARIZABLE
                || options.getAtCase() != ReadOptions.AtCase.AT_NOT_SET) {
            throw Refusals.invalid(
                    "options", "a read stream supports only linearizable reads of the latest state; use GetState");
        }
    }

    /** The caller has taken its answers: there is room for more. */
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

    /** One question at a time: what comes while one is under way needs a later one, since it may ask for what was written since. */
    private void readNext(CallStream<StreamedRead, StreamedReadAnswer> stream) {
        List<Waiting> group;
        synchronized (this) {
            if (isAsking || waiting.isEmpty() || stream.isOver() || stream.responseBytes() >= RESPONSE_BYTES_MAX) {
                return;
            }
            isAsking = true;
            group = List.copyOf(waiting);
            waiting.clear();
        }
        read(group, stream);
    }

    private void read(List<Waiting> group, CallStream<StreamedRead, StreamedReadAnswer> stream) {
        CallContext patient = group.get(0).caller();
        for (Waiting read : group) {
            patient = patient.timeLeft().compareTo(read.caller().timeLeft()) < 0 ? read.caller() : patient;
        }
        try {
            var unused = state.read(patient, null, ReadPoint.NOW, view -> response(group, view, stream))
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

    /** What has failed may say so in a thread that has other waits to end. */
    private void refused(List<Waiting> group, Throwable failure, CallStream<StreamedRead, StreamedReadAnswer> stream) {
        List<StreamedReadAnswer> responses =
                group.stream().map(read -> failed(read.number(), failure)).toList();
        over(group, responses);
        stream.respond(responses);
        readNext(stream);
    }

    /** The answers are those of the first of the group; the rest waits on. */
    private void over(List<Waiting> group, List<StreamedReadAnswer> responses) {
        synchronized (this) {
            isAsking = false;
        }
        release(group.subList(0, responses.size()));
        for (int i = 0; i < responses.size(); i++) {
            StreamedReadAnswer result = responses.get(i);
            streams.ended("GetState", group.get(i).arrivedNanos(), result.hasError() ? result.getError() : null);
        }
    }

    /** Those for whose answers there is no room wait on, before those that came later. */
    private List<StreamedReadAnswer> response(
            List<Waiting> group, StateView view, CallStream<StreamedRead, StreamedReadAnswer> stream) {
        List<StreamedReadAnswer> responses = new ArrayList<>(group.size());
        long room = RESPONSE_BYTES_MAX - stream.responseBytes();
        int read = 0;
        for (; read < group.size() && room > 0; read++) {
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

    /** What is no refusal is no answer either: a store that cannot be read ends this node. */
    private StreamedReadAnswer response(
            Waiting read, StateView view, CallStream<StreamedRead, StreamedReadAnswer> stream) {
        try {
            stream.requireRoom();
            GetStateResponse response = reads.find(read.caller(), read.place(), view);
            // A message that the caller does not take would end the call for all reads on it.
            int bytesMax = streams.limits().responseBytesMax();
            if (response.getSerializedSize() > bytesMax) {
                throw Refusals.limitExceeded("responseBytesMax", bytesMax, response.getSerializedSize());
            }
            return StreamedReadAnswer.newBuilder()
                    .setNumber(read.number())
                    .setState(response)
                    .build();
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
