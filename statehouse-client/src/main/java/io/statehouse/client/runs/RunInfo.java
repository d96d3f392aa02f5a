package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.RunHooks;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A run: one invocation of an agent, from its input to its answer, across pauses and crashes.
 *
 * @param id the ID, which is unique in the session
 * @param sessionId the session
 * @param agent the outermost agent
 * @param status the status
 * @param labels the recorder's labels and the run's own
 * @param context the context that the run was started with, or JSON null; masked unless this attempt started the run
 * @param version the release of the application that started the run, if it set one
 * @param attempt 1 at first, and one more each time that the run is resumed
 * @param owner the worker that is running it
 * @param error the masked error of a failed run
 * @param crashes the number of workers that died while they owned it
 * @param hold the hold that a paused run waits for
 */
public record RunInfo(
        String id,
        String sessionId,
        String agent,
        Status status,
        Map<String, String> labels,
        Json context,
        @Nullable String version,
        long attempt,
        @Nullable String owner,
        @Nullable String error,
        long crashes,
        @Nullable Hold hold) {
    /** The state of a run. */
    public enum Status {
        /** A live worker owns it. */
        RUNNING,
        /** It waits for an approval, a reconciliation or the end of a hold. */
        PAUSED,
        /** It was paused or handed back, and can be resumed. */
        READY,
        /** Its worker's lease has expired. It can be resumed. */
        ABANDONED,
        /** It returned its answer. */
        COMPLETED,
        /** It threw an exception. It can be resumed. */
        FAILED,
        /** A new message ended it while it was paused or abandoned. */
        SUPERSEDED,
        /** It was abandoned three times, and waits for {@link Recorder#retry}. */
        PARKED,
        /** It was cancelled or stopped. */
        CANCELLED,
        /** It waits for the earlier runs of its session. */
        QUEUED;

        String wireName() {
            return (this == QUEUED ? PAUSED : this).name().toLowerCase(Locale.ROOT);
        }
    }

    /** Copies the labels. */
    public RunInfo {
        labels = Map.copyOf(labels);
    }

    /** {@return the current run, or empty if this thread is not running a tool or a reconcile function} */
    public static Optional<RunInfo> current() {
        return RunHooks.current() instanceof RunningTool tool
                ? Optional.of(tool.ownership().info())
                : Optional.empty();
    }

    static RunInfo of(JsonObject stored) {
        Map<String, String> labels = new HashMap<>();
        if (stored.get("labels") instanceof JsonObject given) {
            given.asMap().forEach((name, value) -> labels.put(name, value.getAsString()));
        }
        return new RunInfo(
                Trees.text(stored, "id"),
                Trees.text(stored, "session_id"),
                Trees.text(stored, "agent"),
                Trees.has(stored, "is_queued")
                        ? Status.QUEUED
                        : Status.valueOf(Trees.text(stored, "status").toUpperCase(Locale.ROOT)),
                labels,
                Trees.has(stored, "context") ? Trees.json(stored.get("context")) : Json.NULL,
                Trees.textOrNull(stored, "version"),
                Trees.number(stored, "attempt"),
                Trees.textOrNull(stored, "owner"),
                Trees.textOrNull(stored, "error"),
                Trees.number(stored, "crashes"),
                stored.get("hold") instanceof JsonObject hold ? Hold.of(hold) : null);
    }
}
