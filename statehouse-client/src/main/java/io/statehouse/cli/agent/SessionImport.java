package io.statehouse.cli.agent;

import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.client.Json;
import io.statehouse.proto.agent.SessionContract.SessionInfo;
import io.statehouse.proto.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Imports sessions from files, validating each session completely before sending any of it. */
final class SessionImport {
    /** A batch stays well within the limits of one transaction. */
    private static final int BATCH_EVENTS = 50;

    private static final int BATCH_BYTES = 256 << 10;

    private final EventSessions sessions;
    private final SessionFiles files;

    SessionImport(EventSessions sessions, SessionFiles files) {
        this.sessions = sessions;
        this.files = files;
    }

    /**
     * The outcome of importing a session.
     *
     * @param events the number imported by this run
     * @param found the number that an earlier run had imported
     */
    record Taken(String id, long events, long found) {}

    Taken take(Path file) throws IOException {
        Json session = json(InputText.read(file.toString(), InputStream.nullInputStream()), file.toString());
        String id = text(session, "id", file.toString());
        long events = check(id);
        Object reported = session.toMap().get("event_count");
        if (reported instanceof Long count && count != events) {
            throw new UsageError(
                    file + " declares " + count + " events, but there are " + events + " in " + files.events(id));
        }
        long found = compareWithExisting(id, events);
        if (found < events || sessions.find(id) == null) {
            send(session, id, found);
        }
        return new Taken(id, events - found, found);
    }

    /** Validates each line and returns their number. */
    private long check(String id) throws IOException {
        try (var lines = new Lines(files.events(id), id)) {
            long events = 0;
            while (lines.next() != null) {
                events++;
            }
            return events;
        }
    }

    /** Returns how many events an earlier run imported, or throws if the existing session differs from the file. */
    private long compareWithExisting(String id, long events) throws IOException {
        SessionInfo there = sessions.find(id);
        long found = there == null ? 0 : there.eventCount();
        if (found > events) {
            throw new UsageError("session " + id + " already exists with " + found + " events; the file has " + events);
        }
        try (var lines = new Lines(files.events(id), id)) {
            sessions.events(id, EventSessions.Selection.upTo(found), event -> {
                Json line = lines.require();
                if (!comparable(Json.parse(event.json())).equals(comparable(line))) {
                    throw new UsageError("session " + id + " already exists, and its event " + lines.number()
                            + " differs from the one in " + files.events(id));
                }
            });
        }
        return found;
    }

    /** Returns an event's fields with the time as an instant, because the node stores times in UTC. */
    private static Map<String, @Nullable Object> comparable(Json event) {
        Map<String, @Nullable Object> fields = new HashMap<>(event.toMap());
        try {
            fields.put(
                    "timestamp",
                    Instant.parse(String.valueOf(fields.get("timestamp")).replace(' ', 'T')));
            return fields;
        } catch (DateTimeParseException e) {
            return fields;
        }
    }

    private void send(Json session, String id, long found) throws IOException {
        try (var lines = new Lines(files.events(id), id)) {
            while (lines.number() < found) {
                lines.require();
            }
            Json line = lines.next();
            do {
                List<Json> batch = new ArrayList<>();
                int bytes = 0;
                while (line != null && (batch.isEmpty() || (batch.size() < BATCH_EVENTS && bytes < BATCH_BYTES))) {
                    batch.add(line);
                    bytes += line.utf8Length();
                    line = lines.next();
                }
                sessions.importEvents(imported(session, batch, line == null));
            } while (line != null);
        }
    }

    /** The writer policy goes with the last batch, because a guarded session accepts no further imports. */
    private static Map<String, Object> imported(Json session, List<Json> events, boolean isLast) {
        Map<String, Object> params = new HashMap<>();
        params.put("session", session);
        params.put("events", events);
        Object writers = session.toMap().get("writers");
        if (isLast && writers != null) {
            params.put("writers", writers);
        }
        return params;
    }

    private static Json json(String text, String where) {
        try {
            Json json = Json.parse(text);
            if (json.toJava() instanceof Map<?, ?>) {
                return json;
            }
            throw new UsageError(where + " is not a JSON object");
        } catch (IllegalArgumentException e) {
            throw new UsageError(where + " is " + e.getMessage(), e);
        }
    }

    private static String text(Json object, String field, String where) {
        if (object.toMap().get(field) instanceof String text && !text.isEmpty()) {
            return text;
        }
        throw new UsageError(where + " has no string field '" + field + "'");
    }

    /** Reads a session's events file, checking the session id and sequence number of each line. */
    private static final class Lines implements AutoCloseable {
        private final InputStream in;
        private final TextInput lines;
        private final String file;
        private final String id;
        private long events;

        Lines(Path file, String id) throws IOException {
            this.in = Files.newInputStream(file);
            this.lines = TextInput.of(in, file.toString());
            this.file = file.toString();
            this.id = id;
        }

        /** Returns the number of events read so far. */
        long number() {
            return events;
        }

        @Nullable
        Json next() throws IOException {
            String line = lines.nextLine(InputText.LINE_BYTES_MAX);
            if (line == null) {
                return null;
            }
            events++;
            String where = file + " line " + lines.lineNumber();
            Json event = json(line, where);
            if (!id.equals(event.toMap().get("session_id"))) {
                throw new UsageError(where + " is not an event of session " + id);
            }
            if (!Objects.equals(event.toMap().get("sequence_number"), events)) {
                throw new UsageError(where + " does not have the expected sequence_number " + events);
            }
            return event;
        }

        Json require() throws IOException {
            Json line = next();
            if (line == null) {
                throw new UsageError(file + " was truncated while it was being read");
            }
            return line;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
