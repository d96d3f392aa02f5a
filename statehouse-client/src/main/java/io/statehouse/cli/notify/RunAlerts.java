package io.statehouse.cli.notify;

import io.statehouse.client.Json;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException.Refused;
import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.RunControlContract;
import io.statehouse.proto.agent.RunControlContract.AttentionSummary;
import io.statehouse.proto.agent.RunControlContract.GetAttention;
import io.statehouse.proto.agent.RunControlContract.StalledRun;
import io.statehouse.proto.agent.RunControlContract.UnusedApproval;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds stalled runs and unused approvals. No commit marks these states, so they are polled.
 *
 * <p>Summaries are stored with the notifier's progress, where the erasure of a session would not find them. They name no session.
 */
record RunAlerts(StatehouseClient client) {
    private static final long LIMIT = 1_000;

    /** Returns the alerts that hold now. Ready runs have one for each agent. */
    List<Notification> current() {
        Json response;
        try {
            response = client.agentLayer()
                    .query(RunControlContract.ATTENTION.name(), AgentJson.params(new GetAttention(null, LIMIT)));
        } catch (Refused e) {
            if (e.code() != RefusalCode.INVALID_REQUEST) {
                throw e;
            }
            // An earlier release has no runs.
            return List.of();
        }
        AttentionSummary summary = AgentJson.result(RunControlContract.ATTENTION, response.text());
        List<Notification> alerts = new ArrayList<>();
        Set<String> unserved = new HashSet<>();
        for (StalledRun run : summary.runs()) {
            if (run.status() == RunStatus.PARKED) {
                alerts.add(alert(NotificationType.RUN_PARKED, run, "is parked after " + run.crashes() + " crashes."));
            } else if (run.status() == RunStatus.ABANDONED) {
                alerts.add(alert(NotificationType.RUN_ABANDONED, run, "has lost its worker."));
            } else if (unserved.add(run.agent())) {
                alerts.add(alert(NotificationType.RUN_UNSERVED, run, "is ready, but no worker takes it."));
            }
        }
        summary.approvals().forEach(approval -> alerts.add(alert(approval)));
        return Collections.unmodifiableList(alerts);
    }

    private Notification alert(NotificationType type, StalledRun run, String predicate) {
        String namespace = client.options().namespace();
        return new Notification(
                Notification.idOf(namespace, type.text(), run.sessionId(), run.id(), Long.toString(run.attempt())),
                type,
                Instant.parse(run.since()),
                "A run of " + run.agent() + " " + predicate,
                Notification.linkTo("runs", namespace, "session", run.sessionId()),
                new TreeMap<>(Map.of(
                        "agent", run.agent(), "session", run.sessionId(), "run", run.id(), "crashes", run.crashes())));
    }

    private Notification alert(UnusedApproval approval) {
        String namespace = client.options().namespace();
        NotificationType type = NotificationType.APPROVAL_UNUSED;
        return new Notification(
                Notification.idOf(namespace, type.text(), approval.id(), approval.since()),
                type,
                Instant.parse(approval.since()),
                "The approval for " + approval.action() + " was granted but not executed.",
                Notification.linkTo("approvals", namespace, "id", approval.id()),
                new TreeMap<>(Map.of(
                        "id",
                        approval.id(),
                        "action",
                        approval.action(),
                        "session",
                        Objects.requireNonNullElse(approval.session(), ""))));
    }
}
