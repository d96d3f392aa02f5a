package io.statehouse.cli.notify;

import io.statehouse.client.Event;
import io.statehouse.client.Json;
import io.statehouse.client.Operation;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StatehouseClient;
import io.statehouse.proto.agent.ReservedKeys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reports {@code approval.withdrawn}, so that nobody keeps waiting for the effect of an approval that no call will use. */
record ApprovalWithdrawals(StatehouseClient client) implements EventSource {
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
        Json withdrawal = operation.value();
        if (!key.startsWith(WITHDRAWN)
                || withdrawal == null
                || !withdrawal.text().startsWith("{")) {
            return Optional.empty();
        }
        String id = key.substring(WITHDRAWN.length());
        Json request = client.getAt(AGENT, "request/" + id, commit.commitTs()).value();
        if (request == null || !request.text().startsWith("{")) {
            return Optional.empty();
        }
        Map<String, String> data = new LinkedHashMap<>();
        data.put("id", id);
        for (String field : List.of("action", "session", "run")) {
            data.put(field, Fields.text(request.text(), field));
        }
        data.put("reason", Fields.text(withdrawal.text(), "reason"));
        String namespace = client.options().namespace();
        return Optional.of(new Notification(
                Notification.idOf(
                        namespace, "withdrawal", id, commit.committedAt().toString()),
                "approval.withdrawn",
                commit.committedAt(),
                "The approval for " + data.get("action") + " was withdrawn: " + data.get("reason") + ".",
                Notification.linkTo("approvals", namespace, "id", id),
                data));
    }

    /** A withdrawal needs no action, so a new notifier does not report the earlier ones. */
    @Override
    public List<Notification> backlog(long commitTs) {
        return List.of();
    }
}
