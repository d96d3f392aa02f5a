package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the steps of a run that any process may be executing. It holds no resources, and is not thread-safe. */
public final class RunFollower {
    private final AgentCalls calls;
    private final JsonObject request;
    private @Nullable RunInfo run;
    private @Nullable JsonObject result;
    private boolean isDone;

    /**
     * An event of the run.
     *
     * @param sequence its sequence number in the session, after which another follower can continue
     * @param type its type, such as {@code tool_called}
     * @param payload its masked payload
     */
    public record Step(long sequence, String type, Json payload) {}

    RunFollower(AgentCalls calls, String sessionId, String runId, long after) {
        this.calls = calls;
        this.request =
                Trees.object("session_id", sessionId, "id", runId, "after", after, "wait_ms", Ownership.WAIT_MILLIS);
    }

    /**
     * Waits up to a second for steps or a change of status. Call it until {@link #isDone}.
     *
     * @return the next steps, if any
     * @throws io.statehouse.client.StatehouseException if the cluster is unreachable; calling again loses no step
     */
    public List<Step> poll() {
        JsonObject page = calls.query("runs.follow", request);
        List<Step> steps = Trees.objects(page, "events").stream()
                .map(event -> new Step(
                        Trees.number(event, "sequence_number"), Trees.text(event, "type"), Trees.json(payload(event))))
                .toList();
        result = page.get("result") instanceof JsonObject event ? payload(event).getAsJsonObject("message") : null;
        run = page.get("run") instanceof JsonObject stored ? RunInfo.of(stored) : null;
        isDone = Trees.isTrue(page, "done");
        Trees.with(
                request,
                "after",
                page.get("after"),
                "status",
                run == null ? null : run.status().wireName());
        return steps;
    }

    /** {@return whether the run has ended and all its steps were returned} A paused or parked run has not ended. */
    public boolean isDone() {
        return isDone;
    }

    /** {@return the run as of the last poll; empty until it has started} */
    public Optional<RunInfo> run() {
        return Optional.ofNullable(run);
    }

    /** {@return the run's answer, masked, once the run has completed} */
    public Optional<Json> result() {
        return Optional.ofNullable(result).map(Trees::json);
    }

    /** {@return the text of {@link #result}} */
    public Optional<String> text() {
        return Optional.ofNullable(result).map(RunEvent::textOf);
    }

    /** A large payload is stored in parts, which the client fetches for {@code events.read}. */
    private JsonObject payload(JsonObject event) {
        JsonObject whole = event;
        if (Trees.has(event, "payload_parts")) {
            JsonObject read =
                    Trees.object("id", request.get("session_id"), "from_seq", event.get("sequence_number"), "limit", 1);
            whole = Trees.objects(calls.query("events.read", read), "events").get(0);
        }
        return whole.getAsJsonObject("payload");
    }
}
