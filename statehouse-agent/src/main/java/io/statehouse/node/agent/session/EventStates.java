package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.MethodResult;
import io.statehouse.node.decision.Decisions;
import io.statehouse.proto.agent.EventContract;
import io.statehouse.proto.agent.EventContract.GetState;
import io.statehouse.proto.agent.EventContract.PayloadParts;
import io.statehouse.proto.agent.EventContract.StateInfo;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code events.state}, from the totals and payloads that each append stores.
 *
 * <p>The node caches a result and returns it for as long as nothing was written to the session.
 */
public final class EventStates {
    private static final long CACHE_BYTES_MAX = 16L << 20;

    private final StateCache cache = new StateCache(CACHE_BYTES_MAX);

    public Map<String, Method> all() {
        return Map.ofEntries(Method.preEncoded(EventContract.STATE, this::state));
    }

    private CompletableFuture<MethodResult> state(MethodCall call, GetState request) {
        String id = request.id();
        EventKeys keys = EventKeys.of(call, id);
        var key = StateCache.Key.ofDefault(keys.agent());
        FoldedState before = cache.find(key);
        return call.readUnlessUnchanged(
                        keys.agent(),
                        before == null ? null : before.sequence(),
                        view -> JsonWriter.write(ContractCodec.encode(state(view, keys, id))))
                .thenApply(news -> known(key, before, news));
    }

    private FoldedState known(
            StateCache.Key key, @Nullable FoldedState before, Decisions.ConditionalRead<JsonBytes> news) {
        JsonBytes text = news.answer() == null ? Objects.requireNonNull(before).text() : news.answer();
        if (before != null && before.sequence() == news.at().value()) {
            return before;
        }
        FoldedState now = new FoldedState(text, news.at().value());
        cache.keep(key, now);
        return now;
    }

    private static StateInfo state(StateView view, EventKeys keys, String id) {
        DocumentBuilder session = SessionDocuments.require(view, keys, id);
        StoredEntry list = view.find(keys.events());
        DocumentBuilder totals = EventReads.totals(view, keys.totals());
        long events = list == null ? 0 : list.version();
        Map<String, RawJson> data = new LinkedHashMap<>();
        Map<String, PayloadParts> parts = new LinkedHashMap<>();
        LatestPayloads.all(view, keys).forEach((type, payload) -> {
            data.put(type, ContractCodec.raw(LargePayloads.valueOrNotice(payload)));
            if (payload.isInParts()) {
                parts.put(type, LargePayloads.parts(payload));
            }
        });
        return new StateInfo(
                id,
                events,
                data,
                list == null || list.isTombstone() ? null : EventImports.newestTime(view, keys, session, list),
                events,
                EventReads.tokens(totals),
                totals.number("tool_calls"),
                totals.number("errors"),
                parts.isEmpty() ? null : parts);
    }
}
