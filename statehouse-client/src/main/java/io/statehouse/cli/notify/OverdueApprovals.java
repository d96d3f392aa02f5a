package io.statehouse.cli.notify;

import io.statehouse.cli.output.JsonText;
import io.statehouse.client.StatehouseClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Finds the requests that have been pending for too long. Their summaries are stored, so they name no session. */
record OverdueApprovals(ApprovalFacts facts, Duration after) {
    private static final long PAGE = 200;

    List<Notification> current() {
        StatehouseClient client = facts.client();
        Instant now = client.admin().logTime();
        List<Notification> alerts = new ArrayList<>();
        String next = "";
        do {
            String page = client.agentLayer()
                    .query("approval.list", Map.of("limit", PAGE, "after", next))
                    .text();
            for (String request : JsonText.elements(JsonText.field(page, "approvals"))) {
                Instant due =
                        Instant.parse(JsonText.text(request, "requested_at")).plus(after);
                if (!due.isAfter(now)) {
                    Map<String, Object> data = ApprovalFacts.data(
                            JsonText.text(request, "id"), request, "action", "session", "run", "expires_at");
                    String summary = "The approval for " + data.get("action") + " is overdue, and expires at "
                            + data.get("expires_at") + ".";
                    alerts.add(facts.notification(
                            NotificationType.APPROVAL_OVERDUE, "overdue", due, summary, request, data));
                }
            }
            next = JsonText.text(page, "next");
        } while (!next.isEmpty());
        return alerts;
    }
}
