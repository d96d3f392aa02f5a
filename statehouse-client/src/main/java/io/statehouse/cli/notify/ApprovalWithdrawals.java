package io.statehouse.cli.notify;

import io.statehouse.client.Event;
import io.statehouse.client.Operation;
import io.statehouse.client.ReplayQuery;
import io.statehouse.proto.agent.ReservedKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reports {@code approval.withdrawn}, so that nobody keeps waiting for the effect of an approval that no call will use. */
record ApprovalWithdrawals(ApprovalFacts facts) implements EventSource {
    private static final String AGENT = ReservedKeys.APPROVALS;
    private static final String WITHDRAWN = "withdrawn/";

    @Override
    public String name() {
        return "withdrawals";
    }

    @Override
    public ReplayQuery query() {
        return ReplayQuery.of(AGENT).keyPrefix(WITHDRAWN);
    }

    @Override
    public Optional<Notification> derive(Event commit, Operation operation) {
        String key = operation.key().key();
        String withdrawal = ApprovalFacts.objectIn(operation.value());
        if (!key.startsWith(WITHDRAWN) || withdrawal == null) {
            return Optional.empty();
        }
        String id = key.substring(WITHDRAWN.length());
        return facts.request(id, commit.commitTs()).map(request -> {
            Map<String, Object> data = ApprovalFacts.data(id, request, "action", "session", "run");
            data.put("reason", Fields.text(withdrawal, "reason"));
            String summary = "The approval for " + data.get("action") + " was withdrawn: " + data.get("reason") + ".";
            return facts.notification(
                    NotificationType.APPROVAL_WITHDRAWN, "withdrawal", commit.committedAt(), summary, request, data);
        });
    }

    /** A withdrawal needs no action, so a new notifier does not report the earlier ones. */
    @Override
    public List<Notification> backlog(long commitTs) {
        return List.of();
    }
}
