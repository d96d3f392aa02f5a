package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdLists;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Imports event sessions: their events keep their numbers and times.
 *
 * <p>Only a session that was begun by an import takes events by one, so that no caller can antedate the events of another session.
 */
final class EventImports {
    static final List<String> IMPORT = List.of("session", "events", "writers");

    /** Says of a kept session that its times are those of its events, not those of their commits. */
    private static final String IMPORTED = "imported";

    private EventImports() {}

    /** Takes the next events of a session, and makes it if it is not there. */
    static JsonNode run(MethodCall ask, Params params) {
        Params session = params.object("session");
        String id = session.name("id");
        String writers = params.word("writers", EventMethods.POLICIES, EventMethods.ANY_WRITER);
        DocumentBuilder begun = EventMethods.begin(session, id)
                .with("created_at", NewEvent.time(session, "created_at"))
                .with(IMPORTED, true);
        EventKeys keys = EventKeys.of(ask, id);
        List<KeyOperation> events = new ArrayList<>();
        long before = events(params, keys, ask.featureLevel(), events);
        return ask.commit(
                view -> {
                    StoredEntry kept = view.find(keys.session());
                    DocumentBuilder after = kept == null ? begun : requireImported(kept, id);
                    List<KeyOperation> operations = new ArrayList<>(events);
                    if (kept == null) {
                        operations.add(IdLists.append(EventKeys.catalogue(ask), id));
                    }
                    if (kept == null || !writers.equals(EventMethods.ANY_WRITER)) {
                        operations.add(new KeyOperation.Put(
                                keys.session(), after.with("writers", writers).toJson()));
                    }
                    if (!writers.equals(EventMethods.ANY_WRITER)) {
                        operations.add(new KeyOperation.Put(keys.guarded(), after.toJson()));
                    }
                    return MethodCall.propose(
                            operations,
                            List.of(
                                    Keys.unchanged(keys.session(), kept),
                                    new CommitCondition.Absent(keys.guarded()),
                                    new CommitCondition.VersionEquals(keys.events(), before)));
                },
                done -> DocumentBuilder.NULL);
    }

    private static DocumentBuilder requireImported(StoredEntry kept, String id) {
        DocumentBuilder session = EventMethods.require(kept, id);
        if (!session.has(IMPORTED)) {
            throw MethodCall.broken("event session " + id + " was not imported; its events are appended");
        }
        return session;
    }

    /** Adds what the events do, and answers how many must be there before them. */
    private static long events(Params params, EventKeys keys, int featureLevel, List<KeyOperation> operations) {
        JsonArray given = params.optionalArray("events");
        if (given == null || given.items().isEmpty()) {
            return 0;
        }
        long first = Params.of(given.items().get(0), List.of()).number("sequence_number");
        long expected = first;
        for (JsonNode item : given.items()) {
            Params event = Params.of(item, List.of());
            if (first == 0 || event.number("sequence_number") != expected) {
                throw Refusals.invalid("sequence_number", "not one more than that of the event before");
            }
            // A repetition is told by what was asked, so it does not matter what another release would make of it.
            NewEvent taken = NewEvent.of(event, EventMetadata.KEPT_WHOLE);
            LargePayloads.requireSupported(taken, featureLevel);
            JsonBytes kept = taken.toDoc()
                    .with(NewEvent.TIMESTAMP, NewEvent.time(event, NewEvent.TIMESTAMP))
                    .toJson();
            operations.add(new KeyOperation.Append(keys.events(), kept));
            operations.addAll(taken.totals(keys));
            expected++;
        }
        return first - 1;
    }

    /** When the newest event of a session was, which has one. */
    static String newestTime(StateView view, EventKeys keys, DocumentBuilder session, StoredEntry newest) {
        StoredEntry item =
                session.has(IMPORTED) ? view.find(KeyOperation.Append.item(keys.events(), newest.version())) : null;
        return item == null || item.isTombstone()
                ? DocumentBuilder.time(newest.wallMillis())
                : NewEvent.time(DocumentBuilder.parse(Objects.requireNonNull(item.value())), item.wallMillis());
    }
}
