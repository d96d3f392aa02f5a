package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Field;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.EventContract;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.EventContract.EventsPage;
import io.statehouse.proto.agent.EventContract.GetTotals;
import io.statehouse.proto.agent.EventContract.ReadEvents;
import io.statehouse.proto.agent.EventContract.TokenTotals;
import io.statehouse.proto.agent.EventContract.TotalsBy;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the events and the totals of a session. */
final class EventReads {
    /** Maximum types per filter. */
    private static final int TYPES_MAX = 1_000;

    /** A page ends with the event that exceeds this size. */
    private static final long PAGE_BYTES_MAX = 2L << 20;

    /** Maximum types, models, tools or workers per result. */
    private static final int NAMES_MAX = 10_000;

    /** The approximate limit on the names and values in one result. */
    static final long RESULT_BYTES_MAX = 32L << 20;

    private EventReads() {}

    /** Reads a page from a sequence number on. The range of times includes both ends. */
    static CompletableFuture<EventsPage> read(MethodCall call, ReadEvents request) {
        String id = request.id();
        long from = Math.max(1, Defaults.or(request.fromSeq(), 1));
        int limit = Defaults.limit(request.limit(), EventContract.PAGE_EVENTS_MAX);
        Set<String> types = types(Defaults.orEmpty(request.types()));
        long fromMillis = millis("from_time", request.fromTime(), Long.MIN_VALUE);
        long toMillis = millis("to_time", request.toTime(), Long.MAX_VALUE);
        EventKeys keys = EventKeys.of(call, id);
        return call.begin(ReadPoint.NOW, view -> {
            SessionDocuments.require(view, keys, id);
            List<EventInfo> events = new ArrayList<>();
            ListPage<NamedEntry> page = scan(view, keys, from, limit);
            String next = page.next();
            long largeBytes = 0;
            for (NamedEntry item : page.items()) {
                StoredEntry entry = item.entry();
                DocumentBuilder stored = DocumentBuilder.parse(Objects.requireNonNull(entry.value()));
                String time = NewEvent.time(stored, entry.wallMillis());
                long millis =
                        stored.has(NewEvent.TIMESTAMP) ? Field.millis(NewEvent.TIMESTAMP, time) : entry.wallMillis();
                boolean isOfTime = millis >= fromMillis && millis <= toMillis;
                if (isOfTime && (types.isEmpty() || types.contains(stored.text("type")))) {
                    JsonBytes large = LargePayloads.find(view, keys, stored);
                    events.add(NewEvent.describe(stored, large, id, number(item.name()), time));
                    largeBytes += large == null ? 0 : large.size();
                }
                // Clients fetch all payloads of a page, so those in parts count too.
                if (largeBytes > PAGE_BYTES_MAX && !item.equals(page.items().getLast())) {
                    next = item.name();
                    break;
                }
            }
            return new EventsPage(events, next == null ? null : Long.valueOf(number(next) + 1));
        });
    }

    private static ListPage<NamedEntry> scan(StateView view, EventKeys keys, long from, int limit) {
        String after = KeyOperation.Append.item(keys.events(), from - 1).name();
        return view.scan(keys.agent(), new PageRequest(keys.events().name() + "/", after, limit, PAGE_BYTES_MAX));
    }

    /** Returns the number of events in a session, or throws NOT_FOUND. */
    static long count(StateView view, EventKeys keys, String id) {
        DocumentBuilder unusedSession = SessionDocuments.require(view, keys, id);
        return Keys.version(view, keys.events());
    }

    /** Returns consecutive events for a reducer: at least one, and fewer than the limit if they are large. */
    static List<JsonNode> consecutive(StateView view, EventKeys keys, String id, long from, int limit) {
        List<JsonNode> events = new ArrayList<>();
        for (NamedEntry item : scan(view, keys, from, limit).items()) {
            requireNumber(id, from + events.size(), number(item.name()));
            StoredEntry entry = item.entry();
            DocumentBuilder stored = DocumentBuilder.parse(Objects.requireNonNull(entry.value()));
            events.add(ContractCodec.encode(NewEvent.describe(
                    stored,
                    LargePayloads.find(view, keys, stored),
                    id,
                    number(item.name()),
                    NewEvent.time(stored, entry.wallMillis()))));
        }
        requireNumber(id, from, events.isEmpty() ? 0 : from);
        return events;
    }

    private static void requireNumber(String id, long expected, long found) {
        if (found != expected) {
            throw MethodCall.ruleBroken("event session " + id + " has no event " + expected + " any more");
        }
    }

    private static Set<String> types(List<String> given) {
        if (given.size() > TYPES_MAX) {
            throw Refusals.limitExceeded("typesMax", TYPES_MAX, given.size());
        }
        return Set.copyOf(given);
    }

    static long millis(String name, @Nullable String text, long fallback) {
        return text == null ? fallback : Field.millis(name, text);
    }

    private static long number(String itemName) {
        return Long.parseLong(itemName.substring(itemName.lastIndexOf('/') + 1));
    }

    static DocumentBuilder totals(StateView view, Key key) {
        DocumentBuilder totals = Keys.document(view, key);
        return totals == null ? DocumentBuilder.empty() : totals;
    }

    /** Returns the totals of a session, or of each of its models, tools or workers, now or as of a time. */
    static CompletableFuture<RawJson> totals(MethodCall call, GetTotals request) {
        TotalsBy by = Objects.requireNonNullElse(request.by(), TotalsBy.ALL);
        EventKeys keys = EventKeys.of(call, request.id());
        return call.begin(point(request.at()), view -> {
            SessionDocuments.require(view, keys, request.id());
            if (by == TotalsBy.ALL) {
                return ContractCodec.raw(totals(view, keys.totals()).toNode());
            }
            DocumentBuilder byName = DocumentBuilder.empty();
            named(view, keys, EventKeys.totalsPrefix(by))
                    .forEach((name, entry) ->
                            byName.with(name, LargePayloads.valueOrNotice(Objects.requireNonNull(entry.value()))));
            return ContractCodec.raw(byName.toNode());
        });
    }

    static TokenTotals tokens(DocumentBuilder totals) {
        DocumentBuilder tokens = totals.object("tokens");
        return new TokenTotals(
                tokens.decimal("in").toBigInteger(),
                tokens.decimal("out").toBigInteger(),
                tokens.decimal("cost_usd"),
                tokens.has(NewEvent.ESTIMATED_CALLS) ? tokens.number(NewEvent.ESTIMATED_CALLS) : null,
                tokens.has(NewEvent.UNPRICED_CALLS) ? tokens.number(NewEvent.UNPRICED_CALLS) : null,
                tokens.has(NewEvent.ESTIMATED_USD) ? tokens.decimal(NewEvent.ESTIMATED_USD) : null);
    }

    private static ReadPoint point(@Nullable String at) {
        return at == null
                ? ReadPoint.NOW
                : new ReadPoint(ReadPoint.NOW.freshness(), new ReadPoint.Moment.AtWall(Field.millis("at", at)));
    }

    /** Returns the entries of the session's keys with a prefix, by the rest of their names. */
    static Map<String, StoredEntry> named(StateView view, EventKeys keys, String prefix) {
        var page = view.scan(keys.agent(), new PageRequest(prefix, null, NAMES_MAX, RESULT_BYTES_MAX));
        if (page.next() != null) {
            // A truncated result would look complete.
            throw page.items().size() == NAMES_MAX
                    ? Refusals.limitExceeded("namesMax", NAMES_MAX, NAMES_MAX + 1L)
                    : Refusals.limitExceeded("answerBytesMax", RESULT_BYTES_MAX, RESULT_BYTES_MAX + 1);
        }
        Map<String, StoredEntry> all = new LinkedHashMap<>();
        for (NamedEntry item : page.items()) {
            all.put(item.name().substring(prefix.length()), item.entry());
        }
        return all;
    }
}
