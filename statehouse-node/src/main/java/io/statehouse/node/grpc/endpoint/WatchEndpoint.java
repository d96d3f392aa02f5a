package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.grpc.mapping.EventMapper;
import io.statehouse.node.grpc.mapping.ValueForm;
import io.statehouse.node.grpc.stream.WatchStream;
import io.statehouse.node.history.HistoryService;
import io.statehouse.node.history.WatchCursor;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WatchResponse;
import io.statehouse.proto.v1.WatchServiceGrpc;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Handles the RPC that streams new commits. */
public record WatchEndpoint(
        Calls calls, HistoryService history, NodeLimits limits, ValueStarts starts, Set<WatchStream> open)
        implements WatchServiceGrpc.AsyncService {
    /** Upper bound on the bytes that a WatchResponse adds to its event. */
    private static final int WRAPPING_BYTES = 16;

    private static final int PROGRESS_MILLIS = 5_000;
    private static final int PROGRESS_MILLIS_MIN = 100;

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
        var stream = (ServerCallStreamObserver<WatchResponse>) observer;
        WatchStream watch;
        try {
            ValueForm form = ValueForm.of(request.getFormat(), starts);
            boolean isOfOneAgent = !request.getAgentId().isEmpty();
            EventMapper mapper = new EventMapper(isOfOneAgent, form, limits.responseBytesMax() - WRAPPING_BYTES);
            watch = new WatchStream(stream, mapper, calls.feeds(), bounds(request));
        } catch (ServiceException e) {
            observer.onError(StatusMapper.toStatus(e));
            return;
        }
        open.add(watch);
        watch.start(open(request), () -> open.remove(watch));
    }

    private CompletableFuture<WatchCursor> open(WatchRequest request) {
        try {
            return history.watch(
                    Calls.caller(),
                    ApiMapper.scope(request.getTimeline(), request.getNamespace(), request.getAgentId()),
                    ApiMapper.filter(request.getFilter()),
                    ApiMapper.start(request));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Ends every watch, so that clients resume on another node. */
    public void stop() {
        open.forEach(WatchStream::stop);
    }

    private WatchStream.Bounds bounds(WatchRequest request) {
        long requested = Integer.toUnsignedLong(request.getProgressIntervalMs());
        Duration progress =
                Duration.ofMillis(requested == 0 ? PROGRESS_MILLIS : Math.max(PROGRESS_MILLIS_MIN, requested));
        return new WatchStream.Bounds(progress, limits.watchStallMax(), limits.callTimeout());
    }
}
