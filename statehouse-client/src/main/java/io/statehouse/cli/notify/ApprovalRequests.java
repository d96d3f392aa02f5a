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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports {@code approval.requested}. The arguments are left out: they may be large or confidential. */
record ApprovalRequests(StatehouseClient client) implements EventSource {
    private static final String AGENT = ReservedKeys.APPROVALS;
    private static final String REQUEST = "request/";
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
        return client.keys(Range.of(AGENT).prefix(OPEN).read(Read.linearizable().asOf(commitTs))).stream()
                .map(open -> client.getAt(AGENT, REQUEST + open.substring(OPEN.length()), commitTs))
                .flatMap(
                        (Entry request) -> notification(request.key(), request.value(), request.committedAt()).stream())
                .toList();
    }

    private Optional<Notification> notification(String key, @Nullable Json request, Instant time) {
        if (!key.startsWith(REQUEST) || request == null || !request.text().startsWith("{")) {
            return Optional.empty();
        }
        String namespace = client.options().namespace();
        String id = key.substring(REQUEST.length());
        Map<String, String> data = new LinkedHashMap<>();
        data.put("id", id);
        for (String field : List.of("action", "digest", "requester", "reason", "session", "timeline")) {
            data.put(field, Fields.text(request.text(), field));
        }
        String requester = Fields.text(request.text(), "requester");
        return Optional.of(new Notification(
                Notification.idOf(namespace, "approval", id, time.toString()),
                "approval.requested",
                time,
                (requester.isEmpty() ? "An agent" : requester) + " requests approval for " + data.get("action") + ".",
                Notification.linkTo("approvals", namespace, "id", id),
                data));
    }
}
