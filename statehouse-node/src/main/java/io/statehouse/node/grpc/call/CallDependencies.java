package io.statehouse.node.grpc.call;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.limit.FairExecutor;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.limit.NodeLimiters;
import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.node.service.Redirects;
import io.statehouse.node.tracing.Tracing;
import io.statehouse.raft.ReplicatedLog;

/**
 * The parts of a node that every transport needs to serve calls.
 *
 * @param threads runs calls
 * @param feeds runs watches and replays, so that they cannot delay other calls
 */
public record CallDependencies(
        ReplicatedLog log,
        Redirects redirects,
        LimitGuard guard,
        NodeMetrics metrics,
        AccessPolicy policy,
        NodeLimiters shares,
        Tracing tracing,
        FairExecutor threads,
        FairExecutor feeds) {}
