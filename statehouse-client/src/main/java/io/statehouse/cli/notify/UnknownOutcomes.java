package io.statehouse.cli.notify;

import io.statehouse.cli.output.JsonText;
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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports {@code tool.outcome_unknown}. Both causes remove the call's heartbeat key: it expires when the worker dies, and is
 * deleted when the worker reports that it does not know the outcome.
 */
record UnknownOutcomes(StatehouseClient client) implements EventSource {
    private static final String CALLS = ReservedKeys.TOOLS;
    private static final String HEARTBEATS = ReservedKeys.TOOL_CLAIMS;

    @Override
    public String name() {
        return "tools";
    }

    @Override
    public ReplayQuery query() {
        return ReplayQuery.of(HEARTBEATS).kind(ReplayQuery.Kind.DELETE);
    }

    @Override
    public Optional<Notification> derive(Event commit, Operation operation) {
        if (!operation.isDelete()) {
            return Optional.empty();
        }
        Entry call = client.getAt(CALLS, operation.key().key(), commit.commitTs());
        return isUnsettled(call) ? Optional.of(notification(call.require(), commit.committedAt())) : Optional.empty();
    }

    @Override
    public List<Notification> backlog(long commitTs) {
        List<Notification> found = new ArrayList<>();
        for (Entry call : client.scan(Range.of(CALLS).read(Read.linearizable().asOf(commitTs)))) {
            if (isUnsettled(call)
                    && !client.getAt(HEARTBEATS, call.key(), commitTs).exists()) {
                found.add(notification(call.require(), call.committedAt()));
            }
        }
        return found;
    }

    private static boolean isUnsettled(Entry call) {
        return call.exists()
                && call.require().text().startsWith("{")
                && List.of("running", "ambiguous")
                        .contains(Fields.text(call.require().text(), "status"));
    }

    private Notification notification(Json call, Instant time) {
        String namespace = client.options().namespace();
        String key = JsonText.text(call.text(), "key");
        Map<String, String> data = new LinkedHashMap<>();
        for (String field : List.of("key", "tool", "holder", "session", "error")) {
            data.put(field, Fields.text(call.text(), field));
        }
        return new Notification(
                // Each claim of a key has its own token.
                Notification.idOf(namespace, "tool", key, JsonText.field(call.text(), "token")),
                NotificationType.TOOL_OUTCOME_UNKNOWN,
                time,
                "The outcome of " + data.get("tool") + " (" + data.get("key") + ") is unknown.",
                Notification.linkTo("tool", namespace, "key", key),
                data);
    }
}
