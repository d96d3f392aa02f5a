package io.statehouse.cli.notify;

import io.statehouse.client.Entry;
import io.statehouse.client.Event;
import io.statehouse.client.Json;
import io.statehouse.client.Operation;
import io.statehouse.client.Range;
import io.statehouse.client.Read;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StatehouseClient;
import io.statehouse.proto.agent.ReservedKeys;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports {@code approval.requested}. */
record ApprovalRequests(ApprovalFacts facts) implements EventSource {
    private static final String AGENT = ReservedKeys.APPROVALS;
    private static final String REQUEST = ApprovalFacts.REQUEST;
    private static final String OPEN = "open/";

    @Override
    public String name() {
        return "approvals";
    }

    @Override
    public ReplayQuery query() {
        return ReplayQuery.of(AGENT).keyPrefix(REQUEST);
    }

    @Override
    public Optional<Notification> derive(Event commit, Operation operation) {
        return notification(operation.key().key(), operation.value(), commit.committedAt());
    }

    @Override
    public List<Notification> backlog(long commitTs) {
        StatehouseClient client = facts.client();
        return client.keys(Range.of(AGENT).prefix(OPEN).read(Read.linearizable().asOf(commitTs))).stream()
                .map(open -> client.getAt(AGENT, REQUEST + open.substring(OPEN.length()), commitTs))
                .flatMap(
                        (Entry request) -> notification(request.key(), request.value(), request.committedAt()).stream())
                .toList();
    }

    private Optional<Notification> notification(String key, @Nullable Json value, Instant time) {
        String request = ApprovalFacts.objectIn(value);
        if (!key.startsWith(REQUEST) || request == null) {
            return Optional.empty();
        }
        Map<String, Object> data = ApprovalFacts.data(
                key.substring(REQUEST.length()),
                request,
                "action",
                "digest",
                "requester",
                "reason",
                "session",
                "timeline");
        String requester = Fields.text(request, "requester");
        String summary =
                (requester.isEmpty() ? "An agent" : requester) + " requests approval for " + data.get("action") + ".";
        return Optional.of(
                facts.notification(NotificationType.APPROVAL_REQUESTED, "approval", time, summary, request, data));
    }
}
