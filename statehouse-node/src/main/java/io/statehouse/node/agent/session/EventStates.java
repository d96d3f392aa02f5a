package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.MethodResult;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The state of event sessions by the built-in reducer, whose parts are stored with each event.
 *
 * <p>An answer is kept in this node's memory, and given again for as long as nothing was written to the session.
 */
public final class EventStates {
    private static final long KEPT_BYTES_MAX = 16L << 20;

    private final StateCache kept = new StateCache(KEPT_BYTES_MAX);

    public Map<String, Method> all() {
        return Map.of("events.state", Method.prompt(false, List.of("id"), this::state));
    }

    private CompletableFuture<MethodResult> state(MethodCall ask, Params params) {
        String id = params.name("id");
        EventKeys keys = EventKeys.of(ask, id);
        var key = StateCache.Key.ofUsual(keys.agent());
        FoldedState before = kept.find(key);
        return ask.lookUnlessUnchanged(
                        keys.agent(),
                        before == null ? null : before.sequence(),
                        view -> JsonWriter.write(state(view, keys, id)))
                .thenApply(news -> known(key, before, news));
    }

    private FoldedState known(StateCache.Key key, @Nullable FoldedState before, Decisions.News<JsonBytes> news) {
        JsonBytes text = news.answer() == null ? Objects.requireNonNull(before).text() : news.answer();
        if (before != null && before.sequence() == news.at().value()) {
            return before;
        }
        FoldedState now = new FoldedState(text, news.at().value());
        kept.keep(key, now);
        return now;
    }

    private static JsonNode state(StateView view, EventKeys keys, String id) {
        DocumentBuilder session = EventMethods.require(view, keys, id);
        StoredEntry newest = view.find(keys.events());
        DocumentBuilder totals = EventReads.totals(view, keys.totals());
        DocumentBuilder tokens = totals.object("tokens");
        long events = newest == null ? 0 : newest.version();
        Map<String, JsonBytes> latest = EventReads.named(view, keys, LayerKeys.LATEST);
        DocumentBuilder state = DocumentBuilder.empty()
                .with("session_id", id)
                .with("version", events)
                .with("data", EventReads.shown(latest))
                .with("last_event_at", newest == null ? null : EventImports.newestTime(view, keys, session, newest))
                .with("event_count", events)
                .with(
                        "tokens",
                        DocumentBuilder.empty()
                                .with("in", zeroIfNone(tokens.node("in")))
                                .with("out", zeroIfNone(tokens.node("out")))
                                .with("cost_usd", zeroIfNone(tokens.node("cost_usd"))))
                .with("tool_calls", totals.number("tool_calls"))
                .with("errors", totals.number("errors"));
        DocumentBuilder parts = DocumentBuilder.empty();
        latest.forEach((type, payload) -> {
            if (payload.isInParts()) {
                parts.with(type, LargePayloads.parts(payload));
            }
        });
        return (parts.toNode().members().isEmpty() ? state : state.with("data_parts", parts)).toNode();
    }

    private static JsonNode zeroIfNone(JsonNode number) {
        return number instanceof JsonNumber ? number : new JsonNumber("0");
    }
}
