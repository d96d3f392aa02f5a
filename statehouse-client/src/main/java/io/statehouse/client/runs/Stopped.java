package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of cancelling a run or setting a hold.
 *
 * @param commitTs the commit after which nothing in the scope is claimed; 0 if the run had completed or been superseded
 * @param inFlight the guarded calls that were running at that commit, whose side effects may still happen
 */
public record Stopped(long commitTs, List<Call> inFlight) {
    /**
     * A guarded call in flight.
     *
     * @param key its key in the tool ledger
     * @param tool the tool's name
     * @param sessionId its session, if it has one
     * @param runId its run, if it has one
     */
    public record Call(
            String key,
            String tool,
            @Nullable String sessionId,
            @Nullable String runId) {}

    /** Copies the list. */
    public Stopped {
        inFlight = List.copyOf(inFlight);
    }

    static Stopped of(JsonObject response) {
        return new Stopped(
                Trees.number(response, "commit_ts"),
                Trees.objects(response, "in_flight").stream()
                        .map(call -> new Call(
                                Trees.text(call, "key"),
                                Trees.text(call, "tool"),
                                Trees.textOrNull(call, "session"),
                                Trees.textOrNull(call, "run")))
                        .toList());
    }
}
