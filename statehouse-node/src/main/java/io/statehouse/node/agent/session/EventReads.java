package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Field;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.MethodResult;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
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

/** Reads event sessions: pages of events, their state, their totals. */
final class EventReads {
    static final List<String> READ = List.of("id", "from_seq", "limit", "types", "from_time", "to_time");

    /** The most events of one page. */
    private static final int EVENTS_MAX = 10_000;

    /** The most types that are asked for at once. */
    private static final int TYPES_MAX = 1_000;

    /** The page ends with the event that passes this. */
    private static final long PAGE_BYTES_MAX = 2L << 20;

    /** The most types, models, tools or workers that are shown of a session. */
    private static final int NAMES_MAX = 10_000;

    /** About how many bytes the names and values of an answer may have. */
    private static final long ANSWER_BYTES_MAX = 32L << 20;

    private EventReads() {}

    /** Events from a number on, itself among them, that are of some types and of a span of time, both ends too. */
    static CompletableFuture<MethodResult> read(MethodCall ask, Params params) {
        String id = params.name("id");
        long from = Math.max(1, params.whole("from_seq", 0, Long.MAX_VALUE));
        int limit = params.limit(EVENTS_MAX, EVENTS_MAX);
        Set<String> types = types(params);
        long fromMillis = time(params, "from_time", Long.MIN_VALUE);
        long toMillis = time(params, "to_time", Long.MAX_VALUE);
        EventKeys keys = EventKeys.of(ask, id);
        return ask.begin(ReadPoint.NOW, view -> {
            EventMethods.require(view, keys, id);
            List<JsonNode> events = new ArrayList<>();
            ListPage<NamedEntry> page = scan(view, keys, from, limit);
            String next = page.next();
            long largeBytes = 0;
            for (NamedEntry item : page.items()) {
                StoredEntry entry = item.entry();
                DocumentBuilder kept = DocumentBuilder.parse(Objects.requireNonNull(entry.value()));
                String time = NewEvent.time(kept, entry.wallMillis());
                long millis =
                        kept.has(NewEvent.TIMESTAMP) ? Field.millis(NewEvent.TIMESTAMP, time) : entry.wallMillis();
                boolean isOfTime = millis >= fromMillis && millis <= toMillis;
                if (isOfTime && (types.isEmpty() || types.contains(kept.text("type")))) {
                    JsonBytes large = LargePayloads.find(view, keys, kept);
                    events.add(NewEvent.shown(kept, large, id, number(item.name()), time));
                    largeBytes += large == null ? 0 : large.size();
                }
                // Clients fetch all payloads of a page, so those in parts count too.
                if (largeBytes > PAGE_BYTES_MAX && !item.equals(page.items().getLast())) {
                    next = item.name();
                    break;
                }
            }
            return DocumentBuilder.empty()
                    .with("events", DocumentBuilder.list(events))
                    .with("next_seq", next == null ? null : new JsonNumber(Long.toString(number(next) + 1)))
                    .toNode();
        });
    }

    private static ListPage<NamedEntry> scan(StateView view, EventKeys keys, long from, int limit) {
        String after = KeyOperation.Append.item(keys.events(), from - 1).name();
        return view.scan(keys.agent(), new PageRequest(keys.events().name() + "/", after, limit, PAGE_BYTES_MAX));
    }

    /** How many events a session has, which is the number of the newest. */
    static long count(StateView view, EventKeys keys, String id) {
        DocumentBuilder unusedSession = EventMethods.require(view, keys, id);
        return Keys.version(view, keys.events());
    }

    /** Events from a number on, itself among them and none left out; at least one, and fewer than asked for where they are large. */
    static List<JsonNode> consecutive(StateView view, EventKeys keys, String id, long from, int limit) {
        List<JsonNode> events = new ArrayList<>();
        for (NamedEntry item : scan(view, keys, from, limit).items()) {
            requireNumber(id, from + events.size(), number(item.name()));
            StoredEntry entry = item.entry();
            DocumentBuilder kept = DocumentBuilder.parse(Objects.requireNonNull(entry.value()));
            events.add(NewEvent.shown(
                    kept,
                    LargePayloads.find(view, keys, kept),
                    id,
                    number(item.name()),
                    NewEvent.time(kept, entry.wallMillis())));
        }
        requireNumber(id, from, events.isEmpty() ? 0 : from);
        return events;
    }

    private static void requireNumber(String id, long expected, long found) {
        if (found != expected) {
            throw MethodCall.broken("event session " + id + " has no event " + expected + " any more");
        }
    }

    private static Set<String> types(Params params) {
        List<String> given = params.texts("types");
        if (given.size() > TYPES_MAX) {
            throw Refusals.limitExceeded("typesMax", TYPES_MAX, given.size());
        }
        return Set.copyOf(given);
    }

    static long time(Params params, String name, long fallback) {
        String text = params.optionalText(name);
        return text == null ? fallback : Field.millis(name, text);
    }

    private static long number(String itemName) {
        return Long.parseLong(itemName.substring(itemName.lastIndexOf('/') + 1));
    }

    static DocumentBuilder totals(StateView view, Key key) {
        DocumentBuilder totals = Keys.document(view, key);
        return totals == null ? DocumentBuilder.empty() : totals;
    }

    /**
     * What a session took: in all, or by each model, tool or worker. As of a
     * moment that has passed too: what a day took is the difference of its ends.
     */
    static CompletableFuture<MethodResult> totals(MethodCall ask, Params params) {
        String id = params.name("id");
        String by = params.word("by", List.of("all", "model", "tool", "worker"), "all");
        EventKeys keys = EventKeys.of(ask, id);
        String at = params.optionalText("at");
        return ask.begin(point(at), view -> {
            EventMethods.require(view, keys, id);
            return (by.equals("all")
                            ? totals(view, keys.totals())
                            : shown(named(view, keys, EventKeys.totalsPrefix(by))))
                    .toNode();
        });
    }

    private static ReadPoint point(@Nullable String at) {
        return at == null
                ? ReadPoint.NOW
                : new ReadPoint(ReadPoint.NOW.freshness(), new ReadPoint.Moment.AtWall(Field.millis("at", at)));
    }

    /** Returns the values of the session's keys with a prefix, by the rest of their names. */
    static Map<String, JsonBytes> named(StateView view, EventKeys keys, String prefix) {
        var page = view.scan(keys.agent(), new PageRequest(prefix, null, NAMES_MAX, ANSWER_BYTES_MAX));
        if (page.next() != null) {
            // A part would look like the whole.
            throw page.items().size() == NAMES_MAX
                    ? Refusals.limitExceeded("namesMax", NAMES_MAX, NAMES_MAX + 1L)
                    : Refusals.limitExceeded("answerBytesMax", ANSWER_BYTES_MAX, ANSWER_BYTES_MAX + 1);
        }
        Map<String, JsonBytes> all = new LinkedHashMap<>();
        for (NamedEntry item : page.items()) {
            all.put(
                    item.name().substring(prefix.length()),
                    Objects.requireNonNull(item.entry().value()));
        }
        return all;
    }

    /** Returns named values as an object for a response. */
    static DocumentBuilder shown(Map<String, JsonBytes> values) {
        DocumentBuilder all = DocumentBuilder.empty();
        values.forEach((name, value) -> all.with(name, LargePayloads.shown(value)));
        return all;
    }
}
