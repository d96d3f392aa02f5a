package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Field;
import io.statehouse.node.agent.method.IdLists;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.EventContract.ImportEvents;
import io.statehouse.proto.agent.EventContract.ImportedEvent;
import io.statehouse.proto.agent.EventContract.ImportedSession;
import io.statehouse.proto.agent.SessionContract.WriterPolicy;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Imports event sessions, whose events keep their numbers and times.
 *
 * <p>Only a session that an import created accepts imported events, so that no caller can backdate those of another.
 */
final class EventImports {
    /** Marks a session whose times are those of its events, not those of their commits. */
    private static final String IMPORTED = "imported";

    private EventImports() {}

    /** Adds the next events of a session, and creates it if needed. */
    static None run(MethodCall call, ImportEvents request) {
        ImportedSession given = request.session();
        String id = given.id();
        WriterPolicy writers = Objects.requireNonNullElse(request.writers(), WriterPolicy.APPEND);
        DocumentBuilder created = SessionDocuments.document(
                        id, given.name(), given.labels(), inUtc("created_at", given.createdAt()))
                .with(IMPORTED, true);
        EventKeys keys = EventKeys.of(call, id);
        List<ImportedEvent> events = Defaults.orEmpty(request.events());
        List<KeyOperation> appends = appends(events, keys, call);
        long lengthBefore = events.isEmpty() ? 0 : events.getFirst().sequenceNumber() - 1;
        call.commit(view -> {
            StoredEntry stored = view.find(keys.session());
            DocumentBuilder session = stored == null ? created : requireImported(stored, id);
            List<KeyOperation> operations = new ArrayList<>(appends);
            if (stored == null) {
                operations.add(IdLists.append(EventKeys.catalogue(call), id));
            }
            if (stored == null || writers != WriterPolicy.APPEND) {
                operations.add(new KeyOperation.Put(
                        keys.session(), session.with("writers", writers.word()).toJson()));
            }
            if (writers != WriterPolicy.APPEND) {
                operations.add(new KeyOperation.Put(keys.guarded(), session.toJson()));
            }
            return MethodCall.propose(
                    operations,
                    List.of(
                            Keys.unchanged(keys.session(), stored),
                            new CommitCondition.Absent(keys.guarded()),
                            new CommitCondition.VersionEquals(keys.events(), lengthBefore)));
        });
        SessionIndexer.catchUp(call);
        return None.NULL;
    }

    private static DocumentBuilder requireImported(StoredEntry stored, String id) {
        DocumentBuilder session = SessionDocuments.require(stored, id);
        if (!session.has(IMPORTED)) {
            throw MethodCall.ruleBroken("event session " + id + " was not imported; use events.append");
        }
        return session;
    }

    private static List<KeyOperation> appends(List<ImportedEvent> events, EventKeys keys, MethodCall call) {
        int featureLevel = call.featureLevel();
        boolean mayKeepAuthors = call.rights().has(Role.OPERATOR);
        List<KeyOperation> operations = new ArrayList<>();
        long expected = events.isEmpty() ? 0 : events.getFirst().sequenceNumber();
        for (ImportedEvent given : events) {
            if (expected == 0 || given.sequenceNumber() != expected) {
                throw Refusals.invalid("sequence_number", "not the previous event's number plus 1");
            }
            expected++;
            // A retry is recognized by its parameters, so the stored form need not match that of another release.
            NewEvent event = NewEvent.of(given.content(), EventMetadata.KEPT_WHOLE);
            LargePayloads.requireSupported(event, featureLevel);
            if (!mayKeepAuthors) {
                event.requireUnreservedAuthor(call);
            }
            JsonBytes item = event.toDoc()
                    .with(NewEvent.TIMESTAMP, inUtc(NewEvent.TIMESTAMP, given.timestamp()))
                    .toJson();
            operations.add(new KeyOperation.Append(keys.events(), item));
            operations.addAll(
                    event.companions(keys, LatestPayloads.value(event, LatestPayloads.mayPoint(featureLevel))));
        }
        return operations;
    }

    /** Converts a time to UTC. One that is already written in that form keeps its text. */
    private static String inUtc(String name, String text) {
        // RFC 3339 allows a space, which Python and PostgreSQL write.
        String time = text.replace(' ', 'T');
        Field.millis(name, time);
        return text.equals(time) && time.endsWith("Z")
                ? time
                : Instant.parse(time).toString();
    }

    /** Returns the time of a session's newest event, given the entry of its list of events. */
    static String newestTime(StateView view, EventKeys keys, DocumentBuilder session, StoredEntry list) {
        DocumentBuilder event = session.has(IMPORTED)
                ? Keys.document(view, KeyOperation.Append.item(keys.events(), list.version()))
                : null;
        return event == null ? DocumentBuilder.time(list.wallMillis()) : NewEvent.time(event, list.wallMillis());
    }
}
