package io.statehouse.node.limit;

import com.sun.management.UnixOperatingSystemMXBean;
import io.statehouse.node.config.NodeLimits;
import java.lang.management.ManagementFactory;

/**
 * What the callers of a node share, whichever port they come through.
 *
 * @param calls calls with an answer, and streams of commits and of reads
 * @param feeds streams that send until their reader has enough: watches and replays; they keep no call from being taken
 * @param healthWatches watches of grpc.health.v1, by remote host
 * @param adminCalls calls of operators and admins, which are taken when all others are refused
 * @param requestBytes requests that come or are worked on
 * @param streamedBytes requests that come in calls of many
 * @param responseBytes answers that their callers have not taken yet
 * @param apiConnections connections to the API, by remote host
 * @param httpConnections the same of HTTP
 */
public record NodeLimiters(
        FairShareLimiter calls,
        FairShareLimiter feeds,
        FairShareLimiter healthWatches,
        FairShareLimiter adminCalls,
        FairShareLimiter requestBytes,
        FairShareLimiter streamedBytes,
        FairShareLimiter responseBytes,
        FairShareLimiter apiConnections,
        FairShareLimiter httpConnections) {
    private static final int ADMIN_CALLS_MAX = 256;

    /** As much as may wait at the leader to be committed. */
    private static final long REQUEST_BYTES_MAX = 64L << 20;

    private static final long BUFFERED_BYTES_LEAST = 64L << 20;
    private static final long BUFFERED_BYTES_MOST = 256L << 20;
    private static final int HEAP_PER_BUFFERED = 4;

    /** Where the system does not say how many file descriptors a process may have. */
    private static final long CONNECTIONS_DEFAULT = 10_000;

    private static final long CONNECTIONS_MOST = 50_000;

    public static NodeLimiters of(NodeLimits limits) {
        long bufferedMax = Math.clamp(
                Runtime.getRuntime().maxMemory() / HEAP_PER_BUFFERED, BUFFERED_BYTES_LEAST, BUFFERED_BYTES_MOST);
        long connectionsMax = connectionsMax();
        return new NodeLimiters(
                FairShareLimiter.beyond("callsMax", limits.callsMax()),
                FairShareLimiter.beyond("feedsMax", limits.callsMax()),
                FairShareLimiter.beyond("healthWatchesMax", limits.callsMax()),
                new FairShareLimiter("adminCallsMax", ADMIN_CALLS_MAX),
                new FairShareLimiter(
                        "requestBytesUnderWayMax", Math.max(REQUEST_BYTES_MAX, 2L * limits.requestBytesMax())),
                new FairShareLimiter("streamedBytesUnderWayMax", bufferedMax),
                new FairShareLimiter("answerBytesUnderWayMax", bufferedMax),
                new FairShareLimiter("apiConnectionsMax", connectionsMax),
                new FairShareLimiter("httpConnectionsMax", connectionsMax));
    }

    /** Of each of the two ports, so that half of all file descriptors are left for the files of the store. */
    private static long connectionsMax() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? Math.clamp(unix.getMaxFileDescriptorCount() / 4, 1, CONNECTIONS_MOST)
                : CONNECTIONS_DEFAULT;
    }
}
