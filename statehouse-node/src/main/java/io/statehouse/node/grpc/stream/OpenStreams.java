package io.statehouse.node.grpc.stream;

import io.grpc.Status;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.proto.v1.StatehouseError;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open multiplexed streams, so that they can be ended when the node stops.
 *
 * @param requestBytes limits the memory of their unanswered requests
 */
public record OpenStreams(
        NodeLimits limits, FairShareLimiter requestBytes, NodeMetrics metrics, Set<CallStream<?, ?>> open) {
    private static final long NANOS_PER_MILLI = 1_000_000;

    public OpenStreams(NodeLimits limits, FairShareLimiter requestBytes, NodeMetrics metrics) {
        this(limits, requestBytes, metrics, ConcurrentHashMap.newKeySet());
    }

    public <S extends CallStream<?, ?>> S start(S stream) {
        open.add(stream);
        stream.start(() -> open.remove(stream));
        return stream;
    }

    /** Returns the context for one request of a stream, with that request's own deadline. */
    public CallContext caller(CallContext stream, int timeoutMillis) {
        long nanos = timeoutMillis == 0
                ? limits.callTimeout().toNanos()
                : Integer.toUnsignedLong(timeoutMillis) * NANOS_PER_MILLI;
        long bounded = Math.min(nanos, limits.callTimeoutMax().toNanos());
        return new CallContext(
                stream.authority(), CallContext.Hop.LEADER_AWARE, System.nanoTime() + bounded, stream.threads());
    }

    /**
     * Records a request in the metrics as the equivalent unary RPC.
     *
     * @param error null if the request succeeded
     */
    public void ended(String rpc, long arrivedNanos, @Nullable StatehouseError error) {
        Status.Code code = error == null ? Status.Code.OK : StatusMapper.codeOf(error);
        metrics.rpcEnded(rpc, code.name(), Duration.ofNanos(System.nanoTime() - arrivedNanos));
    }

    /** Ends every stream once it has answered the requests that it accepted. */
    public void stop() {
        open.forEach(CallStream::stop);
    }
}
