package io.statehouse.node.agent.tool;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code tools.list}: pages through the tool calls of a namespace, without their outputs.
 *
 * <p>There is no index by status. A page examines a bounded number of records, so it may be empty before the end.
 */
final class ToolListing {
    static final List<String> PARAMS = List.of("status", "limit", "after");

    private static final List<String> STATUSES =
            List.of("all", "running", "succeeded", "failed", ToolMethods.AMBIGUOUS, ToolMethods.UNKNOWN);

    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1_000;
    private static final int EXAMINED_MAX = 2_000;
    private static final long EXAMINED_BYTES_MAX = 2 << 20;

    private ToolListing() {}

    static JsonNode list(MethodCall ask, Params params) {
        String asked = params.word("status", STATUSES, "all");
        String status = asked.equals(ToolMethods.UNKNOWN) ? ToolMethods.AMBIGUOUS : asked;
        int limit = params.limit(LIMIT_DEFAULT, LIMIT_MAX);
        int examined = status.equals("all") ? limit : EXAMINED_MAX;
        var request = new PageRequest("", params.optionalText("after"), examined, EXAMINED_BYTES_MAX);
        return ask.read(view -> page(ask, view, request, status, limit));
    }

    private static JsonNode page(MethodCall ask, StateView view, PageRequest request, String status, int limit) {
        ListPage<NamedEntry> records = view.scan(ask.agent(SharedAgents.TOOLS), request);
        List<JsonNode> calls = new ArrayList<>();
        String last = null;
        for (NamedEntry record : records.items()) {
            if (calls.size() == limit) {
                return page(calls, last);
            }
            last = record.name();
            DocumentBuilder stored = mayMatch(record.entry(), status) ? call(record.entry()) : null;
            DocumentBuilder call = stored == null ? null : ToolMethods.seen(ask, stored, view);
            if (call != null && (status.equals("all") || status.equals(call.text("status")))) {
                calls.add(ToolMethods.summary(call).toNode());
            }
        }
        return page(calls, records.next());
    }

    /** Only settled calls expire, so a search for unsettled ones need not parse those that do. */
    private static boolean mayMatch(StoredEntry entry, String status) {
        return !ToolMethods.UNSETTLED.contains(status) || entry.expiresMillis() == 0;
    }

    /** Returns null for a value that is not the record of a call; an operator can put anything. */
    private static @Nullable DocumentBuilder call(StoredEntry entry) {
        JsonBytes value = entry.value();
        if (value == null
                || value.isInParts()
                || !(DocumentBuilder.node(value) instanceof JsonNode.JsonObject object)) {
            return null;
        }
        DocumentBuilder call = DocumentBuilder.of(object);
        return call.text("key").isEmpty() ? null : call;
    }

    private static JsonNode page(List<JsonNode> calls, @Nullable String next) {
        return DocumentBuilder.empty()
                .with("calls", DocumentBuilder.list(calls))
                .with("next", next)
                .toNode();
    }
}
