package io.statehouse.client.runs;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.statehouse.client.Entry;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A recorded conversation, with the values that its steps read. All clients read and write the same file format. */
public final class Recording {
    private static final String FORMAT = "statehouse-recording";

    private final JsonObject content;
    private final boolean isFromFile;

    private Recording(JsonObject content, boolean isFromFile) {
        this.content = content;
        this.isFromFile = isFromFile;
    }

    /**
     * {@return the recording of a session, with {@link Secrets#mask} applied to the values read}
     *
     * @param client the client of the session's namespace
     * @param sessionId the session
     */
    public static Recording fetch(StatehouseClient client, String sessionId) {
        return fetch(client, sessionId, Secrets::mask);
    }

    /**
     * {@return the recording of a session} Values that retention has removed are left out.
     *
     * @param client the client of the session's namespace
     * @param sessionId the session
     * @param mask removes secrets from the values read
     */
    public static Recording fetch(StatehouseClient client, String sessionId, UnaryOperator<Json> mask) {
        var calls = new AgentCalls(client);
        var events = new JsonArray();
        var state = new JsonObject();
        calls.readEvents(sessionId, 0, (event, stored) -> {
            events.add(Trees.object(
                    "sequence",
                    event.sequence,
                    "type",
                    event.type,
                    "time",
                    stored.get("timestamp"),
                    "payload",
                    event.payload));
            String owner = event.key().replaceFirst("/reads/.*", "");
            for (JsonObject read : Trees.objects(event.payload, "reads")) {
                Entry entry = calls.entry(read);
                if (entry != null) {
                    JsonObject value =
                            Trees.with(read.deepCopy(), "commit_ts", entry.commitTs(), "exists", entry.exists());
                    Trees.with(value, "value", new Masker(mask).value(entry.value()))
                            .remove("timeline");
                    state.asMap()
                            .computeIfAbsent(owner, key -> new JsonArray())
                            .getAsJsonArray()
                            .add(value);
                }
            }
        });
        return new Recording(
                Trees.object("format", FORMAT, "v", 1, "session_id", sessionId, "events", events, "state", state),
                false);
    }

    /**
     * {@return the recording in a file}
     *
     * @param file a file that {@link #save} wrote
     * @throws IOException if it cannot be read or is not a recording
     */
    public static Recording load(Path file) throws IOException {
        try {
            if (JsonParser.parseString(Files.readString(file)) instanceof JsonObject content
                    && Trees.of(FORMAT).equals(content.get("format"))
                    && Trees.of(1).equals(content.get("v"))) {
                return new Recording(content, true);
            }
        } catch (JsonParseException invalid) {
            throw new IOException(file + " is not valid JSON", invalid);
        }
        throw new IOException(file + " is not a Statehouse recording of version 1");
    }

    /**
     * Writes the recording as JSON. The file contains the conversation and the values read.
     *
     * @param file the file, which is replaced
     * @throws IOException if it cannot be written
     */
    public void save(Path file) throws IOException {
        String pretty = new GsonBuilder()
                .setPrettyPrinting()
                .serializeNulls()
                .disableHtmlEscaping()
                .create()
                .toJson(content);
        // Json escapes lone surrogates, which UTF-8 cannot encode.
        Files.writeString(file, Json.parse(pretty).text() + "\n");
    }

    /**
     * {@return a rerun of this recording in which no tool runs and reads see the state at the time of the recording}
     */
    public Rerun rerun() {
        return new Rerun(this, Set.of(), false);
    }

    String sessionId() {
        return Trees.text(content, "session_id");
    }

    List<JsonObject> events() {
        return Trees.objects(content, "events");
    }

    /** Returns the values with which to seed an event's step, or null if the cluster's history has them. */
    @Nullable
    List<JsonObject> seeds(String eventKey) {
        return isFromFile ? Trees.objects(content.getAsJsonObject("state"), eventKey) : null;
    }
}
