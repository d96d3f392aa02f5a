package io.statehouse.node.grpc.endpoint;

import io.statehouse.node.admin.ArchiveService;
import io.statehouse.node.admin.BackupService;
import io.statehouse.node.admin.ClusterService;
import io.statehouse.node.admin.DiskUsageService;
import io.statehouse.node.admin.NamespaceService;
import io.statehouse.node.admin.TokenService;
import io.statehouse.node.admin.VerifyService;
import io.statehouse.node.agent.AgentEngine;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.history.DiffService;
import io.statehouse.node.history.HistoryService;
import io.statehouse.node.history.ProvenanceService;
import io.statehouse.node.history.RevertService;
import io.statehouse.node.history.VersionService;
import io.statehouse.node.oidc.SignInService;
import io.statehouse.node.service.NodeHealth;
import io.statehouse.node.service.StateService;
import io.statehouse.node.staging.TransactionService;
import io.statehouse.node.timeline.MergeService;
import io.statehouse.node.timeline.TimelineService;
import org.jspecify.annotations.Nullable;

/** The services behind the endpoints. */
public record Services(
        StateService state,
        TransactionService transactions,
        HistoryService history,
        Past past,
        ClusterService cluster,
        DiskUsageService disk,
        BackupService backups,
        ArchiveService archive,
        TokenService tokens,
        @Nullable SignInService signIn,
        AgentLayer agents,
        NodeHealth health) {
    /** The agent engine, and the threads on which its calls may block. */
    public record AgentLayer(AgentEngine engine, WaiterThreads waiters) {}

    /** The services for history, retention and timelines. */
    public record Past(
            VersionService versions,
            DiffService diffs,
            RevertService reverts,
            ProvenanceService provenance,
            VerifyService verify,
            NamespaceService namespaces,
            TimelineService timelines,
            MergeService merges) {}
}
