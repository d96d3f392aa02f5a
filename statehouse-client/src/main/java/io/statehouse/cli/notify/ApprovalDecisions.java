package io.statehouse.cli.notify;

import io.statehouse.client.Event;
import io.statehouse.client.Operation;
import io.statehouse.client.ReplayQuery;
import io.statehouse.proto.agent.ReservedKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reports {@code approval.decided}, and {@code approval.voted} when the first of two approvers has approved. */
record ApprovalDecisions(ApprovalFacts facts) implements EventSource {
    private static final String DECISION = "decision/";
    private static final String VOTE = "vote/";

    @Override
    public String name() {
        return "decisions";
    }

    @Override
    public ReplayQuery query() {
        return ReplayQuery.of(ReservedKeys.DECISIONS);
    }

    @Override
    public Optional<Notification> derive(Event commit, Operation operation) {
        String key = operation.key().key();
        String decision = ApprovalFacts.objectIn(operation.value());
        boolean isVote = key.startsWith(VOTE);
        if (decision == null || !(isVote || key.startsWith(DECISION))) {
            return Optional.empty();
        }
        String id = key.substring(key.indexOf('/') + 1);
        NotificationType type = isVote ? NotificationType.APPROVAL_VOTED : NotificationType.APPROVAL_DECIDED;
        return facts.request(id, commit.commitTs()).map(request -> {
            Map<String, Object> data = ApprovalFacts.data(id, request, "action", "session", "run");
            List.of("decision", "by", "reason").forEach(field -> data.put(field, Fields.text(decision, field)));
            String summary = data.get("by") + " " + data.get("decision") + " " + data.get("action")
                    + (isVote ? "; a second approver is needed." : ".");
            return facts.notification(type, type.text(), commit.committedAt(), summary, request, data);
        });
    }

    /** A new notifier reports the requests that are still open instead. */
    @Override
    public List<Notification> backlog(long commitTs) {
        return List.of();
    }
}
