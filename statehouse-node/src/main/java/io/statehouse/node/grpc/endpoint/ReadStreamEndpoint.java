package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.StreamObserver;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.mapping.StateReads;
import io.statehouse.node.grpc.stream.CallStream;
import io.statehouse.node.grpc.stream.GatheredReads;
import io.statehouse.node.grpc.stream.OpenStreams;
import io.statehouse.node.service.StateService;
import io.statehouse.proto.v1.ReadStreamServiceGrpc;
import io.statehouse.proto.v1.StreamedRead;
import io.statehouse.proto.v1.StreamedReadAnswer;

/** Handles the bidirectional stream that multiplexes reads. */
record ReadStreamEndpoint(StateService state, StateReads reads, OpenStreams streams)
        implements ReadStreamServiceGrpc.AsyncService {
    @Override
    public StreamObserver<StreamedRead> readStream(StreamObserver<StreamedReadAnswer> observer) {
        CallContext caller = Calls.caller();
        return streams.start(
                new CallStream<>(observer, new GatheredReads(state, reads, streams, caller), caller.threads()));
    }
}
