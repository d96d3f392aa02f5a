package io.statehouse.cli.notify;

import io.statehouse.cli.output.JsonText;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.proto.agent.ReservedKeys;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Builds the notifications about approvals. Arguments and labels may be large or confidential, so only the chosen ones are included.
 *
 * @param arguments paths such as {@code payment.total}
 */
record ApprovalFacts(StatehouseClient client, List<String> arguments, List<String> labels) {
    static final String REQUEST = "request/";

    /** Returns the text of a stored object, or null for any other value. An operator can put anything into a system agent. */
    static @Nullable String objectIn(@Nullable Json value) {
        return value != null && value.text().startsWith("{") ? value.text() : null;
    }

    /** Returns a request as of a commit, or nothing if it was erased. */
    Optional<String> request(String id, long commitTs) {
        return Optional.ofNullable(objectIn(
                client.getAt(ReservedKeys.APPROVALS, REQUEST + id, commitTs).value()));
    }

    /** Returns the id of an approval, followed by some members of its request. */
    static Map<String, Object> data(String id, String request, String... fields) {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("id", id);
        for (String field : fields) {
            data.put(field, Fields.text(request, field));
        }
        return data;
    }

    /** @param kind distinguishes the id from those of the approval's other notifications */
    Notification notification(
            NotificationType type,
            String kind,
            Instant time,
            String summary,
            String request,
            Map<String, Object> data) {
        if (!arguments.isEmpty()) {
            data.put("arguments", chosen(arguments, path -> argument(request, path)));
        }
        if (!labels.isEmpty()) {
            data.put("labels", chosen(labels, name -> member(JsonText.field(request, "labels"), name)));
        }
        String namespace = client.options().namespace();
        String id = String.valueOf(data.get("id"));
        return new Notification(
                Notification.idOf(namespace, kind, id, time.toString()),
                type,
                time,
                summary,
                Notification.linkTo("approvals", namespace, "id", id),
                data);
    }

    /** Returns each value that exists as text, so that a receiver cannot round an amount. */
    private static Map<String, String> chosen(List<String> names, UnaryOperator<String> jsonOf) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String name : names) {
            String json = jsonOf.apply(name);
            if (!json.equals("null")) {
                values.put(name, Fields.shortened(json.startsWith("\"") ? JsonText.string(json) : json));
            }
        }
        return values;
    }

    private static String argument(String request, String path) {
        String json = JsonText.field(request, "arguments");
        for (String name : path.split("\\.", -1)) {
            json = member(json, name);
        }
        return json;
    }

    private static String member(String json, String name) {
        return json.startsWith("{") ? JsonText.field(json, name) : "null";
    }
}
