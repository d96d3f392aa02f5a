package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The MCP tools {@code remember} and {@code recall}, which write values and read current or historical ones. */
final class MemoryTools {
    private static final int KEYS_DEFAULT = 50;
    private static final int KEYS_MAX = 500;

    private MemoryTools() {}

    static JsonNode remember(MethodCall call, Params params) {
        Key key = ToolParams.agent(call, params).key(params.name("key"));
        JsonNode value = params.requiredAny("value");
        KeyOperation change = value instanceof JsonNull
                ? new KeyOperation.Delete(key)
                : new KeyOperation.Put(key, JsonWriter.write(value), 0);
        return call.asClient()
                .commit(
                        view -> new Decisions.Step.Proposed<>(
                                List.of(change), conditions(key, params, view), readSet(key.agent(), params, view)),
                        done -> DocumentBuilder.empty()
                                .with("key", key.name())
                                .with("version", done.versions().getFirst())
                                .with("at", DocumentBuilder.time(done.wallMillis()))
                                .toNode());
    }

    private static List<CommitCondition> conditions(Key key, Params params, StateView view) {
        if (!params.has("if_version")) {
            return List.of();
        }
        long wanted = params.number("if_version");
        long version = Keys.version(view, key);
        if (version != wanted) {
            // recall omits deleted keys, so the caller cannot learn this version from it.
            String advice = version > 0 && !Keys.hasValue(view, key)
                    ? "; it was forgotten; to save it again, pass if_version " + version
                    : "; recall it and decide again";
            throw new ServiceException(
                    ErrorKind.CONFLICT,
                    "key " + key.name() + " has version " + version + ", not " + wanted + advice
                            + ". Nothing was saved",
                    Map.of("key", key.name(), "current_version", Long.toString(version)));
        }
        return List.of(new CommitCondition.VersionEquals(key, wanted));
    }

    private static List<RecordedRead> readSet(Agent agent, Params params, StateView view) {
        return params.texts("based_on").stream()
                .map(agent::key)
                .map(key -> new RecordedRead(key, Keys.version(view, key)))
                .toList();
    }

    static JsonNode recall(MethodCall call, Params params) {
        Agent agent = ToolParams.agent(call, params);
        String name = ToolParams.text(params, "key");
        String prefix = ToolParams.text(params, "prefix");
        PageRequest request = new PageRequest(
                prefix == null ? "" : prefix,
                ToolParams.text(params, "after"),
                params.limit(KEYS_DEFAULT, KEYS_MAX),
                ShownValue.ANSWER_BYTES_MAX);
        return call.query(
                ToolParams.point(call, params, "at"),
                view -> name == null ? several(call, view, agent, request) : one(call, view, agent.key(name)));
    }

    private static JsonNode one(MethodCall call, StateView view, Key key) {
        StoredEntry entry = view.find(key);
        return result(entry == null || entry.isTombstone() ? List.of() : List.of(shown(call, key, entry)), null);
    }

    private static JsonNode several(MethodCall call, StateView view, Agent agent, PageRequest request) {
        ListPage<NamedEntry> page = view.scan(agent, request);
        List<JsonNode> entries = new ArrayList<>();
        String after = request.after();
        int starts = 0;
        for (NamedEntry named : page.items()) {
            JsonBytes value = named.entry().value();
            // A large value is stored as a small reference, so the page's byte limit does not bound their number.
            if (value != null && value.isInParts() && starts++ == ShownValue.STARTS_MAX) {
                return result(entries, after);
            }
            entries.add(shown(call, agent.key(named.name()), named.entry()));
            after = named.name();
        }
        return result(entries, page.next());
    }

    private static JsonNode result(List<JsonNode> entries, @Nullable String next) {
        DocumentBuilder result = DocumentBuilder.empty().with("entries", DocumentBuilder.list(entries));
        return (next == null ? result : result.with("next", next)).toNode();
    }

    private static JsonNode shown(MethodCall call, Key key, StoredEntry entry) {
        return ShownValue.add(call, DocumentBuilder.empty().with("key", key.name()), key, entry.value())
                .with("version", entry.version())
                .with("at", DocumentBuilder.time(entry.wallMillis()))
                .toNode();
    }
}
