package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the events that runs have recorded, by their keys. */
public final class RunEvents {
    private static final int NESTING_MAX = 16;

    /** A run's input is at its beginning, so this many events leave room for those of concurrent runs. */
    private static final int INPUT_EVENTS_MAX = 500;

    private static final long INPUT_BYTES_MAX = 2L << 20;

    private RunEvents() {}

    /** Returns the payload of the event with this key, or null if the session has none. */
    public static @Nullable DocumentBuilder payload(StateView view, EventKeys keys, String eventKey) {
        return committedWith(view, keys, eventKey)
                .map(event -> event.object("payload"))
                .filter(payload -> payload.text("key").equals(eventKey))
                .findFirst()
                .orElse(null);
    }

    /** A stored event. */
    public record Stored(long sequence, long commitTs, String type, DocumentBuilder payload) {}

    /** Returns the events after a sequence number, in order. A very large payload has only its leading members. */
    public static Stream<Stored> after(SessionChange change, long sequence) {
        return LongStream.rangeClosed(
                        sequence + 1, Keys.version(change.view(), change.keys().events()))
                .mapToObj(number -> read(change, number))
                .flatMap(Optional::stream);
    }

    private static Optional<Stored> read(SessionChange change, long sequence) {
        StoredEntry item =
                change.view().find(KeyOperation.Append.item(change.keys().events(), sequence));
        DocumentBuilder event = Keys.document(item);
        if (item == null || event == null) {
            return Optional.empty();
        }
        JsonBytes large = LargePayloads.find(change.view(), change.keys(), event);
        DocumentBuilder payload = large == null ? event.object("payload") : LargePayloads.members(change, large);
        return Optional.of(new Stored(sequence, item.commitTs().value(), event.text("type"), payload));
    }

    /** Returns the tool calls that began directly inside a step, up to the last change of its run. */
    public static List<String> innerSteps(SessionChange change, StoredRun run, String step) {
        long endTs = Objects.requireNonNull(change.view().find(change.keys().run(run.hash())))
                .commitTs()
                .value();
        return after(change, run.eventsBefore())
                .takeWhile(event -> event.commitTs <= endTs)
                .filter(event -> event.type.equals("tool_called")
                        && event.payload.text("parent").equals(step))
                .map(event -> event.payload.text("key").replaceFirst("/called$", ""))
                .toList();
    }

    /** Returns whether the model response with this key ended at the token limit. */
    public static boolean isTruncated(StateView view, EventKeys keys, String responseKey) {
        return committedWith(view, keys, responseKey)
                .anyMatch(event -> event.object("metadata")
                        .object("extra")
                        .text("finish_reason")
                        .equals("length"));
    }

    /** Returns the stored events of the commit that recorded a key, last first. */
    static Stream<DocumentBuilder> committedWith(StateView view, EventKeys keys, String eventKey) {
        StoredEntry marker = view.find(keys.marker(eventKey));
        if (marker == null || marker.isTombstone()) {
            return Stream.empty();
        }
        long last = LatestPayloads.lastCommittedBy(view, keys, marker.commitTs(), Keys.version(view, keys.events()));
        return LongStream.iterate(last, number -> number > 0, number -> number - 1)
                .mapToObj(number -> view.find(KeyOperation.Append.item(keys.events(), number)))
                .takeWhile(item -> item != null && item.commitTs().equals(marker.commitTs()))
                .map(Keys::document)
                .filter(Objects::nonNull);
    }

    /** Returns the agent of the outermost tool call that encloses a step, or null if the step was not recorded. */
    public static @Nullable String outermostAgent(StateView view, EventKeys keys, String step) {
        String agent = null;
        String current = step;
        for (int depth = 0; current != null && depth < NESTING_MAX; depth++) {
            DocumentBuilder called = payload(view, keys, current + "/called");
            if (called == null) {
                break;
            }
            agent = called.text("agent");
            current = called.optionalText("parent");
        }
        return agent;
    }

    /** Returns the user messages that precede a run's first model request. */
    public static List<JsonNode> input(StateView view, EventKeys keys, StoredRun run) {
        String after =
                KeyOperation.Append.item(keys.events(), run.eventsBefore()).name();
        var request = new PageRequest(keys.events().name() + "/", after, INPUT_EVENTS_MAX, INPUT_BYTES_MAX);
        List<JsonNode> messages = new ArrayList<>();
        for (NamedEntry item : view.scan(keys.agent(), request).items()) {
            DocumentBuilder event = Objects.requireNonNull(Keys.document(item.entry()));
            DocumentBuilder payload = event.object("payload");
            // A summarizer may call a model before the run records its input.
            if (!payload.text("run").equals(run.id()) || payload.flag("aside")) {
                continue;
            }
            if (event.text("type").equals("llm_request")) {
                break;
            }
            if (event.text("type").equals("user_message")) {
                messages.add(payload.node("message"));
            }
        }
        return messages;
    }
}
